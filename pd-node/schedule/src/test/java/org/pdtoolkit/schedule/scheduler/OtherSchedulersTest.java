package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.FakeStores;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.StepNotation;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;
import org.pdtoolkit.schedule.store.Priority;

/** Tests the shuffle, random-merge, label and scatter-range schedulers. */
class OtherSchedulersTest {
    private final SchedulerFixture crowd = new SchedulerFixture();

    @Test
    void shuffledLeadersGoAnywhere() {
        crowd.leading(10, 0, 0, 0);
        crowd.put(Fixture.region(1, "a", "b", "{1*,2,3}"), 10);
        Scheduler scheduler = new ShuffleLeader(crowd.cluster, crowd.operators, Map.of());
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < 50; i++) {
            for (Operator operator : scheduler.schedule(DiagnosisListener.SILENT)) {
                seen.add(StepNotation.of(operator));
                assertEquals(Priority.LOW, operator.priority());
                assertEquals("admin,leader", OperatorKind.text(operator.kinds()));
            }
        }
        assertEquals(Set.of("TL1>2", "TL1>3"), seen);
    }

    @Test
    void anyTwoNeighboursAreMergedUnlessABorderLiesBetweenThem() {
        crowd.leading(10, 0, 0, 0);
        crowd.put(Fixture.region(1, "a", "b", "{1*,2,3}"), 1_000);
        crowd.put(Fixture.region(2, "b", "c", "{1*,2,3}"), 1_000);
        crowd.put(Fixture.region(3, "c", "d", "{1*,2,3}"), 1_000);
        crowd.set(Setting.KEY_TYPE, "raw");
        LabelRule border =
                new LabelRule(
                        "c", 0, List.of(), List.of(new KeySpan(Bytes.utf8("c"), Bytes.EMPTY)));
        crowd.cluster.labels(crowd.cluster.labels().with(List.of(), List.of(border)));
        Scheduler scheduler = new RandomMerge(crowd.cluster, crowd.operators, Map.of());
        Set<String> seen = new TreeSet<>();
        for (int i = 0; i < 100; i++) {
            List<Operator> pair = scheduler.schedule(DiagnosisListener.SILENT);
            for (Operator operator : pair) {
                assertEquals(Priority.LOW, operator.priority());
                assertEquals("random-merge-scheduler", operator.description());
                seen.add(operator.brief());
            }
        }
        assertEquals(Set.of("merge: region 1 to 2", "merge: region 2 to 1"), seen);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ROLES           | MOVED FROM
                    leader          | 1
                    follower        | 2 3
                    learner         | none
                    leader,follower | 1 2 3
                    """)
    void onlyPeersOfTheWantedRolesAreShuffled(String roles, String from) {
        crowd.leading(10, 0, 0, 0, 0);
        crowd.put(Fixture.region(1, "a", "b", "{1*,2,3}"), 10);
        Scheduler scheduler = new ShuffleRegion(crowd.cluster, crowd.operators, Map.of());
        Map<String, Object> input = Map.of("roles", List.of(roles.split(",")));
        scheduler.applyConfig(scheduler.updatedConfig(input).config());
        Set<String> seen = new TreeSet<>();
        for (int i = 0; i < 100; i++) {
            for (Operator operator : scheduler.schedule(DiagnosisListener.SILENT)) {
                assertTrue(operator.brief().endsWith(" to [4]"), operator.brief());
                seen.add(operator.brief().replaceAll(".*\\[(\\d)] to.*", "$1"));
            }
        }
        assertEquals(from.equals("none") ? "" : from, String.join(" ", seen));
        BalanceLeaderTest.refused(
                scheduler, "roles", List.of("boss"), Problem.INVALID, "invalid role:boss");
    }

    @Test
    void storesThatWantNoLeadersGiveTheirsAway() {
        crowd.set(Setting.REJECT_LEADER_LABELS, List.of("dc=far"));
        Fixture.store(crowd.cluster, 1, Map.of("dc", "far"));
        Fixture.store(crowd.cluster, 2, Map.of("dc", "far"));
        Fixture.store(crowd.cluster, 3, Map.of("dc", "near"));
        crowd.put(Fixture.region(1, "a", "b", "{1*,2,3}"), 10);
        Scheduler scheduler = new LabelScheduler(crowd.cluster, crowd.operators, Map.of());
        Operator operator = crowd.rounds(scheduler).get(0);
        assertEquals("TL1>3", StepNotation.of(operator));
        assertEquals("label-reject-leader", operator.description());
        assertEquals(Priority.MEDIUM, operator.priority());
    }

    @Test
    void aRangeIsEvenedOutWhateverElseTheStoresHold() {
        crowd.leading(10, 0, 0, 0, 500, 500, 500);
        for (int i = 10; i < 70; i++) {
            crowd.put(Fixture.region(i, "a" + i, "a" + (i + 1), "{1*,2,3}"), 0);
        }
        Map<String, Object> config = ScatterRange.config("new", Bytes.utf8("a"), Bytes.utf8("b"));
        Scheduler scheduler = new ScatterRange(crowd.cluster, crowd.operators, config);
        assertEquals("scatter-range-scheduler-new", scheduler.name());
        FakeStores stores = new FakeStores(crowd.cluster, crowd.operators);
        Set<String> descriptions = new HashSet<>();
        for (int quiet = 0; quiet < 50; quiet++) {
            crowd.cluster.now(crowd.cluster.now() + 10);
            for (Operator operator : scheduler.schedule(DiagnosisListener.SILENT)) {
                assertTrue(operator.kinds().contains(OperatorKind.RANGE));
                descriptions.add(operator.description());
                crowd.operators.offer(operator);
                quiet = 0;
            }
            stores.executeCommands();
        }
        assertEquals(
                Set.of("scatter-range-leader-new"), descriptions, "empty regions weigh nothing");
        assertEquals(0, stores.comebacks());
        for (long store = 1; store <= 3; store++) {
            int leaders = crowd.leaders(store);
            assertTrue(leaders >= 17 && leaders <= 23, "store " + store + " leads " + leaders);
        }
    }

    @Test
    void keysOfARangeMayBeAnyBytes() {
        Bytes start = Ranges.unescape("t%80%00%FF");
        Map<String, Object> config = ScatterRange.config("x", start, Bytes.EMPTY);
        Scheduler scheduler = new ScatterRange(crowd.cluster, crowd.operators, config);
        assertEquals(config, scheduler.config());
        assertEquals("748000ff", config.get("start-key-hex"));
        assertEquals(Set.of("range-name", "start-key", "end-key"), shownNames(scheduler));
        BalanceLeaderTest.refused(
                scheduler,
                "range-name",
                "y",
                Problem.FIXED,
                "Cannot change the range name, please delete this schedule");
    }

    private static Set<?> shownNames(Scheduler scheduler) {
        return ((Map<?, ?>) scheduler.apiConfig()).keySet();
    }
}
