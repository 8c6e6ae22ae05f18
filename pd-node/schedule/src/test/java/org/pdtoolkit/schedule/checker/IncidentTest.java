package org.pdtoolkit.schedule.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

/** Checks that repairs wait neither for regions that cannot be repaired nor for other operators. */
class IncidentTest {
    private static final int REGIONS = 5_000;

    private final Scenario scenario =
            new Scenario("1z1 2z2 3z3 4z1 5z1 6z3")
                    .rules("3 /zone !zone")
                    .with(Setting.DEFAULT_ADD_PEER_LIMIT, 0.0)
                    .with(Setting.DEFAULT_REMOVE_PEER_LIMIT, 0.0);
    private final Cluster cluster = scenario.cluster;
    private final OperatorController operators = new OperatorController(cluster);
    private final Patrol patrol = new Patrol(cluster, operators);

    private Region put(int number, String peers) {
        String start = number == 1 ? "" : "k" + (100_000 + number);
        Region before = cluster.regions().get(number);
        Region region = Fixture.region(number, start, "k" + (100_001 + number), peers);
        cluster.regions().put(region);
        patrol.onRegionChanged(before, region);
        return region;
    }

    /** Runs ticks that each have time for one search, and returns the number of searches. */
    private int run(int ticks) {
        int before = patrol.check().fitCount();
        for (int i = 0; i < ticks; i++) {
            cluster.now(cluster.now() + 10);
            for (Store store : cluster.stores().all()) {
                if (!store.silent(cluster.now())) {
                    store.heartbeat(store.stats(), cluster.now());
                }
            }
            int fits = patrol.check().fitCount();
            patrol.tick(DiagnosisListener.SILENT, () -> patrol.check().fitCount() != fits);
        }
        return patrol.check().fitCount() - before;
    }

    /** Zone z3 is down, and the last ten regions have a peer on store 5. */
    private void loseZone() {
        scenario.store("3z3/down").store("6z3/down");
        for (int number = 1; number <= REGIONS; number++) {
            put(number, (number > REGIONS - 10 ? 5 : 1) + ",2*,3dp");
        }
    }

    private void delete(long id) {
        Store store = cluster.stores().get(id);
        store.info(store.info().withState(NodeState.REMOVING));
    }

    @Test
    void aRegionThatCannotBeRepairedIsSearchedOnce() {
        loseZone();
        assertEquals(REGIONS, run(2 * REGIONS));
        assertEquals(REGIONS, patrol.check().priorityCount());

        put(7, "1,2*,3dp");
        delete(4);
        assertEquals(0, run(REGIONS), "neither a heartbeat nor the loss of a store can help");
    }

    @ParameterizedTest
    @ValueSource(strings = {"return", "new store", "labels", "rule", "space", "undelete"})
    void aChangeThatHelpsStartsTheRepairs(String change) {
        loseZone();
        if (change.equals("space")) {
            scenario.store("6z3");
            StoreStats full = StoreStats.ofSpace(1L << 40, 1L << 30, 1L << 39);
            cluster.stores().get(6).heartbeat(full, cluster.now());
        } else if (change.equals("undelete")) {
            scenario.store("6z3/removing");
        }
        run(2 * REGIONS);
        assertEquals(0, operators.running().size());

        switch (change) {
            case "new store" -> scenario.store("7z4");
            case "labels" -> Fixture.store(cluster, 4, Map.of("zone", "z4"));
            case "rule" -> scenario.rules("3 /zone");
            default -> scenario.store("6z3");
        }
        run(100);
        assertEquals(64, operators.running().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"before the search", "after the search", "during another search"})
    void aDrainDoesNotWaitBehindALostZone(String when) {
        loseZone();
        run(when.startsWith("before") ? 1 : 2 * REGIONS);
        if (when.startsWith("during")) {
            scenario.store("7z2");
            run(30);
        }
        delete(5);
        run(50);
        assertEquals(10, operators.running().size());
    }

    @ParameterizedTest
    @CsvSource({
        "merge, down", "merge, offline", "merge, missing",
        "balance, down", "balance, offline", "balance, missing",
        "hot, down", "hot, offline", "hot, missing"
    })
    void aLessUrgentOperatorGivesWay(String kind, String fault) {
        Region region = put(1, "1,2*,3");
        Region next = put(2, "1,2*,3");
        List<Operator> running =
                kind.equals("merge")
                        ? OperatorFactory.mergePair(cluster, region, next, "merge-region")
                        : List.of(move(region, 1, 4));
        running.get(0).priority(kind.equals("hot") ? Priority.HIGH : Priority.MEDIUM);
        assertTrue(operators.add(running));
        run(5);
        assertSame(running.get(0), operators.get(1));

        switch (fault) {
            case "down" -> {
                scenario.store("3z3/down");
                put(1, "1,2*,3dp");
            }
            case "offline" -> delete(3);
            default -> put(1, "1,2*");
        }
        run(5);
        assertTrue(
                running.stream()
                        .anyMatch(one -> one.cancelReason().equals("gave way to a repair")));
        assertTrue(operators.get(1).kinds().contains(OperatorKind.REPLICA));
    }

