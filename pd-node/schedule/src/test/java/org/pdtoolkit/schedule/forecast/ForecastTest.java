package org.pdtoolkit.schedule.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.checker.Checker;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.forecast.AffectedRegions.Action;
import org.pdtoolkit.schedule.forecast.Outcome.Cause;
import org.pdtoolkit.schedule.forecast.Outcome.Verdict;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

/** Checks the causes, figures and warnings of forecasts on stores in zones z1, z2, z3 and z1. */
class ForecastTest {
    private static final long GIB = 1L << 30;

    private final Cluster cluster = Fixture.cluster();
    private final Scheduling state = new Scheduling(cluster);
    private int sampleMax = 1_000;

    @BeforeEach
    void start() {
        for (long id = 1; id <= 4; id++) {
            Fixture.store(cluster, id, Map.of("zone", "z" + (id == 4 ? 1 : id)));
        }
        set(cluster, Setting.LOCATION_LABELS, List.of("zone"));
        set(cluster, Setting.ISOLATION_LEVEL, "zone");
        regions(120, "1*,2,3", "4,2*,3");
    }

    /** Fills the key space with regions of 100 MiB, which take the placements in turn. */
    private void regions(int count, String... placements) {
        for (int i = 0; i < count; i++) {
            String end = i == count - 1 ? "" : key(i + 1);
            Region region =
                    Fixture.region(
                            i + 1, i == 0 ? "" : key(i), end, placements[i % placements.length]);
            cluster.regions().put(region.toBuilder().flow(RegionFlow.ofSize(100, 1)).build());
        }
        cluster.stores().all().forEach(store -> disk(store.id(), 90));
    }

    private static String key(int index) {
        return String.format(Locale.ROOT, "%06d", index);
    }

    private void disk(long id, long freeGib) {
        disk(id, 100, freeGib, 0);
    }

    private void disk(long id, long capacityGib, long freeGib, long silentMillis) {
        long used = cluster.regions().onStore(id).sizeMib() << 20;
        cluster.stores()
                .get(id)
                .heartbeat(
                        StoreStats.ofSpace(capacityGib * GIB, freeGib * GIB, used),
                        cluster.now() - silentMillis);
    }

    private static void set(Cluster target, Setting setting, Object value) {
        target.settings(target.settings().with(setting, value));
    }

    private static Consumer<Cluster> drain(long... ids) {
        return target -> {
            for (long id : ids) {
                Store store = target.stores().get(id);
                store.info(store.info().withState(NodeState.REMOVING));
            }
        };
    }

    private Cluster copy() {
        Cluster copy = Fixture.cluster();
        copy.settings(cluster.settings());
        copy.rules(cluster.rules());
        cluster.stores().all().forEach(store -> copy.stores().put(new Store(store.info())));
        return copy;
    }

    private Outcome forecast(Consumer<Cluster> change) {
        Cluster after = copy();
        change.accept(after);
        return new Forecast(new ClusterChange(copy(), after), ClusterStatus.of(state), sampleMax)
                .of(cluster.regions().snapshot());
    }

    private void assertBlocked(Consumer<Cluster> change, Cause cause, String message) {
        Outcome outcome = forecast(change);
        assertEquals(Verdict.BLOCKED, outcome.plan().verdict());
        assertEquals(
                List.of(cause),
                outcome.plan().obstacles().stream().map(Outcome.Obstacle::cause).toList());
        assertTrue(outcome.warnings().get(0).contains(message), outcome.warnings().toString());
    }

    @Test
    void aDrainGivesPeersBytesDisksAndTime() {
        Outcome outcome = forecast(drain(4));

        Outcome.Plan plan = outcome.plan();
        assertEquals(Verdict.FINISHES, plan.verdict());
        assertEquals(List.of(), outcome.warnings());
        assertEquals(List.of(60L, 6_000L), List.of(plan.peers(), plan.sizeMib()));
        assertEquals("the add-peer limit of store 1 (60 per minute)", plan.limitedBy());
        assertEquals(60, plan.seconds(), 6);
        assertEquals(
                new Outcome.StoreUsage(1, 100 * GIB, 10 * GIB, 10 * GIB + (6_000L << 20), 60, 120),
                plan.stores().get(0));
        assertEquals(0, plan.stores().get(3).peersAfter());
    }

    @Test
    void isolationBlocksTheLastStoresOfAZone() {
        assertBlocked(drain(3), Cause.ISOLATION, "120 regions would be stuck: isolation-level");
        assertBlocked(
                target -> set(target, Setting.MAX_REPLICAS, 4L), Cause.ISOLATION, "unused zone");
        assertBlocked(drain(1, 4), Cause.TOO_FEW_STORES, "Up stores that match it is 2");
    }

    @Test
    void aLabelThatMergesTwoZonesViolatesIsolation() {
        assertBlocked(
                target -> target.stores().get(3).info(StoreInfo.of(3, "s", Map.of("zone", "z2"))),
                Cause.ISOLATION,
                "120 regions");
    }

