package org.pdtoolkit.schedule.checker;

import java.util.function.LongUnaryOperator;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.Store;

/**
 * The deadlines of the two waits in {@link StorePicker}: for a store in a better location, and for
 * a much emptier one. Each wait only saves a later move, so it must not delay a repair or a drain
 * without end. The deadlines belong to stores, so that they cost no memory per region.
 */
public final class StoreWaits {
    /** For this long after it became Offline, a store's peers may wait for an emptier store. */
    public static final long DRAIN_MILLIS = 1_800_000;

    private StoreWaits() {}

    /** Starts and stops the clocks of all stores. */
    static void observe(Cluster cluster, LongUnaryOperator pendingMib) {
        for (Store store : cluster.stores().all()) {
            boolean obstructed =
                    StoreFilter.obstructed(cluster, store) || stalled(cluster, store, pendingMib);
            store.observe(obstructed, cluster.now());
        }
    }

    /** Returns whether copies to the store do not finish: some run, or one has just timed out. */
    static boolean stalled(Cluster cluster, Store store, LongUnaryOperator pendingMib) {
        return store.copyFailed(cluster.now())
                || (store.copyStalled(cluster.now()) && pendingMib.applyAsLong(store.id()) > 0);
    }

    /**
     * Returns how much longer a peer waits for this store instead of going to a worse location: the
     * rest of {@code max-store-down-time}, whatever keeps the store from taking peers.
     */
    public static long locationMillisLeft(Cluster cluster, Store store) {
        long waited = store.obstructedMillis(cluster.now(), cluster.unixMillis());
        return Math.max(0, cluster.settings().millis(Setting.MAX_STORE_DOWN_TIME) - waited);
    }

    /** Returns how much longer the peers of an Offline store may wait for an emptier store. */
    public static long drainMillisLeft(Cluster cluster, Store leaving) {
        return Math.max(0, DRAIN_MILLIS - leaving.leavingMillis(cluster.now()));
    }
}
