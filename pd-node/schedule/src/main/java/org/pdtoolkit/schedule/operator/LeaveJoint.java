package org.pdtoolkit.schedule.operator;

import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;

/** A step that leaves the joint state, which completes the changes of {@link EnterJoint}. */
public record LeaveJoint(List<Peer> promoted, List<Peer> demoted) implements Step {
    public LeaveJoint {
        promoted = promoted.stream().map(peer -> peer.as(PeerRole.VOTER)).toList();
        demoted = demoted.stream().map(peer -> peer.as(PeerRole.LEARNER)).toList();
    }

    @Override
    public boolean finished(Region region) {
        return promoted.stream().allMatch(peer -> JointChange.hasRole(region, peer, PeerRole.VOTER))
                && demoted.stream()
                        .allMatch(peer -> JointChange.hasRole(region, peer, PeerRole.LEARNER))
                && !region.inJointState();
    }

    @Override
    public long confVerGrowth(Region region) {
        boolean done =
                promoted.stream()
                                .allMatch(peer -> JointChange.hasRole(region, peer, PeerRole.VOTER))
                        && demoted.stream().allMatch(peer -> demotedOrGone(region, peer));
        return done ? promoted.size() + demoted.size() : 0;
    }

    private static boolean demotedOrGone(Region region, Peer peer) {
        return region.peerOn(peer.storeId()) == null
                || JointChange.hasRole(region, peer, PeerRole.LEARNER)
                || JointChange.noLongerWitness(region, peer);
    }

    @Override
    public String staleReason(Cluster cluster, Region region) {
        String hopeless = JointChange.staleReason(region, promoted, demoted, true);
        if (hopeless != null) {
            return hopeless;
        }
        Peer leader = region.leader();
        Peer there = leader == null ? null : region.peerOn(leader.storeId());
        return there != null && there.role() == PeerRole.DEMOTING_VOTER
                ? "cannot leave the joint state: the region's leader would be demoted to learner"
                : null;
    }

    @Override
    public void influence(Region region, Influence sum) {
        // Leaving the joint state moves no data, so this step has no influence on stores.
    }

    @Override
    public long timeoutMillis(long sizeMib) {
        return Step.fastTimeoutMillis(sizeMib) * (promoted.size() + demoted.size() + 1);
    }

    @Override
    public Command.Action command(Region region, boolean joint) {
        return joint ? new Command.ChangePeers(List.of()) : null;
    }

    @Override
    public List<Long> storeIds() {
        return Stream.concat(promoted.stream(), demoted.stream()).map(Peer::storeId).toList();
    }

    @Override
    public String text() {
        return "leave joint state" + JointChange.text(promoted, demoted);
    }
}
