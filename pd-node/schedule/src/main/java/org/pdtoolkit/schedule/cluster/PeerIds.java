package org.pdtoolkit.schedule.cluster;

import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/** The pool of all store, region and peer ids, as used by code that cannot wait. */
@FunctionalInterface
public interface PeerIds {
    /** In {@link #next()}: none can be had just now; try again on a later tick. */
    long NONE = 0;

    /** A fresh id, or {@link #NONE}. */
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
