package org.pdtoolkit.tests.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.tests.bench.ScaleClient.array;
import static org.pdtoolkit.tests.bench.ScaleClient.labelRule;
import static org.pdtoolkit.tests.bench.ScaleClient.range;
import static org.pdtoolkit.tests.bench.ScaleClient.rule;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.bench.ScaleClient;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.ClusterSpec;

/**
 * Sends TiDB's requests for a table with the maximum number of partitions to a member with a 256
 * MiB heap.
 */
@Tag("long")
class LargeRuleRequestsTest {
    private static final int PARTITIONS = 8_192;
    private static final int RANGES = 20_000;
    private static final String BUNDLES = "v1/config/placement-rule?partial=true";
    private static final String LABELS = "v1/config/region-label/rules";

    @TempDir Path directory;

    @AutoClose private ProcessCluster cluster;
    private ScaleClient client;

    private static String bundle(int partition, String secondRole) {
        String group = "TiDB_DDL_" + partition;
        String keys = range(partition, partition + 1);
        return "{\"group_id\":\"%s\",\"group_index\":80,\"group_override\":true,\"rules\":[%s,%s]}"
                .formatted(
                        group,
                        rule(group, "partition_rule_" + partition + "_0", "leader", 1, keys),
                        rule(group, "partition_rule_" + partition + "_1", secondRole, 1, keys));
    }

    private long count(String path, String field) {
        return Pattern.compile('"' + field + '"')
                .matcher(client.call("GET", path, ""))
                .results()
                .count();
    }

    @BeforeEach
    void start() {
        cluster = new ProcessCluster(ClusterSpec.of(1, directory));
        client = new ScaleClient(cluster);
    }

    private void setAll() {
        client.call("POST", BUNDLES, array(0, PARTITIONS, i -> bundle(i, "voter")));
        String sets = array(0, PARTITIONS, i -> labelRule("p" + i, "[{" + range(i, i + 1) + "}]"));
        client.call("PATCH", LABELS, "{\"sets\":" + sets + "}");
        String ranges = array(0, RANGES, i -> "{" + range(2 * i, 2 * i + 1) + "}");
        client.call("POST", "v1/config/region-label/rule", labelRule("table", ranges));
    }

    private void checkAllAndDeleteLabelRules() {
        assertEquals(1 + 2 * PARTITIONS, count("v1/config/rules", "role"));
        assertEquals(PARTITIONS, count("v1/config/rule_groups", "override"));
        assertEquals(PARTITIONS + 1, count(LABELS, "merge_option"));
        assertEquals(RANGES, count("v1/config/region-label/rule/table", "start_key"));
        String deletes = array(0, PARTITIONS, i -> "\"p" + i + "\"");
        client.call("PATCH", LABELS, "{\"deletes\":" + deletes + "}");
        assertEquals(1, count(LABELS, "merge_option"));
    }

    @Test
    void theyAreAccepted() {
        setAll();
        checkAllAndDeleteLabelRules();
    }

    @Test
    @Tag("long")
    void theyAreAllOrNothingAndSurviveARestart() {
        String lastInvalid =
                array(0, PARTITIONS, i -> bundle(i, i == PARTITIONS - 1 ? "leader" : "voter"));
        String refusal = client.send("POST", BUNDLES, lastInvalid).body();
        assertTrue(refusal.contains("multiple leader replicas"), refusal);
        assertEquals(1, count("v1/config/rules", "role"));
        setAll();
        client.restart();
        checkAllAndDeleteLabelRules();
        String empty = array(0, PARTITIONS, i -> "{\"group_id\":\"TiDB_DDL_" + i + "\"}");
        client.call("POST", BUNDLES, empty);
        assertEquals(1, count("v1/config/rules", "role"));
        assertEquals(1, count("v1/config/rule_groups", "id"));
    }
}
