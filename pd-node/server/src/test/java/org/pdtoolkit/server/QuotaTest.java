package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.server.ApiClient.Response;
import org.pdtoolkit.tests.support.Await;

/** Tests the storage quota on a real node whose KV store is filled through PD's own APIs. */
@Tag("slow")
class QuotaTest {
    private static final int QUOTA_BYTES = 2_000_000;
    private static final String VALUE = "v".repeat(50_000);
    private static final String PUT = "etcdserverpb.KV/Put";
    private static final String RANGE = "etcdserverpb.KV/Range";
    private static final String KEYSPACES = "/pd/api/v2/keyspaces";

    @TempDir private Path directory;

    /** Returns how many requests succeeded before the store was full. */
    private static int fill(EmbeddedCluster node, String endpoint, IntFunction<String> request) {
        int accepted = 0;
        Response response = node.call(endpoint, request.apply(0));
        while (response.ok() && accepted < 2 * QUOTA_BYTES / VALUE.length()) {
            response = node.call(endpoint, request.apply(++accepted));
        }
        assertTrue(response.text().contains("database space exceeded"), "not refused: " + endpoint);
        return accepted;
    }

    private static String keyspace(int number) {
        return "{\"name\":\"k%d\",\"config\":{\"a\":\"%s\"}}".formatted(number, VALUE);
    }

    @Test
    void aFullStoreElectsALeaderAndRecoversAfterCompaction() {
        try (EmbeddedCluster node =
                EmbeddedCluster.bootstrapped(
                        directory,
                        "--quota-backend-bytes=" + QUOTA_BYTES,
                        "--auto-compaction-retention=0")) {
            node.require("pdpb.PD/SetGCBarrier", "barrier_id: 'b' barrier_ts: 9 ttl_seconds: 600");
            assertEquals(37, fill(node, "POST " + KEYSPACES, QuotaTest::keyspace), 3);

            // Updates of existing keys may exceed the quota by 25%. Each update adds MVCC history,
            // so repeating it eventually uses up that allowance too.
            String update = "PATCH " + KEYSPACES + "/k0/config";
            assertEquals(10, fill(node, update, n -> "{\"config\":{\"n\":\"" + n + "\"}}"), 3);

            node.restart();
            node.require("pdpb.PD/AllocID", "");
            assertFalse(node.call("POST " + KEYSPACES, keyspace(99)).ok());
            node.require("pdpb.PD/DeleteGCBarrier", "barrier_id: 'b'");
            compact(node);
            for (int k = 0; k < 6; k++) {
                node.require(
                        "PATCH " + KEYSPACES + "/k" + k + "/config", "{\"config\":{\"a\":null}}");
            }
            compact(node);
            node.client("pd1").await("POST " + KEYSPACES, keyspace(99));
        }
    }

    @Test
    void historyIsCompactedBeforeItFillsTheQuota() {
        try (EmbeddedCluster node =
                EmbeddedCluster.bootstrapped(directory, "--quota-backend-bytes=" + QUOTA_BYTES)) {
            for (int bytes = 0; bytes < QUOTA_BYTES * 0.7; bytes += VALUE.length()) {
                node.require("etcdserverpb.KV/Put", "key: 'checkpoint' value: '" + VALUE + "'");
            }
            Await.until(
                    "a compaction",
                    () ->
                            node.call("etcdserverpb.KV/Range", "key: 'a' revision: 1")
                                    .text()
                                    .contains("compacted"));
        }
    }

    /** Uses both backends at once, because the test mostly waits for PD's timestamp saves. */
    @Test
    void aStoreFullOfLiveKeysIsLeftAloneUntilSomeAreDeleted() {
        String quota = "--quota-backend-bytes=" + QUOTA_BYTES;
        try (EmbeddedCluster file = EmbeddedCluster.bootstrapped(directory.resolve("file"), quota);
                EmbeddedCluster h2 =
                        EmbeddedCluster.bootstrapped(
                                directory.resolve("h2"), quota, "--storage=h2")) {
            List<EmbeddedCluster> nodes = List.of(file, h2);
            for (EmbeddedCluster node : nodes) {
                fill(node, PUT, n -> "key: 'k" + n + "' value: '" + VALUE + "'");
            }
            List<Long> filled = nodes.stream().map(QuotaTest::revision).toList();
            for (int i = 0; i < nodes.size(); i++) {
                EmbeddedCluster node = nodes.get(i);
                long kept = filled.get(i) + 1;
                Await.until("timestamp saves", () -> revision(node) >= kept + 7);
                node.require(RANGE, "key: 'a' revision: " + kept);
                assertFalse(node.call(PUT, "key: 'a'").ok());
                node.require("etcdserverpb.KV/DeleteRange", "key: 'k1' range_end: 'k4'");
            }
            nodes.forEach(node -> node.client("pd1").await(PUT, "key: 'a'"));
        }
    }

    private static long revision(EmbeddedCluster node) {
        return Long.parseLong(node.require(RANGE, "key: 'a'").field("revision"));
    }

    private static void compact(EmbeddedCluster node) {
        String revision = node.require("etcdserverpb.KV/Range", "key: 'a'").field("revision");
        node.require("etcdserverpb.KV/Compact", "physical: true revision: " + revision);
        node.require("etcdserverpb.Maintenance/Defragment", "");
    }
}
