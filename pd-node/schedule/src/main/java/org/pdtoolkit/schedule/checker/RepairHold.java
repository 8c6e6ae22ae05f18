package org.pdtoolkit.schedule.checker;

import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/** Decides whether a store's maintenance holds off the replacement of a down peer. */
public final class RepairHold {
    private RepairHold() {}

    /**
     * Returns whether the peer stays although it is down. That is the case if its store is Up and
     * in maintenance, unless the region is at risk: another voter has failed or, for a learner,
     * another learner. Peers on other stores in maintenance do not count as failed.
     */
    public static boolean holds(Cluster cluster, Region region, Peer peer) {
        Store store = cluster.stores().get(peer.storeId());
        if (store == null || !store.up() || !store.inMaintenance()) {
            return false;
        }
        for (Peer other : region.peers()) {
            if (other.isLearner() == peer.isLearner() && failed(cluster, region, other)) {
                return false;
            }
        }
        return true;
    }

    private static boolean failed(Cluster cluster, Region region, Peer peer) {
        StoreAssessment store = cluster.assess(peer.storeId());
        boolean excused = store.is(State.MAINTENANCE) && !store.is(State.TOMBSTONE);
        return !excused && Replicas.failed(cluster, region, peer);
    }
}
