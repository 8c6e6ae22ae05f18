package org.pdtoolkit.schedule.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery.Event;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery.Request;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

/** Tests recovery in a cluster of five stores, of which 4 and 5 have failed. */
class UnsafeRecoveryTest {
    private static final int ROUNDS_MAX = 30;

    private final Cluster cluster = Fixture.cluster();
    private final UnsafeRecovery recovery = new UnsafeRecovery(cluster);
    private final FakeRecoveryStores stores = new FakeRecoveryStores();

    @BeforeEach
    void fiveStores() {
        Fixture.stores(cluster, 5);
    }

    private static Request request(Long... lost) {
        return new Request(Set.of(lost), false, 600_000, 0, false);
    }

    private static Region region(long id, String from, String until, long version, long... on) {
        List<Peer> peers = new ArrayList<>();
        for (long store : on) {
            peers.add(Peer.voter(10 * id + store, store));
        }
        return Region.builder(id)
                .span(new KeySpan(Bytes.utf8(from), Bytes.utf8(until)))
                .epoch(new Epoch(version, 2))
                .peers(peers)
                .build();
    }

    /** Declares stores 4 and 5 failed and runs the recovery to its end. */
    private List<String> recover() {
        for (long id = 4; id <= 5; id++) {
            Store store = cluster.stores().get(id);
            store.info(store.info().withState(NodeState.REMOVED));
            stores.lose(id);
        }
        for (long id = 1; id <= 3; id++) {
            stores.peers.computeIfAbsent(id, store -> new TreeMap<>());
        }
        recovery.start(request(4L, 5L), 1_000);
        for (int i = 0; i < ROUNDS_MAX && recovery.running(); i++) {
            assertTrue(cluster.halted());
            cluster.now(cluster.now() + 10_000);
            stores.heartbeats(recovery);
        }
        assertFalse(cluster.halted());
        return recovery.show().stream().map(Event::info).toList();
    }

    /** Asserts that every key has a region and that every region has a live majority. */
    private void everythingServes() {
        StoreLiveness survivors = new StoreLiveness(Set.of(4L, 5L), Set.of(1L, 2L, 3L), false);
        Map<Bytes, Region> byStart = new TreeMap<>();
        for (PeerReport peer : stores.all()) {
            assertFalse(peer.forced(), "still led by force: " + peer);
            Region before = byStart.get(peer.region().startKey());
            if (before == null || before.epoch().behind(peer.region().epoch())) {
                byStart.put(peer.region().startKey(), peer.region());
            }
        }
        Bytes end = Bytes.EMPTY;
        for (Region region : byStart.values()) {
            assertEquals(end, region.startKey(), "a hole, or an overlap: " + byStart);
            assertTrue(survivors.canElect(region), region + " has no leader");
            end = region.endKey();
        }
        assertEquals(Bytes.EMPTY, end);
    }

    @Test
    void recoversARegionThatLostMostVoters() {
        Region region = region(1, "", "", 3, 1, 4, 5);
        stores.put(1, region, 6, 20);
        cluster.regions().put(region);
        List<String> infos = recover();
        assertEquals(
                List.of(
                        "Unsafe recovery enters collect report stage",
                        "Unsafe recovery enters force leader stage",
                        "Unsafe recovery enters demote Failed voter stage",
                        "Unsafe recovery enters exit force leader stage",
                        "Unsafe recovery Finished"),
                infos);
        List<Event> events = recovery.show();
        assertEquals(
                Map.of("store 1", List.of("force leader on regions: 1")), events.get(1).actions());
        assertEquals(
                Map.of(
                        "store 1",
                        List.of(
                                "region 1 demotes peers { id:14 store_id:4 },"
                                        + " { id:15 store_id:5 }")),
                events.get(2).actions());
        assertEquals(List.of("no newly created empty regions"), events.get(4).details());
        everythingServes();
        assertEquals(1, recovery.takeEvicted().size(), "it is reported with another epoch now");
        assertNull(cluster.regions().newerThan(stores.peers.get(1L).get(1L).region()));
    }

    @Test
    void aRegionThatReportsAgainAfterItsEvictionIsNotDeletedFromDisk() {
        Region region = region(1, "", "", 3, 1, 4, 5);
        stores.put(1, region, 6, 20);
        cluster.regions().put(region);
        recover();
        assertNull(cluster.regions().get(1));
        cluster.regions().put(stores.peers.get(1L).get(1L).region());
        assertEquals(List.of(), recovery.takeEvicted());
    }

