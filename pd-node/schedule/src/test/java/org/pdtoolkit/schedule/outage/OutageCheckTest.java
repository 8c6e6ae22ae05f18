package org.pdtoolkit.schedule.outage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.MaintenanceTracker;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.DrStatus;
import org.pdtoolkit.schedule.replication.DrZones;
import org.pdtoolkit.schedule.replication.SiteReplication;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Stores 1 to 5 are up, 6 is down, 7 has missed a heartbeat, 8 has sent none to this leader, 9 is
 * in maintenance, and 11 and 12 are TiFlash stores.
 */
class OutageCheckTest {
    private final Cluster cluster = Fixture.cluster();

    OutageCheckTest() {
        Fixture.stores(cluster, 9);
        cluster.stores().get(6).heartbeat(StoreStats.NONE, cluster.now() - 21_000);
        cluster.stores().get(7).heartbeat(StoreStats.NONE, cluster.now() - 16_000);
        Store unheard = new Store(StoreInfo.of(8, "store8", Map.of()));
        unheard.restoreLastHeartbeat(cluster.now() - 1_000);
        unheard.inherit(cluster.now());
        cluster.stores().put(unheard);
        Fixture.store(cluster, 11, Map.of("engine", "tiflash"));
        Fixture.store(cluster, 12, Map.of("engine", "tiflash"));
    }

    private ClusterSnapshot snapshot() {
        return new ClusterSnapshot(
                cluster,
                new OperatorController(cluster),
                new MaintenanceTracker(cluster),
                List.of(9L));
    }

