package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.server.ApiClient.Response;
import org.pdtoolkit.wire.Version;

/** Sends the requests behind TiDB's {@code cluster_*} tables to a real node. */
@Timeout(300)
class ClusterTablesTest {
    private static final String SERVER_INFO = "diagnosticspb.Diagnostics/server_info";

    @TempDir private Path directory;

    @Test
    void reportsTheAnnouncedVersionAndDescribesTheHost() throws IOException {
        try (GuardedNode node = new GuardedNode(directory, "--announced-version=v8.5.77")) {
            for (String path : List.of("version", "status", "members")) {
                GuardedNode.await(() -> get(node, path).contains("version\""));
                assertAnnounced(get(node, path));
            }
            assertAnnounced(RawHttp.get(node.address(), "/metrics").body());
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

            assertEquals(
                    new Response(
                            false,
                            "FAILED_PRECONDITION this member logs to standard error; set log-file"
                                    + " to make its log searchable"),
                    node.call("diagnosticspb.Diagnostics/search_log", ""));
        }
    }

    private static String get(GuardedNode node, String path) {
        return node.call("GET /pd/api/v1/" + path, "").text();
    }

    private static void assertAnnounced(String text) {
        assertTrue(text.contains("v8.5.77"), text);
        assertFalse(text.contains(Version.PD_DEFAULT), text);
    }
}
