package org.pdtoolkit.cluster.gc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.tso.Timestamps;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

/** Tests safe points and their stored format, which TiDB, its clients and PD also read. */
class SafePointsTest {
    private static final long SHARED = GcScope.NO_KEYSPACE;

    private final MemoryKv kv = new MemoryKv();
    private final Records keyspaces =
            Records.of(
                    Map.of(
                            "keyspaces/meta/00000000", keyspace(0, "DEFAULT", ""),
                            "keyspaces/meta/00000005", keyspace(5, "shop", "keyspace_level")));
    private final SafePoints safePoints =
            new SafePoints(kv, new KeyspaceDirectory(() -> keyspaces), () -> GcTime.at(1_000_000));

    private static Bytes keyspace(int id, String name, String gc) {
        return keyspace(id, name, gc, KeyspaceState.ENABLED);
    }

    private static Bytes keyspace(int id, String name, String gc, KeyspaceState state) {
        return Bytes.wrap(
                KeyspaceMeta.newBuilder()
                        .setId(id)
                        .setName(name)
                        .setState(state)
                        .putConfig("gc_management_type", gc)
                        .build()
                        .toByteArray());
    }

    private static String refusal(Supplier<CompletableFuture<?>> call) {
        RuntimeException thrown = assertThrows(RuntimeException.class, () -> call.get().join());
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        assertEquals(ApiException.class, cause.getClass());
        return cause.getMessage();
    }

    @Test
    void keysAndValuesMatchPd() {
        safePoints.advanceTxnSafePoint(SHARED, 255).join();
        safePoints.advanceGcSafePoint(SHARED, 254).join();
        safePoints.setBarrier(SHARED, Bytes.utf8("cdc"), 300, 60).join();
        safePoints.setGlobalBarrier(Bytes.utf8("br"), 400, Barrier.NEVER).join();
        assertEquals("255", kv.get("/tidb/store/gcworker/saved_safe_point"));
        assertEquals("fe", kv.get("/pd/7/gc/safe_point"));
        assertEquals(
                "{\"service_id\":\"cdc\",\"expired_at\":1060,\"safe_point\":300}",
                kv.get("/pd/7/gc/safe_point/service/cdc"));
        assertEquals(
                "{\"barrier_id\":\"br\",\"barrier_ts\":400,\"expiration_time\":0}",
                kv.get("/pd/7/gc/global_gc_barriers/br"));
        assertEquals("4", kv.get("/pd/7/gc/gc_state_revision"));
    }

    @Test
    void keyspaceLevelGcHasItsOwnSafePoints() {
        safePoints.advanceTxnSafePoint(5, 20).join();
        safePoints.advanceGcSafePoint(5, 10).join();
        safePoints.setBarrier(5, Bytes.utf8("cdc"), -2, 60).join();
        assertEquals("20", kv.get("/keyspaces/tidb/5/tidb/store/gcworker/saved_safe_point"));
        assertEquals(
                "{\"keyspace_id\":5,\"safe_point\":10}",
                kv.get("/pd/7/keyspaces/gc_safe_point/00000005"));
        assertEquals(
                "{\"service_id\":\"cdc\",\"expired_at\":1060,\"safe_point\":18446744073709551614,"
                        + "\"keyspace_id\":5}",
                kv.get("/pd/7/keyspaces/service_safe_point/00000005/cdc"));
        assertNull(kv.get("/tidb/store/gcworker/saved_safe_point"));
        SafePoints.KeyspaceGcState state = safePoints.state(5, true).join();
        assertEquals(10, state.state().gcSafePoint());
        assertEquals(-2, state.state().barriers().get(Bytes.utf8("cdc")).ts());
    }

