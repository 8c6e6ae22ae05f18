package org.pdtoolkit.cluster.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.events.EventLog;
import org.pdtoolkit.cluster.events.EventRecorder;
import org.pdtoolkit.cluster.history.MemoryHistory;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;
import org.pdtoolkit.wire.replication_modepb.DRAutoSync;
import org.pdtoolkit.wire.replication_modepb.DRAutoSyncState;
import org.pdtoolkit.wire.replication_modepb.RegionReplicationState;
import org.pdtoolkit.wire.replication_modepb.RegionReplicationStatus;
import org.pdtoolkit.wire.replication_modepb.ReplicationStatus;
import org.pdtoolkit.wire.replication_modepb.StoreDRAutoSyncStatus;

/** Tests a cluster that loses its DR datacentre, continues without it, and recovers. */
class ReplicationModeTest {
    private static final String SETTINGS =
            "{\"replication-mode\":{\"replication-mode\":\"dr-auto-sync\",\"dr-auto-sync\":{"
                    + "\"label-key\":\"zone\",\"primary\":\"z1\",\"dr\":\"z2\","
                    + "\"pause-region-split\":\"true\",\"wait-store-timeout\":\"1m0s\"}}}";

    private final ReplicationRecords records = new ReplicationRecords();
    private final ScriptedScheduling cluster = new ScriptedScheduling(records);
    private long now = 1_700_000_000_000L;
    private final ScriptedPlacement ids = new ScriptedPlacement();
    private final ReplicationMode mode = new ReplicationMode(cluster, ids, records, () -> now);

    @BeforeEach
    void stores() {
        for (long id = 1; id <= 3; id++) {
            Map<String, String> labels = Map.of("zone", id < 3 ? "z1" : "z2");
            cluster.scheduling
                    .cluster()
                    .stores()
                    .put(new Store(StoreInfo.of(id, "store" + id, labels)));
        }
        cluster.submitHeartbeat(Region.builder(1).epoch(new Epoch(1, 1)).build());
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{}"));
    }

    private DRAutoSync told() {
        ReplicationStatus status = mode.status().join();
        assertTrue(status.hasDrAutoSync());
        return status.getDrAutoSync();
    }

    /** Advances the clock by a minute, in which the given stores send heartbeats. */
    private void minute(long... heard) {
        Cluster state = cluster.scheduling.cluster();
        now += 60_001;
        state.now(state.now() + 60_001);
        for (long id : heard) {
            state.stores().get(id).heartbeat(StoreStats.NONE, state.now());
        }
        mode.tick();
    }

    private void storesKnow(long... ids) {
        DRAutoSync status = told();
        for (long id : ids) {
            mode.storeReported(
                    id,
                    StoreDRAutoSyncStatus.newBuilder()
                            .setState(status.getState())
                            .setStateId(status.getStateId())
                            .build());
        }
        mode.tick();
    }

    private void recover() {
        mode.regionReported(
                1,
                RegionReplicationStatus.newBuilder()
                        .setState(RegionReplicationState.INTEGRITY_OVER_LABEL)
                        .setStateId(told().getStateId())
                        .build());
        mode.tick();
    }

    @Test
    void majorityIsTheDefaultMode() {
        assertEquals(ReplicationStatus.getDefaultInstance(), mode.status().join());
        minute(1, 2, 3);
        assertEquals(ReplicationStatus.getDefaultInstance(), mode.status().join());
        assertFalse(mode.splitsPaused());
    }