    @ParameterizedTest
    @ValueSource(strings = {"no target", "administrator", "same peer"})
    void anOperatorStaysUnlessThatSpeedsUpARepair(String why) {
        Region region = put(1, "1,2*,3");
        Operator running = why.equals("same peer") ? move(region, 3, 6) : move(region, 1, 4);
        if (why.equals("administrator")) {
            running.addKind(OperatorKind.ADMIN);
        } else if (why.equals("no target")) {
            delete(6);
        }
        assertTrue(operators.add(running));
        delete(3);
        run(500);
        assertSame(running, operators.get(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLearnerThatCannotCatchUpMakesRoomForAVoter(boolean rules) {
        scenario.with(Setting.ENABLE_PLACEMENT_RULES, rules);
        assertEquals("none", scenario.nextOperator("1*,2,3Lp"));
        Store stuck = cluster.stores().get(3);
        stuck.onPeerSent(cluster.now() - 600_000);
        stuck.onCopyTimeout(cluster.now());
        assertEquals("remove-stuck-learner RP3", scenario.nextOperator("1*,2,3Lp"));
    }

    /** Starts a move from store 1 to store 4, whose learner has not caught up yet. */
    private Operator copying(OperatorKind... kinds) {
        Operator running = move(put(1, "1,2*,3"), 1, 4);
        List.of(kinds).forEach(running::addKind);
        assertTrue(operators.add(running));
        return running;
    }

    private void reportCopy(Operator running, String peers) {
        Region old = Fixture.region(1, "", "k100002", peers);
        Peer learner = ((AddLearner) running.steps().get(0)).peer();
        cluster.regions()
                .put(
                        old.toBuilder()
                                .peers(
                                        Stream.concat(old.peers().stream(), Stream.of(learner))
                                                .toList())
                                .pending(learner)
                                .build());
    }

    @ParameterizedTest
    @ValueSource(strings = {"down", "offline", "rule"})
    void aMoveGivesWayWhileItCopies(String fault) {
        Operator running = copying();
        reportCopy(running, fault.equals("down") ? "1,2*,3d" : "1,2*,3");
        switch (fault) {
            case "down" -> scenario.store("3z3/down");
            case "offline" -> delete(3);
            default -> scenario.store("9/tiflash").rules("3 /zone !zone; 1 learner [tiflash]");
        }
        run(5);
        assertEquals("gave way to a repair", running.cancelReason());
    }

    @ParameterizedTest
    @CsvSource({"true, gave way to a repair", "false, ''"})
    void aRepairGivesWayOnlyToALostVoterAndAlsoAtTheLimit(boolean lost, String reason) {
        scenario.with(Setting.REPLICA_SCHEDULE_LIMIT, lost ? 1L : 2L);
        Operator running = copying(OperatorKind.REPLICA);
        reportCopy(running, lost ? "1,2*,3d" : "1,2*,3");
        scenario.store(lost ? "3z3/down" : "3z3/removing");
        run(5);
        assertEquals(reason, running.cancelReason());
    }

    @Test
    void aPreparedMergeFinishes() {
        Region source = put(1, "1,2*,3");
        List<Operator> merge =
                OperatorFactory.mergePair(cluster, source, put(2, "1,2*,3"), "merge-region");
        assertTrue(operators.add(merge));
        Epoch prepared = new Epoch(source.epoch().version() + 1, source.epoch().confVer() + 1);
        cluster.regions().put(source.toBuilder().epoch(prepared).build());
        delete(3);
        run(5);
        assertEquals(merge, List.copyOf(operators.running()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1z1 2z1 3z2 4z3/down | 1*,2,3,4dp | remove-unhealthy-orphan-peer RP4
                    1z1 2z2 3z3/down     | 1*,2,3Ldp  | remove-stuck-learner RP3
                    """)
    void aDeadPeerThatIsOfNoUseIsRemoved(String stores, String peers, String done) {
        assertEquals(done, new Scenario(stores).rules("3 /zone !zone").nextOperator(peers));
    }

    private Operator move(Region region, long from, long to) {
        return OperatorFactory.movePeer(cluster, region, "move", from, Peer.voter(0, to));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 2 3/tiflash                | 3; 1 learner [tiflash]             | 1*,2     | 3
                    1z1 2z2 3z3/down 4/tiflash   | 3 /zone !zone; 1 learner [tiflash] | 1*,2,3dp | 4
                    1z1 2z2 3z2                  | 3 /zone !zone; 1 learner           | 1*,2     | 3
                    1z1 2z2 3z3/down 4z2         | 3 /zone !zone; 1 learner           | 1*,2,3dp | 4
                    1z1 2z2 3z3/down 4z2         | 3 /zone !zone; 1 learner [z2]      | 1*,2,3dp | 4
                    1z1 2z1 3z1                  | 3 /zone !zone; 1 learner           | 1*,2     | 3
                    1z1 2z1 3z2 4z1              | 3 /zone !zone; 1 learner           | 1*,2,3   | 4
                    1z1 2z1 3z2                  | 3 [z1]; 1 learner [z2]             | 1*,2     | 3
                    1z1 2z1 3z2                  | 2 [z1]; 1 [z3]; 1 learner          | 1*,2     | 3
                    1z1 2z1 3z2                  | 2; 1 [z3]; 1 learner [z1]          | 1*,3     | 2
                    1z1 2z2 3z3/removing 4z2     | 3 /zone !zone; 1 learner           | 1*,2,3   | 4
                    """)
    void aLearnerIsAddedWhileAVoterRuleCannotBeFilled(
            String stores, String rules, String peers, long target) {
        assertEquals(
                "add-rule-peer HIGH AL" + target,
                new Scenario(stores).rules(rules).nextOperator(peers));
    }
}
