package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.wire.eraftpb.ConfChangeType;
import org.pdtoolkit.wire.eraftpb.HardState;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.ChangePeer;
import org.pdtoolkit.wire.pdpb.DemoteFailedVoters;
import org.pdtoolkit.wire.pdpb.PeerReport;
import org.pdtoolkit.wire.pdpb.RecoveryPlan;
import org.pdtoolkit.wire.pdpb.StoreReport;
import org.pdtoolkit.wire.raft_serverpb.RaftLocalState;
import org.pdtoolkit.wire.raft_serverpb.RegionLocalState;

/**
 * A store's side of unsafe recovery: executes PD's plan and then reports all of the store's peers.
 *
 * <p>Follows TiKV's {@code unsafe_recovery.rs} and its handling of store heartbeats. Runs on the
 * simulator thread.
 */
final class RecoveryExecutor {
    private final SimCluster world;

    RecoveryExecutor(SimCluster world) {
        this.world = world;
    }

    /** Executes the plan and returns the store report that PD waits for. */
    StoreReport execute(SimStore store, RecoveryPlan plan, long now) {
        if (plan.hasForceLeader()) {
            for (long region : plan.getForceLeader().getEnterForceLeadersList()) {
                force(store, world.region(region), now);
            }
        } else {
            plan.getCreatesList().forEach(region -> create(region, now));
            plan.getTombstonesList().forEach(region -> delete(store, world.region(region)));
            plan.getDemotesList().forEach(demotion -> demote(store, demotion, now));
            // End forced leadership: the plan has no force-leader step. This also applies to an
            // empty plan.
            release(store, now);
        }
        return report(store, plan.getStep());
    }

    private static Peer peer(SimStore store, SimRegion region) {
        Peer peer = region == null ? null : region.peerOnStore(store.id);
        return peer == null || region.isDeleted(peer) ? null : peer;
    }

    private void force(SimStore store, SimRegion region, long now) {
        Peer peer = peer(store, region);
        if (peer != null && !region.forced && !world.isAvailable(region)) {
            world.force(region, peer, now);
        }
    }

    /** Creates an empty region, unless a running store still has data in its key range. */
    private void create(Region wanted, long now) {
        SimRegion made = new SimRegion(wanted, wanted.getPeers(0).getId(), 0);
        List<SimRegion> before =
                world.regions().stream().filter(region -> overlap(region, made)).toList();
        if (before.stream().noneMatch(this::hasData)) {
            before.forEach(world::forget);
            world.add(made);
            world.report(made, now);
        }
    }

    private static boolean overlap(SimRegion one, SimRegion other) {
        return startsBefore(one.startKey, other.endKey) && startsBefore(other.startKey, one.endKey);
    }

    private static boolean startsBefore(ByteString start, ByteString end) {
        return end.isEmpty()
                || ByteString.unsignedLexicographicalComparator().compare(start, end) < 0;
    }

    private boolean hasData(SimRegion region) {
        return region.peers().stream().anyMatch(peer -> world.isPeerAlive(region, peer));
    }

    private void delete(SimStore store, SimRegion region) {
        Peer peer = peer(store, region);
        if (peer != null) {
            world.deletePeer(region, peer);
        }
    }

    /** Demotes the failed voters to learners, so that the remaining voters form a majority. */
    private void demote(SimStore store, DemoteFailedVoters demotion, long now) {
        SimRegion region = world.region(demotion.getRegionId());
        if (region == null || !region.forced || region.leader().getStoreId() != store.id) {
            return;
        }
        PeerChanges.apply(region, List.of(), to -> now);
        List<ChangePeer> changes = new ArrayList<>();
        for (Peer failed : demotion.getFailedVotersList()) {
            Peer known = region.peer(failed.getId());
            if (known != null && SimRegion.votes(known)) {
                changes.add(change(ConfChangeType.AddLearnerNode, known));
            }
        }
        if (!SimRegion.votes(region.leader())) {
            changes.add(change(ConfChangeType.AddNode, region.leader()));
        }
        if (!changes.isEmpty()) {
            PeerChanges.apply(region, changes, to -> now);
            PeerChanges.apply(region, List.of(), to -> now);
        }
    }

    private static ChangePeer change(ConfChangeType type, Peer peer) {
        PeerRole role = type == ConfChangeType.AddNode ? PeerRole.Voter : PeerRole.Learner;
        return ChangePeer.newBuilder()
                .setChangeType(type)
                .setPeer(Peer.newBuilder(peer).setRole(role))
                .build();
    }

    private void release(SimStore store, long now) {
        for (SimRegion region : world.regions()) {
            if (region.forced && region.leader().getStoreId() == store.id) {
                world.release(region, now);
            }
        }
    }

    private StoreReport report(SimStore store, long step) {
        StoreReport.Builder report = StoreReport.newBuilder().setStep(step);
        for (SimRegion region : world.regions()) {
            Peer peer = peer(store, region);
            if (peer != null) {
                report.addPeerReports(report(region, peer));
            }
        }
        return report.build();
    }

    private static PeerReport report(SimRegion region, Peer peer) {
        if (region.pending().contains(peer)) {
            Region unknown = Region.newBuilder().setId(region.id).build();
            return PeerReport.newBuilder()
                    .setRaftState(RaftLocalState.getDefaultInstance())
                    .setRegionState(RegionLocalState.newBuilder().setRegion(unknown))
                    .build();
        }
        long index = region.lastIndex();
        return PeerReport.newBuilder()
                .setRaftState(
                        RaftLocalState.newBuilder()
                                .setHardState(
                                        HardState.newBuilder()
                                                .setTerm(region.term)
                                                .setVote(region.leader().getId())
                                                .setCommit(index))
                                .setLastIndex(index))
                .setRegionState(RegionLocalState.newBuilder().setRegion(region.meta()))
                .setAppliedIndex(index)
                .setIsForceLeader(region.forced && peer.getId() == region.leader().getId())
                .build();
    }
}
