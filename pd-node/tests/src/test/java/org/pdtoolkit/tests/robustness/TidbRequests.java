package org.pdtoolkit.tests.robustness;

import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The bodies that TiDB sends for a table with many partitions. */
final class TidbRequests {
    private static final String RULE =
            """
            {"group_id":"TiDB_DDL_%1$d","id":"partition_rule_%1$d_%2$s","index":80,%3$s,\
            "role":"%2$s","is_witness":false,"count":%4$d,"location_labels":["zone","rack","host"],\
            "label_constraints":[{"key":"zone","op":"in","values":["z0","z1"]},\
            {"key":"engine","op":"notIn","values":["tiflash"]}]}\
            """;

    private static final String BUNDLE =
            """
            {"group_id":"TiDB_DDL_%d","group_index":80,"group_override":true,"rules":[%s,%s]}\
            """;

    private static final String LABEL_RULE =
            """
            {"id":"schema/db/t/p%1$d","index":2,"rule_type":"key-range","data":%2$s,"labels":[\
            {"key":"merge_option","value":"deny"},{"key":"db","value":"db"},\
            {"key":"table","value":"t"},{"key":"partition","value":"p%1$d"}]}\
            """;

    private TidbRequests() {}

    /** Returns one bundle of two rules for each partition. */
    static String bundles(int partitions) {
        return array(
                partitions,
                id ->
                        BUNDLE.formatted(
                                id,
                                RULE.formatted(id, "leader", range(id), 1),
                                RULE.formatted(id, "voter", range(id), 2)));
    }

    /** Returns a patch with one label rule for each partition. */
    static String labelRules(int partitions) {
        return "{\"sets\":" + array(partitions, id -> labelRule(id, 1)) + ",\"deletes\":[]}";
    }

    static String labelRule(int id, int ranges) {
        return LABEL_RULE.formatted(id, array(ranges, i -> "{" + range(id + i) + "}"));
    }

    private static String range(int table) {
        return "\"start_key\":\"%s\",\"end_key\":\"%s\"".formatted(key(table), key(table + 1));
    }

    private static String key(int table) {
        return "748000000000%04xff%02x00000000000000f8".formatted(table >> 8, table & 0xff);
    }

    private static String array(int size, IntFunction<String> element) {
        return IntStream.rangeClosed(1, size)
                .mapToObj(element)
                .collect(Collectors.joining(",", "[", "]"));
    }
}
