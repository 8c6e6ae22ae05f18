package org.pdtoolkit.schedule.operator;

import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreLimits;

/**
 * A step that removes a peer from a store.
 *
 * @param light whether the step is exempt from the store limit
 * @param fromDownStore whether the store is down; the removal then causes no load, so the store
 *     limit charges only the cost of a small region
 */
public record RemovePeer(Peer peer, boolean light, boolean fromDownStore) implements Step {
    static RemovePeer of(Cluster cluster, Region region, Peer peer, boolean light) {
        Store store = cluster.stores().get(peer.storeId());
        boolean down = store != null && StoreFilter.down(cluster, store);
        return new RemovePeer(peer, light, down || Replicas.lost(cluster, region, peer));
    }

    /** Returns what removing the peer costs under its store's remove-peer limit. */
    public static long cost(Cluster cluster, Region region, Peer peer) {
        Influence sum = new Influence();
        of(cluster, region, peer, false).influence(region, sum);
        return sum.on(peer.storeId()).removeCost();
    }

    @Override
    public boolean finished(Region region) {
        return region.peerOn(peer.storeId()) == null;
    }

    @Override
    public long confVerGrowth(Region region) {
        // Compare peer ids, so that the removal still counts if a later step has added a new peer
        // on the same store.
        Peer there = region.peerOn(peer.storeId());
        return there == null || there.id() != peer.id() ? 1 : 0;
    }

    @Override
    public String staleReason(Cluster cluster, Region region) {
        Peer leader = region.leader();
        return leader != null && leader.storeId() == peer.storeId()
                ? "cannot remove the peer: it is the region's leader, on store "
                        + Long.toUnsignedString(peer.storeId())
                : null;
    }

    @Override
    public void influence(Region region, Influence sum) {
        Peer there = region.peerOn(peer.storeId());
        if (there != null && there.witness()) {
            sum.add(peer.storeId(), StoreInfluence.ofWitnesses(-1));
            sum.add(peer.storeId(), StoreInfluence.ofRegions(-1, 0));
            return;
        }
        long mib = region.sizeMib();
        sum.add(peer.storeId(), StoreInfluence.ofRegions(-1, -mib));
        if (!light) {
            long counted = fromDownStore ? Math.min(mib, StoreLimits.SMALL_REGION_MIB) : mib;
            sum.add(peer.storeId(), StoreInfluence.ofCost(0, Influence.peerCost(counted), 0));
        }
    }

    @Override
    public long timeoutMillis(long sizeMib) {
        return Step.fastTimeoutMillis(sizeMib);
    }

    @Override
    public Command.Action command(Region region, boolean joint) {
        Peer there = region.peerOn(peer.storeId());
        return there == null
                ? null
                : Command.single(Command.PeerChange.Kind.REMOVE_NODE, there, joint);
    }

    @Override
    public List<Long> storeIds() {
        return List.of(peer.storeId());
    }

    @Override
    public String text() {
        return "remove peer on store " + Long.toUnsignedString(peer.storeId());
    }
}
