package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;

/** Runs a member through its launcher on a host that has limits, and changes under the member. */
@Tag("long")
class ChangingHostTest {
    private static final String PUT = "{\"key\":\"aw==\",\"value\":\"%s\"}";

    @TempDir Path directory;

    @Test
    void aMemberOutlastsAnUpgradeLeakedConnectionsAndAPause() throws Exception {
        Path lib = Files.createDirectories(directory.resolve("dist/lib"));
        try (Stream<Path> jars = Files.list(Path.of("../server/target/dist/lib"))) {
            for (Path jar : jars.toList()) {
                Files.copy(jar, lib.resolve(jar.getFileName()));
            }
        }
        Path config = Files.writeString(directory.resolve("pd.toml"), "");
        // The machine's own name is not in this file.
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
        String limited = "ulimit -n 600 && exec ../../scripts/pd-node \"$@\"";
        ClusterSpec spec = ClusterSpec.of(0, directory).program("bash", "-c", limited, "pd-node");
        int port = spec.clientPort("pd1");
        String url = spec.clientUrl("pd1");
        try (ProcessCluster cluster = new ProcessCluster(spec)) {
            NodeProcess node = cluster.add("pd1", "--config=" + config);
            node.with(
                    Map.of(
                            "PD_NODE_DIST",
                            lib.getParent().toString(),
                            "JAVA_HOME",
                            System.getProperty("java.home"),
                            "PD_NODE_JAVA_OPTS",
                            "-Xmx900m -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + hosts));
            node.start();
            TestHttp http = TestHttp.plain();
            node.awaitWhileAlive(
                    "a leader",
                    () -> http.outcome("GET", url + "/pd/api/v1/leader", "").contains("pd1"));
            assertFalse(node.output().contains("UnknownHostException"), node::output);
            node.awaitOutput("the limit of 600 open files allows only 141 client connections");

            try (Stream<Path> jars = Files.list(lib)) {
                for (Path jar : jars.toList()) {
                    Files.delete(jar);
                }
            }
            assertOk(http.outcome("POST", url + "/pd/api/v1/admin/reload", ""));
            assertOk(http.outcome("POST", url + "/v3/kv/put", PUT.formatted("")));
            assertTrue(http.outcome("GET", url + "/pd/api/v1/health", "").contains("pd1"));

            writeWhileConnectionsLeak(http, url, port);
            node.awaitOutput("refusing client connections");

            NodeProcess.pauseAll(List.of(node), 1_500);
            node.awaitWhileAlive(
                    "the event",
                    () ->
                            http.outcome("GET", url + "/pd/api/v1/history/events", "")
                                    .contains("its process was paused"));
        }
    }

    /** Writes over the open connection until the storage has needed new files. */
    private static void writeWhileConnectionsLeak(TestHttp http, String url, int port)
            throws IOException {
        List<Socket> leaked = new ArrayList<>();
        try {
            for (int i = 0; i < 650; i++) {
                leaked.add(new Socket("127.0.0.1", port));
            }
            for (int i = 0; i < 40; i++) {
                assertOk(
                        http.outcome(
                                "POST", url + "/v3/kv/put", PUT.formatted("AAAA".repeat(333_000))));
            }
        } finally {
            for (Socket socket : leaked) {
                socket.close();
            }
        }
    }

    private static void assertOk(String outcome) {
        assertTrue(outcome.startsWith("200 "), outcome);
    }
}
