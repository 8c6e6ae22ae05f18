package org.pdtoolkit.cluster.dryrun;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.assembly.ClusterReaders;
import org.pdtoolkit.cluster.operator.SchedulerOptions;
import org.pdtoolkit.cluster.operator.SchedulerRequests;
import org.pdtoolkit.cluster.rule.RuleJson;
import org.pdtoolkit.cluster.rule.RuleRequests;
import org.pdtoolkit.cluster.settings.ReplicatedConfig;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.store.StoreRegistration;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery.Request;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.store.StoreStats;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;

/** Checks which regions a dry run predicts to move, and that it stores nothing. */
class DryRunTest {
    private final ScriptedScheduling cluster = new ScriptedScheduling(new ClusterReaders(() -> 0));
    private final StoreDirectory stores = new StoreDirectory(cluster);
    private final DryRun run = new DryRun(cluster, null, null);
    private int writesBefore;

    /** Starts stores 1 to 4 in the zones z1, z2, z3 and z1, and three regions. */
    @BeforeEach
    void start() {
        for (long id = 1; id <= 4; id++) {
            StoreLabel.Builder zone =
                    StoreLabel.newBuilder().setKey("zone").setValue("z" + (id == 4 ? 1 : id));
            Store store =
                    Store.newBuilder()
                            .setId(id)
                            .setAddress("s" + id + ":1")
                            .setVersion("8.5.0")
                            .addLabels(zone)
                            .build();
            new StoreRegistration(cluster, stores).register(store).join();
            cluster.scheduling.storeHeartbeat(id, StoreStats.ofSpace(1L << 40, 1L << 39, 0));
        }
        addRegion(10, "", "b", 1, 2, 3);
        addRegion(20, "b", "d", 2, 3, 4);
        addRegion(30, "d", "", 1, 2, 4);
        writesBefore = cluster.written;
    }

    private void addRegion(long id, String start, String end, long... onStores) {
        List<Peer> peers =
                LongStream.of(onStores).mapToObj(store -> Peer.voter(id + store, store)).toList();
        cluster.submitHeartbeat(
                Region.builder(id)
                        .span(new KeySpan(Bytes.utf8(start), Bytes.utf8(end)))
                        .epoch(new Epoch(1, 1))
                        .peers(peers)
                        .leader(peers.get(0))
                        .build());
    }

    private void assertForecast(String expected) {
        assertEquals(
                expected,
                run.preview().outcome().regions().stream()
                        .map(one -> one.action() + " " + one.examples())
                        .collect(Collectors.joining(", ")));
        assertEquals(writesBefore, cluster.written);
    }

    @Test
    void deletingAStoreMovesItsRegions() {
        new StoreChanges(run, stores).remove(4, false).join();

        assertForecast("MOVE_PEER [20, 30]");
    }

    @Test
    void aLaterRequestSeesTheEarlierOnes() {
        StoreChanges changes = new StoreChanges(run, new StoreDirectory(run));
        changes.remove(4, false).join();
        run.assumeApplied(false);
        assertThrows(CompletionException.class, () -> changes.remove(1, false).join());
        new ReplicatedConfig(run, run, new TemporarySettings(() -> 0), () -> 0)
                .merge("replication", Map.of("max-replicas", 2L))
                .join();
        run.assumeApplied(false);
        changes.remove(1, false).join();

        assertEquals(
                List.of("store 1"), run.preview().changes().stream().map(Effect::name).toList());
        assertForecast("MOVE_PEER [30], REMOVE_PEER [10, 20, 30]");
        assertTrue(cluster.scheduling.cluster().stores().get(4).up());
    }

    @Test
    void anUnsafeRecoveryIsCheckedButNotStarted() {
        Request request = new Request(Set.of(2L, 3L), false, 1_000, 0, false);
        assertThrows(CompletionException.class, () -> run.startRecovery(request).join());
        cluster.scheduling.cluster().now(60_000);
        cluster.scheduling.storeHeartbeat(1, StoreStats.ofSpace(1L << 40, 1L << 39, 0));

        run.startRecovery(request).join();

        assertForecast("RECOVER [10, 20]");
        assertFalse(cluster.scheduling.recovery().running());
    }

    @Test
    void locationLabelsMoveTheRegionsThatShareAZone() {
        new ReplicatedConfig(run, run, new TemporarySettings(() -> 0), () -> 0)
                .merge("replication", Map.of("location-labels", "zone"))
                .join();

        assertForecast("MOVE_PEER [30]");
    }

    @Test
    void aRuleSplitsTheRegionThatCrossesItsBoundary() {
        Map<String, Object> rule =
                Map.of(
                        "group_id",
                        "g",
                        "id",
                        "r",
                        "start_key",
                        "6300000000000000f8",
                        "role",
                        "learner",
                        "count",
                        1L);
        new RuleRequests(run, () -> 0).set(List.of(RuleJson.parseRule(rule))).join();

        // The rule of group g comes first, but takes no voter from the default rule.
        assertForecast("ADD_PEER [20, 30], SPLIT [20]");
    }

    @Test
    void anEvictionTransfersTheStoresLeaders() {
        new SchedulerRequests(run)
                .add(SchedulerType.EVICT_LEADER, new SchedulerOptions(Map.of("store_id", 1L)))
                .join();

        assertForecast("TRANSFER_LEADER [10, 30]");
        assertFalse(cluster.scheduling.cluster().stores().get(1).leaderInPaused());
    }

    @Test
    void aWeightChangesTheStoresShareOfLeaders() {
        new StoreChanges(run, stores).setWeights(3, 6, 1).join();

        assertEquals(
                new Effect("leaders on store 3 (estimate)", 0L, 2L),
                run.preview().changes().get(1));
    }
}
