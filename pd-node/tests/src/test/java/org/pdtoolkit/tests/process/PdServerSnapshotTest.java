package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/**
 * Moves a cluster that pd-node created to a real pd-server and back, and checks that both servers
 * understand the translated records. {@code PD_SERVER} and {@code ETCDUTL} name the programs. The
 * cluster uses only what that pd-server's release has.
 */
@Tag("long")
@Tag("real")
class PdServerSnapshotTest {
    private static final String JOBS = "v1/scheduler-config/balance-range-scheduler/list";
    private static final String MIDDLEWARE = "v1/service-middleware/config";
    private static final String LIMIT = "{\"merge-schedule-limit\":3}";

    /** The endpoints whose responses must not change in a move. */
    private static final List<String> COMPARED =
            List.of(
                    "v1/cluster",
                    "v1/config/schedule",
                    "v1/config/replicate",
                    "v1/config/pd-server",
                    "v1/config/replication-mode",
                    "v1/config/cluster-version",
                    "v1/config/rules",
                    "v1/stores/limit",
                    "v1/scheduler-config/evict-leader-scheduler/list",
                    MIDDLEWARE);

    @TempDir Path directory;
    private final TestHttp http = TestHttp.plain();
    private String url;
    private PdRelease release;

    @Test
    void settingsSchedulersAndTasksSurviveBothMoves() throws Exception {
        String pdServer = SnapshotTools.program("PD_SERVER");
        try (SnapshotTools tools = new SnapshotTools(directory)) {
            url = tools.clientUrl;
            release = tools.releaseOf(pdServer);
            List<String> node = tools.pdCommand(NodeProcess.command(List.of()));
            tools.start(node, tools.newPath("data"));
            bootstrap();
            configure();
            Map<String, Object> expected = state();

            Path converted = tools.restoreForEtcd(save(tools), "--pd-version=" + release);
            tools.start(tools.pdCommand(List.of(pdServer)), converted);
            assertMoved(expected, true);

            tools.start(node, tools.restoreForNode(save(tools)));
            assertMoved(expected, false);
        }
    }

    private Path save(SnapshotTools tools) throws IOException {
        try (EtcdSession session = EtcdSession.anonymous(url)) {
            return tools.save(session);
        }
    }

    private void bootstrap() {
        awaitOk("v1/leader");
        try (PdEndpoints endpoints = new PdEndpoints(List.of(url))) {
            Await.until("a leader", () -> endpoints.leaderUrl().isPresent());
            BootstrapRequest.Builder request =
                    BootstrapRequest.newBuilder()
                            .setStore(
                                    Store.newBuilder()
                                            .setId(1)
                                            .setAddress("127.0.0.1:1")
                                            .setVersion("8.5.0"))
                            .setRegion(
                                    Region.newBuilder()
                                            .setId(2)
                                            .addPeers(Peer.newBuilder().setId(3).setStoreId(1)));
            request.getRegionBuilder().getRegionEpochBuilder().setConfVer(1).setVersion(1);
            request.getHeaderBuilder().setClusterId(endpoints.clusterId());
            PDGrpc.PDBlockingStub pd = PDGrpc.newBlockingStub(endpoints.channel(url));
            assertEquals("", pd.bootstrap(request.build()).getHeader().getError().getMessage());
        }
        awaitOk("v1/schedulers");
    }

    private void configure() {
        post("v1/config", "{\"leader-schedule-limit\":9,\"location-labels\":\"zone\"}");
        post("v1/config?ttlSecond=3000", "{\"schedule.merge-schedule-limit\":0}");
        post("v1/schedulers", "{\"name\":\"evict-leader-scheduler\",\"store_id\":1}");
        post(MIDDLEWARE, "{\"enable-audit\":\"false\"}");
        removeScheduler("balance-region");
        if (!release.hasScheduler("evict-stopping-store")) {
            removeScheduler("evict-stopping-store");
        }
        if (hasJobs()) {
            addJobs();
        }
        if (hasMaintenanceTasks()) {
            assertEquals(200, send("PUT", "v2/maintenance/tikv/7", "upgrade").statusCode());
        }
    }

