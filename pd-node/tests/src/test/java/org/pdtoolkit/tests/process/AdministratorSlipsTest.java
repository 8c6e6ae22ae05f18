package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;

/** Checks what clients, doctor and recover see after a slip that could split the cluster. */
@Tag("long")
class AdministratorSlipsTest {
    private static final String KEY = "{\"key\":\"YQ==\"}";
    private static final String API = "/pd/api/v1";

    @TempDir private Path directory;
    private final TestHttp http = TestHttp.plain();
    @AutoClose private ProcessCluster cluster;

    @BeforeEach
    void start() {
        cluster = new ProcessCluster(ClusterSpec.of(3, directory));
        cluster.start();
        cluster.awaitLeader();
        cluster.awaitAll(Await.LIMIT);
    }

    @Test
    void anEmptyMemberRefusesItsClientsBesideTheRealCluster() throws Exception {
        LoadingLeaderProcessTest.bootstrap(cluster.endpoints());
        put("pd2");
        cluster.nodes().forEach(NodeProcess::kill);

        String url = cluster.clientUrl("pd1");
        try (NodeProcess empty =
                cluster.add(
                        "empty",
                        "--name=pd1",
                        "--client-urls=" + url,
                        "--peer-urls=" + cluster.peerUrl("pd1"))) {
            empty.start();
            awaitOk("GET", url + API + "/leader", "");
            cluster.node("pd2").start();
            cluster.node("pd3").start();
            empty.awaitOutput("refusing clients");

            HttpResponse<String> read = range("pd1");
            assertEquals(503, read.statusCode());
            assertTrue(read.body().contains("stop the old members"), read.body());
            for (String path :
                    List.of(
                            API + "/members",
                            API + "/config",
                            "/health",
                            "/readyz",
                            "/pd/api/v2/ready")) {
                assertNotEquals(200, http.get(url + path).statusCode(), path);
            }
            Await.value("recover's steps", () -> pdctl("recover"), out -> out.contains("Stop pd1"));
            String doctor = Pdctl.inProcess(Map.of("PD_ADDR", url), "doctor -o table").out();
            assertTrue(doctor.contains("pd1 refuses clients"), doctor);

            String save = "snapshot save --allow-stale " + directory.resolve("snapshot");
            Pdctl.Output saved = Pdctl.inProcess(Map.of("PD_ADDR", url), save);
            assertEquals(0, saved.exitCode(), saved.err());

            cluster.node("pd2").kill();
            cluster.node("pd3").kill();
            awaitOk("GET", url + API + "/leader", "");
        }
    }

    @Test
    void theIntactMemberKeepsItsDataAndIsNotBlamed() throws IOException {
        cluster.node("pd3").kill();
        cluster.node("pd1").kill();
        Path older = directory.resolve("older");
        copy(cluster.dataDir("pd1"), older);
        cluster.node("pd1").start();
        put("pd2");
        assertTrue(range("pd2").body().contains("kvs"));
        cluster.node("pd1").kill();
        cluster.node("pd2").kill();
        Files.move(cluster.dataDir("pd1"), directory.resolve("newer"));
        Files.move(older, cluster.dataDir("pd1"));
        cluster.node("pd1").start();
        cluster.node("pd3").start();
        awaitOk("POST", cluster.clientUrl("pd3") + "/v3/kv/range", KEY);
        assertFalse(range("pd3").body().contains("kvs"));

        NodeProcess intact = cluster.node("pd2");
        intact.start();
        assertEquals(1, intact.await(Await.SECONDS));
        assertTrue(intact.output().contains("This member's data is unchanged"), intact.output());
        assertTrue(Files.exists(cluster.dataDir("pd2").resolve("lost-data")));
        String doctor = pdctl("doctor");
        assertTrue(doctor.contains("the peer is intact"), doctor);
        assertFalse(doctor.contains("CORRUPT"), doctor);
        put("pd1");
    }

    private String pdctl(String command) {
        Map<String, String> all = Map.of("PD_ADDR", String.join(",", cluster.clientUrls()));
        return Pdctl.inProcess(all, command + " -o table").out().replaceAll("\\s+", " ");
    }

    private void put(String name) {
        awaitOk("POST", cluster.clientUrl(name) + "/v3/kv/put", KEY);
    }

    private HttpResponse<String> range(String name) {
        return http.send("POST", cluster.clientUrl(name) + "/v3/kv/range", KEY);
    }

    private void awaitOk(String method, String url, String body) {
        Await.value(url, () -> http.outcome(method, url, body), reply -> reply.startsWith("200"));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
