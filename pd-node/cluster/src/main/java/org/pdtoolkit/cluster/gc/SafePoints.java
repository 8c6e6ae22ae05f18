package org.pdtoolkit.cluster.gc;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.GoQuote;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

/**
 * Manages the GC safe points and barriers of all keyspaces.
 *
 * <p>Methods take a keyspace id. {@link GcScope#NO_KEYSPACE}, or any number outside the id range,
 * selects the shared {@link GcScope}, which covers all data under unified GC. Timestamps are
 * unsigned.
 *
 * <p>Thread-safe; no method blocks. An invalid request causes an {@link ApiException}, which is
 * either thrown or fails the returned future. Futures may also fail with {@code
 * PlacementException}.
 */
public final class SafePoints {
    private final GcStore store;
    private final KeyspaceDirectory keyspaces;
    private final Supplier<GcTime> clock;
    private final Map<Long, GcProgress> progress = new ConcurrentSkipListMap<>();

    /**
     * The GC state of a keyspace or of the shared {@link GcScope} of unified GC.
     *
     * @param ownGc whether the keyspace uses keyspace-level GC
     * @param hold present if the state's GC safe point must not reach a store
     */
    public record KeyspaceGcState(
            long keyspaceId, boolean ownGc, GcState state, Optional<GcHold> hold) {
        /** Throws an {@link ApiException} if the GC safe point is held. */
        public void requireNotHeld() {
            if (hold.isPresent()) {
                throw hold.get().refusal();
            }
        }
    }

    /**
     * Returns the states that a store may receive, which excludes those with a held safe point. A
     * zero in their place would be a lower safe point.
     *
     * @throws ApiException if every safe point is held
     */
    public static List<KeyspaceGcState> withoutHeld(List<KeyspaceGcState> states) {
        List<KeyspaceGcState> served =
                states.stream().filter(state -> state.hold().isEmpty()).toList();
        if (served.stream()
                .noneMatch(state -> state.ownGc() || state.keyspaceId() == GcScope.NO_KEYSPACE)) {
            states.forEach(KeyspaceGcState::requireNotHeld);
        }
        return served;
    }

    /**
     * Creates an instance without a read executor: reads run on whichever thread completes the KV
     * store's future.
     */
    public SafePoints(PdKv kv, KeyspaceDirectory keyspaces, Supplier<GcTime> clock) {
        this(kv, keyspaces, clock, Runnable::run, new UnreadableKeys());
    }

    /**
     * @param clock supplies the time, which expires barriers and limits safe points
     * @param reader the executor for reads, whose cost grows with the number of barriers and
     *     keyspaces
     * @param unreadable collects the keys of barriers that cannot be parsed
     */
    public SafePoints(
            PdKv kv,
            KeyspaceDirectory keyspaces,
            Supplier<GcTime> clock,
            Executor reader,
            UnreadableKeys unreadable) {
        this.store = new GcStore(kv, reader, unreadable);
        this.keyspaces = keyspaces;
        this.clock = clock;
    }

    /** Reads the GC state of all keyspaces without a running cluster, to find unreadable keys. */
    public static void check(
            StoreSnapshot store,
            KeyPath keys,
            KeyspaceDirectory keyspaces,
            UnreadableKeys unreadable) {
        GcRecords records = new GcRecords(keys::of, unreadable);
        List<GcScope> scopes = new ArrayList<>(List.of(GcScope.SHARED));
        keyspaces.all().stream()
                .filter(KeyspaceDirectory::managesOwnGc)
                .forEach(keyspace -> scopes.add(scope(keyspace)));
        for (GcScope scope : scopes) {
            try {
                records.state(scope, BarrierSelection.SCOPED_AND_GLOBAL, store);
            } catch (ApiException e) {
                unreadable.add(records.gcSafePoint(scope), "GC cannot run: " + e.getMessage());
            }
        }
    }

    /** Returns the time that is used to expire barriers. Only the PD leader knows it. */
    public GcTime now() {
        return clock.get();
    }

