package org.pdtoolkit.cluster.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreStats;

/** Tests how the times of store heartbeats are persisted while writes are slow. */
class StoreHeartbeatsTest {
    private static final long NOW = 1_700_000_000_000_000_000L;
    private static final int STORES = 250;

    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ConfigRecords(), new StoreRecords());
    private final StoreDirectory stores = new StoreDirectory(cluster);
    private final StoreHeartbeats heartbeats = new StoreHeartbeats(cluster, stores, () -> NOW);
    private final Deque<Runnable> queued = new ArrayDeque<>();

    @BeforeEach
    void addStores() {
        for (long id = 1; id <= STORES; id++) {
            Store store =
                    Store.newBuilder()
                            .setId(id)
                            .setAddress("tikv" + id)
                            .setVersion("8.5.0")
                            .build();
            cluster.with(KeyPath.storePath(id), Bytes.wrap(store.toByteArray()));
        }
        cluster.changes = queued::add;
    }

    private void sendHeartbeats() {
        for (long id = 1; id <= STORES; id++) {
            StoreStats.Builder stats = StoreStats.newBuilder().setStoreId(id);
            heartbeats.handle(StoreHeartbeatRequest.newBuilder().setStats(stats).build()).join();
        }
    }

    private int writeAll() {
        int writes = 0;
        for (; !queued.isEmpty(); writes++) {
            assertEquals(1, queued.size(), "writes that another change would wait for");
            queued.remove().run();
        }
        return writes;
    }

    private boolean allArePersisted() {
        return LongStream.rangeClosed(1, STORES)
                .allMatch(id -> stores.stored(id).getLastHeartbeat() == NOW);
    }

    @Test
    void theFirstHeartbeatsOfAllStoresTakeAFewWritesOneAtATime() {
        sendHeartbeats();
        assertEquals(3, writeAll());
        assertTrue(allArePersisted());
    }

    @Test
    void aFailedWriteIsRepeatedOnlyAfterTheNextHeartbeat() {
        sendHeartbeats();
        cluster.failure = new IllegalStateException("not leader");
        assertEquals(1, writeAll());

        cluster.failure = null;
        sendHeartbeats();
        writeAll();
        assertTrue(allArePersisted());
    }
}
