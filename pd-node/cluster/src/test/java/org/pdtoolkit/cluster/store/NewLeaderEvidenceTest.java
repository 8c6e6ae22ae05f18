package org.pdtoolkit.cluster.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DrainCheck;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreLifecycle;
import org.pdtoolkit.schedule.recovery.PeerReport;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.replication.DrAvailability;
import org.pdtoolkit.schedule.replication.DrZones;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.RequestErrors;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.metapb.StoreState;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * Tests how a newly elected PD leader treats stores before it has received their heartbeats. The
 * leader starts with an empty region cache and four persisted stores, whose last stored heartbeats
 * are 40 days old. The cluster has 100 regions.
 */
class NewLeaderEvidenceTest {
    private static final long NOW_MILLIS = 1_700_000_000_000L;
    private static final long STORED_NANOS = (NOW_MILLIS - 40L * 24 * 3_600_000) * 1_000_000;

    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ConfigRecords(), new StoreRecords(() -> NOW_MILLIS));
    private final Cluster state = cluster.scheduling.cluster();
    private final StoreDirectory stores = new StoreDirectory(cluster);
    private final StoreChanges changes = new StoreChanges(cluster, stores);
    private final SchedulingPersister upkeep = new SchedulingPersister(cluster, stores);
    private final StoreHeartbeats heartbeats =
            new StoreHeartbeats(cluster, stores, () -> NOW_MILLIS * 1_000_000);

    @BeforeEach
    void loadRecords() {
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{}"));
        for (long id = 1; id <= 4; id++) {
            load(store(id).setLastHeartbeat(STORED_NANOS));
        }
    }

    private static Store.Builder store(long id) {
        return Store.newBuilder()
                .setId(id)
                .setAddress("host" + id)
                .setVersion("8.5.0")
                .addLabels(StoreLabel.newBuilder().setKey("zone").setValue(id < 4 ? "z1" : "z2"))
                .setNodeState(NodeState.Serving);
    }

    private void load(Store.Builder store) {
        cluster.with(KeyPath.storePath(store.getId()), Bytes.wrap(store.build().toByteArray()));
    }

    private void delete(long id, boolean destroyed) {
        changes.remove(id, destroyed).join();
    }

    private void heartbeat(long id, int regions, boolean busy) {
        StoreStats.Builder stats =
                StoreStats.newBuilder().setStoreId(id).setRegionCount(regions).setIsBusy(busy);
        heartbeats.handle(StoreHeartbeatRequest.newBuilder().setStats(stats).build()).join();
    }

    private static Region.Builder region(int i, long... storeIds) {
        List<Peer> peers =
                Arrays.stream(storeIds)
                        .mapToObj(id -> Peer.voter(10_000L + 10 * i + id, id))
                        .toList();
        return Region.builder(1_000 + i)
                .span(
                        new KeySpan(
                                i == 0 ? Bytes.EMPTY : Bytes.ofLong(i),
                                i == 99 ? Bytes.EMPTY : Bytes.ofLong(i + 1)))
                .epoch(new Epoch(9, 9))
                .peers(peers)
                .leader(peers.get(0));
    }

    private void report(int from, int until, long... storeIds) {
        for (int i = from; i < until; i++) {
            cluster.submitHeartbeat(region(i, storeIds).reported(true).build());
        }
    }

    private void checkStores(int times) {
        for (int i = 0; i < times; i++) {
            state.now(state.now() + StoreLifecycle.TICK_MILLIS);
            upkeep.stores().join();
        }
    }

    private void assertHeld(DrainCheck.Result reason) {
        assertEquals(StoreState.Offline, stores.get(4).getState());
        assertEquals(Map.of(4L, reason), cluster.scheduling.storeLifecycle().held());
    }

    private CompletableFuture<Void> recoverWithout(long id) {
        heartbeat(1, 4, false);
        return new RecoveryRequests(cluster, stores, () -> 1)
                .start(new UnsafeRecovery.Request(Set.of(id), false, 600_000, 0, false));
    }

    private static ErrorRow refusal(CompletableFuture<?> call) {
        return ((ApiException) assertThrows(CompletionException.class, call::join).getCause())
                .row();
    }

    private void waitForSilence() {
        state.now(state.now() + 21_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyASilentStoreCanBeDeclaredDestroyed(boolean offline) {
        if (offline) {
            delete(4, false);
        }
        assertEquals(RequestErrors.STORE_NOT_SILENT, refusal(changes.remove(4, true)));
        waitForSilence();
        heartbeat(4, 4, false);
        assertEquals(RequestErrors.STORE_NOT_SILENT, refusal(changes.remove(4, true)));
        assertFalse(stores.get(4).getPhysicallyDestroyed());

        waitForSilence();
        delete(4, true);
        assertTrue(stores.get(4).getPhysicallyDestroyed());
    }

    @Test
    void aRecoveryGivesUpADestroyedStoreOnlyWhileItIsSilent() {
        waitForSilence();
        delete(4, true);
        heartbeat(4, 4, false);
        assertEquals(RequestErrors.RECOVERY_STORE_CONNECTED, refusal(recoverWithout(3)));

        waitForSilence();
        heartbeat(1, 4, false);
        new RecoveryRequests(cluster, stores, () -> 1)
                .start(new UnsafeRecovery.Request(Set.of(), true, 600_000, 0, false))
                .join();
        assertTrue(stores.removed(4));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"failed", "silent", "tiflash", "tiflash_compute", "Offline", "Tombstone"})
    void aRecoveryNeedsATikvStoreThatRemainsUp(String fourth) {
        switch (fourth) {
            case "failed", "silent" -> {}
            case "Offline", "Tombstone" -> load(store(4).setState(StoreState.valueOf(fourth)));
            default ->
                    load(
                            store(4).addLabels(
                                            StoreLabel.newBuilder()
                                                    .setKey("engine")
                                                    .setValue(fourth)));
        }
        waitForSilence();
        if (fourth.startsWith("tiflash") || fourth.equals("Offline")) {
            heartbeat(4, 4, false);
        }
        Set<Long> lost = fourth.equals("failed") ? Set.of(1L, 2L, 3L, 4L) : Set.of(1L, 2L, 3L);
        RecoveryRequests recovery = new RecoveryRequests(cluster, stores, () -> 1);
        UnsafeRecovery.Request named = new UnsafeRecovery.Request(lost, false, 600_000, 0, false);
        assertEquals(RequestErrors.RECOVERY_NO_SURVIVOR, refusal(recovery.start(named)));
        assertFalse(stores.removed(1));

        lost.stream().filter(id -> !stores.removed(id)).forEach(id -> delete(id, true));
        UnsafeRecovery.Request detect =
                new UnsafeRecovery.Request(Set.of(), true, 600_000, 0, false);
        assertEquals(RequestErrors.RECOVERY_NO_SURVIVOR, refusal(recovery.start(detect)));

        load(store(5));
        heartbeat(5, 0, false);
        recovery.start(named).join();
    }

    @ParameterizedTest
    @CsvSource({
        "recovery, true",
        "recovery, false",
        "force, true",
        "force, false",
        "drain and recovery, true",
        "drain, true",
        "drain, false"
    })
    void onlyADrainedStoreReturnsAfterItsTombstoneIsDeleted(String removal, boolean byHand) {
        waitForSilence();
        if (!removal.equals("recovery")) {
            delete(4, removal.equals("force"));
        }
        if (removal.endsWith("recovery")) {
            recoverWithout(4).join();
            cluster.scheduling.recovery().abort();
            state.now(state.now() + 600_000);
            cluster.scheduling.recovery().show();
        }
        report(0, 100, 1, 2, 3);
        checkStores(1);
        if (byHand) {
            changes.removeTombstones().join();
        } else {
            state.now(state.now() + 31L * 24 * 3_600_000);
            checkStores(2);
        }
        assertFalse(stores.contains(4));

        StoreRegistration registration = new StoreRegistration(cluster, stores);
        if (removal.equals("drain")) {
            registration.register(store(4).build()).join();
        } else {
            assertEquals(
                    ClusterErrors.STORE_REMOVED, refusal(registration.register(store(4).build())));
            registration.register(store(4).setId(5).build()).join();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStoreStaysOfflineWhileItsHeartbeatCountsRegions(boolean destroyed) {
        waitForSilence();
        delete(4, destroyed);
        for (int reported : new int[] {96, 100}) {
            report(0, reported, 1, 2, 3);
            for (int i = 0; i < 60; i++) {
                heartbeat(4, 4, false);
                checkStores(1);
            }
            assertHeld(DrainCheck.Result.REPORTS_REGIONS);
        }
        heartbeat(4, 0, false);
        checkStores(1);
        assertTrue(stores.removed(4));
    }

    @Test
    void aStoreThatConfirmsItIsEmptyDoesNotWaitForOtherRegions() {
        delete(4, false);
        report(0, 96, 1, 2, 3);
        heartbeat(4, 0, true);
        checkStores(1);
        assertHeld(DrainCheck.Result.CACHE_INCOMPLETE);
        heartbeat(4, 0, false);
        checkStores(1);
        assertTrue(stores.removed(4));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeadStoreWaitsUntilEveryKeyWasReportedInThisTerm(boolean destroyed) {
        delete(4, false);
        checkStores(1);
        assertHeld(DrainCheck.Result.NOT_HEARD_YET);
        waitForSilence();
        delete(4, destroyed);
        checkStores(60);
        assertHeld(DrainCheck.Result.CACHE_INCOMPLETE);
        report(0, 99, 1, 2, 3);
        checkStores(1);
        assertHeld(DrainCheck.Result.CACHE_INCOMPLETE);
        // A region loaded from disk or synced from the previous leader must not count as proof that
        // store 4 is empty: the region may have gained a peer there since.
        state.regions().put(region(99, 1, 2, 3).build());
        checkStores(1);
        assertHeld(DrainCheck.Result.CACHE_INCOMPLETE);
        report(99, 100, 1, 2, 4);
        checkStores(1);
        assertHeld(DrainCheck.Result.HAS_PEERS);
        report(99, 100, 1, 2, 3);
        checkStores(1);
        assertTrue(stores.removed(4));
    }

    @Test
    void aStoreThatDiedWithRegionsBecomesTombstoneWhenTheyAreReplaced() {
        report(0, 100, 1, 2, 4);
        heartbeat(4, 100, false);
        delete(4, false);
        report(0, 100, 1, 2, 3);
        checkStores(3);
        assertTrue(stores.removed(4));
    }

    @Test
    void aStoreThatRegisteredInThisTermAndNeverRanIsDownAndEmpty() {
        StoreRegistration registration = new StoreRegistration(cluster, stores);
        registration.register(store(5).build()).join();
        assertTrue(StoreFilter.down(state, state.stores().get(5)));
        report(0, 96, 1, 2, 3);
        delete(5, false);
        checkStores(2);
        assertTrue(stores.removed(5), "and its tombstone does not expire at once");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTombstoneIsDeletedOnlyWithoutPeers(boolean byHand) {
        load(
                stores.get(4).toBuilder()
                        .setState(StoreState.Tombstone)
                        .setNodeState(NodeState.Removed));
        Runnable attempt =
                byHand ? () -> changes.removeTombstones().isDone() : () -> checkStores(1);
        report(0, 96, 1, 2, 3);
        attempt.run();
        assertTrue(stores.removed(4));
        report(96, 100, 1, 2, 4);
        attempt.run();
        assertTrue(stores.removed(4));
        report(96, 100, 1, 2, 3);
        attempt.run();
        assertNull(stores.get(4));
    }

    @Test
    void silenceCountsFromTheStartOfTheTerm() {
        org.pdtoolkit.schedule.store.Store store = state.stores().get(2);
        assertTrue(store.disconnected(state.now()), "no target until it is heard");
        assertTrue(recoverWithout(2).isCompletedExceptionally());
        state.now(20_000);
        assertTrue(recoverWithout(2).isCompletedExceptionally());
        state.now(1_800_000);
        assertFalse(StoreFilter.down(state, store));
        state.now(1_800_001);
        assertTrue(StoreFilter.down(state, store));
        recoverWithout(2).join();
        assertTrue(stores.removed(2));
    }

    @Test
    void unsafeRecoveryRefusesAnOfflineStoreThatIsConnected() {
        delete(4, false);
        checkStores(3);
        heartbeat(4, 4, false);
        assertTrue(recoverWithout(4).isCompletedExceptionally());
        assertFalse(stores.removed(4));
    }

    @Test
    void unsafeRecoveryMakesNoPlanFromAnInvertedRegion() {
        checkStores(3);
        recoverWithout(4).join();
        UnsafeRecovery recovery = cluster.scheduling.recovery();
        Region inverted = region(5, 1).span(new KeySpan(Bytes.utf8("z"), Bytes.utf8("a"))).build();
        long step = recovery.onStoreHeartbeat(1, 0, null).step();
        recovery.onStoreHeartbeat(
                1, step, List.of(new PeerReport(1, inverted, 1, 1, 1, 1, false, false)));
        String events = recovery.events().toString();
        assertTrue(events.contains("store 1 reported invalid region 1005"), events);
    }

    /** A Tombstone store cannot report its peers, so the recovery would time out. */
    @Test
    void anEmptyStoreStaysOfflineDuringUnsafeRecovery() {
        report(0, 100, 1, 2, 3);
        checkStores(3);
        delete(4, false);
        recoverWithout(3).join();
        heartbeat(4, 0, false);
        checkStores(1);
        assertHeld(DrainCheck.Result.RECOVERING);

        UnsafeRecovery recovery = cluster.scheduling.recovery();
        recovery.abort();
        for (long id : new long[] {1, 2, 4}) {
            recovery.onStoreHeartbeat(id, recovery.onStoreHeartbeat(id, 0, null).step(), List.of());
        }
        assertFalse(recovery.running());
        checkStores(1);
        assertTrue(stores.removed(4));
    }

    @Test
    void drAutoSyncWaitsUntilEachStoreIsHeardOrTimedOut() {
        DrZones zones = new DrZones("zone", "z1", "z2", 300_000, 0);
        state.now(299_999);
        for (long id = 1; id <= 3; id++) {
            heartbeat(id, 0, false);
        }
        assertFalse(DrAvailability.known(state.stores().all(), zones, state.now()));
        assertTrue(DrAvailability.known(state.stores().all(), zones, 300_000));
        heartbeat(4, 0, false);
        assertTrue(DrAvailability.known(state.stores().all(), zones, state.now()));
    }

    @Test
    void theMinResolvedTimestampDoesNotPassAStoreWhoseLeadersAreUnknown() {
        ClusterTimestamps timestamps = new ClusterTimestamps(cluster);
        report(0, 99, 1, 2, 3);
        timestamps.resolved(1, 900);
        timestamps.resolved(4, 500);
        timestamps.save().join();
        assertEquals(0, timestamps.minResolved().join(), "no store was heard yet");
        for (long id = 1; id <= 4; id++) {
            heartbeat(id, 0, false);
        }
        state.regions().put(region(99, 4).leader(null).build());
        state.now(300_001);
        timestamps.save().join();
        assertEquals(500, timestamps.minResolved().join());
        report(99, 100, 1, 2, 4);
        timestamps.save().join();
        assertEquals(900, timestamps.minResolved().join());

        stores.onUnregisteredHeartbeat(77);
        timestamps.resolved(1, 950);
        timestamps.save().join();
        assertEquals(950, timestamps.minResolved().join(), "no record was lost");
    }

    @Test
    void invalidRecordsAreSkippedAndReported() {
        StoreRecords reader = new StoreRecords();
        Map<String, Bytes> invalid =
                Map.of(
                        KeyPath.storePath(1), Bytes.utf8("\u00ff"),
                        KeyPath.storePath(2), Bytes.wrap(store(3).build().toByteArray()),
                        KeyPath.storeWeightPath(3, true), Bytes.utf8("NaN"));
        reader.read(
                invalid.keySet(), cluster.records().with(optional(invalid)), cluster.scheduling);
        invalid.forEach((path, value) -> {
            assertTrue(state.failures().isInvalid(path), path);
            assertThrows(IllegalArgumentException.class, () -> reader.validate(path, value));
        });
        assertTrue(state.failures().blocksScheduling());
        assertEquals(1, state.stores().get(3).leaderWeight());
    }

    private static Map<String, Optional<Bytes>> optional(Map<String, Bytes> values) {
        Change.Writes writes = new Change.Writes();
        values.forEach(writes::put);
        return writes.returning(null).writes();
    }

    /** Returns the state of a leader that starts with this leader's records. */
    private Cluster nextLeader() {
        ScriptedScheduling next = new ScriptedScheduling(new StoreRecords(() -> NOW_MILLIS));
        new StoreRecords()
                .paths()
                .forEach(path -> cluster.records().under(path).forEach(next::with));
        return next.scheduling.cluster();
    }

    @Test
    void aDownStoreStaysDownUnderTheNextLeaderUntilItIsHeard() {
        checkStores(3);
        assertEquals("not yet heard", nextLeader().assess(4).toString(), "PD itself was stopped");
        checkStores(180);
        assertEquals("down, silent", nextLeader().assess(4).toString());

        heartbeat(4, 0, false);
        assertFalse(state.assess(4).absent());
        assertEquals("not yet heard", nextLeader().assess(4).toString());
        checkStores(1);
        assertNull(cluster.records().get(KeyPath.downStorePath(4)));
    }

    @Test
    void aStoreThatNeverRanIsDownAgainOnceItsHeartbeatIsOverdue() {
        load(store(5));
        assertEquals("not yet heard", state.assess(5).toString());
        checkStores(3);
        assertEquals("down, silent", state.assess(5).toString());
    }
}
