package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/** Runs TiKV's unmodified Java client against three members with simulated stores. */
class TikvClientTest {
    private static final long PAUSE_NANOS = 2_000_000;
    private static final int REGIONS = 12;

    /**
     * PD splits the last region at the bounds of the default keyspace, some time after the start.
     */
    private static final int KEYSPACE_SPLITS = 2;

    private static ProcessCluster cluster;
    private static NodeProcess stores;
    private static TikvClient client;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = new ProcessCluster(ClusterSpec.of(List.of("file", "h2", "file"), directory));
        cluster.start();
        cluster.awaitLeader();
        stores =
                cluster.addStores(
                        "--stores=3",
                        "--region-heartbeat=1",
                        "--regions=" + REGIONS,
                        "--write-mib=0");
        stores.start();
        client = new TikvClient(cluster.clientUrls());
        Await.until("regions", TikvClientTest::allRegionsAreThere);
    }

    private static boolean allRegionsAreThere() {
        try {
            return client.regions(100) == REGIONS + KEYSPACE_SPLITS;
        } catch (RuntimeException notYet) {
            return false;
        }
    }

    @AfterAll
    static void stop() {
        if (client != null) {
            client.close();
        }

        cluster.close();
    }

    @Test
    void everyTimestampIsLargerThanTheOneBefore() {
        long last = 0;
        for (int i = 0; i < 200; i++) {
            long next = client.timestamp();
            assertTrue(next > last, next + " after " + last);
            last = next;
        }
    }

    @Test
    void aRegionIsFoundByAKeyAndByItsId() {
        Set<Long> seen = new HashSet<>();
        String key = "";
        do {
            TikvClient.RegionLocation region = client.byKey(key);
            assertTrue(region.contains(key), region + " for " + key);
            assertTrue(seen.add(region.regionId()), region + " twice");
            assertEquals(region.regionId(), client.byId(region.regionId()).regionId());
            assertTrue(client.stores().contains(region.leaderStore()), region.toString());
            key = region.endKey();
        } while (!key.isEmpty());
        assertEquals(client.regions(100), seen.size());
    }

    @Test
    void storesAreListed() {
        List<Long> ids = client.stores();
        assertEquals(3, ids.size());
        assertEquals(3, ids.stream().map(client::storeAddress).distinct().count());
    }

    @Test
    void aServiceHoldsTheSafePointBack() {
        long young = client.timestamp();
        long allowed = client.updateServiceSafePoint("backup", 60, young);
        assertTrue(allowed <= young, allowed + " > " + young);
        assertEquals(allowed, client.updateServiceSafePoint("backup", 0, young));
    }

    @Test
    void callsSucceedWhileLeadersAreKilled() throws Exception {
        AtomicBoolean running = new AtomicBoolean(true);
        AtomicInteger answers = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        List<Future<List<Long>>> asked = new ArrayList<>();
        Callable<List<Long>> load =
                () -> {
                    List<Long> timestamps = new ArrayList<>();
                    while (running.get()) {
                        timestamps.add(client.timestamp());
                        assertTrue(client.byKey("6b").contains("6b"));
                        answers.incrementAndGet();
                        // Leave CPU time for members that are restarting.
                        LockSupport.parkNanos(PAUSE_NANOS);
                    }
                    return timestamps;
                };
        for (int i = 0; i < 4; i++) {
            asked.add(threads.submit(load));
        }
        try {
            for (int i = 0; i < 2; i++) {
                awaitMore(answers);
                String old = cluster.awaitLeader();
                cluster.node(old).kill();
                assertNotEquals(old, cluster.awaitLeader());
                awaitMore(answers);
                cluster.node(old).start();
                Await.until(
                        old + " back",
                        () -> cluster.endpoints().members(cluster.clientUrl(old)).isPresent());
            }
        } finally {
            running.set(false);
            threads.shutdown();
        }
        Set<Long> all = new HashSet<>();
        for (Future<List<Long>> one : asked) {
            long last = 0;
            for (long timestamp : one.get(Await.SECONDS, TimeUnit.SECONDS)) {
                assertTrue(timestamp > last, timestamp + " after " + last);
                assertTrue(all.add(timestamp), timestamp + " twice");
                last = timestamp;
            }
        }
    }

    private static void awaitMore(AtomicInteger answers) {
        int before = answers.get();
        Await.until("more answers", () -> answers.get() > before + 50);
    }
}