    /**
     * Refuses a safe point in the future, even if a barrier would limit it: GC would remove
     * versions that running transactions read.
     */
    private void requireReached(long target) {
        long current = now().timestamp();
        if (GcRules.less(current, target)) {
            throw new ApiException(
                    DataErrors.SAFE_POINT_IN_FUTURE,
                    Long.toUnsignedString(target),
                    Long.toUnsignedString(current));
        }
    }

    /**
     * Returns the {@link GcScope} that protects a keyspace's data: the keyspace's own scope under
     * keyspace-level GC, or else the shared scope of unified GC.
     *
     * @throws ApiException if the keyspace does not exist
     */
    GcScope scope(long keyspaceId) {
        if (keyspaceId < 0 || keyspaceId > KeyspaceDirectory.ID_MAX) {
            return GcScope.SHARED;
        }
        KeyspaceMeta keyspace = keyspace(keyspaceId);
        return scope(keyspace);
    }

    /**
     * Returns the keyspace's {@link GcScope} for a request that advances a safe point.
     *
     * @throws ApiException if the keyspace does not exist or uses unified GC
     */
    private GcScope advanceableScope(long keyspaceId) {
        GcScope scope = scope(keyspaceId);
        if (scope.shared() && keyspaceId >= 0 && keyspaceId <= KeyspaceDirectory.ID_MAX) {
            throw new ApiException(
                    DataErrors.GC_OF_KEYSPACE_UNIFIED,
                    keyspace(keyspaceId).getName(),
                    Long.toString(keyspaceId));
        }
        return scope;
    }

    /**
     * Returns the scope of the legacy v2 calls. As in PD's releases, every keyspace has its own,
     * even under unified GC: a collector that has resolved the locks of one keyspace must not
     * advance the safe point of the others.
     *
     * @throws ApiException if the keyspace does not exist
     */
    GcScope legacyScope(long keyspaceId) {
        return keyspaceId < 0 || keyspaceId > KeyspaceDirectory.ID_MAX
                ? GcScope.SHARED
                : legacyScope(keyspace(keyspaceId));
    }

    private static GcScope legacyScope(KeyspaceMeta keyspace) {
        return new GcScope(keyspace.getId(), keyspace.getName());
    }

    /** Returns whether a legacy scope belongs to a keyspace that unified GC also collects. */
    private boolean alsoUnified(GcScope scope) {
        return !scope.shared() && scope(scope.keyspaceId()).shared();
    }

    /** Limits a target by the barriers of unified GC, if they protect the scope's data too. */
    private long limited(GcStore.View view, GcScope scope, long target) {
        return alsoUnified(scope)
                ? GcRules.limitByBarriers(
                        view.state(GcScope.SHARED, BarrierSelection.SCOPED), target, now())
                : target;
    }

    private KeyspaceMeta keyspace(long id) {
        return keyspaces.get(id).orElseThrow(() -> new ApiException(DataErrors.KEYSPACE_NOT_FOUND));
    }

    private static GcScope scope(KeyspaceMeta keyspace) {
        return KeyspaceDirectory.managesOwnGc(keyspace)
                ? new GcScope(keyspace.getId(), keyspace.getName())
                : GcScope.SHARED;
    }

    public CompletableFuture<GcRules.TxnAdvance> advanceTxnSafePoint(long keyspaceId, long target) {
        requireReached(target);
        return change(
                advanceableScope(keyspaceId),
                BarrierSelection.BLOCKERS,
                s -> GcRules.advanceTxnSafePoint(s, target, now()));
    }

    /** Advances the txn safe point for a legacy client, and ignores a smaller target. */
    CompletableFuture<GcRules.TxnAdvance> raiseTxnSafePoint(GcScope scope, long target) {
        requireReached(target);
        return store.change(
                scope,
                BarrierSelection.BLOCKERS,
                (s, view) ->
                        GcRules.advanceTxnSafePoint(
                                s,
                                GcRules.max(s.txnSafePoint(), limited(view, scope, target)),
                                now()));
    }

    /** Returns the oldest timestamp at which a barrier can still protect the keyspace's data. */
    CompletableFuture<Long> oldestProtectable(long keyspaceId) {
        return store.read(view -> oldestProtectable(view, keyspaceId));
    }

