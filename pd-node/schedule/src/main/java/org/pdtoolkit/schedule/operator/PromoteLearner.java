package org.pdtoolkit.schedule.operator;

import java.util.List;
import java.util.function.LongPredicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;

/** A step that promotes a learner to voter. */
public record PromoteLearner(Peer peer) implements Step {
    public PromoteLearner {
        peer = peer.as(PeerRole.VOTER);
    }

    @Override
    public boolean finished(Region region) {
        return JointChange.hasRole(region, peer, PeerRole.VOTER);
    }

    @Override
    public long confVerGrowth(Region region) {
        return finished(region) ? 1 : 0;
    }

    @Override
    public String staleReason(Cluster cluster, Region region) {
        return JointChange.missing(region, peer);
    }

    @Override
    public boolean possible(LongPredicate reachable) {
        return reachable.test(peer.storeId());
    }

    @Override
    public void influence(Region region, Influence sum) {
        // The learner already has the data, so this step has no influence on stores.
    }

    @Override
    public long timeoutMillis(long sizeMib) {
        return Step.fastTimeoutMillis(sizeMib);
    }

    @Override
    public Command.Action command(Region region, boolean joint) {
        return Command.single(Command.PeerChange.Kind.ADD_NODE, peer, joint);
    }

    @Override
    public List<Long> storeIds() {
        return List.of(peer.storeId());
    }

    @Override
    public String text() {
        return JointChange.promotion(peer);
    }
}
