package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;

/**
 * Removes regions from this member's region cache. A removed region is cached again when its next
 * heartbeat arrives.
 *
 * <p>Thread-safe and non-blocking.
 */
public interface PdRegionCache {
    /**
     * Removes a region from the cache.
     *
     * @param onDisk whether to delete the region from region storage too
     * @return whether the region was cached
     */
    CompletableFuture<Boolean> removeRegion(long id, boolean onDisk);

    /** Removes all regions from the cache. Region storage is not changed. */
    CompletableFuture<Void> removeAllRegions();
}
