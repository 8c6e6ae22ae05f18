package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.Version;

/** Sends the requests behind TiDB's {@code cluster_*} tables to a real node. */
class ClusterTablesTest {
    private static final String SERVER_INFO = "diagnosticspb.Diagnostics/server_info";

    @TempDir private Path directory;

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux: /proc")
    void reportsTheAnnouncedVersionAndDescribesTheHost() throws IOException {
        try (EmbeddedCluster node =
                EmbeddedCluster.bootstrapped(directory, "--announced-version=v8.5.77")) {
            for (String path : List.of("version", "status", "members")) {
                Await.until("a version in " + path, () -> get(node, path).contains("version\""));
                assertAnnounced(get(node, path));
            }
            assertAnnounced(RawHttp.get(node.address("pd1"), "/metrics").body());
            assertAnnounced(
                    node.require("etcdserverpb.KV/Range", "key: '/pd/' range_end: '/pd0'").text());

            String hardware = node.require(SERVER_INFO, "tp: HardwareInfo").text();
            assertTrue(hardware.contains("127.0.0.1/8"), hardware);
            assertFalse(hardware.contains("load1"), hardware);
            String all = node.require(SERVER_INFO, "").text();
            String hostname = Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).get(0);
            for (String expected :
                    List.of("load1", "capacity", "kernel.hostname\" value: \"" + hostname + '"')) {
                assertTrue(all.contains(expected), expected);
            }

            Logging.RECENT.add(
                    "ts=2026-01-02T03:04:05.000Z level=info only in memory\n"
                            .getBytes(StandardCharsets.UTF_8));
            String log =
                    node.require("diagnosticspb.Diagnostics/search_log", "patterns: 'only in'")
                            .text();
            assertTrue(log.contains("only in memory"), log);
        }
    }

    @Test
    void dumpsItsThreadsAndShowsItsOptionsWithoutSecrets() throws IOException {
        try (EmbeddedCluster node =
                EmbeddedCluster.bootstrapped(directory, "--initial-cluster-token=SECRET")) {
            String threads = get(node, "debug/threads");
            assertTrue(threads.contains("\"consensus\" #"), threads);
            assertTrue(threads.contains("ClusterTablesTest.dumpsItsThreads"), threads);
            String options = get(node, "debug/options");
            assertTrue(options.contains("\"initial-cluster-token\": \"***\""), options);
            assertTrue(options.contains("\"discovery-fallback\": \""), options);
            assertFalse(options.contains("SECRET"), options);
        }
    }

    private static String get(EmbeddedCluster node, String path) {
        return node.call("GET /pd/api/v1/" + path, "").text();
    }

    private static void assertAnnounced(String text) {
        assertTrue(text.contains("v8.5.77"), text);
        assertFalse(text.contains(Version.PD_DEFAULT), text);
    }
}
