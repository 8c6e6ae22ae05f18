package org.pdtoolkit.schedule.sim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.EnterJoint;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.PromoteLearner;
import org.pdtoolkit.schedule.operator.RemovePeer;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.operator.TransferLeader;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.sim.LayoutOracle.Layout;
import org.pdtoolkit.schedule.store.StoreAssessment;

/** Checks with a {@link LayoutOracle} that an operator's steps make no layout worse. */
final class PlacementInvariant {
    private PlacementInvariant() {}

    static Layout layout(Region region) {
        Map<Long, Boolean> learners = new TreeMap<>();
        region.peers().forEach(peer -> learners.put(peer.storeId(), peer.isLearner()));
        return new Layout(learners, region.leader().storeId());
    }

    /** Returns what is wrong with an operator that starts, or null. */
    static String violation(Cluster cluster, LayoutOracle oracle, Operator operator) {
        Region region = cluster.regions().get(operator.regionId());
        if (region.inJointState()) {
            return null;
        }
        Layout whole = layout(region);
        Set<Long> failing = new HashSet<>();
        Set<Long> down = new HashSet<>();

        for (Peer peer : region.peers()) {
            StoreAssessment store = cluster.assess(peer.storeId());
            if (store.absent() || region.down(peer.id()) != null) {
                down.add(store.id());
            }
            if (down.contains(store.id())
                    || store.is(StoreAssessment.State.LEAVING)
                    || region.isPending(peer.id())) {
                failing.add(store.id());
            }
        }
        Layout before = whole.without(failing);
        int[] allowed = oracle.distance(before);
        int[] elsewhere = null;
        for (Peer peer : region.peers()) {
            StoreAssessment store = cluster.assess(peer.storeId());

            int[] led = oracle.distance(before.ledBy(peer.storeId()));
            if (!peer.isLearner() && store.leaderObstacle() == null) {
                elsewhere =
                        elsewhere == null || Arrays.compare(led, elsewhere) < 0 ? led : elsewhere;
            }
        }
        // A leader may leave an evicted store for the best voter that takes it.
        if (elsewhere != null && Arrays.compare(elsewhere, allowed) > 0) {
            allowed = elsewhere;
        }
        // While a peer fails, only the replicas' number and locations must not suffer.
        int compared = failing.isEmpty() ? allowed.length : 2;
        for (Layout after : results(whole, operator.steps())) {
            if (Arrays.compare(
                                    oracle.distance(after.without(failing)),
                                    0,
                                    compared,
                                    allowed,
                                    0,
                                    compared)
                            > 0
                    || (oracle.voters(after.without(failing)) < oracle.voters(before)
                            && oracle.voters(after.without(down))
                                    < oracle.voters(whole.without(down)))) {
                return "%s makes %s worse: %s".formatted(operator, whole, after);
            }
        }
        return null;
    }

    /** Returns the final layout for each store that can end up with the leader. */
    private static List<Layout> results(Layout before, List<Step> steps) {
        Map<Long, Boolean> learners = new TreeMap<>(before.learners());
        List<Long> leaders = List.of(before.leader());
        for (Step step : steps) {
            if (step instanceof AddLearner add) {
                learners.put(add.peer().storeId(), true);
            } else if (step instanceof PromoteLearner promote) {
                learners.put(promote.peer().storeId(), false);
            } else if (step instanceof EnterJoint joint) {
                joint.promoted().forEach(peer -> learners.put(peer.storeId(), false));
                joint.demoted().forEach(peer -> learners.put(peer.storeId(), true));
            } else if (step instanceof RemovePeer remove) {
                learners.remove(remove.peer().storeId());
            } else if (step instanceof TransferLeader transfer) {
                leaders = new ArrayList<>(transfer.any());
                leaders.add(transfer.to());
            }
        }
        return leaders.stream().map(leader -> new Layout(learners, leader)).toList();
    }
}
