package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;

/**
 * A step that promotes learners and demotes voters atomically. A single change is complete after
 * this step; several changes leave the region in the joint state.
 */
public record EnterJoint(List<Peer> promoted, List<Peer> demoted) implements Step {
    public EnterJoint {
        promoted = promoted.stream().map(peer -> peer.as(PeerRole.VOTER)).toList();
        demoted = demoted.stream().map(peer -> peer.as(PeerRole.LEARNER)).toList();
    }

    @Override
    public boolean finished(Region region) {
        return promoted.stream().allMatch(peer -> promoted(region, peer))
                && demoted.stream().allMatch(peer -> demoted(region, peer));
    }

    private static boolean promoted(Region region, Peer peer) {
        return JointChange.hasRole(region, peer, PeerRole.VOTER, PeerRole.INCOMING_VOTER);
    }

    private static boolean demoted(Region region, Peer peer) {
        return JointChange.hasRole(region, peer, PeerRole.LEARNER, PeerRole.DEMOTING_VOTER);
    }

    @Override
    public long confVerGrowth(Region region) {
        boolean done =
                promoted.stream().allMatch(peer -> promoted(region, peer))
                        && demoted.stream().allMatch(peer -> demotedOrGone(region, peer));
        return done ? promoted.size() + demoted.size() : 0;
    }

    /**
     * Returns whether the peer's demotion has taken effect. Also returns true if a later step has
     * since removed the peer or promoted it again.
     */
    private static boolean demotedOrGone(Region region, Peer peer) {
        return region.peerOn(peer.storeId()) == null
                || demoted(region, peer)
                || (JointChange.missing(region, peer) == null
                        && JointChange.noLongerWitness(region, peer));
    }

    @Override
    public String staleReason(Cluster cluster, Region region) {
        return JointChange.staleReason(region, promoted, demoted, false);
    }

    @Override
    public boolean possible(LongPredicate reachable) {
        return promoted.stream().allMatch(peer -> reachable.test(peer.storeId()));
    }

    @Override
    public void influence(Region region, Influence sum) {
        // Changing roles moves no data, so this step has no influence on stores.
    }

    @Override
    public long timeoutMillis(long sizeMib) {
        return Step.fastTimeoutMillis(sizeMib) * (promoted.size() + demoted.size() + 1);
    }

    @Override
    public Command.Action command(Region region, boolean joint) {
        if (!joint) {
            return null;
        }
        List<Command.PeerChange> changes = new ArrayList<>();
        for (Peer peer : promoted) {
            changes.add(new Command.PeerChange(Command.PeerChange.Kind.ADD_NODE, peer));
        }
        for (Peer peer : demoted) {
            changes.add(new Command.PeerChange(Command.PeerChange.Kind.ADD_LEARNER_NODE, peer));
        }
        return new Command.ChangePeers(changes);
    }

    @Override
    public List<Long> storeIds() {
        return Stream.concat(promoted.stream(), demoted.stream()).map(Peer::storeId).toList();
    }

    @Override
    public String text() {
        return "use joint consensus" + JointChange.text(promoted, demoted);
    }
}
