package org.pdtoolkit.schedule.cluster;

import org.pdtoolkit.schedule.region.Region;

/** Non-blocking access to the allocator of store, region and peer ids. */
@FunctionalInterface
public interface PeerIds {
    /** Returned by {@link #next()} when no id is available; retry on a later tick. */
    long NONE = 0;

    /** Returns a new id, or {@link #NONE}. */
    long next();

    /**
     * Records that an id is already in use, so that only higher ids are allocated from now on. The
     * default implementation does nothing, which is safe if no store reports ids from another
     * allocator.
     *
     * @param id the unsigned id
     * @return false if the id is so large that too few ids would remain above it; the id is then
     *     ignored, and the caller must reject the request that contains it
     */
    default boolean observe(long id) {
        return true;
    }

    /** Calls {@link #observe(long)} with the ids of a region, its peers and their stores. */
    default boolean observe(Region region) {
        boolean accepted = observe(region.id());
        for (int peer = 0; peer < region.peerCount(); peer++) {
            accepted &= observe(region.peerId(peer));
            accepted &= observe(region.storeId(peer));
        }
        return accepted;
    }
}