    private long oldestProtectable(GcStore.View view, long keyspaceId) {
        GcScope scope = legacyScope(keyspaceId);
        return GcRules.max(
                view.txnSafePoint(scope),
                alsoUnified(scope) ? view.txnSafePoint(GcScope.SHARED) : 0);
    }

    public CompletableFuture<GcRules.Advance> advanceGcSafePoint(long keyspaceId, long target) {
        requireReached(target);
        GcScope scope = advanceableScope(keyspaceId);
        return change(scope, BarrierSelection.NONE, s -> GcRules.advanceGcSafePoint(s, target))
                .thenApply(advance -> recordProgress(scope, advance));
    }

    private GcRules.Advance recordProgress(GcScope scope, GcRules.Advance advance) {
        if (advance.reached() != advance.before()) {
            long millis = now().wallMillis();
            progress.compute(
                    scope.keyspaceId(),
                    (id, last) ->
                            new GcProgress(
                                    id,
                                    advance.reached(),
                                    millis,
                                    advance.before(),
                                    last != null && last.safePoint() == advance.before()
                                            ? last.advancedMillis()
                                            : 0));
        }
        return advance;
    }

    /** Returns the latest advance of each scope. A later leader may have advanced it further. */
    public List<GcProgress> progress() {
        return List.copyOf(progress.values());
    }

    /**
     * Advances the GC safe point for a legacy client. A target below the current value is ignored
     * instead of rejected. Clients read the safe point in that way, so such a request fails during
     * a {@link GcHold}.
     */
    public CompletableFuture<GcRules.Advance> raiseGcSafePoint(long keyspaceId, long target) {
        requireReached(target);
        GcScope scope = legacyScope(keyspaceId);
        return store.change(
                        scope,
                        BarrierSelection.BLOCKERS,
                        (s, view) -> raise(view, scope, s, target))
                .thenApply(advance -> recordProgress(scope, advance));
    }

    private GcChange<GcRules.Advance> raise(
            GcStore.View view, GcScope scope, GcState state, long target) {
        KeyspaceGcState served = served(view, scope);
        long current = served.state().gcSafePoint();
        if (GcRules.less(current, target)) {
            GcChange<GcRules.Advance> change =
                    GcRules.raiseGcSafePoint(state, limited(view, scope, target), now());
            if (GcRules.less(current, change.result().reached())) {
                return change;
            }
        }
        served.requireNotHeld();
        return new GcChange<>(state, new GcRules.Advance(current, current));
    }

    /**
     * Returns the state with a legacy scope's GC safe point. Under unified GC, the shared safe
     * point stands in for one that the keyspace has never had, or may have lost in a recovery.
     */
    private KeyspaceGcState served(GcStore.View view, GcScope scope) {
        KeyspaceGcState own = state(view, scope, false);
        long ts = own.state().gcSafePoint();
        if (!alsoUnified(scope) || (ts != 0 && own.hold().isEmpty())) {
            return own;
        }
        return new KeyspaceGcState(
                scope.keyspaceId(),
                false,
                own.state().withGcSafePoint(GcRules.max(ts, view.gcSafePoint(GcScope.SHARED))),
                view.hold(GcScope.SHARED));
    }

    /** Returns the GC safe point for a legacy client. Fails during a {@link GcHold}. */
    public CompletableFuture<Long> gcSafePoint(long keyspaceId) {
        return legacyState(keyspaceId)
                .thenApply(current -> {
                    current.requireNotHeld();
                    return current.state().gcSafePoint();
                });
    }

    /** Returns the state as the legacy calls see it, also if its safe point is held. */
    public CompletableFuture<KeyspaceGcState> legacyState(long keyspaceId) {
        GcScope scope = legacyScope(keyspaceId);
        return store.read(view -> served(view, scope));
    }

    /** Like {@link #states}, but with the safe points that legacy v2 calls set under unified GC. */
    public CompletableFuture<List<KeyspaceGcState>> legacyStates() {
        return store.read(view -> {
            List<KeyspaceGcState> states = states(view, false);
            states.replaceAll(state -> {
                GcScope scope = legacyScope(state.keyspaceId());
                return alsoUnified(scope) && view.gcSafePoint(scope) != 0
                        ? served(view, scope)
                        : state;
            });
            return states;
        });
    }

