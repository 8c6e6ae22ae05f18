package org.pdtoolkit.cluster.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;

class HotRegionStorageTest {
    private static final long DAY = 86_400_000L;
    private static final long START = 1_700_000_000_000L;

    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ConfigRecords(), new StoreRecords());
    private final AtomicLong now = new AtomicLong(START);

    /** A single thread, so that a read sees all writes submitted before it. */
    private final ExecutorService disk = Executors.newSingleThreadExecutor();

    @TempDir Path folder;
    private HotRegionStorage history;

    @BeforeEach
    void createHotRegion() {
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{}"));
        Store store =
                Store.newBuilder()
                        .setId(1)
                        .setAddress("127.0.0.1:1")
                        .setVersion("8.5.0")
                        .setNodeState(NodeState.Serving)
                        .build();
        cluster.with(KeyPath.storePath(1), Bytes.wrap(store.toByteArray()));
        Peer leader = new Peer(11, 1, PeerRole.VOTER, false);
        for (int minute = 0; minute < 10; minute++) {
            cluster.scheduling.cluster().now(minute * 60_000L);
            RegionFlow flow =
                    new RegionFlow(96, 1_000, 600L << 20, 600_000 + minute, 0, 0, 0, 0, 60);
            cluster.submitHeartbeat(
                    Region.builder(5)
                            .peers(List.of(leader))
                            .leader(leader)
                            .flow(flow)
                            .reported(true)
                            .build());
        }
        history = new HotRegionStorage(cluster, folder.resolve("hot"), now::get, disk);
    }

    @AfterEach
    void close() {
        disk.shutdownNow();
    }

    private List<HotRegionEntry> found(long from, long until) {
        return history.find(from, until, line -> true).join();
    }

    private void pass(long millis) {
        now.addAndGet(millis);
        history.tick();
    }

    @Test
    void hotRegionsAreRecordedEveryTenMinutes() {
        pass(599_000);
        assertEquals(List.of(), found(0, Long.MAX_VALUE), "not yet");
        pass(1_000);
        Map<?, ?> line = HotRegionJson.toJson(found(0, Long.MAX_VALUE).get(0));
        assertEquals(START + 600_000, line.get("update_time"));
        assertEquals(5L, line.get("region_id"));
        assertEquals(11L, line.get("peer_id"));
        assertEquals("write", line.get("hot_region_type"));
        assertEquals(true, line.get("is_leader"));
        pass(600_000);
        assertEquals(2, found(0, Long.MAX_VALUE).size());
        assertEquals(1, found(START + 600_001, START + 1_200_000).size());
        assertEquals(List.of(), history.find(0, Long.MAX_VALUE, any -> false).join());
    }

    @Test
    void oldFilesAreDeletedAndPartialLinesAreSkipped() throws IOException {
        pass(600_000);
        assertEquals(1, found(0, Long.MAX_VALUE).size());
        Path first;
        try (Stream<Path> files = Files.list(folder.resolve("hot"))) {
            first = files.findFirst().orElseThrow();
        }
        Files.writeString(first, "{\"update_time\":17", StandardOpenOption.APPEND);
        assertEquals(1, found(0, Long.MAX_VALUE).size());
        pass(7 * DAY);
        assertEquals(2, found(0, Long.MAX_VALUE).size(), "seven days are kept");
        assertTrue(Files.exists(first));
        pass(DAY);
        assertEquals(2, found(0, Long.MAX_VALUE).size());
        assertTrue(Files.notExists(first));
    }
}
