package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.FakeStores;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.RuleNotation;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.rule.RuleChange;

class BalanceRangeTest {
    private static final long CREATED = 1_700_000_000_000L;
    private static final KeySpan RANGE = new KeySpan(Bytes.utf8("a"), Bytes.utf8("b"));

    private final SchedulerFixture crowd = new SchedulerFixture();
    private BalanceRange scheduler;

    @BeforeEach
    void fill() {
        crowd.leading(10, 40, 0, 0, 0, 0);
        for (int i = 10; i < 60; i++) {
            crowd.put(Fixture.region(i, "a" + i, "a" + (i + 1), "{1*,2,3}"), 10);
        }
        crowd.cluster.unixMillis(CREATED);
    }

    private void start(String rule, String timeout) {
        List<String> arguments = List.of(rule, "tikv", timeout, "t", "a", "b");
        Map<String, Object> config = BalanceRange.config(arguments, CREATED);
        scheduler = new BalanceRange(crowd.cluster, crowd.operators, config);
    }

    private Map<?, ?> job(int at) {
        return (Map<?, ?>) ((List<?>) scheduler.apiConfig()).get(at);
    }

    private int count(long store, Part part) {
        return crowd.cluster.regions().onStore(store).count(part, RANGE);
    }

    private int peers(long store) {
        return count(store, Part.LEADER) + count(store, Part.FOLLOWER);
    }

    @ParameterizedTest
    @CsvSource({"leader-scatter, 10, 10", "peer-scatter, 30, 30"})
    void aRangeIsSpreadOverAllStoresAndThenTheJobEnds(String rule, int least, int most) {
        start(rule, "30m");
        assertEquals("pending", job(0).get("status"));
        FakeStores stores = new FakeStores(crowd.cluster, crowd.operators);
        for (int i = 0; i < 2_000 && !"finished".equals(job(0).get("status")); i++) {
            crowd.cluster.now(crowd.cluster.now() + 10);
            for (Operator operator : scheduler.schedule(DiagnosisListener.SILENT)) {
                assertEquals("balance-range-scheduler", operator.description());
                assertTrue(operator.kinds().contains(OperatorKind.RANGE));
                crowd.operators.offer(operator);
            }
            stores.executeCommands();
        }
        assertEquals("finished", job(0).get("status"));
        assertEquals(0, stores.comebacks());
        boolean leaders = rule.startsWith("leader");
        for (long store = 1; store <= 5; store++) {
            int held = leaders ? count(store, Part.LEADER) : peers(store);
            assertTrue(held >= least - 1 && held <= most + 1, "store " + store + " has " + held);
        }
        assertEquals(40, crowd.leaders(1) - count(1, Part.LEADER), "other regions stay");
    }

    @Test
    void otherBalancersSkipTheRangeUntilTheJobEnds() {
        start("leader-scatter", "1m");
        List<KeySpan> all = List.of(KeySpan.ALL);
        assertEquals(all, crowd.cluster.unreserved(all));
        scheduler.schedule(DiagnosisListener.SILENT);
        assertEquals(
                List.of(
                        new KeySpan(Bytes.EMPTY, RANGE.start()),
                        new KeySpan(RANGE.end(), Bytes.EMPTY)),
                crowd.cluster.unreserved(all));
        assertEquals(List.of(), crowd.cluster.unreserved(List.of(RANGE)));
        crowd.cluster.now(crowd.cluster.now() + 60_001);
        scheduler.schedule(DiagnosisListener.SILENT);
        assertEquals("finished", job(0).get("status"));
        assertEquals(all, crowd.cluster.unreserved(all));
    }

    @Test
    void jobsRunOneAfterTheOtherAndOutliveTheLeader() {
        start("leader-scatter", "1h30m");
        Map<String, Object> second = input("engine", "tikv");
        scheduler.applyConfig(scheduler.withJob(second, List.of("c", "d")).config());
        assertEquals(2, ((List<?>) scheduler.apiConfig()).size());
        scheduler.schedule(DiagnosisListener.SILENT);
        assertEquals("running", job(0).get("status"));
        assertEquals("pending", job(1).get("status"));
        assertEquals(5_400_000_000_000L, job(0).get("timeout"));
        assertEquals("2023-11-14T22:13:20Z", job(0).get("create"));

        Map<String, Object> kept = scheduler.config();
        scheduler = new BalanceRange(crowd.cluster, crowd.operators, kept);
        assertEquals(kept, scheduler.config());
        scheduler.applyConfig(scheduler.withoutJob(0).config());
        assertEquals("cancelled", job(0).get("status"));
        scheduler.schedule(DiagnosisListener.SILENT);
        assertEquals("running", job(1).get("status"));
        assertThrows(
                SchedulerRequestException.class, () -> scheduler.withoutJob(0), "it has ended");
        assertThrows(
                SchedulerRequestException.class, () -> scheduler.withoutJob(7), "there is none");

        crowd.cluster.now(crowd.cluster.now() + 8 * 24 * 3_600_000L);
        scheduler.schedule(DiagnosisListener.SILENT);
        assertEquals(1, ((List<?>) scheduler.apiConfig()).size(), "an old one is forgotten");
    }