    @Test
    void otherKeyspacesShareTheClustersState() {
        safePoints.setBarrier(0, Bytes.utf8("cdc"), 300, 60).join();
        assertEquals(SHARED, safePoints.state(0, true).join().keyspaceId());
        assertEquals(1, safePoints.state(SHARED, true).join().state().barriers().size());
        assertEquals(
                "[PD:gc:ErrGCOnInvalidKeyspace]trying to manage GC in keyspace DEFAULT (id: 0)"
                        + " where keyspace level GC is not enabled",
                refusal(() -> safePoints.advanceTxnSafePoint(0, 9)));
        assertEquals(
                "[PD:keyspace:ErrKeyspaceNotFound]keyspace does not exist",
                refusal(() -> safePoints.state(7, false)));
    }

    @Test
    void statesOfAllBeginWithTheSharedOne() {
        safePoints.advanceTxnSafePoint(SHARED, 30).join();
        safePoints.advanceTxnSafePoint(5, 20).join();
        List<String> states =
                safePoints.states(false).join().stream()
                        .map(s -> s.keyspaceId() + " " + s.ownGc() + " " + s.state().txnSafePoint())
                        .toList();
        assertEquals(List.of("4294967295 false 30", "0 false 0", "5 true 20"), states);
    }

    @Test
    void aGlobalBarrierMustNotBeBehindAnyKeyspace() {
        safePoints.advanceTxnSafePoint(5, 20).join();
        assertEquals(
                "[PD:gc:ErrGlobalGCBarrierTSBehindTxnSafePoint]trying to set a global GC barrier on"
                        + " ts 19 which is already behind the txn safe point 20 of keyspace"
                        + " { name: \"shop\", id: 5 }",
                refusal(() -> safePoints.setGlobalBarrier(Bytes.utf8("br"), 19, 60)));
        safePoints.setGlobalBarrier(Bytes.utf8("br"), 25, 60).join();
        assertEquals(25, safePoints.advanceTxnSafePoint(5, 40).join().reached());
    }

    @ParameterizedTest
    @CsvSource({"ENABLED, true", "DISABLED, true", "ARCHIVED, false", "TOMBSTONE, false"})
    void aGlobalBarrierCoversEveryKeyspaceThatCanBeReadAgain(KeyspaceState state, boolean covered) {
        safePoints.advanceTxnSafePoint(5, 20).join();
        Records changed =
                Records.of(
                        Map.of(
                                "keyspaces/meta/00000005",
                                keyspace(5, "shop", "keyspace_level", state)));
        SafePoints later =
                new SafePoints(
                        kv, new KeyspaceDirectory(() -> changed), () -> GcTime.at(1_000_000));
        assertEquals(
                covered,
                later.setGlobalBarrier(Bytes.utf8("br"), 19, 60).isCompletedExceptionally());
    }

    @Test
    void sessionsOfOldTidbServersHoldTheSafePointBack() {
        kv.with("/tidb/server/minstartts/tidb-1", "50")
                .with("/tidb/server/minstartts/tidb-0", "70");
        GcRules.TxnAdvance advance = safePoints.advanceTxnSafePoint(SHARED, 90).join();
        assertEquals(50, advance.reached());
        assertEquals("TiDBMinStartTS { Key: \"tidb-1\", MinStartTS: 50 }", BlockerText.of(advance));
    }

    @Test
    void blockersAreDescribedInPdsFormat() {
        safePoints.setBarrier(SHARED, Bytes.utf8("c\u00e9"), 50, 60).join();
        assertEquals(
                "GCBarrier { BarrierID: \"c\\u00e9\", BarrierTS: 50, ExpirationTime:"
                        + " \"1970-01-01 00:17:40 +0000 UTC\" }",
                BlockerText.of(safePoints.advanceTxnSafePoint(SHARED, 90).join()));
    }