    @Test
    void anUnregisteredStoreIsNotTakenForStopped() {
        cluster.regions().put(Fixture.region(100, "1*,2,99"));
        List<String> warnings = snapshot().okToStop(List.of(1L)).warnings();
        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).startsWith("store 99 is unregistered"), warnings::toString);
    }

    @Test
    void theExamplesAreTheFirstRegionsInKeyOrder() {
        int count = 3 * OutageCheck.EXAMPLES_MAX;
        for (int i = 0; i < count; i++) {
            KeySpan keys = new KeySpan(Bytes.ofLong(i), Bytes.ofLong(i + 1L));
            cluster.regions().put(Fixture.region(1_000 - i, "1*,2").toBuilder().span(keys).build());
        }

        OutageVerdict.Problem problem =
                snapshot().okToStop(List.of(1L)).accepting(Cause.KEY_RANGE_HOLE).problems().get(0);

        assertEquals(count, problem.count());
        assertEquals(
                LongStream.range(0, OutageCheck.EXAMPLES_MAX).mapToObj(i -> 1_000 - i).toList(),
                problem.examples().stream().map(OutageVerdict.Example::region).toList());
    }

    @Test
    void warnsOfTheLastComputeNode() {
        Fixture.store(cluster, 21, Map.of("engine", "tiflash_compute"));
        Fixture.store(cluster, 22, Map.of("engine", "tiflash_compute"));
        assertEquals(List.of(), snapshot().okToStop(List.of(21L)).warnings());
        assertEquals(1, snapshot().okToStop(List.of(21L, 22L)).warnings().size());

        cluster.stores().get(22).heartbeat(StoreStats.NONE, cluster.now() - 21_000);
        assertEquals(1, snapshot().okToStop(List.of(21L)).warnings().size());
        assertEquals(List.of(), snapshot().okToStop(List.of(22L)).warnings());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1*,2,3          | 1   |
                    1*,2,3          | 1 2 | majority []
                    1*,2            | 2   | majority []
                    1*,2,3,4,5      | 1 2 |
                    1*,2,3L,4L      | 2   | majority []
                    1*,2,3,4L       | 1 4 |
                    1*,2,6          | 1   | store_down [6]
                    1*,2,6          | 6   |
                    1*,2,99         | 1   | store_down [99]
                    1*,2,7          | 1   | store_silent [7]
                    1*,2,8          | 1   | store_unknown [8]
                    1*,2,9          | 1   | maintenance [9]
                    1*,2,9          | 9   |
                    1*,2,3d         | 1   | down_peer [3]
                    1*,2,3p         | 1   | pending_peer [3]
                    1*,2,3p         | 3   |
                    1*,2p,3p        | 4   |
                    1*,6,7          | 4   | store_silent [7]
                    1*,6,99         | 4   | no_quorum [6, 99]
                    1*,2,3w         | 1   |
                    1*,2w,3w        | 1   | witness []
                    1*,2,3D,4I      | 1   |
                    1*,2,3D,4I      | 3 4 |
                    1*,2,3D,4I      | 1 3 | joint_state []
                    1*,2,3D,4I      | 1 4 | joint_state []
                    1*,2,3,11L      | 11  | last_tiflash_replica []
                    1*,2,3,11L,12L  | 11  |
                    1*,2,3,11L,12Lp | 11  | last_tiflash_replica []
                    1*,2,3          | 99  | no_such_store [99]
                    """)
    void namesTheCauseAndTheStoresAtFault(String peers, String stop, String expected) {
        cluster.regions().put(Fixture.region(100, peers));

        OutageVerdict verdict =
                snapshot().okToStop(Arrays.stream(stop.split(" ", -1)).map(Long::valueOf).toList());

        assertEquals(
                expected == null ? "" : expected,
                verdict.problems().stream()
                        .map(problem -> problem.cause() + " " + problem.stores())
                        .collect(Collectors.joining(", ")));
    }

    @Test
    void aStoreThatIsBusyAfterItsStartCountsWhereARegionHasReportedSince() {
        Scheduling pd = new Scheduling(cluster);
        Region region = Fixture.region(100, "1*,2,3");
        cluster.regions().put(region);
        long started = cluster.unixMillis() / 1_000;
        cluster.stores()
                .get(3)
                .info(
                        new StoreInfo(
                                3,
                                "store3",
                                "",
                                "",
                                "",
                                "",
                                "",
                                Map.of(),
                                NodeState.SERVING,
                                false,
                                started,
                                0));
        pd.storeHeartbeat(
                3,
                new StoreStats(0, 0, 0, 1, 0, 0, true, false, 1, Map.of(), 0, 0, 0, 0, 0, 0, 10));
        Supplier<OutageVerdict> verdict =
                () ->
                        new ClusterSnapshot(cluster, pd.operators(), pd.maintenance(), List.of())
                                .okToStop(List.of(1L));
        assertTrue(verdict.get().has(Cause.STORE_CATCHING_UP));
        pd.regionHeartbeat(region);
        assertEquals("", verdict.get().reasons());
    }

    @Test
    void anIncompleteCacheIsNeverSafe() {
        assertEquals(
                "1 key range cannot be checked: PD knows no region there",
                snapshot().okToStop(List.of(5L)).reasons());
        cluster.regions().put(Fixture.region(100, "a", "b", "1*,2,3"));
        cluster.regions().put(Fixture.region(101, "c", "d", "1*,2,3"));
        cluster.regions().startLeadership();
        cluster.regions().put(Fixture.region(102, "d", "e", "1*,2,3"));

        OutageVerdict verdict = snapshot().okToStop(List.of(5L));

        assertFalse(verdict.safe());
        assertTrue(verdict.undecided());
        assertEquals(
                List.of(2L, 3L),
                verdict.problems().stream().map(OutageVerdict.Problem::count).toList());
        assertEquals("keys \"62\" to \"63\"", verdict.problems().get(1).examples().get(1).detail());
    }

    @Test
    void countsAllRegionsAndNamesTheFirstHundred() {
        int count = 2_500;
        for (int i = 0; i < count; i++) {
            String start = i == 0 ? "" : "k" + (10_000 + i);
            String end = i == count - 1 ? "" : "k" + (10_001 + i);
            cluster.regions().put(Fixture.region(100 + i, start, end, "1*,2,6,11L"));
        }

        OutageVerdict verdict = snapshot().okToStop(List.of(2L));

        assertEquals(
                "2500 regions would lose the quorum: another voter is down, on store 6",
                verdict.reasons());
        assertEquals(100, verdict.problems().get(0).examples().size());
        assertEquals(
                new OutageVerdict.Example(100, "1 up, 2 to stop, 6 silent, 11 up (TiFlash)"),
                verdict.problems().get(0).examples().get(0));
    }

    @Test
    void listsTheStoresReliedOnThatHaveNotBeenHeardSinceTheQuestion() {
        cluster.regions().put(Fixture.region(100, "1*,2,3,4L"));
        cluster.now(cluster.now() + 3_000);
        cluster.stores().get(2).heartbeat(StoreStats.NONE, cluster.now());

        assertEquals(List.of(3L), snapshot().okToStop(List.of(1L), 2_000).unconfirmed());
    }

    /** East has the stores 31 to 33 and three voters; west has 34 to 38 and two. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SYNC         | 34       | ''              | false
                    SYNC         | 31 34    | ''              | false
                    SYNC         | 34 35    | dr_would_switch | true
                    SYNC         | 31 34 35 | dr_would_switch | true
                    SYNC         | 34 38    | dr_would_switch | true
                    SYNC_RECOVER | 34 35    | dr_would_switch | true
                    ASYNC        | 34 35    | ''              | true
                    SYNC         | 34 36    | dr_last_voter   | true
                    """)
    void aStopThatMakesDrAutoSyncCutOffASiteNeedsAsync(
            DrState state, String stores, String causes, boolean needsAsync) {
        for (long id = 31; id <= 38; id++) {
            Fixture.store(cluster, id, Map.of("site", id <= 33 ? "east" : "west"));
        }
        Rule east =
                Rule.of("pd", "default", Rule.Role.VOTER, 3)
                        .withConstraints(LabelConstraint.in("site", "east"));
        Rule west =
                Rule.of("pd", "west", Rule.Role.FOLLOWER, 2)
                        .withConstraints(LabelConstraint.in("site", "west"));
        cluster.rules(cluster.rules().with(Map.of(east.key(), east, west.key(), west), Map.of()));
        cluster.replication(
                new SiteReplication(
                        true,
                        new DrZones("site", "east", "west", 60_000, 0),
                        new DrStatus(state, 1, 0, List.of()),
                        Set.of()));
        cluster.regions().put(Fixture.region(100, "", "m", "32*,31,33,34,36"));
        cluster.regions().put(Fixture.region(101, "m", "", "33*,31,32,35,37"));

        OutageVerdict verdict =
                snapshot().okToStop(Stream.of(stores.split(" ")).map(Long::valueOf).toList());

        assertEquals(
                causes,
                verdict.problems().stream()
                        .map(OutageVerdict.Problem::cause)
                        .collect(Collectors.joining(" ")));
        assertEquals(needsAsync, verdict.needsAsync());
    }
}
