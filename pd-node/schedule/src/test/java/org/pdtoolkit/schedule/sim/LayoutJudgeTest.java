package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.LayoutJudge;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.Violations;
import org.pdtoolkit.schedule.sim.LayoutOracle.Layout;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreTable;

class LayoutJudgeTest {
    @Test
    void theJudgeAndTheFitAgreeWithBruteForce() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 5_000; round++) {
            Topology topology = new Topology(random);
            LayoutOracle oracle = topology.rules();
            StoreTable stores = new StoreTable();
            topology.labels.forEach((id, own) -> stores.put(new Store(StoreInfo.of(id, "", own))));
            List<Rule> rules = oracle.needs().stream().map(n -> Topology.rule("r", n)).toList();
            Layout layout = changed(topology.layout(oracle), topology, random);
            Region region = region(layout);

            Violations found = LayoutJudge.of(stores, rules).judge(region).violations();

            String input = layout + " under " + oracle;
            assertArrayEquals(
                    oracle.distance(layout),
                    new int[] {
                        found.missingVoters(),
                        found.missingLearners(),
                        found.roles(),
                        found.leader(),
                        found.extra()
                    },
                    input);
            assertEquals(oracle.valid(layout), RegionFit.of(stores, rules, region).valid(), input);
            assertEquals(broken(oracle, layout), LayoutJudge.breaks(stores, rules, region), input);
        }
    }

    /** A surplus peer is no fault, and may lead unless a rule says where the leader belongs. */
    private static boolean broken(LayoutOracle oracle, Layout layout) {
        int[] faults = oracle.distance(layout);
        boolean placed =
                oracle.needs().stream()
                        .anyMatch(need -> List.of("leader", "follower").contains(need.role()));
        return faults[0] + faults[1] + faults[2] > 0 || (placed && faults[3] > 0);
    }

    /** Adds or removes up to two peers other than the leader. */
    private static Layout changed(Layout layout, Topology topology, SplittableRandom random) {
        Map<Long, Boolean> learners = new TreeMap<>(layout.learners());
        for (int changes = random.nextInt(3); changes > 0; changes--) {
            long store = 1 + random.nextLong(topology.labels.size());
            if (store != layout.leader() && learners.remove(store) == null) {
                learners.put(store, random.nextBoolean());
            }
        }
        return new Layout(learners, layout.leader());
    }

    private static Region region(Layout layout) {
        List<Peer> peers = new ArrayList<>();
        layout.learners()
                .forEach((id, learner) ->
                        peers.add(learner ? Peer.learner(id, id) : Peer.voter(id, id)));
        return Region.builder(1)
                .peers(peers)
                .leader(Peer.voter(layout.leader(), layout.leader()))
                .build();
    }
}