    /**
     * Returns the safe points of the scopes whose txn safe point is above {@code limit}, by
     * keyspace id. That includes every scope whose GC safe point is above it.
     */
    CompletableFuture<Map<Long, GcState>> above(long limit) {
        return store.read(view -> {
            List<GcScope> scopes = new ArrayList<>(List.of(GcScope.SHARED));
            keyspaces.all().forEach(keyspace -> scopes.add(legacyScope(keyspace)));
            Map<Long, GcState> found = new TreeMap<>();
            for (GcScope scope : scopes) {
                readable(view, scope)
                        .filter(state -> GcRules.less(limit, state.txnSafePoint()))
                        .ifPresent(state -> found.put(scope.keyspaceId(), state));
            }
            return found;
        });
    }

    /** Returns a scope's safe points, or empty if one is malformed, which its readers report. */
    private static Optional<GcState> readable(GcStore.View view, GcScope scope) {
        try {
            return Optional.of(view.state(scope, BarrierSelection.NONE));
        } catch (ApiException malformed) {
            return Optional.empty();
        }
    }

    /**
     * Lowers a scope's txn safe point to {@code limit}.
     *
     * @param gcToo whether the GC safe point may be lowered; if not, it limits the txn safe point
     */
    CompletableFuture<GcState> lower(long keyspaceId, long limit, boolean gcToo) {
        return change(
                legacyScope(keyspaceId),
                BarrierSelection.scoped(GcRules.GC_WORKER),
                s -> {
                    GcState next =
                            GcRules.lower(s, gcToo ? limit : GcRules.max(limit, s.gcSafePoint()));
                    return new GcChange<>(next, next);
                });
    }

    CompletableFuture<Void> releaseHold() {
        return store.releaseHold();
    }

    public CompletableFuture<Barrier> setBarrier(
            long keyspaceId, Bytes id, long ts, long ttlSeconds) {
        // Validate the TTL before looking up the keyspace, in the same order as PD.
        mapRuleException(() -> {
            GcRules.requirePositiveTtl(ttlSeconds);
            return null;
        });
        return setBarrier(scope(keyspaceId), keyspaceId, id, ts, ttlSeconds);
    }

    CompletableFuture<Barrier> setBarrier(
            GcScope scope, long keyspaceId, Bytes id, long ts, long ttlSeconds) {
        return store.change(
                scope,
                BarrierSelection.continuedBy(id),
                (s, view) -> {
                    GcState strictest = s.withTxnSafePoint(oldestProtectable(view, keyspaceId));
                    GcChange<Barrier> set =
                            mapRuleException(
                                    () -> GcRules.setBarrier(strictest, id, ts, ttlSeconds, now()));
                    view.hold(scope(keyspaceId))
                            .ifPresent(hold ->
                                    hold.requireProtectable(
                                            ts,
                                            s.barriers().values().stream()
                                                    .filter(old ->
                                                            BarrierIds.continues(id, old.id()))));
                    return new GcChange<>(s.withBarriers(set.next().barriers()), set.result());
                });
    }

    /** Deletes a barrier and returns it, if it existed. */
    public CompletableFuture<Optional<Barrier>> deleteBarrier(long keyspaceId, Bytes id) {
        return deleteBarrier(scope(keyspaceId), id);
    }

    CompletableFuture<Optional<Barrier>> deleteBarrier(GcScope scope, Bytes id) {
        return change(scope, BarrierSelection.scoped(id), s -> GcRules.deleteBarrier(s, id));
    }

    /**
     * Returns the copy that releases before 0.7.0 made of a keyspace's service, under its bare
     * name. Nothing advances that copy any more. It equals the keyspace's own barrier, which
     * distinguishes it from another service of that name, but only until the first copy under the
     * new name is written.
     */
    CompletableFuture<Optional<Barrier>> oldCopy(GcScope own, Bytes service, Bytes copy) {
        return store.read(view -> {
            Barrier original = barrier(view, own, service);
            return Optional.ofNullable(barrier(view, GcScope.SHARED, service))
                    .filter(bare -> original != null && isCopy(bare, original))
                    .filter(bare -> barrier(view, GcScope.SHARED, copy) == null);
        });
    }

