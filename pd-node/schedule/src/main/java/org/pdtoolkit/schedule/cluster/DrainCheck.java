package org.pdtoolkit.schedule.cluster;

import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.store.Store;

/**
 * Decides whether a store is proven to hold no peers, which is required before it becomes Tombstone
 * and before a tombstone is deleted. The region cache alone is not proof: after a restore, a leader
 * change or a lost region file, the cache can be incomplete or stale.
 *
 * <p>An instance is valid for one decision, because it caches a scan of all regions.
 *
 * <p>Thread: confined to the thread that owns the cluster.
 */
public final class DrainCheck {
    /** The result of the check for one store. */
    public enum Result {
        DRAINED,
        /** The region cache has peers on the store. */
        HAS_PEERS,
        /** The store is alive, and its last heartbeat counts regions that the cache lacks. */
        REPORTS_REGIONS,
        /**
         * This leader has no heartbeat from the store, and the disconnect timeout has not passed.
         */
        NOT_HEARD_YET,
        /** The store cannot confirm that it is empty, and some keys have no region heartbeat. */
        CACHE_INCOMPLETE
    }

    private final Cluster cluster;

    /** Computed lazily; null until first used. */
    private Boolean coversAllKeys;

    public DrainCheck(Cluster cluster) {
        this.cluster = cluster;
    }

    public Result check(Store store) {
        RegionIndex regions = cluster.regions();
        if (regions.onStore(store.id()).count() > 0) {
            return Result.HAS_PEERS;
        }
        boolean reportsNone = store.hasHeartbeatInTerm() && store.stats().regionCount() == 0;
        // A stalled TiKV sends a substitute heartbeat, marked busy, that can count too few regions.
        if (reportsNone && !store.stats().busy()) {
            return Result.DRAINED;
        }
        if (!reportsNone && !store.removed() && !store.silent(cluster.now())) {
            return store.hasHeartbeatInTerm() ? Result.REPORTS_REGIONS : Result.NOT_HEARD_YET;
        }
        // A store that never sent a heartbeat to any leader was never the target of an operator.
        boolean neverRan = !store.inherited() && !store.hasHeartbeatInTerm();
        return regions.reported() == regions.size() && (neverRan || coversAllKeys())
                ? Result.DRAINED
                : Result.CACHE_INCOMPLETE;
    }

    private boolean coversAllKeys() {
        if (coversAllKeys == null) {
            coversAllKeys = cluster.regions().holes().isEmpty();
        }
        return coversAllKeys;
    }
}