    @Test
    void withoutAnIsolationLevelTheDrainFinishesWithAWarning() {
        set(cluster, Setting.ISOLATION_LEVEL, "");

        Outcome outcome = forecast(drain(3));

        assertEquals(Verdict.FINISHES, outcome.plan().verdict());
        assertEquals(
                List.of("afterwards, the failure of one zone can cost 120 regions their quorum"),
                outcome.warnings());
    }

    @Test
    void theOnlyTargetIsFullFillsUpOrIsDown() {
        disk(1, 5);
        assertBlocked(
                drain(4),
                Cause.LOW_SPACE,
                "60 regions would be stuck: the disk usage of store 1 is");
        disk(1, 21);
        assertBlocked(drain(4), Cause.LOW_SPACE, "store 1 would rise above low-space-ratio (0.8)");
        disk(1, 100, 90, 30_000);
        assertBlocked(drain(4), Cause.STORE_DOWN, "store 1");
    }

    @Test
    void aFullTargetDoesNotBlockIfBalancingCanMakeRoom() {
        set(cluster, Setting.LOCATION_LABELS, List.of());
        Fixture.store(cluster, 5, Map.of());
        // The regions on store 5 can only go to the full stores 3 and 4, and those to store 2.
        regions(400, "5,1*,2", "1*,3,4", "1*,3,4", "1*,3,4");
        disk(3, 19);
        disk(4, 19);

        Outcome outcome = forecast(drain(5));

        assertEquals(Verdict.FINISHES, outcome.plan().verdict());
        assertTrue(outcome.plan().peers() > 200, outcome.plan().toString());
        set(cluster, Setting.REGION_SCHEDULE_LIMIT, 0L);
        assertBlocked(drain(5), Cause.LOW_SPACE, "stores 3, 4");
    }

    @Test
    void regionsWithoutAQuorumCannotMove() {
        disk(2, 100, 90, 30_000);
        disk(3, 100, 90, 30_000);

        assertBlocked(drain(4), Cause.NO_QUORUM, "stores 2, 3");
        assertEquals(
                "apart from this change, the quorum of 60 regions is lost; see 'pdctl doctor'",
                forecast(drain(4)).warnings().get(1));
    }

    @Test
    void haltsAndLimitsOfZeroBlock() {
        state.patrol().check().pause(Checker.RULE, 1_000);
        assertBlocked(drain(4), Cause.HALTED, "the rule checker is paused");
        state.patrol().check().pause(Checker.RULE, 0);
        set(cluster, Setting.REPLICA_SCHEDULE_LIMIT, 0L);
        assertBlocked(drain(4), Cause.HALTED, "replica-schedule-limit is 0");
    }

    @Test
    void aSurplusPeerIsTakenFromTheSilentStoreAtOnce() {
        set(cluster, Setting.ENABLE_PLACEMENT_RULES, false);
        disk(3, 100, 99, 30_000);
        disk(2, 30);

        Outcome.Plan plan = forecast(target -> set(target, Setting.MAX_REPLICAS, 2L)).plan();

        assertEquals(Verdict.FINISHES, plan.verdict());
        assertTrue(plan.limitedBy().contains("remove-peer limit of store 3"), plan.toString());
        assertEquals(120, plan.seconds());
    }

    @Test
    void surplusPeersStayAfterARecoveryButADrainFinishes() {
        cluster.keepSurplusBelow(1L << 50);

        assertBlocked(
                target -> set(target, Setting.MAX_REPLICAS, 2L),
                Cause.KEPT_AFTER_RECOVERY,
                "gc-state hold");
        assertEquals(Verdict.FINISHES, forecast(drain(4)).plan().verdict());
    }

    @Test
    void aDisabledRepairIsNamed() {
        set(cluster, Setting.ENABLE_PLACEMENT_RULES, false);
        set(cluster, Setting.ENABLE_REPLACE_OFFLINE_REPLICA, false);

        assertBlocked(drain(4), Cause.NO_OPERATOR, "enable-replace-offline-replica is false");
    }

    @Test
    void aConstraintThatTooFewStoresMatchIsNamed() {
        Rule rule =
                Rule.of("g", "r", Rule.Role.LEARNER, 1)
                        .withConstraints(LabelConstraint.in("zone", "z9"));

        assertBlocked(
                target -> target.rules(target.rules().with(Map.of(rule.key(), rule), Map.of())),
                Cause.TOO_FEW_STORES,
                "rule g/r cannot be satisfied: its count is 1, but the number of Up stores that"
                        + " match it (zone in z9) is 0");
    }

    @Test
    void twoMoreReplicasAreTwoPeersEach() {
        set(cluster, Setting.ISOLATION_LEVEL, "");
        Fixture.store(cluster, 5, Map.of("zone", "z2"));

        Outcome outcome = forecast(target -> set(target, Setting.MAX_REPLICAS, 5L));

        assertEquals(
                List.of(
                        new AffectedRegions(
                                Action.ADD_PEER, 120, 240, 24_000, List.of(1L, 2L, 3L, 4L, 5L))),
                outcome.regions());
    }

