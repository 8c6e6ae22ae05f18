package org.pdtoolkit.cluster.region;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.RecordField;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.FileHistory;
import org.pdtoolkit.cluster.history.HistoryStream;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.cluster.support.ManualClock;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.storage.encryption.RecordCipher;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;

class HotRegionStorageTest {
    private static final long DAY = 86_400_000L;
    private static final long START = ManualClock.START;

    /** A line in the format of releases 0.2.0 and 0.3.0. */
    private static final String RELEASED_LINE =
            """
            {"update_time":1699999000000,"region_id":2,"peer_id":3,"store_id":1,"is_leader":true,\
            "is_learner":false,"hot_region_type":"write","hot_degree":4,"flow_bytes":262144.5,\
            "flow_cpu":0.5,"key_rate":256.5,"query_rate":1.5,"start_key":"","end_key":"7480"}\
            """;

    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ConfigRecords(), new StoreRecords());
    private final MemoryKv kv = new MemoryKv();
    private final ManualClock clock = new ManualClock();

    @TempDir Path folder;
    private FileHistory files;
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
        kv.with(MemoryKv.ROOT + KeyPath.CLUSTER, "bootstrapped");
        FileHistory.Limits limits = new FileHistory.Limits(64 << 20, DAY);
        files = new FileHistory(folder, RecordCipher.NONE, limits, () -> 7, clock);
        history = new HotRegionStorage(cluster, kv, files, folder, clock, Runnable::run);
    }

    private List<HotRegionEntry> found(long from, long until) {
        return history.find(from, until, line -> true).entries();
    }

    private int count() {
        return found(0, Long.MAX_VALUE).size();
    }

    private void pass(long millis) {
        clock.pass(millis);
        history.tick();
    }

    /** Changes the replica only, as on a follower, and stops further samples. */
    private void keepDays(int days) {
        cluster.with(
                KeyPath.CONFIG, Bytes.utf8("{\"schedule\":{\"hot-regions-reserved-days\":0}}"));
        kv.with(
                MemoryKv.ROOT + KeyPath.CONFIG,
                "{\"schedule\":{\"hot-regions-reserved-days\":" + days + "}}");
    }

    @Test
    void hotRegionsAreRecordedEveryTenMinutes() {
        pass(599_000);
        assertEquals(List.of(), found(0, Long.MAX_VALUE), "not yet");
        pass(1_000);
        Map<?, ?> line = RecordField.valuesOf(HotRegionJson.toRow(found(0, Long.MAX_VALUE).get(0)));
        assertEquals(START + 600_000, line.get("update_time"));
        assertEquals(5L, line.get("region_id"));
        assertEquals(11L, line.get("peer_id"));
        assertEquals("write", line.get("hot_region_type"));
        assertEquals(true, line.get("is_leader"));
        pass(600_000);
        assertEquals(2, found(0, Long.MAX_VALUE).size());
        assertEquals(1, found(START + 600_001, START + 1_200_000).size());
        assertEquals(List.of(), history.find(0, Long.MAX_VALUE, any -> false).entries());
    }

    @Test
    void samplesAndOldFilesFollowTheReplicatedRetention() throws IOException {
        Path old = writeReleasedFile(RELEASED_LINE.getBytes(StandardCharsets.UTF_8));
        pass(600_000);
        assertEquals(2, count());
        keepDays(30);
        pass(29 * DAY);
        assertEquals(2, count());
        keepDays(0);
        pass(9 * DAY);
        assertEquals(2, count(), "0 stops recording and expiry, as in PD");
        keepDays(30);
        pass(1);
        assertEquals(0, count());
        assertTrue(Files.notExists(old));
    }

    @Test
    void releasedFilesAreReadUnchangedDespiteDamagedLines() throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.write(new byte[] {(byte) 0xff, 0, '\n'});
        content.write((RELEASED_LINE + "\n{\"update_time\":17").getBytes(StandardCharsets.UTF_8));
        Path old = writeReleasedFile(content.toByteArray());
        Files.createFile(old.resolveSibling("notes.jsonl"));
        pass(600_000);
        List<HotRegionEntry> all = found(0, Long.MAX_VALUE);
        assertEquals(2, all.size());
        assertEquals(RELEASED_LINE, ApiJson.write(HotRegionJson.toRow(all.get(0))));
        assertEquals(all.subList(1, 2), found(START, Long.MAX_VALUE));
        assertArrayEquals(content.toByteArray(), Files.readAllBytes(old));
    }

    private Path writeReleasedFile(byte[] content) throws IOException {
        Path directory = Files.createDirectory(folder.resolve("hot-regions"));
        return Files.write(directory.resolve("2023-11-14.jsonl"), content);
    }

    @Test
    void pagesHoldWholeSamplesInTimeOrder() {
        List<HotRegionEntry> expected = new ArrayList<>();
        for (long time : List.of(START + 2, START, START + 1)) {
            List<HotRegionEntry> sample = new ArrayList<>();
            for (int id = 0; id < HotRegionStorage.PAGE_ENTRIES * 0.4; id++) {
                Loads rates = new Loads(1.5, 2, 3, 4);
                sample.add(
                        new HotRegionEntry(
                                time, id, -1, 3, true, false, "read", -2, rates, "", "7A"));
            }
            HotRegionCodec.encode(
                    sample, record -> files.append(HistoryStream.HOT_REGIONS, time, record));
            expected.addAll(sample);
        }
        expected.sort(Comparator.comparingLong(HotRegionEntry::updateTime));
        HotRegionStorage.Page first = history.find(0, Long.MAX_VALUE, any -> true);
        HotRegionStorage.Page last =
                history.find(first.next().orElseThrow(), Long.MAX_VALUE, any -> true);
        assertTrue(last.next().isEmpty());
        assertEquals(
                expected,
                Stream.concat(first.entries().stream(), last.entries().stream()).toList());
    }
}
