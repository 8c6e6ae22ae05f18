package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends a real node the requests that only the clients of PD's releases make. */
class ReleasedClientsTest {
    @Test
    void servesWhatMasterHasDropped(@TempDir Path directory) {
        try (EmbeddedCluster node = EmbeddedCluster.bootstrapped(directory)) {
            node.require(
                    "POST /pd/api/v1/schedulers",
                    "{\"name\":\"scatter-range\",\"range_name\":\"t\","
                            + "\"start_key\":\"a\",\"end_key\":\"b\"}");
            node.require("POST /pd/api/v1/schedulers/scatter-range-t", "{\"delay\":1}");
            assertShows(node, "scheduler-config/scatter-range-t/list", "\"start-key\": \"a\"");
            node.require("DELETE /pd/api/v1/schedulers/scatter-range-t", "");

            node.require("POST /pd/api/v1/stores/limit/scene?type=remove-peer", "{\"idle\":7}");
            assertShows(node, "stores/limit/scene?type=remove-peer", "\"Idle\": 7");
            assertShows(node, "stores/limit/scene", "\"Idle\": 100");
            assertShows(node, "trend?from=5", "\"hot_write_flow\": 0");

            node.require(
                    "POST /pd/api/v1/config/cluster-version", "{\"cluster-version\":\"6.5.12\"}");
            node.require("pdpb.PD/StoreGlobalConfig", "changes { name: 'source_id' value: '3' }");
            String items = node.require("pdpb.PD/LoadGlobalConfig", "names: 'source_id'").text();
            assertTrue(items.contains("value: \"3\""), items);
        }
    }

    private static void assertShows(EmbeddedCluster node, String path, String expected) {
        String text = node.require("GET /pd/api/v1/" + path, "").text();
        assertTrue(text.contains(expected), text);
    }
}
