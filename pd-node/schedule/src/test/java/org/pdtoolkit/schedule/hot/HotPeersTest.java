package org.pdtoolkit.schedule.hot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.StoreReadStats;
import org.pdtoolkit.schedule.store.StoreReadStats.PeerReads;
import org.pdtoolkit.schedule.store.StoreStats;

class HotPeersTest {
    private static final long KIB = 1_024;

    private final Cluster cluster = Fixture.cluster();
    private final HotPeers hot = cluster.hot();

    HotPeersTest() {
        Fixture.stores(cluster, 4);
    }

    private Region put(long id, String peers) {
        String start = String.format("%06d", id);
        Region region = Fixture.region(id, start, String.format("%06d", id + 1), peers);
        cluster.regions().put(region);
        return region;
    }

    /**
     * Sends a region heartbeat that covers {@code seconds}, with the given write rates per second.
     */
    private void wrote(Region region, long bytes, long keys, long queries, long seconds) {
        cluster.now(cluster.now() + seconds * 1_000);
        RegionFlow flow =
                new RegionFlow(
                        10,
                        100_000,
                        bytes * seconds,
                        keys * seconds,
                        0,
                        0,
                        queries * seconds,
                        0,
                        seconds,
                        queries * seconds,
                        0,
                        0);
        Region report = region.toBuilder().flow(flow).build();
        cluster.regions().put(report);
        hot.onRegionHeartbeat(report);
    }

    private void wrote(Region region, long bytes) {
        wrote(region, bytes, 0, 0, 60);
    }

    /**
     * Sends a store heartbeat that covers ten seconds, with the bytes read per second keyed by
     * region id.
     */
    private void read(long storeId, Map<Long, Long> bytes) {
        cluster.now(cluster.now() + 10_000);
        List<PeerReads> reads = new ArrayList<>();
        bytes.forEach((region, rate) -> reads.add(new PeerReads(region, rate * 10, 0, 0, 0)));
        long all = bytes.values().stream().mapToLong(rate -> rate * 10).sum();
        hot.onStoreHeartbeat(storeId, stats(0, all).with(new StoreReadStats(0, 0, reads)));
    }

    private static StoreStats stats(long written, long read) {
        return new StoreStats(
                0, 0, 0, 0, 0, 0, false, false, 0, Map.of(), written, 0, read, 0, 0, 0, 10);
    }

