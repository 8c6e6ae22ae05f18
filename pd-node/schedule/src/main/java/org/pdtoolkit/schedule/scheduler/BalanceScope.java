package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.store.Store;

/** The scope of balancing: the whole cluster, or a key range considered in isolation. */
interface BalanceScope {
    /** Returns the key ranges. Only regions that lie entirely within a range are scheduled. */
    List<KeySpan> spans();

    /**
     * Returns the store's leader score within this scope.
     *
     * @param delta the leader count or leader size in MiB to add before scoring
     */
    double leaderScore(Store store, double delta);

    /**
     * Returns the store's region score within this scope.
     *
     * @param deltaMib the region size to add before scoring
     */
    double regionScore(Store store, double deltaMib);

    /**
     * Returns the tolerated difference between stores, in regions, or 0 to derive it from the
     * cluster size.
     */
    double tolerance();

    double averageRegionMib();

    /** Returns the highest peer count of any store. */
    int maxPeerCount();

    /**
     * Returns the highest peer count of any disconnected store. Returns 0 if no store is
     * disconnected, or if this scope ignores disconnected stores.
     */
    int maxDisconnectedPeerCount();

    /** Returns whether empty regions should be moved too. */
    boolean movesEmptyRegions();
}
