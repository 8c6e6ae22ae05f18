package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.gc.Barrier;
import org.pdtoolkit.cluster.gc.Blocker;
import org.pdtoolkit.cluster.gc.GcHolds;
import org.pdtoolkit.cluster.gc.GcRules;
import org.pdtoolkit.cluster.gc.GcScope;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.cluster.gc.ServiceSafePoints;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.placement.tso.Timestamps;
import org.pdtoolkit.tests.sim.GcInvariants.Key;
import org.pdtoolkit.tests.sim.GcInvariants.Promise;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

/** Advances the safe points as TiDB's GC worker does, and sets barriers as BR and TiCDC do. */
final class GcClient extends AuditedClient {
    /** More barriers than the 128 operations that one transaction may have. */
    private static final int BURST = 130;

    private static final long TTL_SECONDS_MAX = 20;

    private final ServerInvariants invariants;

    /**
     * The ids that no request is using. An id is dropped after an unknown outcome, because that
     * request may still overwrite a later one.
     */
    private final List<Bytes> idleIds = new ArrayList<>();

    /** The time from which safe points are computed, less the GC life time. */
    LongSupplier nowMillis = world::wallMillis;

    /** The scopes whose safe points a store has received since {@link #scopes} was called. */
    private final Set<Long> served = new HashSet<>();

    private int idPairs;
    private long advances;

    GcClient(World world, Members members, ServerInvariants invariants) {
        super(world, members, 4 * World.SECOND);
        this.invariants = invariants;
    }

    /** Returns how often PD has accepted an advance of the shared txn safe point. */
    long advances() {
        return advances;
    }

    @Override
    protected void next(Node target) {
        // Two requests at once, so that barriers race with advances.
        if (world.chance(0.6)) {
            advance(anyKeyspace());
        }
        if (world.chance(0.05)) {
            advanceIntoTheFuture(anyKeyspace());
        }
        if (world.chance(0.004)) {
            setShortBarriers(BURST, members.leaderOr(target).wallMillis() / 1_000 + 5);
        } else if (world.chance(0.7)) {
            changeBarrier();
        }
        scheduleNext();
    }

    private static SafePoints safePoints(AuditedRequest request) {
        return new SafePoints(
                request, new KeyspaceDirectory(request::records), request.server::gcTime);
    }

    /** Returns the shared scope, or a keyspace with keyspace-level GC. */
    private long anyKeyspace() {
        List<KeyspaceMeta> own =
                invariants.state().keyspaces().stream()
                        .filter(KeyspaceDirectory::managesOwnGc)
                        .toList();
        return own.isEmpty() || world.chance(0.6) ? GcScope.NO_KEYSPACE : any(own).getId();
    }

    /** Returns a timestamp of the last few seconds. */
    private long recent() {
        return Timestamps.of(nowMillis.getAsLong() - world.between(0, 3_000), 0);
    }

    void advance(long keyspace) {
        long target = recent();
        request(
                "advance txn safe point",
                request ->
                        safePoints(request)
                                .advanceTxnSafePoint(
                                        keyspace,
                                        Math.min(target, request.server.driver.lastTimestamp())),
                (advance, failure) -> {
                    if (failure != null) {
                        return;
                    }
                    advances += keyspace == GcScope.NO_KEYSPACE ? 1 : 0;
                    advance.blocker().ifPresent(blocker -> world.count("gc.held by a barrier"));
                    long gc = world.chance(0.8) ? advance.reached() : recent();
                    if (keyspace == GcScope.NO_KEYSPACE) {
                        invariants.gc.onRequested(gc);
                    }
                    request(
                            "advance GC safe point",
                            request -> safePoints(request).advanceGcSafePoint(keyspace, gc));
                });
    }

