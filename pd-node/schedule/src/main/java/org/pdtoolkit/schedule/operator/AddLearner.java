package org.pdtoolkit.schedule.operator;

import java.util.List;
import java.util.function.LongPredicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;

/**
 * A step that adds a learner on a store.
 *
 * @param sender the store that sends the snapshot; 0 if the peer already exists and only has to
 *     catch up
 * @param light whether the step is exempt from the store limit
 */
public record AddLearner(Peer peer, long sender, boolean light) implements Step {
    public AddLearner {
        peer = peer.as(PeerRole.LEARNER);
    }

    @Override
    public boolean finished(Region region) {
        return peer.equals(region.peerOn(peer.storeId())) && !region.isPending(peer.id());
    }

    @Override
    public long confVerGrowth(Region region) {
        Peer there = region.peerOn(peer.storeId());
        return there != null && there.id() == peer.id() ? 1 : 0;
    }

    @Override
    public String staleReason(Cluster cluster, Region region) {
        Peer there = region.peerOn(peer.storeId());
        if (there != null && there.id() != peer.id()) {
            return "cannot add the learner: the region already has another peer on store "
                    + Long.toUnsignedString(peer.storeId());
        }
        return there != null && !there.isLearner()
                ? "cannot add the peer as a learner: it is already a voter"
                : Step.storeProblem(cluster, peer.storeId());
    }

    @Override
    public boolean possible(LongPredicate reachable) {
        return reachable.test(peer.storeId());
    }

    @Override
    public void influence(Region region, Influence sum) {
        long mib = region.sizeMib();
        if (peer.witness()) {
            sum.add(peer.storeId(), StoreInfluence.ofWitnesses(1));
            sum.add(peer.storeId(), StoreInfluence.ofRegions(1, 0));
            return;
        }
        sum.add(peer.storeId(), StoreInfluence.ofRegions(1, mib));
        if (!light && sender != 0) {
            sum.add(peer.storeId(), StoreInfluence.ofCost(Influence.peerCost(mib), 0, 0));
            sum.add(sender, StoreInfluence.ofCost(0, 0, mib));
        }
    }

    @Override
    public long timeoutMillis(long sizeMib) {
        return Step.slowTimeoutMillis(sizeMib);
    }

    @Override
    public Command.Action command(Region region, boolean joint) {
        // Send no command if the peer already exists but is still pending, because resending would
        // have no effect.
        return region.peerOn(peer.storeId()) == null
                ? Command.single(Command.PeerChange.Kind.ADD_LEARNER_NODE, peer, joint)
                : null;
    }

    @Override
    public List<Long> storeIds() {
        return List.of(peer.storeId());
    }

    @Override
    public String text() {
        return "add " + JointChange.name(peer, "learner") + JointChange.onStore(peer);
    }
}
