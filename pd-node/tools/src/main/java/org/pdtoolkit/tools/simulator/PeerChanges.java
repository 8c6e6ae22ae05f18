package org.pdtoolkit.tools.simulator;

import java.util.List;
import java.util.function.LongUnaryOperator;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;
import org.pdtoolkit.wire.pdpb.ChangePeer;

/** Applies configuration changes to a region's peers as TiKV does. */
final class PeerChanges {
    private PeerChanges() {}

    /**
     * Applies the changes unless one of them is invalid for the region.
     *
     * @param changes the peer changes; an empty list exits joint consensus, a single change applies
     *     directly, and several changes enter joint consensus
     * @param snapshotEnd maps a store id to the time at which a new peer on that store has caught
     *     up
     * @return whether the region changed
     */
    static boolean apply(
            SimRegion region, List<ChangePeer> changes, LongUnaryOperator snapshotEnd) {
        boolean joint = region.peers().stream().anyMatch(PeerChanges::inJointState);
        if (changes.isEmpty()) {
            return joint && leave(region);
        }
        if (joint || changes.stream().anyMatch(change -> !fits(region, change))) {
            return false;
        }
        for (ChangePeer change : changes) {
            applyOne(region, change, changes.size() > 1, snapshotEnd);
        }
        region.confVer += changes.size();
        return true;
    }

    private static boolean inJointState(Peer peer) {
        return peer.getRole() == PeerRole.IncomingVoter || peer.getRole() == PeerRole.DemotingVoter;
    }

    private static boolean leave(SimRegion region) {
        for (Peer peer : region.peers()) {
            if (inJointState(peer)) {
                boolean stays = peer.getRole() == PeerRole.IncomingVoter;
                region.role(peer.getId(), stays ? PeerRole.Voter : PeerRole.Learner);
                region.confVer++;
            }
        }
        return true;
    }

    private static boolean fits(SimRegion region, ChangePeer change) {
        Peer there = region.peerOnStore(change.getPeer().getStoreId());
        return switch (change.getChangeType()) {
            case RemoveNode -> there != null && there.getId() != region.leader().getId();
            case AddNode, AddLearnerNode ->
                    there == null || there.getId() == change.getPeer().getId();
            case UNRECOGNIZED -> false;
        };
    }

    private static void applyOne(
            SimRegion region, ChangePeer change, boolean joint, LongUnaryOperator snapshotEnd) {
        Peer wanted = change.getPeer();
        Peer there = region.peerOnStore(wanted.getStoreId());
        boolean votes = there != null && SimRegion.votes(there);
        switch (change.getChangeType()) {
            case RemoveNode -> region.remove(there);
            case AddNode -> {
                PeerRole role = joint && !votes ? PeerRole.IncomingVoter : PeerRole.Voter;
                put(region, wanted, there, role, snapshotEnd);
            }
            case AddLearnerNode -> {
                PeerRole role = joint && votes ? PeerRole.DemotingVoter : PeerRole.Learner;
                put(region, wanted, there, role, snapshotEnd);
            }
            case UNRECOGNIZED ->
                    throw new IllegalStateException("fits() should have rejected this change type");
        }
    }

    private static void put(
            SimRegion region,
            Peer wanted,
            Peer there,
            PeerRole role,
            LongUnaryOperator snapshotEnd) {
        if (there == null) {
            region.add(
                    Peer.newBuilder(wanted).setRole(role).build(),
                    snapshotEnd.applyAsLong(wanted.getStoreId()));
        } else {
            region.role(there.getId(), role);
        }
    }
}