    private String degrees(Traffic traffic, long regionId) {
        return cluster.stores().all().stream()
                .map(store -> hot.peer(traffic, regionId, store.id()))
                .map(peer -> peer == null ? "-" : String.valueOf(peer.degree()))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    BYTES | KEYS | QUERIES | SECONDS | DEGREES
                    1023  | 31   | 31      | 60      | - - - -
                    1024  | 0    | 0       | 60      | 1 1 1 -
                    0     | 32   | 0       | 60      | 1 1 1 -
                    0     | 0    | 32      | 60      | 1 1 1 -
                    # less than a minute proves nothing yet
                    9000  | 0    | 0       | 59      | 0 0 0 -
                    # too short for a rate
                    9000  | 0    | 0       | 2       | - - - -
                    """)
    void peerIsHotIfAnyWriteDimensionIsHigh(
            long bytes, long keys, long queries, long seconds, String degrees) {
        wrote(put(1, "{1*,2,3}"), bytes, keys, queries, seconds);
        assertEquals(degrees, degrees(Traffic.WRITE, 1));
    }

    @Test
    void aRegionIsHotAfterThreeMinutesAndCoolsDownAfterTwo() {
        Region region = put(1, "{1*,2,3}");
        wrote(region, 2 * KIB);
        wrote(region, 2 * KIB);
        assertFalse(hot.hot(1));
        wrote(region, 2 * KIB);
        assertTrue(hot.hot(1));
        wrote(region, 0);
        assertFalse(hot.hot(1));
        assertEquals("2 2 2 -", degrees(Traffic.WRITE, 1), "not forgotten");
        wrote(region, 2 * KIB);
        assertTrue(hot.hot(1), "a pause of a minute does not make it new");
        wrote(region, 0);
        wrote(region, 0);
        assertEquals("- - - -", degrees(Traffic.WRITE, 1));
    }

    /**
     * After 30 seconds of heavy reads, a region counts as hot, so the merge checker and the balance
     * schedulers skip it. The hot region scheduler may move it only after three minutes (case H6).
     */
    @Test
    void halfAMinuteOfReadsIsHotForOthersAndThreeMinutesForTheHotScheduler() {
        put(1, "{1*,2,3}");
        for (int heartbeat = 1; heartbeat <= 18; heartbeat++) {
            read(1, Map.of(1L, 100 * KIB));
            assertEquals(heartbeat >= 3, hot.hot(1), "after heartbeat " + heartbeat);
            int movable = hot.leaderLoads(Traffic.READ).get(0).peers().size();
            assertEquals(heartbeat >= 18 ? 1 : 0, movable, "after heartbeat " + heartbeat);
        }
        assertEquals(100 * KIB, hot.peerLoads(Traffic.READ).get(0).rates().bytes());
        assertEquals(100 * KIB, hot.peerLoads(Traffic.READ).get(0).hotRates().bytes());
    }

    @Test
    void unreportedPeerCoolsDown() {
        put(1, "{1*,2,3}");
        for (int i = 0; i < 20; i++) {
            read(1, Map.of(1L, 100 * KIB));
        }
        read(1, Map.of());
        assertEquals(19, hot.peer(Traffic.READ, 1, 1).degree());
        assertEquals(List.of(), hot.peerLoads(Traffic.READ).get(0).peers(), "in doubt");
        for (int i = 0; i < 10; i++) {
            read(1, Map.of());
        }
        assertNotNull(hot.peer(Traffic.READ, 1, 1));
        read(1, Map.of());
        assertNull(hot.peer(Traffic.READ, 1, 1));
    }

    @Test
    void newPeerInheritsStatistics() {
        Region region = put(1, "{1*,2,3}");
        for (int i = 0; i < 5; i++) {
            wrote(region, 2 * KIB);
        }
        wrote(put(1, "{1*,3,4}"), 2 * KIB);
        assertEquals("6 - 6 6", degrees(Traffic.WRITE, 1));
        assertEquals(List.of(1L, 3L, 4L), hot.peer(Traffic.WRITE, 1, 4).stores());
        assertEquals(2 * KIB, hot.peer(Traffic.WRITE, 1, 4).loads().bytes());
    }

    @Test
    void leaderTransferSkipsFirstHeartbeatAndStartsCooldown() {
        Region region = put(1, "{1*,2,3}");
        for (int i = 0; i < 5; i++) {
            wrote(region, 2 * KIB);
        }
        Region moved = put(1, "{1,2*,3}");
        wrote(moved, 0);
        assertEquals("5 5 5 -", degrees(Traffic.WRITE, 1));
        HotPeer leader = hot.peer(Traffic.WRITE, 1, 2);
        assertTrue(leader.leads());
        assertFalse(hot.peer(Traffic.WRITE, 1, 1).leads());
        wrote(moved, 2 * KIB);
        wrote(moved, 2 * KIB);
        assertTrue(leader.inTransferCooldown(cluster.now(), 3));
        wrote(moved, 2 * KIB);
        assertFalse(leader.inTransferCooldown(cluster.now(), 3));
    }

    @Test
    void withManyHotPeersOthersHaveToBeAboutAsHot() {
        for (int i = 1; i <= 59; i++) {
            wrote(put(i, "{1*}"), (100 + i) * KIB, 0, 0, 60);
            cluster.now(cluster.now() - 60_000);
        }
        assertEquals(KIB, hot.thresholds(Traffic.WRITE, 1).bytes());
        wrote(put(60, "{1*}"), 100 * KIB);
        wrote(put(61, "{1*}"), 79 * KIB);
        assertEquals(80 * KIB, hot.thresholds(Traffic.WRITE, 1).bytes());
        assertNull(hot.peer(Traffic.WRITE, 61, 1));
        assertEquals(32, hot.thresholds(Traffic.WRITE, 1).keys());
    }

    @Test
    void ofVeryManyHotPeersOnlyTheHottestAreKept() {
        for (int i = 1; i <= 5_000; i++) {
            Region region = put(i, "{1*}");
            RegionFlow flow = new RegionFlow(10, 1, 60 * (2_000L + i), 0, 0, 0, 0, 0, 60);
            hot.onRegionHeartbeat(region.toBuilder().flow(flow).build());
        }
        hot.onStoreHeartbeat(1, stats(0, 0));
        long kept = 0;
        for (int i = 1; i <= 5_000; i++) {
            kept += hot.peer(Traffic.WRITE, i, 1) == null ? 0 : 1;
        }
        assertEquals(1_000, kept);
        assertNotNull(hot.peer(Traffic.WRITE, 5_000, 1));
        assertNull(hot.peer(Traffic.WRITE, 4_000, 1));
    }

    @Test
    void dropsExpiredPeersAndRemovedStores() {
        wrote(put(1, "{1*,2,3}"), 2 * KIB);
        Region other = put(2, "{1*,2,3}");
        wrote(other, 2 * KIB);
        cluster.stores().get(3).info(cluster.stores().get(3).info().withState(NodeState.REMOVED));
        cluster.now(cluster.now() + 120_000);
        hot.onStoreHeartbeat(1, stats(0, 0));
        assertEquals("- - - -", degrees(Traffic.WRITE, 1));
        assertEquals("1 1 - -", degrees(Traffic.WRITE, 2));
        assertEquals(3, hot.peerLoads(Traffic.WRITE).size());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    TRAFFIC | LEADERS | ENGINE          | PAUSED | EXPECTED
                    READ    | false   |                 | false  | 200 0
                    READ    | true    |                 | false  | 200 0
                    WRITE   | false   |                 | false  | 100 1
                    # what leaders write is known from the hot ones only
                    WRITE   | true    |                 | false  | 4096 1
                    WRITE   | true    |                 | true   | none
                    WRITE   | false   |                 | true   | 100 1
                    # from the reports of its regions
                    WRITE   | false   | tiflash         | false  | 4096 1
                    WRITE   | true    | tiflash         | false  | none
                    READ    | false   | tiflash         | false  | 0 0
                    WRITE   | false   | tiflash_compute | false  | none
                    """)
    void storeLoadDependsOnTheKindOfLoad(
            Traffic traffic, boolean leaders, String engine, boolean paused, String expected) {
        Fixture.store(cluster, 1, engine == null ? Map.of() : Map.of("engine", engine));
        if (paused) {
            cluster.stores().get(1).pauseLeaderIn();
        }
        Region region = put(1, "{1*}");
        for (int i = 0; i < 3; i++) {
            wrote(region, 4 * KIB);
            hot.onStoreHeartbeat(1, stats(1_000, 2_000));
        }
        String found =
                (leaders ? hot.leaderLoads(traffic) : hot.peerLoads(traffic))
                        .stream()
                                .filter(load -> load.store().id() == 1)
                                .map(l -> (long) l.rates().bytes() + " " + l.peers().size())
                                .findAny()
                                .orElse("none");
        assertEquals(expected, found);
    }
}
