package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreStats;

/** Plays a night with sick stores and a dead PD leader, whose data directory is then destroyed. */
@Tag("long")
class IncidentHistoryTest {
    private static final long CAPACITY = 1L << 40;

    /** The times that pdctl prints are cut to seconds. */
    private static final Duration PRECISION = Duration.ofSeconds(1);

    @TempDir private Path directory;
    @AutoClose private ProcessCluster cluster;

    private final Map<Long, Long> slowScores = new HashMap<>();
    private final Set<Long> full = new HashSet<>();
    private final Set<Long> stopped = new HashSet<>();

    /** The first and last moment at which each step can have happened, by a part of its text. */
    private final Map<String, List<Instant>> steps = new LinkedHashMap<>();

    @Test
    void everyStepOutlivesTheLeaderThatRecordedIt() throws Exception {
        Pdctl.assumePackaged();
        cluster =
                new ProcessCluster(
                        ClusterSpec.of(3, directory)
                                .jvmFlags(name -> List.of("-Xms64m", "-Xmx192m"))
                                .flags("--enable-local-tso=true", "--zone=dc"));
        cluster.start();
        // Schedulers run only once the regions have reported.
        RegionHeartbeatRequest.Builder report = RegionHeartbeatRequest.newBuilder();
        report.setLeader(ScriptedStores.peer(100, 1));
        report.getRegionBuilder().setId(100).addPeers(report.getLeader());
        report.getRegionBuilder().getRegionEpochBuilder().setVersion(1).setConfVer(1);
        new ScriptedStores(cluster, 5).reportRegions(List.of(report.build()), 1);
        String leader = cluster.awaitLeader();
        Await.until("an allocator", () -> cluster.endpoints().allocatorUrl("dc").isPresent());
        pdctl("tso", "allocators", "transfer", "dc", leader);
        Await.until(
                "the allocator on " + leader,
                () ->
                        pdctl("explain", "leader")
                                .contains(leader + " is now the TSO allocator of dc"));

        heartbeats();
        Instant lastHeartbeat = Instant.now();
        stopped.add(5L);
        step(() -> slowScores.put(2L, 100L), "store 2 is slow", "store 2 is evicted");
        step(() -> full.add(4L), "store 4 is low on space", "store 4 is full");
        await(lastHeartbeat.plusSeconds(19), "store 5 is Disconnected");
        step(() -> slowScores.clear(), "store 2 is no longer slow");
        String follower = leader.equals("pd1") ? "pd2" : "pd1";
        Await.until(
                "the copy of the last event",
                () ->
                        new PlainClient(cluster)
                                .send(
                                        follower,
                                        "GET",
                                        "/pd/api/v1/history/events?replicated=true",
                                        "")
                                .contains("no longer slow"));

        Instant killed = Instant.now();
        cluster.node(leader).kill();
        delete(directory.resolve(leader));
        cluster.awaitLeader();
        await(killed, "is now the PD leader (" + leader + " crashed");
        await(killed, "allocator of dc (" + leader + " stopped or lost its lease");
        step(() -> full.clear(), "store 4 is no longer full", "store 4 is no longer low on space");
        step(() -> stopped.clear(), "store 5 is Up again");

        String timeline = pdctl("events", "--since", "1h");
        steps.forEach((text, bounds) -> {
            Instant time = time(timeline, text);
            assertTrue(time.isAfter(bounds.get(0).minus(PRECISION)), text + "\n" + timeline);
            assertTrue(!time.isAfter(bounds.get(1)), text + "\n" + timeline);
        });
        line(timeline, "member " + leader + " started");
        assertTrue(!timeline.contains("no longer evicted"), timeline);
        assertDuration(timeline, "store 5 is Up again", lastHeartbeat);
        assertDuration(timeline, "store 4 is no longer full", time(timeline, "store 4 is full"));
        String explanation = pdctl("explain", "leader");
        assertTrue(explanation.contains(leader + " stopped or lost its lease"), explanation);
    }

    private void step(Runnable change, String... texts) {
        Instant before = Instant.now();
        change.run();
        Stream.of(texts).forEach(text -> await(before, text));
    }

    private void await(Instant before, String text) {
        Await.until(
                text,
                () -> {
                    heartbeats();
                    return pdctl("events", "--since", "1h").contains(text);
                });
        steps.put(text, List.of(before, Instant.now()));
    }

    private void heartbeats() {
        String url = cluster.leaderUrl();
        RequestHeader.Builder header =
                RequestHeader.newBuilder().setClusterId(cluster.endpoints().clusterId());
        for (long id = 1; id <= 5; id++) {
            StoreStats.Builder stats =
                    StoreStats.newBuilder()
                            .setStoreId(id)
                            .setCapacity(CAPACITY)
                            .setAvailable(full.contains(id) ? 0 : CAPACITY / 2)
                            .setSlowScore(slowScores.getOrDefault(id, 1L));
            if (!stopped.contains(id)) {
                PDGrpc.newBlockingStub(cluster.endpoints().channel(url))
                        .storeHeartbeat(
                                StoreHeartbeatRequest.newBuilder()
                                        .setHeader(header)
                                        .setStats(stats)
                                        .build());
            }
        }
    }

    private String pdctl(String... words) {
        List<String> all = new ArrayList<>(List.of("-u", String.join(",", cluster.clientUrls())));
        all.addAll(List.of(words));
        Pdctl.Output output = Pdctl.inProcess(Map.of(), all);
        assertEquals(0, output.exitCode(), output.err());
        return output.out();
    }

    /** Returns the only line with this text. */
    private static String line(String timeline, String text) {
        List<String> lines = timeline.lines().filter(line -> line.contains(text)).toList();
        assertEquals(1, lines.size(), text + "\n" + timeline);
        return lines.get(0);
    }

    private static Instant time(String timeline, String text) {
        return Instant.parse(line(timeline, text).split(" ", 2)[0]);
    }

    private static void assertDuration(String timeline, String text, Instant since) {
        String said = line(timeline, text).replaceAll(".* after (\\w+).*", "PT$1");
        Duration error = Duration.between(since, time(timeline, text)).minus(Duration.parse(said));
        assertTrue(error.abs().compareTo(PRECISION.multipliedBy(2)) <= 0, text + "\n" + timeline);
    }

    private static void delete(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
