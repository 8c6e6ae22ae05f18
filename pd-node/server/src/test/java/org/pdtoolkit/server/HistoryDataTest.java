package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.server.ReleasedState.at;
import static org.pdtoolkit.server.ReleasedState.list;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.tools.storage.Tool;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;

/** Follows a real node's event history through the procedures that change its data directory. */
@Tag("slow")
class HistoryDataTest {
    private static final Path RELEASE = Path.of("src/test/testdata/released/0.3.0");
    private static final String EVENTS = "/pd/api/v1/history/events?kind=member";
    private static final String HOT_PEER =
            """
            {"update_time":%s,"region_id":%s,"peer_id":3,"store_id":1,"is_leader":true,\
            "is_learner":false,"hot_region_type":"write","hot_degree":4,"flow_bytes":262144.5,\
            "flow_cpu":0.5,"key_rate":256.5,"query_rate":1.5,"start_key":"","end_key":"7480"}\
            """;

    @TempDir private Path folder;

    /** Returns the times at which the node has started, as far as its history has them. */
    static List<Object> starts(EmbeddedCluster node) {
        return list(node.get(EVENTS), "events").stream()
                .filter(event -> at(event, "text").equals("member pd1 started"))
                .map(event -> at(event, "time"))
                .toList();
    }

    /** Returns the starts, once the node has opened its history. */
    private static List<Object> awaitStarts(EmbeddedCluster node) {
        Await.until("a recorded start", () -> !starts(node).isEmpty());
        return starts(node);
    }

    @Test
    void theHistorySurvivesAConversionAForcedClusterAndARestore() throws Exception {
        Path data = folder.resolve("data");
        Tool.runOk("import", RELEASE.resolve("export.bin"), "--data-dir", data, "--to", "file");
        List<Object> hotPeers = writeReleasedHotRegions(data);
        List<Object> first;
        try (EmbeddedCluster node = EmbeddedCluster.single(data)) {
            first = awaitStarts(node);
            assertEquals(1, first.size());
        }

        Path converted = folder.resolve("converted");
        Tool.runOk("convert", data, "--to", "h2", "--output", converted);
        try (EmbeddedCluster node =
                EmbeddedCluster.single(converted, "--storage=h2", "--force-new-cluster")) {
            assertEquals(2, awaitStarts(node).size());
            assertTrue(starts(node).containsAll(first));
            assertTrue(hotPeers.equals(hotHistory(node)), "the hot peers of 0.3.0 differ");
        }

        Path restored = restore();
        Files.move(converted.resolve("history"), restored.resolve("history"));
        try (EmbeddedCluster node = EmbeddedCluster.single(restored)) {
            assertEquals(3, awaitStarts(node).size());
            assertTrue(starts(node).containsAll(first));
            assertEquals(List.of(), list(node.get(EVENTS), "gaps"));
        }
    }

    @Test
    void replicatedEventsOutliveTheFilesAndAreReturnedOnlyOnRequest() throws IOException {
        Path data = folder.resolve("data");
        List<Object> first;
        try (EmbeddedCluster node = EmbeddedCluster.single(data)) {
            first = awaitStarts(node);
            Await.until("the replicated start", () -> isReplicated(node, first.get(0)));
        }
        Files.move(data.resolve("history"), folder.resolve("lost"));
        try (EmbeddedCluster node = EmbeddedCluster.single(data)) {
            assertEquals(1, awaitStarts(node).size());
            List<?> events = list(node.get(EVENTS + "&replicated=true"), "events");
            assertEquals(first.get(0), at(events.get(0), "time"));
            assertEquals(
                    2,
                    events.stream()
                            .filter(e -> at(e, "text").equals("member pd1 started"))
                            .count());
        }
    }

    /** The copy is written in the background, and the endpoint also lists those that wait. */
    private static boolean isReplicated(EmbeddedCluster node, Object time) {
        RangeRequest all =
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("/pd/"))
                        .setRangeEnd(ByteString.copyFromUtf8("/pd0"))
                        .build();
        return node.rpc(channel -> KVGrpc.newBlockingStub(channel).range(all)).getKvsList().stream()
                .anyMatch(pair -> pair.getKey().toStringUtf8().contains(time + "-"));
    }

    /** Writes more hot peers than fit on one page, so that the response is streamed. */
    private static List<Object> writeReleasedHotRegions(Path data) throws IOException {
        LocalDate day = LocalDate.now(ZoneOffset.UTC).minusDays(1);
        long midnight = day.atStartOfDay(ZoneOffset.UTC).toInstant().toEpochMilli();
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < 12_000; i++) {
            lines.add(HOT_PEER.formatted(midnight + i / 4_000, i));
        }
        Path directory = Files.createDirectory(data.resolve("hot-regions"));
        Files.write(directory.resolve(day + ".jsonl"), lines);
        return lines.stream().map(line -> JsonTree.parse(Bytes.utf8(line))).toList();
    }

    private static List<?> hotHistory(EmbeddedCluster node)
            throws IOException, InterruptedException {
        String query =
                "{\"end_time\":%s,\"is_leaders\":[true],\"is_learners\":[false]}"
                        .formatted(Long.MAX_VALUE);
        HttpResponse<String> response =
                TestHttp.plain()
                        .send(
                                "GET",
                                node.clientUrl("pd1") + "/pd/api/v1/hotspot/regions/history",
                                query,
                                "PD-Allow-follower-handle",
                                "true");
        assertEquals(200, response.statusCode(), response.body());
        return list(JsonTree.parse(Bytes.utf8(response.body())), "history_hot_region");
    }

    private Path restore() {
        Path data = folder.resolve("restored");
        String url = "http://127.0.0.1:27001";
        Tool.Result result =
                Tool.snapshot(
                        "restore",
                        RELEASE.resolve("snapshot.db"),
                        "--name=pd1",
                        "--data-dir=" + data,
                        "--initial-cluster=pd1=" + url,
                        "--advertise-peer-urls=" + url);
        assertEquals(0, result.code(), result.err());
        return data;
    }
}
