package org.pdtoolkit.schedule.checker;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.FakeStores;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;

/**
 * Generates regions with random peers in a cluster with one dead store and one store being removed.
 * Every region must end up satisfying its rules, and then no peer may move.
 */
@Tag("slow")
class RepairPropertyTest {
    private static final int REGIONS = 60;
    private static final String STORES =
            "1z1h1 2z1h2 3z1h3 4z2h4 5z2h5 6z2h6 7z3h7 8z3h8 9z3h9 10/tiflash 11/tiflash";

    /**
     * The number of patrol intervals without activity after which the repairs count as finished. A
     * full scan takes one interval.
     */
    private static final int QUIET = 400;

    private static final int TOO_LONG = 20_000;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "3 /zone,host",
                "3 /zone !zone",
                "5 /zone,host",
                "3 /zone,host; 1 learner [tiflash]",
                "3 /host; 2 learner [tiflash]",
                "2 [z1] /host; 1 [z2]",
                "1 leader [z1]; 2 follower [z2+z3] /zone",
                "1 [z1]; 2 learner [z2] /host",
                "1 follower [z2]; 2 [z3]",
                "2 [z1]; 1 [z2]; 2 learner [z3]",
                "2 /zone; 2 learner /zone"
            })
    void everyRegionEndsAsItsRulesAsk(String rules) {
        for (int seed = 0; seed < 6; seed++) {
            repair(rules, seed);
        }
    }

    private static void repair(String rules, int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Scenario scenario =
                new Scenario(STORES)
                        .rules(rules)
                        .with(Setting.ENABLE_JOINT_CONSENSUS, seed % 2 == 0)
                        .with(Setting.DEFAULT_ADD_PEER_LIMIT, 0.0)
                        .with(Setting.DEFAULT_REMOVE_PEER_LIMIT, 0.0);
        Cluster cluster = scenario.cluster;
        Store removed = cluster.stores().get(1 + random.nextInt(9));
        removed.info(removed.info().withState(NodeState.REMOVING));
        // Pick the dead store from another zone, so that each zone keeps two stores.
        Store dead = cluster.stores().get(1 + (removed.id() + 2) % 9);
        dead.heartbeat(dead.stats(), cluster.now() - 3_600_000);
        for (int i = 0; i < REGIONS; i++) {
            cluster.regions().put(anyRegion(random, i, (int) dead.id()));
        }
        OperatorController operators = new OperatorController(cluster);
        Patrol patrol = new Patrol(cluster, operators);
        FakeStores stores = new FakeStores(cluster, operators);
        String run = rules + ", seed " + seed;
        int seen = 0;
        for (int quiet = 0, all = 0; quiet < QUIET; quiet++, all++) {
            assertTrue(all < TOO_LONG, run + " never ends");
            cluster.now(cluster.now() + 10);
            for (Store store : cluster.stores().all()) {
                store.heartbeat(
                        store.stats(), store == dead ? store.lastHeartbeat() : cluster.now());
            }
            patrol.tick(DiagnosisListener.SILENT, () -> false);
            operators.tick();
            stores.executeCommands();
            quiet = stores.commands() == seen ? quiet : 0;
            seen = stores.commands();
        }
        for (Region region : cluster.regions().page(null, REGIONS)) {
            assertTrue(
                    Replicas.fullyReplicated(cluster, region),
                    () -> run + ", " + state(region, cluster) + ": " + reasons(patrol, region));
            assertNull(region.peerOn(removed.id()), run);
            assertNull(region.peerOn(dead.id()), run);
        }
    }

    private static String state(Region region, Cluster cluster) {
        return region.peers().stream()
                .map(peer -> {
                    Store store = cluster.stores().get(peer.storeId());
                    boolean leads = peer.id() == region.leader().id();
                    return store.id()
                            + (leads ? "*" : peer.isLearner() ? "L" : "")
                            + (region.down(peer.id()) != null ? "d" : "")
                            + (store.up() ? "" : "(removing)");
                })
                .toList()
                .toString();
    }

    private static List<String> reasons(Patrol patrol, Region region) {
        List<String> reasons = new ArrayList<>();
        List<Operator> found =
                patrol.explain(
                        region,
                        (by, reason, id, store) -> reasons.add(reason.text() + " " + store));
        reasons.add(Scenario.text(found));
        return reasons;
    }

    /**
     * Returns a random region whose first peer is the leader. The region always has a quorum, even
     * if one of its peers is on the dead store.
     */
    private static Region anyRegion(SplittableRandom random, int number, int dead) {
        List<Integer> stores = new ArrayList<>(IntStream.rangeClosed(1, 11).boxed().toList());
        List<String> peers = new ArrayList<>();
        int voters = 0;
        for (int i = random.nextInt(6); i >= 0 || voters == 0; i--) {
            int store = stores.remove(random.nextInt(stores.size()));
            boolean tiFlash = store > 9;
            if (voters == 0 && (tiFlash || store == dead)) {
                continue;
            }
            boolean learner = tiFlash || (voters > 0 && random.nextInt(3) == 0);
            if (store == dead && !learner && voters < 2) {
                continue;
            }
            String marks = learner ? "L" : voters++ == 0 ? "*" : "";
            peers.add(store + marks + (store == dead ? "d" : ""));
        }
        String start = number == 0 ? "" : String.valueOf(100 + number);
        String end = number == REGIONS - 1 ? "" : String.valueOf(101 + number);
        return Fixture.region(number + 1, start, end, String.join(",", peers)).toBuilder()
                .flow(RegionFlow.ofSize(96, 960_000))
                .build();
    }
}
