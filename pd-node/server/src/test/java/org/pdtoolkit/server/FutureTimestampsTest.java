package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.placement.tso.Timestamps;

/** Tests on a real node that clients' wrong timestamps move nothing, and can be corrected. */
@Tag("slow")
class FutureTimestampsTest {
    private static final String PATH = "/pd/api/v1/gc/future-timestamps";
    private static final long HOUR_MILLIS = 3_600_000;

    private EmbeddedCluster node;

    private String first(String regex, String endpoint, String request) {
        String body = node.require(endpoint, request).text();
        Matcher found = Pattern.compile(regex).matcher(body);
        assertTrue(found.find(), body);
        return found.group(1);
    }

    private long leadMillis() {
        return Long.parseLong(first("physical: (\\d+)", "pdpb.PD/Tso", "count: 1"))
                - System.currentTimeMillis();
    }

    private List<String> kinds() {
        return Pattern.compile("\"kind\": ?\"(\\w+)\"")
                .matcher(node.require("GET " + PATH, "").text())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private void put(String key, String value) {
        node.require("etcdserverpb.KV/Put", "key: '" + key + "' value: '" + value + "'");
    }

    @Test
    void wrongValuesLeaveTheTimestampsAloneAndAreCorrected(@TempDir Path directory) {
        try (EmbeddedCluster started = EmbeddedCluster.bootstrapped(directory)) {
            node = started;
            String root = "/pd/" + first("cluster_id: (\\d+)", "pdpb.PD/GetMembers", "") + "/";
            long nanos = System.currentTimeMillis() * 1_000_000;
            long soon = Timestamps.of(System.currentTimeMillis() + 2 * HOUR_MILLIS, 0);
            node.require("POST /pd/api/v1/config", "{\"max-gap-reset-ts\":\"1h\"}");
            // The record that PD's releases keep for the GC worker.
            put(root + "gc/safe_point/service/gc_worker", "{\"safe_point\":" + nanos + "}");
            put("/tidb/store/gcworker/saved_safe_point", Long.toString(nanos));
            put("/keyspaces/tidb/0/tidb/store/gcworker/saved_safe_point", "18446744073709551615");
            put(root + "raft/min_resolved_ts", Long.toHexString(soon));
            put(root + "raft/external_timestamp", Long.toHexString(nanos));
            node.restart();

            assertTrue(leadMillis() < HOUR_MILLIS / 2);
            assertEquals(
                    List.of(
                            "txn_safe_point",
                            "txn_safe_point",
                            "min_resolved_ts",
                            "external_timestamp"),
                    kinds());
            node.require("DELETE " + PATH, "");
            assertEquals(List.of(), kinds());

            assertFalse(node.call("pdpb.PD/UpdateGCSafePoint", "safe_point: " + soon).ok());
            assertEquals(List.of(), kinds());
            // pd-server stores any value, and a move takes it along.
            put(root + "gc/safe_point", Long.toHexString(nanos));
            ApiClient.Response refused = node.call("DELETE " + PATH, "");
            assertFalse(refused.ok());
            assertTrue(refused.text().contains("stores 1 may be running"), refused.text());
            assertEquals(List.of("gc_safe_point", "txn_safe_point"), kinds());

            long before = Timestamps.of(System.currentTimeMillis() - 60_000, 0);
            node.require("DELETE " + PATH + "?force=true", "");
            assertEquals(List.of(), kinds());
            String point = first("safe_point: (\\d+)", "pdpb.PD/GetGCSafePoint", "");
            assertTrue(Long.parseLong(point) > before, point);
        }
    }
}