    @Test
    void createsEmptyRegionsForLostRanges() {
        stores.put(1, region(1, "", "b", 3, 1, 2, 4), 6, 20);
        stores.put(2, region(1, "", "b", 3, 1, 2, 4), 6, 20);
        stores.put(3, region(3, "c", "", 3, 1, 3, 2), 6, 20);
        stores.put(1, region(3, "c", "", 3, 1, 3, 2), 6, 20);
        List<String> infos = recover();
        assertTrue(infos.contains("Unsafe recovery enters create empty region stage"), "" + infos);
        everythingServes();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void recoversFromRandomFailures(int seed) {
        Random chance = new Random(seed);
        int splits = 1 + chance.nextInt(10);
        for (int i = 0; i < splits; i++) {
            List<Long> on = new ArrayList<>(List.of(1L, 2L, 3L, 4L, 5L));
            Collections.shuffle(on, chance);
            String from = i == 0 ? "" : "k%02da".formatted(i);
            String middle = "k%02dm".formatted(i);
            String until = i + 1 == splits ? "" : "k%02da".formatted(i + 1);
            long[] three = {on.get(0), on.get(1), on.get(2)};
            Region left = region(2 * i + 1, from, middle, 5, three);
            Region right = region(2 * i + 2, middle, until, 5, three);
            for (long store : three) {
                // Randomly simulate peers that have not applied the split yet.
                if (chance.nextInt(4) == 0) {
                    stores.put(store, region(left.id(), from, until, 4, three), 6, 10);
                } else {
                    stores.put(store, left, 6, 20);
                    stores.put(store, right, 6, 20);
                }
            }
            cluster.regions().put(left);
            cluster.regions().put(right);
        }
        List<String> infos = recover();
        assertEquals("Unsafe recovery Finished", infos.getLast(), "" + infos);
        everythingServes();
    }

    @Test
    void showListsTheStoresThatHaveNotReported() {
        assertEquals(List.of(), recovery.show());
        recovery.start(request(5L), 1_000);
        assertNotNull(recovery.onStoreHeartbeat(1, 0, null));
        assertNull(recovery.onStoreHeartbeat(1, 0, null), "it has its plan");
        List<Event> shown = recovery.show();
        assertEquals(List.of("Failed stores 5"), shown.get(0).details());
        assertEquals("Collecting reports from alive stores(0/4)", shown.get(1).info());
        assertEquals(
                List.of(
                        "Stores that have not dispatched plan: 2, 3, 4",
                        "Stores that have reported to PD: ",
                        "Stores that have not reported to PD: 1"),
                shown.get(1).details());
        cluster.now(cluster.now() + 60_001);
        assertNotNull(recovery.onStoreHeartbeat(1, 0, null), "it may have been lost");
    }

    @Test
    void anAbortedRecoveryEndsAfterAllStoresReport() {
        assertThrows(RecoveryRefused.class, recovery::abort);
        stores.put(1, region(1, "", "", 3, 1, 4, 5), 6, 20);
        recovery.start(request(2L, 3L, 4L, 5L), 1_000);
        stores.heartbeats(recovery);
        recovery.abort();
        recovery.abort();
        Event last = recovery.show().get(1);
        assertEquals("Unsafe recovery enters exit force leader stage", last.info());
        assertEquals(List.of("triggered by error: aborted by operator"), last.details());
        stores.heartbeats(recovery);
        stores.heartbeats(recovery);
        stores.heartbeats(recovery);
        assertEquals("Unsafe recovery Failed: aborted by operator", recovery.show().get(2).info());
        assertFalse(recovery.running());
    }

    @Test
    void aHeartbeatFromAFailedStoreFailsTheRecovery() {
        recovery.start(request(5L), 1_000);
        assertNotNull(recovery.onStoreHeartbeat(1, 0, null));
        recovery.onStoreHeartbeat(5, 0, null);
        assertEquals(
                List.of("triggered by error: Receive heartbeat from Failed store 5"),
                recovery.show().get(1).details());
    }

    @ParameterizedTest
    @CsvSource({"0, NO_STORE", "9, STORE_UNKNOWN", "1, STORE_CONNECTED"})
    void rejectsInvalidRequests(long store, RecoveryRefused.Problem problem) {
        Request wanted = store == 0 ? request() : request(store);
        var refused = assertThrows(RecoveryRefused.class, () -> recovery.check(wanted));
        assertEquals(problem, refused.problem());
        assertEquals(Long.toString(store), refused.stores());
    }

    @Test
    void waitsForIdsOfNewRegions() {
        Cluster poor = new Cluster(new ScarceIds(), new java.util.SplittableRandom(1));
        Fixture.stores(poor, 1);
        UnsafeRecovery waiting = new UnsafeRecovery(poor);
        waiting.start(new Request(Set.of(), true, 600_000, 0, false), 1_000);
        RecoveryPlan plan = waiting.onStoreHeartbeat(1, 0, null);
        assertNull(waiting.onStoreHeartbeat(1, plan.step(), List.of()));
        RecoveryPlan next = null;
        for (int i = 0; i < 3 && next == null; i++) {
            next = waiting.onStoreHeartbeat(1, 0, null);
        }
        assertNotNull(next);
        assertEquals(KeySpan.ALL, next.creations().get(0).span());
    }

    private String refusal(Request wanted) {
        return assertThrows(RecoveryRefused.class, () -> recovery.check(wanted)).getMessage();
    }

    /** Runs a recovery in which stores 1 to 5 report, and returns its last event. */
    private String outcome(Request wanted) {
        for (long id = 1; id <= 5; id++) {
            stores.peers.computeIfAbsent(id, store -> new TreeMap<>());
        }
        recovery.start(wanted, 1_000);
        return finish();
    }

    private String finish() {
        for (int i = 0; i < ROUNDS_MAX && recovery.running(); i++) {
            cluster.now(cluster.now() + 5_000);
            stores.heartbeats(recovery);
        }
        List<Event> events = recovery.show();
        return events.getLast().info();
    }

    private static Request autoDetect(boolean disableParanoidCheck) {
        return new Request(Set.of(), true, 600_000, 0, disableParanoidCheck);
    }

    @Test
    void unregisteredStoresBlockUntilTheyRegisterOrAreDeclaredFailed() {
        recovery.unregistered().mayHaveLostRecords(true);
        recovery.unregistered().onHeartbeat(6);
        cluster.regions().put(region(1, "", "", 3, 1, 2, 7));
        assertEquals("STORES_UNREGISTERED 6, 7", refusal(autoDetect(true)));
        assertEquals("STORE_CONNECTED 7", refusal(request(7L)), "the leader is new");

        cluster.now(cluster.now() + 21_000);
        recovery.unregistered().onHeartbeat(6);
        assertEquals("STORE_CONNECTED 6", refusal(request(6L, 7L)));
        assertEquals("STORES_UNREGISTERED 6", refusal(request(7L)));
        Fixture.stores(cluster, 6);
        recovery.check(request(7L));
    }

    @Test
    void aNewLeaderWaitsForUnregisteredStoresBeforeItPlans() {
        recovery.unregistered().mayHaveLostRecords(true);
        stores.put(1, region(1, "", "m", 3, 1), 6, 20);
        for (long id = 2; id <= 5; id++) {
            stores.peers.put(id, new TreeMap<>());
        }
        recovery.check(autoDetect(true));
        recovery.start(autoDetect(true), 1_000);
        for (int i = 0; i < 3; i++) {
            cluster.now(cluster.now() + 5_000);
            stores.heartbeats(recovery);
        }
        recovery.unregistered().onHeartbeat(8);

        assertTrue(finish().contains("Failed: PD has no record of stores 8,"));
        assertEquals(1, stores.all().size(), "no region was created");
    }

    @Test
    void keepsPeersOnStoresThatOnlyAReportMentions() {
        recovery.unregistered().mayHaveLostRecords(true);
        Region region = region(1, "", "", 3, 1, 8, 9);
        stores.put(1, region, 6, 20);

        assertTrue(outcome(autoDetect(true)).contains("Failed: PD has no record of stores 8, 9,"));
        assertEquals(region.peers(), stores.peers.get(1L).get(1L).region().peers());
        cluster.stores().get(1).heartbeat(StoreStats.ofSpace(1L << 40, 1L << 39, 1), cluster.now());
        recovery.check(request(8L, 9L));
    }

    @Test
    void autoDetectTakesDeletedTombstonesForLostIfNoRecordWasLost() {
        stores.put(1, region(1, "", "", 3, 1, 8, 9), 6, 20);
        assertEquals("Unsafe recovery Finished", outcome(autoDetect(false)));
    }

    @Test
    void failsIfAStoreRegistersMeanwhile() {
        recovery.unregistered().mayHaveLostRecords(true);
        for (long id = 1; id <= 5; id++) {
            stores.peers.put(id, new TreeMap<>());
        }
        recovery.start(autoDetect(true), 1_000);
        Fixture.stores(cluster, 6);

        assertTrue(finish().contains("Failed: stores 6 registered during the recovery"));
        assertEquals(List.of(), stores.all());
    }

    @ParameterizedTest
    @CsvSource({
        "none, false, 1",
        "stale, false, 1",
        "partial, false, 1",
        "reported, false, 2",
        "none, true, 2"
    })
    void fillsAHoleAfterARestoreOnlyWithEvidenceOrADecision(
            String cached, boolean decided, int regions) {
        recovery.unregistered().mayHaveLostRecords(true);
        stores.put(1, region(1, "", "m", 3, 1), 6, 20);
        if (!cached.equals("none")) {
            Region lost = region(2, "m", cached.equals("partial") ? "x" : "", 3, 5);
            cluster.regions().put(lost.toBuilder().reported(true).build());
        }
        if (cached.equals("stale")) {
            cluster.regions().startLeadership();
        }
        String outcome = outcome(autoDetect(decided));
        assertEquals(regions, stores.all().size(), outcome);
        assertEquals(regions == 1, outcome.contains("does not know which stores held them"));
    }

    @Test
    void tracksABoundedNumberOfUnregisteredStores() {
        for (long id = 0; id < 3 * UnregisteredStores.STORES_MAX; id++) {
            recovery.unregistered().onHeartbeat(id);
        }
        assertEquals(UnregisteredStores.STORES_MAX, recovery.unregistered().ids().size());
        assertEquals(6, recovery.unregistered().ids().get(0));
        cluster.now(cluster.now() + 600_001);
        assertEquals(List.of(), recovery.unregistered().ids(), "no record was lost");
    }

    /** An id allocator that has no id available on every second call. */
    private static final class ScarceIds implements org.pdtoolkit.schedule.cluster.PeerIds {
        private long asked;

        @Override
        public long next() {
            asked++;
            return asked % 2 == 0 ? asked : NONE;
        }
    }
}
