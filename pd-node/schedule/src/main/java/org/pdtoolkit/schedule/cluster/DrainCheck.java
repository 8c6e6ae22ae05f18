package org.pdtoolkit.schedule.cluster;

import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.store.Store;

/**
 * Decides whether a store is proven to hold no peers, which is required before it becomes Tombstone
 * and before a tombstone is deleted. The region cache alone is not proof: after a restore, a leader
 * change or a lost region file, the cache can be incomplete or stale.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class DrainCheck {
    /** The result of the check for one store. */
    public enum Result {
        DRAINED,
        /** The region cache has peers on the store. */
        HAS_PEERS,
        /**
         * The store is alive and its last heartbeat reports a nonzero region count, although the
         * region cache has no peers on it.
         */
        REPORTS_REGIONS,
        /**
         * This PD leader has received no heartbeat from the store yet, or none since it last added
         * a peer there, and has not waited long enough to consider it disconnected.
         */
        NOT_HEARD_YET,
        /**
         * The store cannot confirm that it is empty, and the region cache is no proof either,
         * because some key ranges have had no region heartbeat.
         */
        CACHE_INCOMPLETE,
        /** A running unsafe recovery needs the store's reports, and may create a region on it. */
        RECOVERING
    }

    private final Cluster cluster;

    public DrainCheck(Cluster cluster) {
        this.cluster = cluster;
    }

    public Result check(Store store) {
        RegionIndex regions = cluster.regions();
        if (regions.onStore(store.id()).count() > 0) {
            return Result.HAS_PEERS;
        }
        if (cluster.recovering() && !store.removed()) {
            return Result.RECOVERING;
        }
        boolean heard = store.hasHeartbeatInTerm() && !store.mayHaveUncountedPeer();
        boolean reportsNone = heard && store.stats().regionCount() == 0;
        // Trust a region count of 0 only if the store is not busy: a stalled TiKV sends a fake
        // heartbeat, marked busy, that can report too few regions.
        if (reportsNone && !store.stats().busy()) {
            return Result.DRAINED;
        }
        if (!reportsNone && !store.removed() && !store.silent(cluster.now())) {
            return heard ? Result.REPORTS_REGIONS : Result.NOT_HEARD_YET;
        }
        // A store that never sent a heartbeat to any PD leader was never given a peer, so it counts
        // as empty even if the region cache has holes.
        boolean neverRan = !store.inherited() && !store.hasHeartbeatInTerm();
        return regions.reported() == regions.size() && (neverRan || regions.coversAllKeys())
                ? Result.DRAINED
                : Result.CACHE_INCOMPLETE;
    }
}