    /** Sends a safe point that is up to a year ahead, as a client with a bug does. */
    private void advanceIntoTheFuture(long keyspace) {
        long lead = Timestamps.of(world.logUniform(60_000, 365 * 86_400_000L), 0);
        int call = world.random.nextInt(3);
        request(
                "advance into the future",
                request -> {
                    SafePoints api = safePoints(request);
                    long target = api.now().timestamp() + lead;
                    CompletableFuture<?> advance =
                            switch (call) {
                                case 0 -> api.advanceTxnSafePoint(keyspace, target);
                                case 1 -> api.raiseGcSafePoint(keyspace, target);
                                default ->
                                        new ServiceSafePoints(api)
                                                .update(
                                                        keyspace,
                                                        GcRules.GC_WORKER,
                                                        target,
                                                        Barrier.NEVER);
                            };
                    return advance.thenApply(done -> target);
                });
    }

    /** Returns the scopes with a safe point that stores poll. */
    List<Long> scopes() {
        served.clear();
        List<Long> scopes = new ArrayList<>(List.of(GcScope.NO_KEYSPACE));
        invariants.state().keyspaces().stream()
                .filter(keyspace -> keyspace.getState() == KeyspaceState.ENABLED)
                .filter(KeyspaceDirectory::managesOwnGc)
                .forEach(keyspace -> scopes.add((long) keyspace.getId()));
        return scopes;
    }

    boolean isServed(long keyspace) {
        return served.contains(keyspace);
    }

    /** Collects up to a new timestamp, and then polls all keyspaces as a store does. */
    void collectUpToNow(long keyspace) {
        request(
                "collect up to now",
                request ->
                        request.server
                                .driver
                                .allocateGlobalTimestamps(1)
                                .thenCompose(now ->
                                        safePoints(request).advanceTxnSafePoint(keyspace, now)),
                (advance, failure) -> {
                    if (failure == null
                            && advance.blocker().filter(this::outlivesItsTtl).isPresent()) {
                        deleteAndCollect(keyspace, advance.blocker().get());
                    } else if (failure == null) {
                        invariants.gc.onRequested(advance.reached());
                        request(
                                "advance GC safe point",
                                request ->
                                        safePoints(request)
                                                .advanceGcSafePoint(keyspace, advance.reached()),
                                (done, refused) -> pollAllKeyspaces());
                    }
                });
    }

    /**
     * Returns whether the leader's clock gives a barrier more time than any client asked for. That
     * clock is then behind the one that computed the expiry, by up to hours.
     */
    private boolean outlivesItsTtl(Blocker blocker) {
        ServerProcess leader = members.leader();
        return leader != null
                && blocker.expirySeconds() != Barrier.NEVER
                && blocker.expirySeconds() > leader.wallMillis() / 1_000 + TTL_SECONDS_MAX + 1;
    }

    /** Deletes a barrier as an administrator would, and collects again. */
    private void deleteAndCollect(long keyspace, Blocker blocker) {
        boolean global = blocker.kind() == Blocker.Kind.GLOBAL_BARRIER;
        world.count("gc.barrier outlived its TTL");
        delete(
                new Key(global ? GcInvariants.GLOBAL : keyspace, blocker.id()),
                failure -> {
                    if (failure == null) {
                        collectUpToNow(keyspace);
                    }
                });
    }

    private void delete(Key key, Consumer<Throwable> then) {
        invariants.gc.release(key);
        request(
                "delete barrier",
                request ->
                        key.keyspace() == GcInvariants.GLOBAL
                                ? safePoints(request).deleteGlobalBarrier(key.id())
                                : safePoints(request).deleteBarrier(key.keyspace(), key.id()),
                (deleted, failure) -> then.accept(failure));
    }

    private void pollAllKeyspaces() {
        request(
                "poll all keyspaces",
                request -> safePoints(request).states(false).thenApply(SafePoints::withoutHeld),
                (states, failure) -> {
                    if (failure == null) {
                        states.forEach(state -> served.add(state.keyspaceId()));
                    }
                });
    }

