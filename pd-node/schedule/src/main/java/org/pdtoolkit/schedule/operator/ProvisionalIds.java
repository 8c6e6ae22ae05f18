package org.pdtoolkit.schedule.operator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.region.Peer;

/** Replaces the provisional peer ids of operators; see {@link Cluster#withProvisionalIds}. */
final class ProvisionalIds {
    private ProvisionalIds() {}

    /** Allocates the ids of the new peers. Returns false if no id is available at the moment. */
    static boolean allocate(Cluster cluster, List<Operator> operators) {
        for (Operator operator : operators) {
            Map<Long, Long> ids = new HashMap<>();
            for (AddLearner add : operator.stepsOf(AddLearner.class)) {
                if (cluster.isProvisional(add.peer().id())) {
                    long id = cluster.ids().next();
                    if (id == PeerIds.NONE) {
                        return false;
                    }
                    ids.put(add.peer().id(), id);
                }
            }
            if (!ids.isEmpty()) {
                UnaryOperator<Peer> rename =
                        peer ->
                                new Peer(
                                        ids.getOrDefault(peer.id(), peer.id()),
                                        peer.storeId(),
                                        peer.role(),
                                        peer.witness());
                operator.steps(operator.steps().stream().map(s -> map(s, rename)).toList());
            }
        }
        return true;
    }

    private static Step map(Step step, UnaryOperator<Peer> rename) {
        if (step instanceof AddLearner add) {
            return new AddLearner(rename.apply(add.peer()), add.sender(), add.light());
        }
        if (step instanceof PromoteLearner promote) {
            return new PromoteLearner(rename.apply(promote.peer()));
        }
        if (step instanceof EnterJoint enter) {
            return new EnterJoint(map(enter.promoted(), rename), map(enter.demoted(), rename));
        }
        if (step instanceof LeaveJoint leave) {
            return new LeaveJoint(map(leave.promoted(), rename), map(leave.demoted(), rename));
        }
        if (step instanceof SwitchWitnesses change) {
            return new SwitchWitnesses(
                    map(change.peers(), rename), change.sender(), change.batch());
        }
        // The other steps name only stores, or peers that the region already has.
        return step;
    }

    private static List<Peer> map(List<Peer> peers, UnaryOperator<Peer> rename) {
        return peers.stream().map(rename).toList();
    }
}
