package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.Influence;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.RemovePeer;
import org.pdtoolkit.schedule.operator.StoreInfluence;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreLimits.Change;

/** A temporary condition of one store that keeps an operator from starting. */
sealed interface Throttle {
    long storeId();

    /** Returns whether the condition still exists. */
    boolean holds(Cluster cluster);

    /** A state for which {@link StoreFilter} skips the store, such as busy. */
    record State(long storeId, Reason reason) implements Throttle {
        @Override
        public boolean holds(Cluster cluster) {
            Store store = cluster.stores().get(storeId);
            return store != null && StoreFilter.applies(cluster, store, reason);
        }
    }

    /** A store limit that does not allow a change of this cost. */
    record Limit(long storeId, Change change, long cost, Priority priority) implements Throttle {
        @Override
        public boolean holds(Cluster cluster) {
            return cost != 0
                    && cluster.stores().get(storeId) != null
                    && !cluster.limits().allows(storeId, change, cost, priority);
        }
    }

    /** Returns the limit that the removal of a peer must pass. */
    static Throttle removal(Cluster cluster, Region region, Peer peer) {
        long cost = RemovePeer.cost(cluster, region, peer);
        return new Limit(peer.storeId(), Change.REMOVE_PEER, cost, Priority.HIGH);
    }

    /** Returns the condition for which a checker has skipped a store. */
    static Throttle of(Cluster cluster, Region region, long storeId, Reason reason) {
        Peer peer = reason == Reason.STORE_REMOVE_PEER_THROTTLED ? region.peerOn(storeId) : null;
        Throttle removal = peer == null ? null : removal(cluster, region, peer);
        return removal != null && removal.holds(cluster) ? removal : new State(storeId, reason);
    }

    /** Returns the store limits that the operator exceeds. */
    static List<Throttle> exceededBy(Cluster cluster, Operator operator) {
        List<Throttle> exceeded = new ArrayList<>();
        Influence influence = operator.influence(cluster.regions().get(operator.regionId()));
        for (long storeId : influence.stores().keySet()) {
            StoreInfluence costs = influence.on(storeId);
            for (Change change : Change.values()) {
                // The snapshot window admits any size or none, so all sizes wait for the same.
                long cost = costs.cost(change);
                long counted = change == Change.SEND_SNAPSHOT ? Math.min(cost, 1) : cost;
                Throttle limit = new Limit(storeId, change, counted, operator.priority());
                if (limit.holds(cluster)) {
                    exceeded.add(limit);
                }
            }
        }
        return exceeded;
    }
}
