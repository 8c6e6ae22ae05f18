package org.pdtoolkit.schedule.cluster;

import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/** Non-blocking access to the allocator of store, region and peer ids. */
@FunctionalInterface
public interface PeerIds {
    /** Returned by {@link #next()} when no id is available; retry on a later tick. */
    long NONE = 0;

    /** Returns a new id, or {@link #NONE}. */
    long next();

    /**
     * Records that an id is in use, so that only higher ones are allocated from now on. The default
     * is for sources that share their ids with no store.
     *
     * @param id unsigned
     * @return false if the id was ignored because too few ids would remain above it; the request
     *     that carries it must be refused
     */
    default boolean observe(long id) {
        return true;
    }

    /** Calls {@link #observe(long)} for a region, its peers and their stores. */
    default boolean observe(Region region) {
        boolean accepted = observe(region.id());
        for (Peer peer : region.peers()) {
            accepted &= observe(peer.id());
            accepted &= observe(peer.storeId());
        }
        return accepted;
    }
}