    /**
     * Asks PD to end the hold of the safe point. Unless forced, PD must refuse while a store could
     * panic.
     */
    void releaseHold(boolean force) {
        request(
                "release GC hold",
                request -> new GcHolds(safePoints(request), request).release(force),
                (released, failure) -> {
                    if (failure == null && released) {
                        world.count("gc.hold released");
                    }
                });
    }

    private void changeBarrier() {
        if (idleIds.size() < 2) {
            // Two ids that are not UTF-8 and differ only in their invalid byte.
            Bytes name = Bytes.utf8("br-" + ++idPairs);
            idleIds.add(name.concat(Bytes.wrap(new byte[] {(byte) 0xff})));
            idleIds.add(name.concat(Bytes.wrap(new byte[] {(byte) 0xfe})));
        }
        Bytes id = idleIds.remove(world.random.nextInt(idleIds.size()));
        Key key = new Key(world.chance(0.2) ? GcInvariants.GLOBAL : anyKeyspace(), id);
        if (world.chance(0.75)) {
            invariants.gc.release(key);
            setBarrier(key, recent(), world.between(1, TTL_SECONDS_MAX));
        } else {
            delete(key, failure -> onOutcome(id, failure));
        }
    }

    private void setBarrier(Key key, long ts, long ttlSeconds) {
        boolean legacy = world.chance(0.5);
        request(
                "set barrier",
                request -> {
                    long before = request.server.wallMillis();
                    // PD takes clocks that are less than a second apart for equal.
                    long tso =
                            Timestamps.physicalMillis(request.server.driver.lastTimestamp())
                                    - 1_000;
                    return set(safePoints(request), key, ts, ttlSeconds, legacy)
                            .thenApply(held -> {
                                long at = Math.min(before, request.server.wallMillis());
                                return held
                                        ? new Promise(
                                                ts,
                                                at + ttlSeconds * 1_000,
                                                tso + ttlSeconds * 1_000)
                                        : null;
                            });
                },
                (promise, failure) -> {
                    if (promise != null) {
                        invariants.gc.onAcknowledged(key, promise);
                    }
                    onOutcome(key.id(), failure);
                });
    }

    /** Sets a barrier, and returns whether the response says that it protects {@code ts}. */
    private static CompletableFuture<Boolean> set(
            SafePoints api, Key key, long ts, long ttlSeconds, boolean legacy) {
        if (key.keyspace() == GcInvariants.GLOBAL) {
            return api.setGlobalBarrier(key.id(), ts, ttlSeconds).thenApply(barrier -> true);
        }
        return legacy
                ? new ServiceSafePoints(api)
                        .update(key.keyspace(), key.id(), ts, ttlSeconds)
                        .thenApply(minimum -> minimum.ts() <= ts)
                : api.setBarrier(key.keyspace(), key.id(), ts, ttlSeconds)
                        .thenApply(barrier -> true);
    }

    private void onOutcome(Bytes id, Throwable failure) {
        if (failure == null || AuditedRequest.isRefusal(failure)) {
            idleIds.add(id);
        }
    }

    /** Sets barriers that all expire in the same second, as the workers of a dump do. */
    private void setShortBarriers(int left, long expirySeconds) {
        if (left == 0) {
            world.count("gc.burst of barriers");
            return;
        }
        long ts = Timestamps.of(nowMillis.getAsLong(), 0);
        Bytes id = Bytes.utf8("dump-" + left);
        request(
                "set short barrier",
                request -> {
                    long seconds = expirySeconds - (request.server.wallMillis() + 999) / 1_000;
                    long ttl = Math.max(1, Math.min(seconds, 5));
                    return safePoints(request).setBarrier(GcScope.NO_KEYSPACE, id, ts, ttl);
                },
                (barrier, failure) -> {
                    if (failure == null) {
                        setShortBarriers(left - 1, expirySeconds);
                    }
                });
    }
}
