package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;

class BalanceLeaderTest {
    private static SchedulerFixture crowd(String leaders) {
        int[] counts = Stream.of(leaders.split(" ")).mapToInt(Integer::parseInt).toArray();
        return new SchedulerFixture()
                .set(Setting.ENABLE_PLACEMENT_RULES, false)
                .set(Setting.MAX_REPLICAS, 4L)
                .set(Setting.TOLERANT_SIZE_RATIO, 2.5)
                .leading(10, counts);
    }

    private static Scheduler scheduler(SchedulerFixture crowd, Map<String, Object> config) {
        return new BalanceLeader(crowd.cluster, crowd.operators, config);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
"""
ID  | OTHER LEADERS | REGION     | RATIO | STATES                         | EXPECTED
L-a | 0 0 0 0       | {1*,2,3,4} | 2.5   |                                | none
L-a | 15 0 0 0      | {1*,2,3,4} | 2.5   |                                | TL1>4
L-b | 13 10 10 10   | {1*,2,3,4} | 2.5   |                                | none
L-b | 14 10 10 10   | {1*,2,3,4} | 2.5   |                                | TL1>4
L-b | 14 10 10 10   | {1*,2,3,4} | 6     |                                | none
L-d | 1 2 3 15      | {4*,1,2,3} | 2.5   |                                | TL4>1
L-d | 1 2 3 15      | {4*,1,2,3} | 2.5   | 4=removing                     | TL4>1
L-d | 1 2 3 15      | {4*,1,2,3} | 2.5   | 1=down                         | TL4>2
L-d | 1 2 3 15      | {4*,1,2,3} | 2.5   | 1=down 2=busy                  | TL4>3
L-d | 1 2 3 15      | {4*,1,2,3} | 2.5   | 1=down 2=busy 3=disconnected   | none
# whatever the scores say, a store that is removed is emptied of leaders first
-   | 1 9 9 9       | {1*,2,3,4} | 2.5   | 1=removing                     | TL1>4
""")
    void transfersLeadersToStoresWithFewLeaders(
            String id, String others, String region, double ratio, String states, String expected) {
        SchedulerFixture crowd = crowd(others).set(Setting.TOLERANT_SIZE_RATIO, ratio);
        crowd.put(Fixture.region(1, "a", "g", region), 10);
        for (String state : states == null ? new String[0] : states.split(" ")) {
            crowd.state(Long.parseLong(state.split("=")[0]), state.split("=")[1]);
        }
        assertEquals(expected, crowd.first(scheduler(crowd, Map.of())), id);
    }

    @ParameterizedTest
    @CsvSource({"up, 120, TL2>4", "disconnected, 120, none", "down, 120, none", "down, 140, TL2>4"})
    void whileAStoreIsAwayOnlyLargeDifferencesAreEvenedOut(
            String state, int leaders, String expected) {
        SchedulerFixture crowd =
                crowd("1000 " + leaders + " 100 100")
                        .set(Setting.MAX_REPLICAS, 3L)
                        .set(Setting.TOLERANT_SIZE_RATIO, 0.0);
        crowd.put(Fixture.region(1, "a", "g", "{2*,3,4}"), 10);
        crowd.state(1, state);
        Map<String, Object> range =
                Map.of("ranges", Ranges.plain(Ranges.ofArguments(List.of("a", "g"))));
        assertEquals(expected, crowd.first(scheduler(crowd, range)));
    }

    @Test
    void thePolicySaysWhetherLeadersOrTheirSizesAreEvenedOut_Lc() {
        SchedulerFixture crowd = crowd("0 0 0 0").lead(1, 9, 1_100).leading(10, 0, 10, 10, 10);
        crowd.put(Fixture.region(1, "a", "g", "{1*,2,3,4}"), 100);
        assertEquals("none", crowd.first(scheduler(crowd, Map.of())));
        crowd.set(Setting.LEADER_SCHEDULE_POLICY, "size");
        assertEquals("TL1>4", crowd.first(scheduler(crowd, Map.of())));
    }

    @Test
    void weightsSayHowManyLeadersAStoreShouldHave_Le() {
        SchedulerFixture crowd = weighted();
        assertEquals("TL1>4", crowd.first(scheduler(crowd, Map.of())));
        crowd.lead(4, 20, 10);
        assertEquals("TL1>3", crowd.first(scheduler(crowd, Map.of())));
    }

