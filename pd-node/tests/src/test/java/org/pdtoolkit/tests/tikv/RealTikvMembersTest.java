package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/**
 * Replaces all members under real TiKV stores that run bank transfers, and kills the last old one.
 * The environment variable {@code TIKV_SERVER} is the absolute path of tikv-server. Logs and data
 * stay in {@code target/real-tikv-members-*}.
 */
@Tag("long")
@Tag("real")
class RealTikvMembersTest {
    private static final int STORES = 3;

    /** Far below the ten minutes after which TiKV reads the member list by itself. */
    private static final Duration REPORT_LIMIT = Duration.ofMinutes(1);

    /** "e000000" in TiKV's memcomparable encoding, which lies after the accounts. */
    private static final String SPLIT_KEY = "6530303030303000FE";

    private final List<NodeProcess> added = new ArrayList<>();
    private final List<TikvProcess> stores = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();

    private Path directory;
    private ProcessCluster cluster;
    private PdEndpoints members;
    private PdApi pd;
    private BankLoad load;

    @AfterEach
    void stop() {
        stores.forEach(TikvProcess::close);

        if (members != null) {
            cluster.close();
            members.close();
        }
        if (load != null) {
            load.close();
        }
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void theStoresKeepReportingAndASplitFinishes() throws IOException {
        String binary = System.getenv().getOrDefault("TIKV_SERVER", "");
        assumeFalse(binary.isEmpty(), "set TIKV_SERVER to the path of tikv-server");
        start(binary);
        NodeProcess last = cluster.node(cluster.awaitLeader());
        for (NodeProcess follower : cluster.nodes()) {
            if (follower != last) {
                join();
                pd.call("DELETE", "/members/name/" + follower.name(), "");
                follower.await(Await.SECONDS);
                awaitCommits();
            }
        }
        join();
        awaitCommits();
        log("before the kill: " + load + "; failures " + load.failures());

        last.kill();
        Instant killed = Instant.now();
        Await.until("a heartbeat of each store", REPORT_LIMIT, () -> haveReportedSince(killed));
        log("all stores reported " + Duration.between(killed, Instant.now()) + " after the kill");
        pd.call("DELETE", "/members/name/" + last.name(), "");
        assertEquals(added.size(), pd.get("/members").path("members").size());

        pd.call("POST", "/regions/split", "{\"split_keys\": [\"" + SPLIT_KEY + "\"]}");
        Await.until(
                "the split",
                REPORT_LIMIT,
                () -> pd.get("/regions").findValuesAsText("start_key").contains(SPLIT_KEY));
        awaitCommits();
        long total = load.finish();
        log("at the end: " + load + "; failures " + load.failures() + "; total " + total);
    }

    private void start(String binary) throws IOException {
        directory =
                Files.createTempDirectory(Path.of("target").toAbsolutePath(), "real-tikv-members-");
        cluster = new ProcessCluster(ClusterSpec.of(List.of("file", "h2", "file"), directory));
        urls.addAll(cluster.clientUrls());
        for (int i = 0; i < cluster.nodes().size(); i++) {
            urls.add(cluster.clientUrl("new" + (i + 1)));
        }
        members = new PdEndpoints(urls);
        pd = new PdApi(members);
        cluster.start();
        cluster.awaitAll(Await.LIMIT);
        for (int i = 1; i <= STORES; i++) {
            TikvProcess store =
                    new TikvProcess(binary, directory.resolve("tikv" + i), cluster.clientUrls());
            stores.add(store);
            store.start();
        }
        Await.until(
                "three replicas",
                () -> {
                    stores.forEach(TikvProcess::check);
                    return pd.get("/cluster/status").path("is_initialized").asBoolean();
                });
        load = new BankLoad(cluster.clientUrls());
        load.start();
        awaitCommits();
    }

    /** Adds a member at a new address, and waits until it is ready. */
    private void join() {
        String name = "new" + (added.size() + 1);
        NodeProcess node = cluster.start(name, "--join=" + members.awaitServingLeader());
        added.add(node);
        node.awaitWhileAlive(
                name + " as a possible leader",
                () -> {
                    for (JsonNode candidate : pd.get("/admin/raft").at("/succession/candidates")) {
                        if (candidate.path("name").asText().equals(name)) {
                            return candidate.path("obstacle").asText().isEmpty();
                        }
                    }
                    return false;
                });
        log(name + " is ready");
    }

    private void awaitCommits() {
        int wanted = load.commits() + 50;
        Await.until(
                "further commits",
                () -> {
                    load.check();
                    stores.forEach(TikvProcess::check);
                    return load.commits() >= wanted;
                });
    }

    private boolean haveReportedSince(Instant time) {
        List<String> heartbeats = pd.get("/stores").findValuesAsText("last_heartbeat_ts");
        assertTrue(heartbeats.size() <= STORES, heartbeats.toString());
        return heartbeats.stream()
                        .filter(text -> OffsetDateTime.parse(text).toInstant().isAfter(time))
                        .count()
                == STORES;
    }

    private static void log(String line) {
        System.out.println(Instant.now() + " " + line);
    }
}
