package org.pdtoolkit.schedule.operator;

import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * A step that switches each peer to witness (log only, no data) or non-witness, according to its
 * witness flag.
 *
 * @param sender the store that sends the snapshot
 * @param batch whether the step corresponds to PD's {@code BatchSwitchWitness}
 */
public record SwitchWitnesses(List<Peer> peers, long sender, boolean batch) implements Step {
    public SwitchWitnesses {
        peers = List.copyOf(peers);
    }

    private static boolean switched(Region region, Peer peer) {
        Peer there = region.peerOn(peer.storeId());
        return there != null && there.id() == peer.id() && there.witness() == peer.witness();
    }

    @Override
    public boolean finished(Region region) {
        return confVerGrowth(region) > 0
                && peers.stream().allMatch(peer -> peer.witness() || !region.isPending(peer.id()));
    }

    @Override
    public long confVerGrowth(Region region) {
        return peers.stream().allMatch(peer -> switched(region, peer)) ? peers.size() : 0;
    }

    @Override
    public String staleReason(Cluster cluster, Region region) {
        return peers.stream()
                .map(peer -> {
                    String missing = JointChange.missing(region, peer);
                    return missing != null ? missing : Step.storeProblem(cluster, peer.storeId());
                })
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    @Override
    public boolean possible(LongPredicate reachable) {
        return peers.stream().allMatch(peer -> reachable.test(peer.storeId()));
    }

    @Override
    public void influence(Region region, Influence sum) {
        long mib = region.sizeMib();
        long cost = Influence.peerCost(mib);
        for (Peer peer : peers) {
            int sign = peer.witness() ? 1 : -1;
            sum.add(peer.storeId(), StoreInfluence.ofWitnesses(sign));
            sum.add(peer.storeId(), StoreInfluence.ofRegions(0, -sign * mib));
            if (peer.witness()) {
                sum.add(peer.storeId(), StoreInfluence.ofCost(0, cost, 0));
            } else {
                sum.add(peer.storeId(), StoreInfluence.ofCost(cost, 0, 0));
                sum.add(sender, StoreInfluence.ofCost(0, 0, mib));
            }
        }
    }

    @Override
    public long timeoutMillis(long sizeMib) {
        long full = peers.stream().filter(peer -> !peer.witness()).count();
        if (!batch) {
            return full == 0 ? Step.fastTimeoutMillis(sizeMib) : Step.slowTimeoutMillis(sizeMib);
        }
        return Step.slowTimeoutMillis(sizeMib) * (full + 1);
    }

    @Override
    public Command.Action command(Region region, boolean joint) {
        return new Command.SwitchWitnesses(peers);
    }

    @Override
    public List<Long> storeIds() {
        return peers.stream().map(Peer::storeId).toList();
    }

    @Override
    public String text() {
        String each = peers.stream().map(this::text).collect(Collectors.joining(", "));
        return batch ? "batch switch witness, " + each : each;
    }

    private String text(Peer peer) {
        return "switch peer "
                + Long.toUnsignedString(peer.id())
                + JointChange.onStore(peer)
                + (peer.witness() ? " to witness" : " to non-witness");
    }
}