    private static SchedulerFixture weighted() {
        SchedulerFixture crowd = crowd("9 10 10 10");
        crowd.put(Fixture.region(1, "a", "g", "{1*,2,3,4}"), 10);
        crowd.store(1).weights(0.5, 1);
        crowd.store(2).weights(0.9, 1);
        crowd.store(4).weights(2, 1);
        return crowd;
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    START | END | EXPECTED
                    ''    | ''  | TL1>4
                    b     | f   | none
                    ''    | f   | none
                    g     | ''  | none
                    """)
    void onlyRegionsThatLieInTheRangesMove_Lf(String start, String end, String expected) {
        SchedulerFixture crowd = weighted();
        List<String> range = List.of(start, end);
        Map<String, Object> config = Map.of("ranges", Ranges.plain(Ranges.ofArguments(range)));
        assertEquals(expected, crowd.first(scheduler(crowd, config)));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    HOSTS OF LEADERS | EXPECTED
                    a                | none
                    a b              | TL1>2
                    """)
    void leadersStayWherePlacementRulesWantThem_Lg(String hosts, String expected) {
        SchedulerFixture crowd = new SchedulerFixture().set(Setting.TOLERANT_SIZE_RATIO, 2.5);
        Fixture.store(crowd.cluster, 1, Map.of("host", "a"));
        Fixture.store(crowd.cluster, 2, Map.of("host", "b"));
        Fixture.store(crowd.cluster, 3, Map.of("host", "c"));
        crowd.lead(1, 16, 10);
        LabelConstraint leading = LabelConstraint.in("host", hosts.split(" "));
        crowd.cluster.rules(
                crowd.cluster
                        .rules()
                        .change()
                        .set(Rule.of("pd", "default", Rule.Role.LEADER, 1).withConstraints(leading))
                        .set(Rule.of("pd", "others", Rule.Role.VOTER, 2))
                        .build(0));
        crowd.put(Fixture.region(1, "a", "b", "{1*,2,3}"), 10);
        assertEquals(expected, crowd.first(scheduler(crowd, Map.of())));
    }

    @Test
    void aBatchSpreadsOverTheStoresAndUsesARegionOnce() {
        SchedulerFixture crowd = crowd("0 0 0 0");
        for (int i = 10; i < 50; i++) {
            crowd.put(Fixture.region(i, "a" + i, "a" + (i + 1), "{1*,2,3,4}"), 10);
        }
        List<Operator> found =
                scheduler(crowd, Map.of("batch", 12L)).schedule(DiagnosisListener.SILENT);
        Set<Long> regions = new HashSet<>();
        found.forEach(operator -> regions.add(operator.regionId()));
        assertEquals(12, regions.size());
        for (long store = 2; store <= 4; store++) {
            long id = store;
            long leaders = found.stream().mapToLong(o -> o.influence(null).on(id).leaders()).sum();
            assertEquals(4, leaders, "to store " + id);
        }
    }

    @Test
    void scoresShowHowFarStoresAreFromAMove() {
        SchedulerFixture crowd = crowd("14 10 10 10");
        crowd.store(2).weights(2, 1);
        Map<Long, BalanceScore> standings = scheduler(crowd, Map.of()).storeScores();
        assertEquals(new BalanceScore(14, 12, 16), standings.get(1L));
        assertEquals(new BalanceScore(5, 4, 6), standings.get(2L));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    BATCH | ANSWER
                    3     | Config is updated.
                    100   | Config is updated.
                    4     | Config is the same with origin, so do nothing.
                    """)
    void appliesNewBatchSize(long batch, String answer) {
        Scheduler scheduler = scheduler(new SchedulerFixture(), Map.of());
        Scheduler.ConfigUpdate change = scheduler.updatedConfig(Map.of("batch", batch));
        assertEquals(answer, change.message());
        assertEquals(4L, scheduler.config().get("batch"), "not yet");
        scheduler.applyConfig(change.config());
        assertEquals(batch, scheduler.config().get("batch"));
    }

    @Test
    void badSettingsAreRefusedAndChangeNothing_Lh() {
        Scheduler scheduler = scheduler(new SchedulerFixture(), Map.of());
        refused(
                scheduler,
                "batch",
                101L,
                Problem.INVALID,
                "invalid batch size which should be an integer between 1 and 100");
        refused(scheduler, "nosuch", 5L, Problem.INVALID, "Config item is not found.");
        refused(
                scheduler,
                "batch",
                true,
                Problem.WRONG_TYPE,
                "json: cannot unmarshal bool into Go struct field"
                        + " balanceLeaderSchedulerParam.batch of type int");
        assertEquals(4L, scheduler.config().get("batch"));
        assertTrue(scheduler.apiConfig().toString().startsWith("{ranges=[{end-key=, start-key=}]"));
    }

    static void refused(
            Scheduler scheduler, String name, Object value, Problem problem, String text) {
        Map<String, Object> input = Map.of(name, value);
        SchedulerRequestException refused =
                assertThrows(SchedulerRequestException.class, () -> scheduler.updatedConfig(input));
        assertEquals(problem, refused.problem());
        assertEquals(text, refused.getMessage());
    }
}
