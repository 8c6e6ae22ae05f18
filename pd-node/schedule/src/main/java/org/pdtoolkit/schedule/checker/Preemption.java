package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.RemovePeer;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.operator.TargetCheck;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Priority;

/** Decides which running operators may have to give way to the repair of their region. */
final class Preemption {
    private Preemption() {}

    /**
     * Returns the region as it would be without the operator's new peers, or null if the operator
     * stays. Only a merge or a copy lasts long enough to matter.
     */
    static Region withoutOperator(Cluster cluster, Region region, Operator running) {
        if (!TargetCheck.chosenByPd(running)
                || running.priority() == Priority.URGENT
                || region.inJointState()) {
            return null;
        }
        List<Peer> peers = new ArrayList<>(region.peers());
        boolean lasts = running.partner() != null;
        for (Step step : running.steps()) {
            if (step instanceof AddLearner add) {
                lasts |= !add.finished(region);
                peers.removeIf(peer -> peer.isLearner() && peer.id() == add.peer().id());
            }
        }
        if (!lasts || isPrepared(cluster, running) || isPrepared(cluster, running.partner())) {
            return null;
        }
        Region without = region.toBuilder().peers(peers).build();
        boolean stays =
                running.kinds().contains(OperatorKind.REPLICA) || running.layoutChange().improves()
                        ? !lostFirstVoter(cluster, without, running)
                        : peers.stream()
                                .anyMatch(peer ->
                                        removes(running, peer)
                                                && MissingPeer.isDue(cluster, region, peer));
        return stays ? null : without;
    }

    /** Returns whether a voter that a repair counted on is lost. Nothing else outranks a repair. */
    private static boolean lostFirstVoter(Cluster cluster, Region region, Operator repair) {
        return repair.layoutChange().before().missingVoters() == 0
                && region.peers().stream()
                        .anyMatch(peer ->
                                Replicas.lost(cluster, region, peer) && !removes(repair, peer))
                && Replicas.judge(cluster, region).judge(region).violations().missingVoters() > 0;
    }

    private static boolean removes(Operator operator, Peer peer) {
        return operator.steps().stream()
                .anyMatch(step ->
                        step instanceof RemovePeer remove && remove.peer().id() == peer.id());
    }

    /** TiKV changes no peers after PrepareMerge, and then needs only a quorum to finish. */
    private static boolean isPrepared(Cluster cluster, Operator merge) {
        Region region = merge == null ? null : cluster.regions().get(merge.regionId());
        return region != null && merge.mergePrepared(region);
    }
}
