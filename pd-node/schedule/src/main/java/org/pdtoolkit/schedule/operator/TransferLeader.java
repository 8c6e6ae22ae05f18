package org.pdtoolkit.schedule.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * A step that transfers the region's leadership. All components are store ids.
 *
 * @param any other acceptable target stores; the region's leader chooses among them
 */
public record TransferLeader(long from, long to, List<Long> any) implements Step {
    public TransferLeader {
        any = List.copyOf(any);
    }

    @Override
    public boolean finished(Region region) {
        Peer leader = region.leader();
        return leader != null && (leader.storeId() == to || any.contains(leader.storeId()));
    }

    @Override
    public long confVerGrowth(Region region) {
        return 0;
    }

    @Override
    public String staleReason(Cluster cluster, Region region) {
        List<String> problems = new ArrayList<>();
        for (long storeId : targets()) {
            String problem = problem(cluster, region, storeId);
            if (problem == null) {
                return null;
            }
            problems.add(problem);
        }
        return String.join(", ", problems);
    }

    private static String problem(Cluster cluster, Region region, long storeId) {
        Peer peer = region.peerOn(storeId);
        if (peer == null) {
            return "cannot transfer the leader: the region has no peer on store "
                    + Long.toUnsignedString(storeId);
        }
        return peer.isLearner()
                ? "cannot transfer the leader: the peer on store "
                        + Long.toUnsignedString(storeId)
                        + " is a learner"
                : Step.storeProblem(cluster, storeId);
    }

    /** Returns all acceptable target stores, the preferred one first. */
    List<Long> targets() {
        List<Long> targets = new ArrayList<>();
        targets.add(to);
        any.stream().filter(store -> store != to).forEach(targets::add);
        return targets;
    }

    @Override
    public boolean possible(LongPredicate reachable) {
        return targets().stream().anyMatch(reachable::test);
    }

    @Override
    public void influence(Region region, Influence sum) {
        long mib = region.sizeMib();
        sum.add(from, StoreInfluence.ofLeaders(-1, -mib));
        sum.add(to, StoreInfluence.ofLeaders(1, mib));
    }

    @Override
    public long timeoutMillis(long sizeMib) {
        return Step.fastTimeoutMillis(sizeMib);
    }

    @Override
    public Command.Action command(Region region, boolean joint) {
        List<Peer> peers = any.stream().map(region::peerOn).filter(Objects::nonNull).toList();
        Peer wanted = region.peerOn(to);
        if (wanted == null && peers.isEmpty()) {
            return null;
        }
        return new Command.TransferLeader(wanted == null ? peers.get(0) : wanted, peers);
    }

    @Override
    public List<Long> storeIds() {
        return Stream.concat(Stream.of(from, to), any.stream()).distinct().toList();
    }

    @Override
    public String text() {
        return "transfer leader from store "
                + Long.toUnsignedString(from)
                + " to store "
                + Long.toUnsignedString(to);
    }
}
