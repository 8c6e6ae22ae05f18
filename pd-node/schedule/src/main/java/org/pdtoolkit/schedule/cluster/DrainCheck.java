package org.pdtoolkit.schedule.cluster;

import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.store.Store;

/**
 * Decides whether a store is proven to hold no peers, which is required before it becomes Tombstone
 * and before a tombstone is deleted. That the region cache shows none is no proof: after a restore,
 * a leader change or a lost region file the cache can be incomplete or stale.
 *
 * <p>An instance is valid for one decision, because it caches a scan of all regions.
 *
 * <p>Thread: the owner of the cluster.
 */
public final class DrainCheck {
    /** The evidence about one store. */
    public enum Result {
        DRAINED,
        /** The region cache has peers on the store. */
        HAS_PEERS,
        /** The store is alive, and its last heartbeat counts regions that the cache lacks. */
        REPORTS_REGIONS,
        /** This leader has neither heard the store nor waited long enough to call it silent. */
        NOT_HEARD_YET,
        /** The store cannot confirm that it is empty, and some keys have no region heartbeat. */
        CACHE_INCOMPLETE
    }

    private final Cluster cluster;

    /** Null until needed. */
    private Boolean coversAllKeys;

    public DrainCheck(Cluster cluster) {
        this.cluster = cluster;
    }

    public Result check(Store store) {
        RegionIndex regions = cluster.regions();
        if (regions.on(store.id()).count() > 0) {
            return Result.HAS_PEERS;
        }
        boolean reportsNone = store.heardInTerm() && store.stats().regionCount() == 0;
        // A stalled TiKV sends a substitute heartbeat, marked busy, that can count too few regions.
        if (reportsNone && !store.stats().busy()) {
            return Result.DRAINED;
        }
        if (!reportsNone && !store.removed() && !store.silent(cluster.now())) {
            return store.heardInTerm() ? Result.REPORTS_REGIONS : Result.NOT_HEARD_YET;
        }
        // A store that no leader has ever heard was never the target of an operator.
        boolean neverRan = !store.inherited() && !store.heardInTerm();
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