    @Test
    void aRunningDrainTakesItsShareOfTheLimits() {
        Fixture.store(cluster, 5, Map.of("zone", "z1"));
        drain(1).accept(cluster);

        Outcome outcome = forecast(drain(4));

        assertEquals(60, outcome.plan().peers());
        assertEquals(120, outcome.plan().stores().get(4).peersAfter());
        assertEquals(120, outcome.plan().seconds(), 10);
    }

    @Test
    void aLocationLabelThatNoStoreHasIsReported() {
        set(cluster, Setting.ISOLATION_LEVEL, "");

        Outcome outcome = forecast(target -> set(target, Setting.LOCATION_LABELS, List.of("zoen")));

        assertEquals(
                List.of(
                        "no store has the location label zoen, so it separates no replicas; the"
                                + " stores' labels are: zone"),
                outcome.warnings());
    }

    @Test
    void anIncompleteCacheOrAnUnheardStorePromisesNothing() {
        Region removed = cluster.regions().remove(7);
        assertEquals(Verdict.UNKNOWN, forecast(drain(4)).plan().verdict());
        cluster.regions().put(removed.toBuilder().reported(false).build());
        assertEquals(Verdict.UNKNOWN, forecast(drain(4)).plan().verdict());
        cluster.regions().put(removed.toBuilder().reported(true).build());
        assertEquals(Verdict.FINISHES, forecast(drain(4)).plan().verdict());
        disk(1, 0, 0, 0);
        assertEquals(Verdict.UNKNOWN, forecast(drain(4)).plan().verdict());
    }

    @Test
    void aSampleKeepsTheTotalsAndFindsARareObstacle() {
        sampleMax = 16;
        Outcome outcome = forecast(drain(4));
        assertEquals(Verdict.UNKNOWN, outcome.plan().verdict());
        assertEquals(6_000, outcome.plan().sizeMib());

        cluster.regions().put(Fixture.region(100, key(99), key(100), "4*,2d,3d"));
        assertBlocked(drain(4), Cause.NO_QUORUM, "1 region would be stuck");
    }

    @Test
    void aRecoveryRepairsOrRecreatesRegions() {
        cluster.regions().put(Fixture.region(1, "", key(1), "2*,3"));
        cluster.regions().put(Fixture.region(2, key(1), key(2), "1*,2,4"));
        RecoveryForecast forecast =
                new RecoveryForecast(Set.of(2L, 3L), cluster, ClusterStatus.of(state));
        cluster.regions().each(forecast::add);

        assertEquals(
                List.of("RECOVER 118", "LOSE_DATA 1"),
                forecast.finish(0).regions().stream()
                        .map(one -> one.action() + " " + one.count())
                        .toList());
    }

    private void maintenance(long id, long millis) {
        long now = cluster.unixMillis();
        state.maintenance().set(id, new Maintenance(now, now + millis, "admin", 0));
    }

    @Test
    void aDrainWaitsForTheMaintenanceOfItsOnlyTarget() {
        maintenance(1, 7_200_000);
        Outcome.Plan plan = forecast(drain(4)).plan();
        assertEquals(Verdict.FINISHES, plan.verdict());
        assertEquals(7_260, plan.seconds(), 6);
        assertTrue(
                plan.limitedBy().startsWith("the maintenance of store 1, unless"),
                plan.limitedBy());
    }

    @Test
    void aWorseLocationEndsTheWaitForAMaintenance() {
        set(cluster, Setting.ISOLATION_LEVEL, "");
        Fixture.store(cluster, 5, Map.of("zone", "z2"));
        maintenance(1, 7_200_000);
        assertEquals(1_860, forecast(drain(4)).plan().seconds(), 6);
        maintenance(1, 600_000);
        assertEquals(660, forecast(drain(4)).plan().seconds(), 6);
    }

    @Test
    void aMaintenanceThatNoPeerNeedsCostsNoTime() {
        Fixture.store(cluster, 5, Map.of("zone", "z1"));
        maintenance(1, 7_200_000);
        assertEquals(60, forecast(drain(4)).plan().seconds(), 6);
    }

    @Test
    void theTimeIsALowerBoundUnlessALimitDecidesIt() {
        assertTrue(forecast(drain(4)).plan().lowerBound());
        Consumer<Cluster> limited = after -> set(after, Setting.DEFAULT_ADD_PEER_LIMIT, 15.0);
        assertFalse(forecast(drain(4).andThen(limited)).plan().lowerBound());
    }

    @Test
    void theWaitForAnEmptierStoreEnds() {
        regions(2_400, "1*,2,3", "4,2*,3");
        cluster.stores().all().forEach(store -> disk(store.id(), 1_000, 700, 0));
        Fixture.store(cluster, 5, Map.of("zone", "z1"));
        disk(5, 1_000, 1_000, 0);
        sampleMax = 10_000;
        Consumer<Cluster> limited = after -> set(after, Setting.DEFAULT_ADD_PEER_LIMIT, 15.0);
        // Of 1,200 peers, 450 go to the new store alone, and the others to both stores.
        assertEquals(1_800 + 750 * 2, forecast(drain(4).andThen(limited)).plan().seconds(), 30);
    }
}
