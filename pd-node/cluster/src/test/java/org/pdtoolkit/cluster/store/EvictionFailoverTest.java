package org.pdtoolkit.cluster.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.operator.SchedulerRecords;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.scheduler.Scheduler;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

/** Checks that a slow-store eviction survives a leader change. */
class EvictionFailoverTest {
    private static final String SLOW_STORE = "evict-slow-store-scheduler";
    private static final StoreStats HEALTHY =
            stats("slow_score: 1 slow_trend { cause_value: 5e6 result_value: 5e3 }");

    private ScriptedScheduling leader = member(Records.NONE);

    /**
     * Returns a new PD leader that has loaded the stored metadata and has not received any
     * heartbeat yet.
     */
    private static ScriptedScheduling member(Records stored) {
        ScriptedScheduling member =
                new ScriptedScheduling(new ConfigRecords(), new SchedulerRecords());
        for (long id = 1; id <= 5; id++) {
            Store store = new Store(StoreInfo.of(id, "s" + id, Map.of()));
            store.inherit(0);
            store.restoreLastHeartbeat(-60_000);
            member.scheduling.cluster().stores().put(store);
        }
        Change.Writes all = new Change.Writes();
        stored.paths().forEach(path -> all.put(path, stored.get(path)));
        member.change(state -> all.returning(null)).join();
        return member;
    }

    private void change(Function<Schedulers, Schedulers.Changes> request) {
        leader.change(state ->
                        SchedulerRecords.writes(request.apply(state.schedulers()), leader.records())
                                .returning(null))
                .join();
    }

    /**
     * Simulates two minutes, in which each store for which {@code stats} returns statistics sends a
     * heartbeat every ten seconds.
     */
    private void run(LongFunction<StoreStats> stats) {
        Cluster cluster = leader.scheduling.cluster();
        for (int i = 0; i < 12; i++) {
            cluster.now(cluster.now() + 10_000);
            for (long id = 1; id <= 5; id++) {
                if (stats.apply(id) != null) {
                    leader.scheduling.storeHeartbeat(id, stats.apply(id));
                }
            }
            leader.scheduling.schedulers().tick();
            new SchedulingPersister(leader, new StoreDirectory(leader)).persistChanges().join();
        }
    }

    private static StoreStats stats(String fields) {
        try {
            return StoreHeartbeats.load(
                    TextFormat.parse(fields, org.pdtoolkit.wire.pdpb.StoreStats.class));
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private List<Long> evicted() {
        return leader.scheduling.cluster().stores().all().stream()
                .filter(Store::evicted)
                .map(Store::id)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "slow_score: 100",
                "is_stopping: true",
                "slow_trend { cause_value: 5e8 cause_rate: 1e7 result_value: 3e3"
                        + " result_rate: -1e7 }",
                "network_slow_scores [{key: 1 value: 100}, {key: 3 value: 100},"
                        + " {key: 4 value: 100}, {key: 5 value: 100}]"
            })
    void anEvictionLastsUntilTheStoreItselfReportsThatItIsHealthy(String trouble) {
        change(schedulers -> schedulers.add(SchedulerType.EVICT_SLOW_TREND, List.of()));
        change(s -> s.configure("evict-slow-trend-scheduler", Map.of("recovery-duration", 0)));
        change(s ->
                s.configure(
                        SLOW_STORE,
                        Map.of("recovery-duration", 0, "enable-network-slow-store", true)));
        run(id -> id == 2 ? stats(trouble) : HEALTHY);
        assertEquals(List.of(2L), evicted());

        leader = member(leader.records());
        assertEquals(List.of(2L), evicted());
        run(id -> id == 2 ? null : HEALTHY);
        assertEquals(List.of(2L), evicted());

        run(id -> HEALTHY);
        assertEquals(List.of(), evicted());
        assertFalse(leader.scheduling.cluster().stores().get(2).leaderInPaused());
        leader = member(leader.records());
        assertEquals(List.of(), evicted());
    }

    @Test
    void theRecoveryDurationStartsAgainWithANewLeader() {
        run(id -> id == 2 ? stats("slow_score: 100") : HEALTHY);

        leader = member(leader.records());
        run(id -> HEALTHY);

        assertEquals(
                List.of(new Scheduler.Eviction(2, "slow disk")),
                leader.scheduling.schedulers().get(SLOW_STORE).evictions());
    }

    @Test
    void anIdleLeaderDoesNotRewriteTheConfigurationsOfItsSchedulers() {
        leader.with(KeyPath.CONFIG, Bytes.utf8("{}"));
        assertTrue(leader.scheduling.schedulers().names().contains("balance-hot-region-scheduler"));
        run(id -> HEALTHY);
        int written = leader.written;
        run(id -> HEALTHY);
        assertEquals(written, leader.written);
    }
}