    @Test
    void theDrDatacentreFailsAndRecovers() {
        cluster.with(KeyPath.CONFIG, Bytes.utf8(SETTINGS));
        DRAutoSync first = told();
        assertEquals(DRAutoSyncState.SYNC_RECOVER, first.getState());
        assertEquals("zone", first.getLabelKey());
        assertEquals(60, first.getWaitSyncTimeoutHint());
        assertTrue(mode.splitsPaused());
        minute(1, 2, 3);
        minute(1, 2, 3);
        recover();
        assertEquals(DRAutoSyncState.SYNC, told().getState());
        assertTrue(told().getStateId() > first.getStateId());
        assertFalse(mode.splitsPaused());

        minute(1, 2);
        assertEquals(DRAutoSyncState.ASYNC_WAIT, told().getState());
        assertEquals(List.of(1L, 2L), told().getAvailableStoresList());
        storesKnow(1);
        assertEquals(DRAutoSyncState.ASYNC_WAIT, told().getState());
        storesKnow(2);
        assertEquals(DRAutoSyncState.ASYNC, told().getState());

        minute(1, 2, 3);
        assertEquals(DRAutoSyncState.SYNC_RECOVER, told().getState());
        recover();
        assertEquals(DRAutoSyncState.SYNC, told().getState());
    }

    @Test
    void aMaintenanceHoldsAsyncWithoutCuttingOffTheDrSite() {
        MemoryHistory history = new MemoryHistory(() -> now);
        EventRecorder events =
                new EventRecorder(
                        cluster.scheduling, cluster::records, history, new EventLog(), () -> now);
        events.tick(0);
        cluster.with(KeyPath.CONFIG, Bytes.utf8(SETTINGS));
        events.tick(0);
        cluster.scheduling.maintenance().set(3, new Maintenance(0, Long.MAX_VALUE, "ana", 0, true));
        mode.tick();
        events.tick(0);
        DRAutoSync held = told();
        assertEquals(DRAutoSyncState.ASYNC, held.getState());
        assertEquals(List.of(), held.getAvailableStoresList());

        minute(1, 2, 3);
        minute(1, 2);
        storesKnow(1, 2);
        cluster.scheduling.maintenance().set(3, null);
        minute(1, 2);
        assertEquals(held, told());

        minute(1, 2, 3);
        events.tick(0);
        recover();
        events.tick(0);
        assertEquals(
                List.of("sync_recover", "async", "sync_recover", "sync"),
                history.events().stream()
                        .filter(event -> "dr-state".equals(event.fields().get("change")))
                        .map(event -> event.fields().get("to"))
                        .toList());
    }

    @Test
    void theStatusRoundTrips() {
        cluster.with(KeyPath.CONFIG, Bytes.utf8(SETTINGS));
        cluster.with(
                KeyPath.DR_STATE,
                Bytes.utf8(
                        "{\"state\":\"async\",\"state_id\":44,\"async_start\":"
                                + "\"2023-11-14T23:13:20+01:00\",\"available_stores\":[1,2]}"));
        assertEquals(DRAutoSyncState.ASYNC, told().getState());
        assertEquals(44, told().getStateId());
        assertEquals(now, DrRecord.of(cluster.records()).orElseThrow().sinceMillis());
    }

    @Test
    void everyMemberKeepsTheStatusInAFile(@TempDir Path dir) throws IOException {
        MemoryKv kv = new MemoryKv();
        DrStateFile file = new DrStateFile(kv, dir, Runnable::run);
        kv.with("/pd/7/" + KeyPath.DR_STATE, "{\"state\":\"sync\",\"state_id\":4}");
        file.tick();
        assertFalse(Files.exists(dir.resolve("DR_STATE")));
        kv.with("/pd/7/config", SETTINGS);
        file.tick();
        kv.with("/pd/7/" + KeyPath.DR_STATE, "{\"state\":\"async\",\"state_id\":5}");
        file.tick();
        assertEquals(
                "{\"state\":\"async\",\"state_id\":5}", Files.readString(dir.resolve("DR_STATE")));
    }

    @Test
    void aStateChangeThatKeepsFailingIsRetriedLessOften() {
        ids.failure = Optional.of(new PlacementException(PlacementError.STORE, "no space"));
        cluster.with(KeyPath.CONFIG, Bytes.utf8(SETTINGS));
        IntStream.range(0, 320).forEach(tick -> mode.tick());
        assertTrue(mode.ticks() < 16, mode.ticks() + " attempts");
        ids.failure = Optional.empty();
        IntStream.range(0, 32).forEach(tick -> mode.tick());
        assertNotNull(cluster.records().get(KeyPath.DR_STATE));
    }
}
