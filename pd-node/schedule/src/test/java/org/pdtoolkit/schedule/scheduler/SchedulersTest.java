package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.OperatorEvent;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.scheduler.Diagnosis.Status;
import org.pdtoolkit.schedule.scheduler.Diagnosis.Verdict;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;
import org.pdtoolkit.schedule.scheduler.Schedulers.Changes;
import org.pdtoolkit.schedule.scheduler.Schedulers.Entry;

class SchedulersTest {
    private static final String LEADER = "balance-leader-scheduler";

    private final SchedulerFixture crowd = new SchedulerFixture();
    private final Schedulers schedulers = new Schedulers(crowd.cluster, crowd.operators);

    /** The scheduler list, as the server would have persisted it. */
    private List<Entry> list = List.of();

    private final Map<String, Map<String, Object>> configs = new HashMap<>();

    private void start(int... leaders) {
        crowd.leading(10, leaders);
        schedulers.applyPersisted(list, configs);
    }

    /** Persists a change and then applies it, as the server does. */
    private String store(Changes changes) {
        list = changes.list();
        changes.configs().forEach(this::store);
        assertEquals(List.of(), schedulers.applyPersisted(list, configs));
        return changes.message();
    }

    private void store(String name, Map<String, Object> config) {
        if (config.isEmpty()) {
            configs.remove(name);
        } else {
            configs.put(name, config);
        }
    }

    private void run(long millis) {
        for (long until = crowd.cluster.now() + millis; crowd.cluster.now() < until; ) {
            crowd.cluster.now(crowd.cluster.now() + 10);
            schedulers.tick();
        }
    }

    private static void refused(Problem problem, Supplier<?> request) {
        assertEquals(
                problem, assertThrows(SchedulerRequestException.class, request::get).problem());
    }

    @Test
    void newClusterHasTheDefaultSchedulers() {
        start(0, 0);
        assertEquals(
                List.of(
                        "balance-region",
                        "balance-leader",
                        "hot-region",
                        "evict-slow-store",
                        "evict-stopping-store"),
                schedulers.list().stream().map(Entry::type).toList());
        assertTrue(schedulers.names().contains(LEADER));
    }

    @ParameterizedTest
    @EnumSource(SchedulerType.class)
    void everySchedulerOfPdStartsAndStops(SchedulerType type) {
        list = List.of(new Entry("balance-range", List.of(), true));
        start(0, 0);
        List<String> arguments =
                switch (type) {
                    case EVICT_LEADER, GRANT_LEADER -> List.of("1");
                    case SCATTER_RANGE -> List.of("a", "%80", "test");
                    case BALANCE_RANGE -> List.of("peer-scatter", "tikv", "5m", "t", "a", "%80");
                    case GRANT_HOT_REGION -> List.of("1", "1,2");
                    default -> List.of();
                };
        assertEquals("The scheduler is created.", store(schedulers.add(type, arguments)));
        String name = schedulers.names().get(0);
        assertTrue(name.startsWith(type.text()), name);
        refused(Problem.EXISTS, () -> schedulers.add(type, arguments));
        run(100);
        assertEquals(
                schedulers.get(name).config(),
                ConfigValues.normalize(schedulers.get(name).config()));
        assertEquals("The scheduler is removed.", store(schedulers.remove(name)));
        assertEquals(List.of(), schedulers.names());
        assertEquals(Map.of(), configs);
        refused(Problem.NOT_FOUND, () -> schedulers.remove(name));
        boolean kept = schedulers.list().contains(new Entry(type.listed(), arguments, true));
        assertEquals(SchedulerType.DEFAULTS.contains(type), kept);
    }

    @Test
    void removedDefaultSchedulerStaysRemovedUntilAdded() {
        start(0, 0);
        store(schedulers.remove(LEADER));
        Schedulers restarted = new Schedulers(crowd.cluster, crowd.operators);
        restarted.applyPersisted(list, configs);
        assertFalse(restarted.names().contains(LEADER));
        assertEquals(5, restarted.list().size());
        store(schedulers.add(SchedulerType.BALANCE_LEADER, List.of()));
        assertEquals(Schedulers.defaultEntries(), schedulers.list());
    }

    @Test
    void evictLeaderAcceptsMoreStoresAndIsRemovedWithTheLast() {
        start(0, 0, 0);
        String name = SchedulerType.EVICT_LEADER.text();
        refused(
                Problem.STORE_NOT_FOUND,
                () -> schedulers.add(SchedulerType.EVICT_LEADER, List.of("99")));
        store(schedulers.add(SchedulerType.EVICT_LEADER, List.of("1")));
        assertEquals(
                "The scheduler has been applied to the store.",
                store(schedulers.configure(name, Map.of("store_id", 2.0))));
        assertTrue(crowd.store(1).leaderInPaused() && crowd.store(2).leaderInPaused());
        store(schedulers.removeStore(name, 1));
        assertFalse(crowd.store(1).leaderInPaused());
        refused(Problem.NOT_LISTED, () -> schedulers.removeStore(name, 1));
        assertEquals("The last store has been deleted", store(schedulers.removeStore(name, 2)));
        assertFalse(crowd.store(2).leaderInPaused());
        refused(Problem.NOT_FOUND, () -> schedulers.get(name));
    }

