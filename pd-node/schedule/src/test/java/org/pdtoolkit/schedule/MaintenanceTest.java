package org.pdtoolkit.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.schedule.checker.MissingPeer;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.MaintenanceTracker.Progress;
import org.pdtoolkit.schedule.operator.Hazards;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorBuilder;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

/** Tests what scheduling does with a store in maintenance. */
class MaintenanceTest {
    private static final long GIB = 1L << 30;

    private final Cluster cluster = Fixture.cluster();
    private final Scheduling scheduling = new Scheduling(cluster);
    private final FakeStores stores = new FakeStores(cluster, scheduling.operators());

    MaintenanceTest() {
        Fixture.stores(cluster, 7);
    }

    private void begin(long id) {
        scheduling.maintenance().set(id, new Maintenance(0, Long.MAX_VALUE, "alice", 0));
    }

    private Region report(int id, int of, String peers) {
        String start = id == 1 ? "" : "k" + (100 + id);
        Region region = Fixture.region(id, start, id == of ? "" : "k" + (101 + id), peers);
        scheduling.regionHeartbeat(region);
        return region;
    }

    private void run(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            stores.report(10_000);
            scheduling.tick(cluster.now() + 100, () -> false);
            stores.executeCommands();
        }
    }

    private int count(long store, Part part) {
        return cluster.regions().onStore(store).count(part);
    }

    @Test
    void leadersLeaveAndNoPeersComeOrGoUntilTheEnd() {
        cluster.settings(cluster.settings().with(Setting.TOLERANT_SIZE_RATIO, 1.0));
        for (int id = 1; id <= 60; id++) {
            report(id, 60, "1*,2,3");
        }
        begin(1);
        begin(4);
        assertFalse(progress(1).leadersMoved());

        run(60);
        assertTrue(progress(1).leadersMoved());
        assertEquals(60, count(1, Part.FOLLOWER));
        assertEquals(0, cluster.regions().onStore(4).count());
        assertTrue(cluster.regions().onStore(5).count() > 0, "the other stores are balanced");

        scheduling.maintenance().set(1, null);
        scheduling.maintenance().set(4, null);
        run(60);
        assertTrue(count(1, Part.LEADER) > 0);
        assertTrue(cluster.regions().onStore(4).count() > 0);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    REGION         | MAINTENANCE | STORE_3     | REPLACED
                    1d,2*,3,4,5    | 1           | up          | 0
                    1d,2*,3,4,5    | 7           | up          | 1
                    1d,2*,3p,4,5   | 1           | up          | 0
                    1d,2*,3d,4,5   | 1 3         | silent      | 0
                    # another voter has failed, so the region is at risk
                    1d,2*,3d,4,5   | 1           | up          | 1
                    1d,2*,3,4,5    | 1           | silent      | 1
                    # a deleted store is drained
                    1d,2*,3,4,5    | 1 3         | removing    | 3
                    """)
    void repairIsHeldOffUnlessTheRegionIsAtRisk(
            String peers, String inMaintenance, String third, long replaced) {
        for (String id : inMaintenance.split(" ", -1)) {
            begin(Long.parseLong(id));
        }
        silence(1, 31 * 60_000);
        Store store = cluster.stores().get(3);
        switch (third) {
            case "silent" -> silence(3, 60_000);
            case "removing" -> store.info(store.info().withState(NodeState.REMOVING));
            default -> {}
        }
        Region region = report(1, 1, peers);
        for (boolean rules : List.of(true, false)) {
            cluster.settings(
                    cluster.settings()
                            .with(Setting.MAX_REPLICAS, 5L)
                            .with(Setting.ENABLE_PLACEMENT_RULES, rules));
            List<Operator> found =
                    scheduling.patrol().check().explain(region, DiagnosisListener.SILENT);
            assertEquals(
                    replaced == 0 ? List.of() : List.of("mv peer: store [" + replaced + "] to [6]"),
                    found.stream().map(Operator::brief).toList());
            assertEquals(
                    replaced,
                    MissingPeer.of(cluster, region).stream()
                            .mapToLong(MissingPeer::replaces)
                            .sum());
        }
    }

    /** A move that a change of leader interrupts leaves its learner behind. */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    REGION          | MAINTENANCE | REPLACED
                    1d,2*,3,4,5,6L  | 1           | false
                    1,2*,3,4,5,6L   | 1           | false
                    1d,2*,3,4,5,6L  | 7           | true
                    1d,2*,3d,4,5,6L | 1           | true
                    """)
    void aLeftoverLearnerReplacesThePeerOnlyIfTheRegionIsAtRisk(
            String peers, long inMaintenance, boolean replaced) {
        cluster.settings(cluster.settings().with(Setting.MAX_REPLICAS, 5L));
        begin(inMaintenance);
        silence(1, 60_000);
        List<Operator> found =
                scheduling.patrol().check().explain(report(1, 1, peers), DiagnosisListener.SILENT);
        assertEquals(
                replaced ? List.of("replace-down-peer-with-orphan-peer") : List.of(),
                found.stream().map(Operator::description).toList());
    }

    private void silence(long id, long millis) {
        Store store = cluster.stores().get(id);
        store.heartbeat(store.stats(), cluster.now() - millis);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            nullValues = "-",
            textBlock =
                    """
                    REGION      | REMOVED | HAZARD
                    1,2*,3      | 3       | LOSES_QUORUM
                    1,2*,3      | 1       | -
                    1,2*,3,4    | 4       | -
                    1,2*,3p,4,5 | 5       | LOSES_QUORUM
                    """)
    void noCommandMakesAQuorumDependOnTheStore(String peers, long removed, Hazards.Hazard hazard) {
        Region region = report(1, 1, peers);
        Operator removal = OperatorFactory.removePeer(cluster, region, "test", removed);
        assertNull(Hazards.ofOperator(cluster, region, removal));
        begin(1);
        assertEquals(hazard, Hazards.ofOperator(cluster, region, removal));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRunningOperatorDoesNotFinishOnTheStore(boolean leader) {
        Region region = report(1, 1, leader ? "1,2*,3" : "2*,3,4");
        Operator operator =
                leader
                        ? OperatorFactory.transferLeader(cluster, region, "test", 1)
                        : OperatorBuilder.of(cluster, region, "test")
                                .remove(4)
                                .add(Peer.voter(0, 1))
                                .kinds(OperatorKind.REGION)
                                .build();
        assertTrue(scheduling.operators().add(operator));
        begin(1);
        scheduling.regionHeartbeat(region);
        assertEquals(Operator.Status.CANCELED, operator.status());
    }

    @Test
    void regionsOnTheStoreAreNotMerged() {
        cluster.settings(cluster.settings().with(Setting.SPLIT_MERGE_INTERVAL, 0L));
        Region small = report(1, 2, "2*,3,4");
        report(2, 2, "1,2*,3");
        assertEquals(2, scheduling.patrol().check().check(small, DiagnosisListener.SILENT).size());
        begin(1);
        assertEquals(List.of(), scheduling.patrol().check().check(small, DiagnosisListener.SILENT));
    }

    private Progress progress(long id) {
        return scheduling.maintenance().progress(List.of(id)).get(id);
    }

    private void heartbeat(int regions, boolean busy) {
        scheduling.storeHeartbeat(
                1,
                new StoreStats(
                        100 * GIB, 90 * GIB, 10 * GIB, regions, 0, 0, busy, false, 0, Map.of(), 0,
                        0, 0, 0, 0, 0, 0));
    }

    private void register(long startSeconds) {
        cluster.stores()
                .get(1)
                .info(
                        new StoreInfo(
                                1,
                                "s",
                                "",
                                "",
                                "",
                                "",
                                "",
                                Map.of(),
                                NodeState.SERVING,
                                false,
                                startSeconds,
                                0));
    }

    @Test
    void aRestartedStoreHasCaughtUpOnlyAfterNewerHeartbeatsOfAllItsRegions() {
        report(1, 2, "1,2*,3");
        report(2, 2, "1,2*,3");
        begin(1);
        assertEquals(new Progress(0, true, true, false, false, 2, 0, 0), progress(1));

        register(500);
        report(1, 2, "1,2*,3");
        assertFalse(progress(1).connected(), "the last heartbeat came from the old process");
        heartbeat(2, true);
        assertEquals(new Progress(0, true, true, true, true, 2, 0, 2), progress(1));

        report(1, 2, "1,2*,3");
        report(2, 2, "1p,2*,3");
        heartbeat(2, false);
        assertEquals(new Progress(0, true, true, true, false, 2, 1, 0), progress(1));

        report(2, 2, "1,2*,3");
        assertTrue(progress(1).caughtUp());
        heartbeat(2, true);
        assertFalse(progress(1).caughtUp(), "TiKV is still applying its logs");
    }

    @Test
    void aStoreThatWasSilentMustCatchUpEvenWithoutARestart() {
        report(1, 2, "1,2*,3");
        report(2, 2, "1,2*,3");
        begin(1);
        cluster.now(cluster.now() + 30_000);
        assertFalse(progress(1).caughtUp());
        heartbeat(2, false);
        assertEquals(2, progress(1).unconfirmed());

        report(1, 2, "1,2*,3");
        report(2, 2, "2*,3,4");
        assertTrue(progress(1).caughtUp(), "a region that has left the store is not awaited");
    }

    @Test
    void anIncompleteCacheProvesNothing() {
        report(1, 3, "1,2*,3");
        report(2, 3, "1,2*,3");
        cluster.regions().startLeadership();
        begin(1);
        heartbeat(3, false);
        assertEquals(new Progress(0, false, true, false, false, 3, 0, 3), progress(1));

        report(1, 3, "1,2*,3");
        report(2, 3, "1,2*,3");
        assertEquals(new Progress(0, false, true, false, false, 3, 0, 1), progress(1));

        // The store still counts a peer that has been removed.
        report(3, 3, "2*,3,4");
        assertEquals(new Progress(0, true, true, false, false, 2, 0, 0), progress(1));
    }
}