    /** The two were written one after the other, perhaps in different seconds. */
    private static boolean isCopy(Barrier copy, Barrier original) {
        return copy.ts() == original.ts()
                && Math.abs(copy.expirySeconds() - original.expirySeconds()) <= 1;
    }

    private static Barrier barrier(GcStore.View view, GcScope scope, Bytes id) {
        return view.state(scope, BarrierSelection.scoped(id)).barriers().get(id);
    }

    /** Deletes a barrier of unified GC, unless its service has set it again. */
    CompletableFuture<Optional<Barrier>> deleteIfUnchanged(Optional<Barrier> barrier) {
        if (barrier.isEmpty()) {
            return CompletableFuture.completedFuture(barrier);
        }
        Bytes id = barrier.get().id();
        return change(
                GcScope.SHARED,
                BarrierSelection.scoped(id),
                s ->
                        barrier.get().equals(s.barriers().get(id))
                                ? GcRules.deleteBarrier(s, id)
                                : new GcChange<>(s, Optional.empty()));
    }

    /**
     * Deletes a barrier of unified GC, and returns it if it existed.
     *
     * @param name the barrier id, either raw or in its {@linkplain BarrierIds#display escaped form}
     */
    public CompletableFuture<Optional<Barrier>> removeService(Bytes name) {
        return change(
                GcScope.SHARED,
                BarrierSelection.SCOPED,
                s -> GcRules.removeService(s, idOf(name, s)));
    }

    private static Bytes idOf(Bytes name, GcState state) {
        if (state.barriers().containsKey(name)) {
            return name;
        }
        return state.barriers().keySet().stream()
                .filter(id -> Bytes.utf8(BarrierIds.display(id)).equals(name))
                .findFirst()
                .orElse(name);
    }

    public CompletableFuture<Barrier> setGlobalBarrier(Bytes id, long ts, long ttlSeconds) {
        return store.change(
                GcScope.SHARED,
                BarrierSelection.global(id),
                (s, view) -> {
                    GcRules.OwnedTxnSafePoint newest = newestTxnSafePoint(view);
                    GcChange<Barrier> set =
                            mapRuleException(() ->
                                    GcRules.setGlobalBarrier(s, id, ts, ttlSeconds, now(), newest));
                    view.hold(GcScope.SHARED)
                            .ifPresent(hold ->
                                    hold.requireProtectable(
                                            ts, Stream.ofNullable(s.globalBarriers().get(id))));
                    return set;
                });
    }

    /** Deletes a global barrier and returns it, if it existed. */
    public CompletableFuture<Optional<Barrier>> deleteGlobalBarrier(Bytes id) {
        return change(
                GcScope.SHARED,
                BarrierSelection.global(id),
                s -> GcRules.deleteGlobalBarrier(s, id));
    }

    /** Returns the largest txn safe point across unified GC and all keyspaces. */
    CompletableFuture<GcRules.OwnedTxnSafePoint> newestTxnSafePoint() {
        return store.read(this::newestTxnSafePoint);
    }

    /**
     * Finds the largest txn safe point across unified GC and all keyspaces. Also checks keyspaces
     * whose metadata cannot be parsed, because they may have their own safe points.
     */
    private GcRules.OwnedTxnSafePoint newestTxnSafePoint(GcStore.View view) {
        List<GcScope> scopes = new ArrayList<>();
        keyspaces.all().stream()
                .filter(SafePoints::mayBeRead)
                .forEach(keyspace -> scopes.add(legacyScope(keyspace)));
        keyspaces.unreadableIds().forEach(id -> scopes.add(new GcScope(id, "")));
        GcScope owner = GcScope.SHARED;
        long newest = view.txnSafePoint(owner);
        for (GcScope scope : scopes) {
            long ts = view.txnSafePoint(scope);
            if (Long.compareUnsigned(ts, newest) > 0) {
                newest = ts;
                owner = scope;
            }
        }
        return new GcRules.OwnedTxnSafePoint(
                newest,
                owner.shared()
                        ? owner.name()
                        : "{ name: %s, id: %d }"
                                .formatted(GoQuote.of(owner.name()), owner.keyspaceId()));
    }

