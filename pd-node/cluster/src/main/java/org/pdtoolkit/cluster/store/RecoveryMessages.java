package org.pdtoolkit.cluster.store;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.schedule.recovery.PeerReport;
import org.pdtoolkit.schedule.recovery.RecoveryPlan;
import org.pdtoolkit.wire.pdpb.DemoteFailedVoters;
import org.pdtoolkit.wire.pdpb.ForceLeader;
import org.pdtoolkit.wire.pdpb.StoreReport;
import org.pdtoolkit.wire.raft_serverpb.RaftLocalState;

/**
 * Converts the reports and plans of unsafe recovery from and to the protobuf messages in store
 * heartbeats.
 */
final class RecoveryMessages {
    private RecoveryMessages() {}

    /** Returns one report for each peer on the store. */
    static List<PeerReport> reports(long storeId, StoreReport message) {
        List<PeerReport> reports = new ArrayList<>(message.getPeerReportsCount());
        for (org.pdtoolkit.wire.pdpb.PeerReport peer : message.getPeerReportsList()) {
            RaftLocalState raft = peer.getRaftState();
            reports.add(
                    new PeerReport(
                            storeId,
                            RegionMessages.region(peer.getRegionState().getRegion()),
                            raft.getHardState().getTerm(),
                            raft.getLastIndex(),
                            raft.getHardState().getCommit(),
                            peer.getAppliedIndex(),
                            peer.getIsForceLeader(),
                            peer.getHasCommitMerge()));
        }
        return reports;
    }

    static org.pdtoolkit.wire.pdpb.RecoveryPlan message(RecoveryPlan plan) {
        org.pdtoolkit.wire.pdpb.RecoveryPlan.Builder message =
                org.pdtoolkit.wire.pdpb.RecoveryPlan.newBuilder()
                        .setStep(plan.step())
                        .addAllTombstones(plan.tombstones());
        plan.creations().forEach(region -> message.addCreates(RegionMessages.region(region)));
        for (RecoveryPlan.Demotion demotion : plan.demotions()) {
            DemoteFailedVoters.Builder demoted =
                    DemoteFailedVoters.newBuilder().setRegionId(demotion.regionId());
            demotion.lost().forEach(peer -> demoted.addFailedVoters(RegionMessages.peer(peer)));
            message.addDemotes(demoted);
        }
        if (plan.force() != null) {
            message.setForceLeader(
                    ForceLeader.newBuilder()
                            .addAllFailedStores(plan.force().lostStores())
                            .addAllEnterForceLeaders(plan.force().regionIds()));
        }
        return message.build();
    }
}