    @Test
    void concurrentChangesAreSerialized() {
        List<CompletableFuture<Barrier>> barriers = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            barriers.add(safePoints.setBarrier(SHARED, Bytes.utf8("b" + i), 100 + i, 60));
        }
        barriers.forEach(CompletableFuture::join);
        assertEquals("50", kv.get("/pd/7/gc/gc_state_revision"));
        assertEquals(100, safePoints.advanceTxnSafePoint(SHARED, 900).join().reached());
    }

    @Test
    void aMemberThatDoesNotLeadWritesNothing() {
        kv.leads = false;
        Throwable failure =
                assertThrows(
                                CompletionException.class,
                                () -> safePoints.advanceTxnSafePoint(SHARED, 9).join())
                        .getCause();
        assertEquals(PlacementException.class, failure.getClass());
        assertNull(kv.get("/tidb/store/gcworker/saved_safe_point"));
    }

    @Test
    void oldServicesKeepSafePointsOfTheirOwn() {
        ServiceSafePoints services = new ServiceSafePoints(safePoints);
        assertEquals("gc_worker 100", updated(services, "gc_worker", 100, Barrier.NEVER));
        assertEquals("gc_worker 100", updated(services, "cdc", 105, 60));
        assertEquals("cdc 105", updated(services, "gc_worker", 120, Barrier.NEVER));
        // A service safe point below the txn safe point is ignored, and the response returns the
        // current minimum.
        assertEquals("gc_worker 105", updated(services, "lightning", 50, 60));
        assertNull(kv.get("/pd/7/gc/safe_point/service/lightning"));
        assertEquals("gc_worker 105", updated(services, "cdc", 0, 0));
        assertEquals("gc_worker 105", updated(services, "native_br", 110, 60));
        assertEquals("native_br 110", updated(services, "gc_worker", 120, Barrier.NEVER));
        assertEquals(
                "TTL of gc_worker's service safe point must be infinity",
                refusal(() -> services.update(SHARED, Bytes.utf8("gc_worker"), 130, 60)));
    }

    @Test
    void theTtlIsValidatedBeforeTheKeyspace() {
        ApiException refused =
                assertThrows(
                        ApiException.class,
                        () -> safePoints.setBarrier(99, Bytes.utf8(""), 2, -1).join());
        assertEquals(
                "[PD:common:ErrInvalidArgument]invalid argument for ttl: 0s", refused.getMessage());
    }

    @ParameterizedTest
    @ValueSource(longs = {SHARED, 5})
    void idsThatDifferOnlyInInvalidUtf8AreDifferentServices(long keyspace) {
        ServiceSafePoints services = new ServiceSafePoints(safePoints);
        Bytes first = Bytes.wrap(new byte[] {'b', (byte) 0xff});
        services.update(keyspace, first, 6_000, 60).join();
        services.update(keyspace, Bytes.wrap(new byte[] {'b', (byte) 0xfe}), 9_000, 60).join();
        assertEquals(
                new ServiceSafePoints.MinSafePoint(first, 6_000),
                services.update(keyspace, GcRules.GC_WORKER, 8_000, Barrier.NEVER).join());
        services.update(keyspace, first, 0, 0).join();
        assertEquals(9_000, safePoints.advanceTxnSafePoint(keyspace, 10_000).join().reached());
    }

    @ParameterizedTest
    @ValueSource(longs = {SHARED, 5})
    @Tag("slow")
    void anyNumberOfExpiredBarriersIsRemovedByOneAdvance(long keyspace) {
        SafePoints earlier =
                new SafePoints(kv, new KeyspaceDirectory(() -> keyspaces), () -> GcTime.at(1));
        for (int i = 0; i < 5_000; i++) {
            earlier.setBarrier(keyspace, Bytes.utf8("b" + i), 10, 1).join();
        }
        for (int i = 0; i < 200; i++) {
            earlier.setGlobalBarrier(Bytes.utf8("g" + i), 10, 1).join();
        }
        safePoints.setBarrier(keyspace, Bytes.utf8("z"), 50, 60).join();
        assertEquals(50, safePoints.advanceTxnSafePoint(keyspace, 90).join().reached());
        GcState state = safePoints.state(keyspace, true).join().state();
        assertEquals(Set.of(Bytes.utf8("z")), state.barriers().keySet());
        assertEquals(Map.of(), state.globalBarriers());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "junk",
                "[]",
                "{\"expired_at\":1}",
                "{\"safe_point\":-5,\"barrier_ts\":-5}",
                "{\"safe_point\":95,\"expired_at\":1.5,\"barrier_ts\":95,\"expiration_time\":1.5}"
            })
    void anUnreadableBarrierBlocksUntilItIsDeleted(String value) {
        UnreadableKeys unreadable = new UnreadableKeys();
        SafePoints gc =
                new SafePoints(
                        kv,
                        new KeyspaceDirectory(() -> keyspaces),
                        () -> GcTime.at(1_000_000),
                        Runnable::run,
                        unreadable);
        Bytes id = Bytes.utf8("bad");
        gc.advanceTxnSafePoint(SHARED, 10).join();
        kv.with("/pd/7/gc/safe_point/service/bad", value)
                .with("/pd/7/gc/global_gc_barriers/bad", value)
                .with("/pd/7/gc/gc_state_revision", value);
        gc.setBarrier(SHARED, Bytes.utf8("good"), 80, 60).join();
        assertEquals(10, gc.advanceTxnSafePoint(SHARED, 90).join().reached());
        assertEquals(2, unreadable.reasons().size());
        gc.removeService(id).join();
        assertEquals(10, gc.advanceTxnSafePoint(SHARED, 90).join().reached());
        gc.deleteGlobalBarrier(id).join();
        assertEquals(Map.of(), unreadable.reasons());
        assertEquals(80, gc.advanceTxnSafePoint(SHARED, 90).join().reached());
    }

    @ParameterizedTest
    @ValueSource(longs = {SHARED, 5})
    void noCallAdvancesASafePointBeyondTheCurrentTimestamp(long keyspace) {
        long current = safePoints.now().timestamp();
        ServiceSafePoints services = new ServiceSafePoints(safePoints);
        List<LongFunction<CompletableFuture<?>>> calls =
                List.of(
                        ts -> safePoints.advanceTxnSafePoint(keyspace, ts),
                        ts -> safePoints.advanceGcSafePoint(keyspace, ts),
                        ts -> safePoints.raiseGcSafePoint(keyspace, ts),
                        ts -> safePoints.raiseGcSafePoint(0, ts),
                        ts -> services.update(keyspace, GcRules.GC_WORKER, ts, Barrier.NEVER),
                        ts -> services.update(0, GcRules.GC_WORKER, ts, Barrier.NEVER));
        safePoints.setGlobalBarrier(Bytes.utf8("future"), current + 1, 60).join();

        for (LongFunction<CompletableFuture<?>> call : calls) {
            for (long ts : new long[] {current + 1, Long.MAX_VALUE, -1}) {
                assertTrue(refusal(() -> call.apply(ts)).contains("above the current timestamp"));
            }
        }
        assertEquals("1", kv.get("/pd/7/gc/gc_state_revision"));
        calls.forEach(call -> call.apply(current).join());
        assertEquals(current, safePoints.gcSafePoint(keyspace).join());
    }

    /** The columns are the errors of the clocks in seconds, when the barrier is set and later. */
    @ParameterizedTest
    @CsvSource({
        "0, 0, 0, 0",
        "0, 0, 7200, 0",
        "-7200, 0, 0, 0",
        "-7200, 0, -7200, 0",
        "7200, 0, 7200, 0",
        "0, 0, 0, 600",
        "0, 600, 0, 600",
        "0, 600, 7200, 600",
        "0, -7200, 0, 0"
    })
    void aBarrierHoldsForItsTtlWhenEitherClockJumps(
            long wall, long tso, long laterWall, long laterTso) {
        Bytes id = Bytes.utf8("br");
        List<Function<SafePoints, CompletableFuture<?>>> calls =
                List.of(
                        leader -> leader.setBarrier(5, id, 10, 60),
                        leader -> leader.setGlobalBarrier(id, 10, 60),
                        leader -> new ServiceSafePoints(leader).update(5, id, 10, 60));
        for (Function<SafePoints, CompletableFuture<?>> call : calls) {
            MemoryKv store = new MemoryKv();
            call.apply(leaderAt(store, wall, tso)).join();

            SafePoints inTime = leaderAt(store, laterWall + 60, laterTso + 60);
            assertEquals(10, inTime.advanceTxnSafePoint(5, 90).join().reached());
            SafePoints late = leaderAt(store, laterWall + 61, laterTso + 61);
            assertEquals(90, late.advanceTxnSafePoint(5, 90).join().reached());
        }
    }

    private SafePoints leaderAt(MemoryKv store, long wallSeconds, long tsoSeconds) {
        long start = 1_700_000_000;
        GcTime time =
                new GcTime(
                        (start + wallSeconds) * 1_000,
                        Timestamps.of((start + tsoSeconds) * 1_000, 0));
        return new SafePoints(store, new KeyspaceDirectory(() -> keyspaces), () -> time);
    }

    @Test
    void anExpiryTooLargeForMillisecondsIsInTheFuture() {
        kv.with(
                "/pd/7/gc/safe_point/service/far",
                "{\"expired_at\":9223372036854775806,\"safe_point\":7}");
        GcRules.TxnAdvance advance = safePoints.advanceTxnSafePoint(SHARED, 90).join();
        assertEquals(7, advance.reached());
        assertEquals(
                "GCBarrier { BarrierID: \"far\", BarrierTS: 7, ExpirationTime: \"<nil>\" }",
                BlockerText.of(advance));
    }

    @Test
    void anIdleSessionDoesNotHideABusyOne() {
        kv.with("/tidb/server/minstartts/idle", "0").with("/tidb/server/minstartts/busy", "70");
        assertEquals(70, safePoints.advanceTxnSafePoint(SHARED, 90).join().reached());
    }

    @Test
    void changesBeyondTheQueueAreRefusedAndTheRestComplete() {
        Deque<Runnable> reads = new ArrayDeque<>();
        SafePoints gc =
                new SafePoints(
                        kv,
                        new KeyspaceDirectory(() -> keyspaces),
                        () -> GcTime.at(1),
                        reads::add,
                        new UnreadableKeys());
        List<CompletableFuture<?>> changes = new ArrayList<>();
        for (int i = 0; i < GcStore.WAITING_MAX + 2; i++) {
            changes.add(gc.advanceTxnSafePoint(SHARED, i));
        }
        assertTrue(changes.removeLast().isCompletedExceptionally());
        while (!reads.isEmpty()) {
            reads.poll().run();
        }
        changes.forEach(CompletableFuture::join);
        assertEquals("4096", kv.get("/tidb/store/gcworker/saved_safe_point"));
    }

    private static String updated(ServiceSafePoints services, String id, long ts, long ttl) {
        ServiceSafePoints.MinSafePoint smallest =
                services.update(SHARED, Bytes.utf8(id), ts, ttl).join();
        return smallest.service() + " " + smallest.ts();
    }

    @Test
    void progressHasTheLastTwoAdvances() {
        long[] now = {1_000};
        SafePoints timed =
                new SafePoints(kv, new KeyspaceDirectory(() -> keyspaces), () -> GcTime.at(now[0]));
        timed.advanceTxnSafePoint(SHARED, 90).join();
        timed.advanceGcSafePoint(SHARED, 10).join();
        now[0] = 2_000;
        timed.raiseGcSafePoint(SHARED, 20).join();
        now[0] = 3_000;
        timed.raiseGcSafePoint(SHARED, 20).join();
        assertEquals(
                List.of(new GcProgress(GcScope.NO_KEYSPACE, 20, 2_000, 10, 1_000)),
                timed.progress());

        // Another leader has served the round in between.
        safePoints.advanceGcSafePoint(SHARED, 30).join();
        timed.advanceGcSafePoint(SHARED, 40).join();
        assertEquals(
                List.of(new GcProgress(GcScope.NO_KEYSPACE, 40, 3_000, 30, 0)), timed.progress());
    }

    @Test
    void aLowerTargetOfTheGcWorkerReturnsTheMinimum() {
        ServiceSafePoints services = new ServiceSafePoints(safePoints);
        updated(services, "gc_worker", 100, Barrier.NEVER);
        assertEquals("gc_worker 100", updated(services, "gc_worker", 60, Barrier.NEVER));
    }

    @Test
    void v2CallsCollectOneKeyspaceUnderUnifiedGc() {
        ServiceSafePoints services = new ServiceSafePoints(safePoints);
        Bytes cdc = Bytes.utf8("cdc");
        safePoints.raiseGcSafePoint(SHARED, 10).join();
        assertEquals(10, safePoints.gcSafePoint(0).join());
        assertEquals(10, safePoints.raiseGcSafePoint(0, 5).join().reached());
        safePoints.setBarrier(0, cdc, 30, 60).join();
        assertEquals(30, safePoints.raiseGcSafePoint(0, 50).join().reached());
        assertEquals(30, safePoints.legacyStates().join().get(1).state().gcSafePoint());
        assertEquals(10, safePoints.gcSafePoint(SHARED).join());
        assertEquals(30, services.update(0, cdc, 20, 60).join().ts());
        assertTrue(safePoints.setGlobalBarrier(cdc, 20, 60).isCompletedExceptionally());
        services.update(0, cdc, 40, 60).join();
        // The old call has not moved the barrier of the new one.
        assertEquals(30, safePoints.deleteBarrier(0, cdc).join().orElseThrow().ts());
        assertEquals(40, safePoints.raiseGcSafePoint(SHARED, 50).join().reached());
        // The same id in another scope is another service.
        services.update(SHARED, cdc, 0, 0).join();
        assertEquals(40, services.update(0, GcRules.GC_WORKER, 50, Barrier.NEVER).join().ts());
        services.update(0, cdc, 0, 0).join();
        assertEquals(50, safePoints.raiseGcSafePoint(0, 50).join().reached());
    }

    /** Draws few names, so that the old call and the calls of each keyspace often share one. */
    @Test
    void noCallMovesTheSafePointOfAnotherKeyspacesService() {
        record Service(long keyspace, String name) {}
        for (long seed = 1; seed <= 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            Records unified =
                    Records.of(
                            Map.of(
                                    "keyspaces/meta/00000000", keyspace(0, "DEFAULT", ""),
                                    "keyspaces/meta/00000001", keyspace(1, "other", "")));
            SafePoints points =
                    new SafePoints(
                            new MemoryKv(),
                            new KeyspaceDirectory(() -> unified),
                            () -> GcTime.at(1_000));
            ServiceSafePoints services = new ServiceSafePoints(points);
            Map<Service, Long> granted = new HashMap<>();
            for (int call = 0; call < 8; call++) {
                Service service =
                        new Service(
                                List.of(SHARED, 0L, 1L).get(random.nextInt(3)),
                                random.nextBoolean() ? "backup" : "native_br");
                long ts = random.nextLong(1, 1_000);
                long ttl = random.nextInt(4) == 0 ? 0 : 60;
                services.update(service.keyspace(), Bytes.utf8(service.name()), ts, ttl).join();
                granted.compute(service, (any, before) -> ttl == 0 ? null : Long.valueOf(ts));
            }

            assertEquals(
                    granted.values().stream().reduce(1_000L, Math::min),
                    points.raiseGcSafePoint(SHARED, 1_000).join().reached(),
                    "seed " + seed);
        }
    }

    /** Releases before 0.7.0 wrote a keyspace's service also under its bare name in unified GC. */
    @ParameterizedTest
    @CsvSource({"300, 9, false", "300, 0, false", "299, 9, true"})
    void anUpdateDeletesTheOldBareCopyButNoOtherService(
            long bareTs, long ttlSeconds, boolean stays) {
        Bytes name = Bytes.utf8("cdc");
        safePoints.setBarrier(safePoints.legacyScope(0), 0, name, 300, Barrier.NEVER).join();
        safePoints.setBarrier(SHARED, name, bareTs, Barrier.NEVER).join();
        new ServiceSafePoints(safePoints).update(0, name, 400, ttlSeconds).join();
        Map<Bytes, Barrier> barriers = safePoints.state(SHARED, true).join().state().barriers();
        assertEquals(stays, barriers.containsKey(name));
        assertEquals(ttlSeconds > 0, barriers.containsKey(Bytes.utf8("cdc@keyspace-0")));
    }
}
