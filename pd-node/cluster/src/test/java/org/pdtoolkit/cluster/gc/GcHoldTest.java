package org.pdtoolkit.cluster.gc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.store.RecoveredRecords;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.Recovery;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.tso.Timestamps;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.metapb.Store;

/** Tests when PD withholds the GC safe point after a recovery, and when it stops. */
class GcHoldTest {
    private static final long SHARED = GcScope.NO_KEYSPACE;
    private static final long KEYSPACE = 5;
    private static final long NOW = 1_700_000_000_000L;
    private static final long LEAD = 600_000;
    private static final long END = Timestamps.of(NOW + LEAD, 0);

    private final MemoryKv kv = new MemoryKv();
    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new StoreRecords(), new RecoveredRecords());
    private final Records keyspaces =
            Records.of(Map.of(KeyPath.keyspaceMetaPath(KEYSPACE), keyspace(KEYSPACE)));
    private final SafePoints safePoints =
            new SafePoints(
                    kv, new KeyspaceDirectory(() -> keyspaces), () -> new GcTime(NOW, 2 * END));
    private final GcHolds holds = new GcHolds(safePoints, cluster);

    private static Bytes keyspace(long id) {
        return Bytes.wrap(
                KeyspaceMeta.newBuilder()
                        .setId((int) id)
                        .setName("k" + id)
                        .putConfig("gc_management_type", "keyspace_level")
                        .build()
                        .toByteArray());
    }

    @BeforeEach
    void storeThatKeepsRunning() {
        register(1, NOW - 3_600_000);
    }

    private void register(long id, long startMillis) {
        Store store = Store.newBuilder().setId(id).setStartTimestamp(startMillis / 1_000).build();
        cluster.with(KeyPath.storePath(id), Bytes.wrap(store.toByteArray()));
    }

    private void recover(long millis) {
        Bytes record =
                new Recovery(Recovery.Cause.RESTORE, 1, millis, LEAD, 0, 0, 1 << 24).encode();
        kv.with(MemoryKv.ROOT + KeyPath.RECOVERED, record.toUtf8());
        cluster.with(KeyPath.RECOVERED, record);
    }

    /** Runs one round of TiDB's GC worker. */
    private void collect(long keyspace, long target) {
        long reached = safePoints.advanceTxnSafePoint(keyspace, target).join().reached();
        safePoints.advanceGcSafePoint(keyspace, reached).join();
    }

    private static Object error(CompletableFuture<?> call) {
        return ((ApiException) assertThrows(CompletionException.class, call::join).getCause())
                .row();
    }

    private void assertHeld(long keyspace) {
        assertEquals(DataErrors.GC_SAFE_POINT_HELD, error(safePoints.gcSafePoint(keyspace)));
    }

    @ParameterizedTest
    @ValueSource(longs = {SHARED, KEYSPACE})
    void endsWhenGcPassesTheRecovery(long keyspace) {
        long other = keyspace == SHARED ? KEYSPACE : SHARED;
        recover(NOW);
        assertHeld(keyspace);

        safePoints.setBarrier(keyspace, Bytes.utf8("cdc"), END - 1, 60).join();
        collect(keyspace, END);
        assertHeld(keyspace);

        safePoints.deleteBarrier(keyspace, Bytes.utf8("cdc")).join();
        collect(keyspace, END);
        assertEquals(END, safePoints.gcSafePoint(keyspace).join());
        assertHeld(other);
        assertEquals(List.of(other), holds.status().join().orElseThrow().keyspaces());
        collect(other, END);
        assertEquals(Optional.empty(), holds.status().join());
    }

    @ParameterizedTest
    @CsvSource({"6, 9, true", "5, 5, false", "3, 4, true"})
    void sparesOnlyKeyspacesAllocatedAfterTheRecovery(long firstNew, long allocated, boolean held) {
        Recovery recovery = new Recovery(Recovery.Cause.FORCED, 1, NOW, LEAD, 0, 0, firstNew);
        kv.with(MemoryKv.ROOT + KeyPath.RECOVERED, recovery.encode().toUtf8());
        kv.put(Op.Put.of(kv.key(KeyPath.KEYSPACE_ALLOC_ID), Bytes.ofLong(allocated))).join();

        assertEquals(held, safePoints.state(KEYSPACE, false).join().hold().isPresent());
        assertHeld(SHARED);
    }

    @ParameterizedTest
    @ValueSource(longs = {SHARED, KEYSPACE})
    void grantsNoNewBarrierThatTheLostSafePointMayHavePassed(long keyspace) {
        long oldest = Timestamps.of(NOW - 600_000, 0);
        Bytes known = Bytes.utf8("cdc");
        Bytes added = Bytes.utf8("br");
        ServiceSafePoints services = new ServiceSafePoints(safePoints);
        safePoints.setBarrier(keyspace, known, oldest - 9, 60).join();
        safePoints.setGlobalBarrier(known, oldest - 9, 60).join();
        recover(NOW);

        for (CompletableFuture<?> call :
                List.of(
                        safePoints.setBarrier(keyspace, added, oldest - 1, 60),
                        safePoints.setBarrier(keyspace, known, oldest - 10, 60),
                        safePoints.setGlobalBarrier(added, oldest - 1, 60),
                        services.update(keyspace, added, oldest - 1, 60),
                        services.update(keyspace, Bytes.utf8("native_br"), oldest - 1, 60))) {
            assertEquals(DataErrors.GC_BARRIER_BEFORE_RECOVERY, error(call));
        }
        services.update(keyspace, known, oldest - 9, 60).join();
        safePoints.setGlobalBarrier(known, oldest - 8, 60).join();
        safePoints.setBarrier(keyspace, added, oldest, 60).join();

        holds.release(true).join();
        safePoints.setBarrier(keyspace, added, oldest - 1, 60).join();
    }

    @ParameterizedTest
    @ValueSource(longs = {SHARED, KEYSPACE})
    void ticdcContinuesItsStoredBarrierUnderItsOtherIds(long keyspace) {
        long paused = Timestamps.of(NOW - 1_800_000, 0);
        ServiceSafePoints services = new ServiceSafePoints(safePoints);
        services.update(keyspace, Bytes.utf8("br"), paused - 5, 60).join();
        services.update(keyspace, Bytes.utf8("ticdc-default-1"), paused, 60).join();
        recover(NOW);

        for (CompletableFuture<?> call :
                List.of(
                        services.update(keyspace, Bytes.utf8("ticdc-default-2"), paused - 1, 60),
                        services.update(
                                keyspace, Bytes.utf8("ticdc-default-2-creating-new"), paused, 60),
                        services.update(keyspace, Bytes.utf8("dumpling"), paused, 60))) {
            assertEquals(DataErrors.GC_BARRIER_BEFORE_RECOVERY, error(call));
        }
        services.update(keyspace, Bytes.utf8("ticdc-default-2"), paused, 60).join();
        services.update(keyspace, Bytes.utf8("ticdc-default-2-resuming-a"), paused + 1, 60).join();
        assertEquals(4, safePoints.state(keyspace, true).join().state().barriers().size());
    }

    @Test
    void aRestoredSafePointInTheFutureProvesNothing() {
        collect(SHARED, 2 * END);
        recover(NOW);
        assertHeld(SHARED);
        safePoints.advanceGcSafePoint(SHARED, 2 * END).join();
        assertHeld(SHARED);
    }

    @Test
    void releaseNeedsEveryStoreToHaveRestarted() {
        collect(SHARED, 100);
        recover(NOW);
        assertEquals(DataErrors.GC_HOLD_STORES_RUNNING, error(holds.release(false)));
        register(1, NOW + 5_000);
        assertEquals(DataErrors.GC_HOLD_LEADER_NEW, error(holds.release(false)));

        cluster.scheduling.cluster().now(cluster.scheduling.cluster().now() + 21_000);
        cluster.scheduling.recovery().unregistered().onHeartbeat(2);
        assertEquals(List.of(2L), holds.status().join().orElseThrow().notRestarted());
        assertEquals(DataErrors.GC_HOLD_STORES_RUNNING, error(holds.release(false)));
        assertHeld(SHARED);

        register(2, NOW + 9_000);
        assertTrue(holds.release(false).join());
        assertEquals(100, safePoints.gcSafePoint(SHARED).join());
        assertEquals(0, safePoints.gcSafePoint(KEYSPACE).join());
        assertFalse(holds.release(false).join());
    }

    @ParameterizedTest
    @ValueSource(strings = {"released", "collected", "no GC for a day"})
    void surplusPeersStayUntilTheHoldEnds(String end) {
        Bytes record = new Recovery(Recovery.Cause.RESTORE, 1, NOW, LEAD, 0, 500, 0).encode();
        kv.with(MemoryKv.ROOT + KeyPath.RECOVERED, record.toUtf8());
        cluster.with(KeyPath.RECOVERED, record);
        AtomicLong clock = new AtomicLong(NOW + SurplusHold.MILLIS_MAX - 1);
        SurplusHold surplus = new SurplusHold(kv, cluster, clock::get);
        surplus.releaseAfterGcHold().join();
        assertEquals(500, cluster.scheduling.cluster().keepSurplusBelow());

        switch (end) {
            case "released" -> holds.release(true).join();
            case "collected" -> collect(SHARED, END);
            default -> clock.incrementAndGet();
        }
        surplus.releaseAfterGcHold().join();
        assertEquals(0, cluster.scheduling.cluster().keepSurplusBelow());
    }

    @Test
    void aReleaseInTheBackupDoesNotEndTheNextHold() {
        recover(NOW);
        assertTrue(holds.release(true).join());
        recover(NOW + 1);
        assertHeld(SHARED);
    }

    @Test
    void onlyAnAdministratorEndsTheHoldOfAnInvalidRecord() {
        kv.with(MemoryKv.ROOT + KeyPath.RECOVERED, "?");
        collect(SHARED, END);
        assertHeld(SHARED);
        assertTrue(holds.release(true).join());
        assertEquals(END, safePoints.gcSafePoint(SHARED).join());
    }
}