    private boolean hasJobs() {
        return release.hasScheduler("balance-range");
    }

    private boolean hasMaintenanceTasks() {
        return release.equals(PdRelease.MASTER);
    }

    private void removeScheduler(String type) {
        assertEquals(200, send("DELETE", "v1/schedulers/" + type + "-scheduler", "").statusCode());
    }

    private void addJobs() {
        String job =
                "{\"name\":\"balance-range-scheduler\",\"rule\":\"leader-scatter\","
                        + "\"engine\":\"tikv\","
                        + "\"alias\":\"%s\",\"start-key\":\"a\",\"end-key\":\"b\"}";
        post("v1/schedulers", job.formatted("first"));
        post("v1/schedulers", job.formatted("second"));
    }

    private void assertMoved(Map<String, Object> expected, boolean onPdServer) {
        // pd-server starts its schedulers only once the stores have reported enough regions.
        Await.until(
                "the schedulers",
                () -> isOk("v1/schedulers") && schedulers().equals(expected.get("schedulers")));
        // pd-node loads these settings every few seconds.
        Await.until(MIDDLEWARE, () -> get(MIDDLEWARE).equals(expected.get(MIDDLEWARE)));
        Map<String, Object> found = state();
        assertAll(
                expected.keySet().stream()
                        .map(name ->
                                () ->
                                        assertKept(
                                                name,
                                                expected.get(name),
                                                found.get(name),
                                                onPdServer)));
        String refusal = send("POST", "v1/config", LIMIT).body();
        assertTrue(refusal.contains("need to clean up TTL first"), refusal);
    }

    /** A release lacks the settings of later versions, and has some that were removed. */
    private void assertKept(String name, Object expected, Object found, boolean onPdServer) {
        if (onPdServer
                && !release.equals(PdRelease.MASTER)
                && name.startsWith("v1/config/")
                && expected instanceof Map<?, ?> before
                && found instanceof Map<?, ?> after) {
            Map<?, ?> shared = new TreeMap<>(before);
            shared.keySet().retainAll(after.keySet());
            assertFalse(shared.isEmpty(), name);
            shared.forEach((key, value) -> assertEquals(value, after.get(key), name + " " + key));
        } else {
            assertEquals(expected, found, name);
        }
    }

    private List<?> schedulers() {
        return ((List<?>) get("v1/schedulers")).stream().sorted().toList();
    }

    private Map<String, Object> state() {
        Map<String, Object> state = new TreeMap<>();
        COMPARED.forEach(path -> state.put(path, get(path)));
        // A conversion drops the entry of a scheduler that the release lacks.
        ((List<?>) ((Map<?, ?>) state.get("v1/config/schedule")).get("schedulers-v2"))
                .removeIf(entry -> !release.hasScheduler((String) ((Map<?, ?>) entry).get("type")));
        state.put("schedulers", schedulers());
        if (hasJobs()) {
            state.put("jobs", jobs());
        }
        if (hasMaintenanceTasks()) {
            state.put("task", get("v2/maintenance"));
        }
        return state;
    }

    private List<?> jobs() {
        List<?> jobs = (List<?>) get(JOBS);
        assertEquals(2, jobs.size());
        // The status and times of a job change while it runs.
        jobs.forEach(
                job -> ((Map<?, ?>) job).keySet().removeAll(List.of("status", "start", "finish")));
        return jobs;
    }

    private void awaitOk(String path) {
        Await.until(path, () -> isOk(path));
    }

    private boolean isOk(String path) {
        try {
            return send("GET", path, "").statusCode() == 200;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    private Object get(String path) {
        HttpResponse<String> response = send("GET", path, "");
        assertEquals(200, response.statusCode(), path + ": " + response.body());
        return JsonTree.parse(Bytes.utf8(response.body()));
    }

    private void post(String path, String body) {
        HttpResponse<String> response = send("POST", path, body);
        assertEquals(200, response.statusCode(), path + ": " + response.body());
    }

    private HttpResponse<String> send(String method, String path, String body) {
        return http.send(method, url + "/pd/api/" + path, body);
    }
}
