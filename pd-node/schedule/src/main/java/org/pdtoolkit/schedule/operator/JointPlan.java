package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;

/**
 * Builds steps with joint consensus: adds learners, changes all roles atomically, then removes
 * peers. The replica count never drops below the smaller of its initial and final values.
 */
final class JointPlan {
    private final OperatorDraft draft;

    JointPlan(OperatorDraft draft) {
        this.draft = draft;
    }

    void build() {
        for (Peer peer : List.copyOf(draft.toAdd.values())) {
            draft.add(peer.as(PeerRole.LEARNER));
            if (!peer.isLearner()) {
                draft.toPromote.put(peer.storeId(), peer);
            }
        }
        draft.chooseLeader();
        if (draft.wantedLeader == 0) {
            throw new OperatorRefused("no valid leader");
        }
        for (Peer peer : draft.toRemove.values()) {
            if (!peer.isLearner()) {
                draft.toDemote.put(peer.storeId(), peer);
            }
        }
        changeVotesAndLeader();
        List.copyOf(draft.toRemove.values()).forEach(draft::remove);
        switchWitnesses();
        if (!draft.toPromoteFull.isEmpty()) {
            draft.toPromote.putAll(draft.toPromoteFull);
            draft.kinds.add(OperatorKind.REGION);
            changeVotes(false);
        }
    }

    private void changeVotesAndLeader() {
        Peer next = draft.origin.get(draft.wantedLeader);
        Peer old = draft.target.get(draft.originLeader);
        if (next != null && !next.isLearner()) {
            transferLeader();
            changeVotes(false);
        } else if (old != null && !old.isLearner()) {
            changeVotes(false);
            transferLeader();
        } else {
            // Transfer the leadership while the region is in the joint state. The old leader is
            // being demoted and the new one promoted, so that is the only time when both are
            // voters.
            changeVotes(true);
        }
    }

    private void transferLeader() {
        if (draft.currentLeader != draft.wantedLeader) {
            draft.transferLeader(draft.wantedLeader);
        }
    }

    private void changeVotes(boolean leaderToo) {
        List<Peer> promoted = take(draft.toPromote);
        List<Peer> demoted = take(draft.toDemote);
        boolean changes = !promoted.isEmpty() || !demoted.isEmpty();
        if (changes) {
            draft.steps.add(new EnterJoint(promoted, demoted));
        }
        if (leaderToo) {
            transferLeader();
        }
        // Add a step that leaves the joint state only if several peers change role. TiKV applies a
        // single change without entering the joint state.
        if (changes && promoted.size() + demoted.size() != 1) {
            draft.steps.add(new LeaveJoint(promoted, demoted));
        }
    }

    private static List<Peer> take(TreeMap<Long, Peer> peers) {
        List<Peer> taken = List.copyOf(peers.values());
        peers.clear();
        return taken;
    }

    private void switchWitnesses() {
        List<Peer> switched = new ArrayList<>(take(draft.toWitness));
        switched.addAll(take(draft.toFull));
        if (!switched.isEmpty()) {
            draft.steps.add(new SwitchWitnesses(switched, draft.originLeader, true));
        }
    }
}