    @Test
    void schedulerStateIsPersistedOnce() {
        start(0, 0);
        Map<String, Map<String, Object>> changes = schedulers.takeChanges();
        assertEquals(Set.copyOf(schedulers.names()), changes.keySet());
        changes.forEach(this::store);
        schedulers.applyPersisted(list, configs);
        assertEquals(Map.of(), schedulers.takeChanges());
    }

    @Test
    void schedulerStateIsReturnedUntilPersisted() {
        start(0, 0);

        assertEquals(schedulers.takeChanges(), schedulers.takeChanges());
    }

    @Test
    void aPausedSchedulerDoesNothingUntilItsTimeIsUp() {
        start(30, 0);
        crowd.put(Fixture.region(1, "a", "b", "{1*,2}"), 10);
        refused(
                Problem.NOT_FOUND,
                () -> {
                    schedulers.pause("nosuch", 1);
                    return null;
                });
        schedulers.pause(Schedulers.ALL, 60);
        assertEquals(Set.copyOf(schedulers.names()), schedulers.paused().keySet());
        schedulers.pause(LEADER, 5);
        run(4_000);
        assertEquals(Status.PAUSED, schedulers.diagnosis(LEADER).status());
        run(2_000);
        assertFalse(schedulers.paused().containsKey(LEADER));
        schedulers.pause(Schedulers.ALL, 0);
        assertEquals(Map.of(), schedulers.paused());
    }

    private long running(String name) {
        return crowd.operators.running().stream()
                .filter(operator -> operator.description().equals(name))
                .count();
    }

    /** Starts with most leaders on store 1 and a few on store 2. */
    private void startUneven() {
        start(0, 0, 0);
        for (int i = 10; i < 90; i++) {
            String peers = i < 70 ? "{1*,2,3}" : "{1,2*,3}";
            crowd.put(Fixture.region(i, "a" + i, "a" + (i + 1), peers), 10);
        }
    }

    @Test
    void evictionRunsBeforeLeaderBalancing() {
        startUneven();
        store(schedulers.add(SchedulerType.EVICT_LEADER, List.of("2")));
        run(10);
        assertEquals(EvictLeader.BATCH, running(SchedulerType.EVICT_LEADER.text()));
    }

    @Test
    void schedulerAtItsLimitResumesWhenAnOperatorEnds() {
        startUneven();
        run(20);
        assertEquals(4, running(LEADER));
        crowd.operators.cancelAll(CancelReason.ADMIN_STOP);
        schedulers.tick();
        assertEquals(4, running(LEADER));
    }

    @Test
    void schedulerBacksOffIfItsOperatorsAreRejected() {
        startUneven();
        Cluster cluster = crowd.cluster;
        cluster.settings(cluster.settings().with(Setting.SCHEDULER_MAX_WAITING_OPERATOR, 0L));
        List<OperatorEvent> refused = new ArrayList<>();
        crowd.operators.watch((operator, event) -> refused.add(event));
        for (int i = 0; i < 100; i++) {
            cluster.now(cluster.now() + 1);
            schedulers.tick();
        }
        refused.removeIf(event -> event != OperatorEvent.EXCEED_MAX_WAITING);
        assertFalse(refused.isEmpty());
        assertTrue(refused.size() <= 11 * 4, refused.size() + " were refused in 100 ms");
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    LEADERS | STATES | LIMIT | STATUS     | SUMMARY
                    1 1     |        | 4     | NORMAL     | '2 store(s) StoreScoreDisallowed; '
                    30 0    | 2=down | 4     | PENDING    | '1 store(s) StoreScoreDisallowed; \
                    1 store(s) StoreDown; '
                    30 0    |        | 0     | PENDING    | balance-leader-scheduler reach limit
                    30 0    |        | 4     | SCHEDULING | ''
                    """)
    void diagnosisShowsWhatBlocksAScheduler(
            String leaders, String states, long limit, Status status, String summary) {
        String[] counts = leaders.split(" ");
        start(Integer.parseInt(counts[0]), Integer.parseInt(counts[1]));
        crowd.set(Setting.ENABLE_PLACEMENT_RULES, false).set(Setting.MAX_REPLICAS, 2L);
        crowd.set(Setting.LEADER_SCHEDULE_LIMIT, limit);
        if (states != null) {
            crowd.state(Long.parseLong(states.split("=")[0]), states.split("=")[1]);
        }
        for (int i = 10; i < 40 && counts[0].equals("30"); i++) {
            crowd.put(Fixture.region(i, "a" + i, "a" + (i + 1), "{1*,2}"), 10);
        }
        run(10);
        Diagnosis diagnosis = schedulers.diagnosis(LEADER);
        assertEquals(status, diagnosis.status());
        assertEquals(summary, diagnosis.summary());
    }

    @Test
    void everySchedulerReportsWhyAStoreIsSkipped() {
        start(30, 0);
        crowd.state(2, "down");
        run(10_000);
        Map<String, Verdict> verdicts = schedulers.explainStore(2);
        Verdict down = new Verdict(Reason.STORE_DOWN, Reason.STORE_DOWN);
        assertEquals(down, verdicts.get(LEADER));
        assertEquals(Reason.STORE_DOWN, verdicts.get("balance-region-scheduler").asTarget());
        assertEquals(Status.DISABLED, schedulers.diagnosis("label-scheduler").status());
        crowd.set(Setting.HALT_SCHEDULING, true);
        run(10_000);
        assertEquals(Status.HALTED, schedulers.diagnosis(LEADER).status());
    }
}
