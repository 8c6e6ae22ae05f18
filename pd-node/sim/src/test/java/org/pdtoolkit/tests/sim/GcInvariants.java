package org.pdtoolkit.tests.sim;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.gc.GcScope;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.placement.tso.Timestamps;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

/** Checks the stored safe points against the barriers that PD has acknowledged. */
final class GcInvariants {
    /** The keyspace of a global barrier. */
    static final long GLOBAL = -1;

    /** Identifies a barrier. */
    record Key(long keyspace, Bytes id) {}

    /**
     * An acknowledged barrier.
     *
     * @param untilMillis the earliest Unix time at which the barrier may expire
     * @param untilTsoMillis the same by the timestamps, which ignore jumps of the wall clock
     */
    record Promise(long ts, long untilMillis, long untilTsoMillis) {}

    private final World world;
    private final Map<Key, Promise> promises = new LinkedHashMap<>();
    private final Set<Long> requested = new HashSet<>();
    private long polls;
    private long nextExpiryMillis = Long.MAX_VALUE;

    GcInvariants(World world) {
        this.world = world;
    }

    /** Called before a client asks PD to advance the shared GC safe point. */
    void onRequested(long safePoint) {
        requested.add(safePoint);
    }

    /**
     * Checks the shared GC safe point that a store has received.
     *
     * @param seen the highest value that the store has received since it started
     */
    void onPolled(long storeId, long seen, long safePoint) {
        world.count("gc.safe point polled");
        polls++;
        world.check(
                safePoint >= seen,
                () -> "a store sees a lower safe point: " + safePoint + " after " + seen);
        world.check(
                safePoint == 0 || requested.contains(safePoint),
                () -> "store " + storeId + " sees a safe point that no client set: " + safePoint);
    }

    /** Returns how often a store has received the safe point. */
    long polls() {
        return polls;
    }

    Map<Key, Promise> promises() {
        return new LinkedHashMap<>(promises);
    }

    /** Continues from a backup, which lacks the barriers that were set later. */
    void onRestore(Map<Key, Promise> inBackup) {
        promises.clear();
        promises.putAll(inBackup);
        nextExpiryMillis = 0;
    }

    /** Called before a request that replaces or deletes the barrier. */
    void release(Key key) {
        promises.remove(key);
    }

    void onAcknowledged(Key key, Promise promise) {
        promises.put(key, promise);
        nextExpiryMillis = Math.min(nextExpiryMillis, promise.untilMillis());
    }

    /** Drops the barriers that have expired by the timestamps and the clock of any member. */
    void expireBarriers(List<Node> nodes, StoredState state) {
        for (Node node : nodes) {
            long now = node.wallMillis();
            if (now >= nextExpiryMillis) {
                long bound = state.timestampBoundMillis();
                promises.values()
                        .removeIf(promise ->
                                promise.untilMillis() <= now && promise.untilTsoMillis() <= bound);
                nextExpiryMillis =
                        promises.values().stream()
                                .mapToLong(Promise::untilMillis)
                                .min()
                                .orElse(Long.MAX_VALUE);
            }
        }
    }

    void check(StoredState before, StoredState now) {
        check(before, now, GcScope.NO_KEYSPACE, true);
        for (KeyspaceMeta keyspace : now.keyspaces()) {
            // An archived keyspace can never be read again, so global barriers do not cover it.
            boolean readable = keyspace.getStateValue() <= KeyspaceState.DISABLED_VALUE;
            if (KeyspaceDirectory.managesOwnGc(keyspace)) {
                check(before, now, keyspace.getId(), readable);
            }
        }
    }

    private void check(StoredState before, StoredState now, long keyspace, boolean global) {
        long txn = now.txnSafePoint(keyspace);
        long gc = now.gcSafePoint(keyspace);
        world.check(
                gc <= txn
                        && txn >= before.txnSafePoint(keyspace)
                        && gc >= before.gcSafePoint(keyspace),
                () ->
                        "the safe points of keyspace "
                                + keyspace
                                + " went back or crossed: txn "
                                + txn
                                + ", GC "
                                + gc);
        world.check(
                txn == before.txnSafePoint(keyspace)
                        || Timestamps.physicalMillis(txn)
                                <= Math.max(
                                        before.timestampBoundMillis(), now.timestampBoundMillis()),
                () -> "a safe point is in the future: " + txn + " in keyspace " + keyspace);
        promises.forEach((key, promise) -> {
            boolean applies = key.keyspace() == keyspace || (global && key.keyspace() == GLOBAL);
            world.check(
                    !applies || txn <= promise.ts(),
                    () ->
                            "a safe point passed a barrier: "
                                    + txn
                                    + " in keyspace "
                                    + keyspace
                                    + " is after "
                                    + key
                                    + ", "
                                    + promise);
        });
        if (gc > before.gcSafePoint(keyspace)) {
            world.count("gc.safe point advanced");
        }
    }
}
