package org.pdtoolkit.cluster.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.RefusedStores;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;

class StoreEventsTest {
    private final RecordedCluster pd = new RecordedCluster();

    @Test
    void aStoreIsFollowedFromJoiningToRemoval() {
        Store store = pd.addStore(6);
        pd.run(1);
        pd.stopped.add(6L);
        pd.run(pd.cluster.settings().millis(Setting.MAX_STORE_DOWN_TIME) / 1_000 + 1);
        store.info(
                new StoreInfo(
                        6,
                        "new",
                        "",
                        "",
                        "8.5.0",
                        "",
                        "",
                        Map.of(),
                        NodeState.SERVING,
                        false,
                        9,
                        0));
        pd.stopped.clear();
        pd.run(1);
        store.info(store.info().withState(NodeState.REMOVING));
        pd.run(1);
        store.info(store.info().withState(NodeState.REMOVED));
        pd.stopped.add(6L);
        pd.run(60);
        pd.cluster.stores().remove(6);
        pd.run(1);
        assertEquals(
                List.of(
                        "store 6 joined at tikv6",
                        "store 6 is Disconnected: no heartbeat for 21s",
                        "store 6 is Down: no heartbeat for 30m1s",
                        "store 6 restarted at new with version 8.5.0",
                        "store 6 is Up again after 30m2s without a heartbeat",
                        "store 6 is Offline (was Serving)",
                        "store 6 is Tombstone (was Offline)",
                        "store 6 was removed"),
                pd.texts(EventKind.STORE));
        assertEquals(
                Map.of(
                        "change", "state",
                        "state", "Down",
                        "previous", "Disconnected",
                        "since", "1000",
                        "address", "tikv6"),
                pd.events(EventKind.STORE).get(2).fields());
    }

    @Test
    void maintenanceBeginsIsRenewedEndsAndExpires() {
        Maintenance first = new Maintenance(0, 5_000, "alice", 0);
        for (Maintenance next : new Maintenance[] {first, first.extendedTo(9_000), null, first}) {
            pd.scheduling.maintenance().set(2, next);
            pd.run(1);
        }
        pd.run(2);
        pd.scheduling.maintenance().set(2, null);
        pd.run(1);
        assertEquals(
                List.of(
                        "maintenance-began",
                        "maintenance-renewed",
                        "maintenance-ended",
                        "maintenance-began",
                        "maintenance-expired"),
                pd.events(EventKind.STORE).stream().map(e -> e.fields().get("change")).toList());
    }

    @Test
    void aNewLeaderWaitsForHeartbeatsBeforeItCallsAStoreDisconnected() {
        pd.cluster.stores().all().forEach(store -> store.restoreLastHeartbeat(-3_600_000));
        pd.stopped.addAll(List.of(1L, 2L, 3L));
        pd.run(15);
        pd.stopped.removeAll(List.of(1L, 2L));
        pd.run(10);
        assertEquals(
                List.of(
                        "store 3 is Disconnected: no heartbeat for 21s, since this PD leader was"
                                + " elected"),
                pd.texts(EventKind.STORE));
    }

    @Test
    void aStallOfTheLeaderIsNotBlamedOnTheStores() {
        pd.run(1);
        pd.stopped.add(4L);
        pd.recorder.tick(pd.cluster.now() + 60_000);
        pd.run(12);
        assertEquals(
                List.of("store 4 is Disconnected: no heartbeat for 1m12s"),
                pd.texts(EventKind.STORE));
    }

    @Test
    void theStoreThatBootstrapsTheClusterJoinsOnce() {
        pd.cluster.stores().get(1).markNew();
        pd.run(3);
        assertEquals(List.of("store 1 joined at tikv1"), pd.texts(EventKind.STORE));
    }

    private void refuse(long id, String reason) {
        pd.scheduling
                .refusedStores()
                .onRefused(
                        new RefusedStores.Refusal(
                                id, "tikv", RefusedStores.Cause.ADDRESS, reason, "step"));
    }

    @Test
    void aStoreThatKeepsTryingIsRecordedOnceAndForgottenAfterItStops() {
        for (int attempt = 0; attempt < 100; attempt++) {
            refuse(1, "taken");
            pd.run(15);
        }
        assertEquals(List.of("store 1 at tikv was refused: taken"), pd.texts(EventKind.STORE));
        assertEquals(
                1, pd.log.stream().filter(line -> line.startsWith("WARN store refused")).count());

        pd.run(600);
        assertEquals(List.of(), pd.scheduling.refusedStores().list());
    }

    @Test
    void aFloodOfRefusalsIsBounded() {
        for (long id = 1; id <= 10_000; id++) {
            refuse(id, "x".repeat(10_000));
        }
        pd.run(11);

        assertEquals(256, pd.scheduling.refusedStores().list().size());
        assertEquals(101, pd.texts(EventKind.STORE).size());
        assertTrue(pd.log.stream().allMatch(line -> line.length() < 1_000));
    }

    @Test
    void aLabelThatARestartOverwritesIsRecorded() {
        Store store = pd.cluster.stores().get(1);
        store.info(StoreInfo.of(1, "tikv1", Map.of("zone", "z2", "rack", "a")));
        pd.run(1);
        Map<String, String> labels = Map.of("zone", "z1", "rack", "a", "host", "h");
        store.info(
                new StoreInfo(
                        1, "tikv1", "", "", "", "", "", labels, NodeState.SERVING, false, 9, 0));
        pd.run(1);

        assertTrue(
                pd.texts(EventKind.STORE)
                        .get(1)
                        .startsWith("store 1 replaced zone=z2 with zone=z1 at its restart"),
                pd.texts(EventKind.STORE)::toString);
    }
}