    /** Returns whether the keyspace is enabled or can be enabled again. */
    private static boolean mayBeRead(KeyspaceMeta keyspace) {
        return keyspace.getState() == KeyspaceState.ENABLED
                || keyspace.getState() == KeyspaceState.DISABLED;
    }

    private List<KeyspaceMeta> enabled() {
        return keyspaces.all().stream()
                .filter(keyspace -> keyspace.getState() == KeyspaceState.ENABLED)
                .toList();
    }

    /**
     * Returns the GC state that applies to a keyspace: its own under keyspace-level GC, or else
     * that of unified GC.
     *
     * @param barriers whether to read the barriers too, which costs more
     */
    public CompletableFuture<KeyspaceGcState> state(long keyspaceId, boolean barriers) {
        GcScope scope = scope(keyspaceId);
        return store.read(view -> state(view, scope, barriers));
    }

    private static KeyspaceGcState state(GcStore.View view, GcScope scope, boolean barriers) {
        return scoped(
                view, scope, barriers ? BarrierSelection.SCOPED_AND_GLOBAL : BarrierSelection.NONE);
    }

    private static KeyspaceGcState scoped(
            GcStore.View view, GcScope scope, BarrierSelection selection) {
        return new KeyspaceGcState(
                scope.keyspaceId(),
                !scope.shared(),
                view.state(scope, selection),
                view.hold(scope));
    }

    /**
     * Returns the state of unified GC, followed by the states of all enabled keyspaces. Only the
     * first entry has the global barriers. Keyspaces that use unified GC have an empty state.
     */
    public CompletableFuture<List<KeyspaceGcState>> states(boolean barriers) {
        return store.read(view -> states(view, barriers));
    }

    private List<KeyspaceGcState> states(GcStore.View view, boolean barriers) {
        BarrierSelection own = barriers ? BarrierSelection.SCOPED : BarrierSelection.NONE;
        GcState empty = GcState.ofSafePoints(0, 0);
        List<KeyspaceGcState> states = new ArrayList<>();
        states.add(state(view, GcScope.SHARED, barriers));
        for (KeyspaceMeta keyspace : enabled()) {
            states.add(
                    KeyspaceDirectory.managesOwnGc(keyspace)
                            ? scoped(view, scope(keyspace), own)
                            : new KeyspaceGcState(
                                    keyspace.getId(), false, empty, Optional.empty()));
        }
        return states;
    }

    private <T> CompletableFuture<T> change(
            GcScope scope, BarrierSelection selection, Function<GcState, GcChange<T>> decision) {
        return store.change(
                scope, selection, (state, view) -> mapRuleException(() -> decision.apply(state)));
    }

    private static <T> T mapRuleException(Supplier<T> decision) {
        try {
            return decision.get();
        } catch (GcRuleException refused) {
            throw new ApiException(row(refused.reason()), refused.arguments().toArray());
        }
    }

    private static DataErrors row(GcRuleException.Reason reason) {
        return switch (reason) {
            case TXN_SAFE_POINT_DECREASES -> DataErrors.TXN_SAFE_POINT_DECREASES;
            case GC_SAFE_POINT_DECREASES -> DataErrors.GC_SAFE_POINT_DECREASES;
            case GC_SAFE_POINT_BEYOND_TXN -> DataErrors.GC_SAFE_POINT_BEYOND_TXN;
            case BARRIER_TOO_LATE -> DataErrors.GC_BARRIER_TOO_LATE;
            case GLOBAL_BARRIER_TOO_LATE -> DataErrors.GLOBAL_GC_BARRIER_TOO_LATE;
            case BARRIER_ID_RESERVED -> DataErrors.GC_BARRIER_ID_RESERVED;
            case ARGUMENT -> DataErrors.INVALID_ARGUMENT;
        };
    }
}
