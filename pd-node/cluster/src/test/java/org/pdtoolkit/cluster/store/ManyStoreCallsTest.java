package org.pdtoolkit.cluster.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.StoreStats;

/** Compares the cost of one store's RPCs in a small and in a large cluster. */
@Tag("slow")
class ManyStoreCallsTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ConfigRecords(), new StoreRecords());
    private final StoreDirectory stores = new StoreDirectory(cluster);
    private final StoreHeartbeats heartbeats = new StoreHeartbeats(cluster, stores, () -> 1);

    private void put(long id) {
        Store store =
                Store.newBuilder()
                        .setId(id)
                        .setAddress("tikv" + id + ":20160")
                        .setVersion("8.5.0")
                        .build();
        new StoreRegistration(cluster, stores).register(store).join();
    }

    private StoreHeartbeatResponse.Builder heartbeat(long id, long slowScore) {
        StoreStats.Builder stats = StoreStats.newBuilder().setStoreId(id).setSlowScore(slowScore);
        return heartbeats.handle(StoreHeartbeatRequest.newBuilder().setStats(stats).build()).join();
    }

    private static long growth(LongSupplier meter, Runnable work) {
        long before = meter.getAsLong();
        work.run();
        return meter.getAsLong() - before;
    }

    /**
     * Returns the cost of store heartbeats as the fastest of several runs. Measures thread CPU
     * time, which other processes do not affect.
     */
    private long heartbeatNanos() {
        Runnable many = () -> LongStream.range(0, 5_000).forEach(i -> heartbeat(1 + i % 100, 1));
        return LongStream.range(0, 8)
                .map(run -> growth(THREADS::getCurrentThreadCpuTime, many))
                .min()
                .orElseThrow();
    }

    @Test
    void aHeartbeatDoesNotScanTheOtherStores() {
        LongStream.rangeClosed(1, 100).forEach(this::put);
        long few = heartbeatNanos();
        for (long id = 101; id <= 20_000; id++) {
            cluster.scheduling
                    .cluster()
                    .stores()
                    .put(
                            new org.pdtoolkit.schedule.store.Store(
                                    StoreInfo.of(id, "tikv" + id, Map.of())));
        }
        long many = heartbeatNanos();

        System.out.printf(
                "heartbeat: %d ns with 100 stores, %d ns with 20,000%n", few / 5_000, many / 5_000);
        assertTrue(many < 5 * few, few + " ns with 100 stores, " + many + " ns with 20,000");
    }

    @Test
    void healthyStoresAreToldOnceAboutTheStoresThatAreSlowNow() {
        LongStream.rangeClosed(1, 4).forEach(this::put);
        assertFalse(heartbeat(1, 100).hasAwakenRegions());
        assertFalse(heartbeat(2, 100).hasAwakenRegions());
        assertEquals(List.of(1L, 2L), heartbeat(3, 1).getAwakenRegions().getAbnormalStoresList());
        assertFalse(heartbeat(3, 1).hasAwakenRegions());
        heartbeat(1, 1);
        assertEquals(List.of(2L), heartbeat(4, 1).getAwakenRegions().getAbnormalStoresList());
    }

    /** One registration takes linear time, as in PD: the store is compared with all others. */
    @Test
    void registeringAStoreGrowsNoFasterThanNLogN() {
        LongStream.range(1, 100).forEach(this::put);
        long few = growth(THREADS::getCurrentThreadAllocatedBytes, () -> put(100));
        long cpu =
                growth(
                        THREADS::getCurrentThreadCpuTime,
                        () -> LongStream.range(101, 1_000).forEach(this::put));
        long many = growth(THREADS::getCurrentThreadAllocatedBytes, () -> put(1_000));

        System.out.printf(
                "PutStore: %d bytes for the 100th, %d for the 1,000th, %d us on average%n",
                few, many, cpu / 899_000);
        assertTrue(many < 15 * few, few + " bytes for the 100th, " + many + " for the 1,000th");
    }
}