    private static Map<String, Object> input(String name, Object value) {
        Map<String, Object> input = new HashMap<>();
        input.put("engine", "tikv");
        input.put("rule", "peer-scatter");
        input.put("alias", "u");
        input.put(name, value);
        return input;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "engine  | tidb  | engine:tidb must be tikv or tiflash",
                "engine  |       | engine is required and must be a string",
                "rule | any | rule:any must be leader-scatter, learner-scatter or peer-scatter",
                "alias   |       | alias is required and must be a string",
                "alias   | t     | job already exists",
                "timeout | soon  | timeout:soon is invalid",
                "timeout | -1m   | timeout must be positive"
            })
    void rejectsInvalidJob(String name, String value, String text) {
        start("leader-scatter", "30m");
        SchedulerRequestException refused =
                assertThrows(
                        SchedulerRequestException.class,
                        () -> scheduler.withJob(input(name, value), List.of("a", "b")));
        assertEquals(text, refused.getMessage());
        assertEquals(1, ((List<?>) scheduler.apiConfig()).size());
    }

    @Test
    void aJobWithManyRangesIsBalancedInFewRounds() {
        List<String> arguments = new ArrayList<>(List.of("leader-scatter", "tikv", "30m", "t"));
        for (int i = 1_000; i < 2_200; i++) {
            crowd.put(Fixture.region(i, "p" + i, "p" + i + "z", "{1*,2,3}"), 10);
            arguments.addAll(List.of("p" + i, "p" + i + "z"));
        }
        scheduler =
                new BalanceRange(
                        crowd.cluster, crowd.operators, BalanceRange.config(arguments, CREATED));
        FakeStores stores = new FakeStores(crowd.cluster, crowd.operators);
        KeySpan partitions = new KeySpan(Bytes.utf8("p"), Bytes.utf8("q"));
        for (int round = 0; round < 20; round++) {
            crowd.cluster.now(crowd.cluster.now() + 100);
            List<Operator> found = scheduler.schedule(DiagnosisListener.SILENT);
            assertEquals(
                    List.of(), scheduler.schedule(DiagnosisListener.SILENT), "rounds are spaced");
            assertTrue(round > 0 || found.size() > 1, "a round creates several operators");
            found.forEach(crowd.operators::offer);
            for (int step = 0; step < 10; step++) {
                stores.executeCommands();
            }
        }
        int left = crowd.cluster.regions().onStore(1).count(Part.LEADER, partitions);
        assertTrue(left < 1_200 - 20, "store 1 still leads " + left);
        assertEquals(1_201, crowd.cluster.unreserved(List.of(KeySpan.ALL)).size());
    }

    @Test
    void leadersAreSpreadOverTheStoresThatTheRulesAllow() {
        for (long id = 1; id <= 5; id++) {
            Fixture.store(crowd.cluster, id, Map.of("zone", id <= 2 ? "z1" : "z2"));
        }
        RuleChange change = crowd.cluster.rules().change().deleteBundles(group -> true);
        RuleNotation.of("1 leader [z1]; 1 [z1]; 1 [z2]").forEach(change::set);
        crowd.cluster.rules(change.build(0));
        start("leader-scatter", "30m");
        FakeStores stores = new FakeStores(crowd.cluster, crowd.operators);
        for (int i = 0; i < 200; i++) {
            crowd.operators.offer(scheduler.schedule(DiagnosisListener.SILENT));
            stores.executeCommands();
        }
        assertEquals(List.of(25, 25), List.of(count(1, Part.LEADER), count(2, Part.LEADER)));
        assertEquals("finished", job(0).get("status"));
    }
}
