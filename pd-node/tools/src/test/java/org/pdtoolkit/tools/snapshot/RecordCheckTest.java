package org.pdtoolkit.tools.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.keys.KeyPath;

class RecordCheckTest {
    private static final KeyPath KEYS = new KeyPath(7);

    private static List<String> problems(String key, String value) {
        RecordCheck check = new RecordCheck();
        check.add(KEYS.of(KeyPath.CONFIG), Bytes.utf8("{}"));
        check.add(Bytes.utf8(key), Bytes.utf8(value));
        return check.problems(KEYS, 0).stream().map(RecordCheck.Problem::key).toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/pd/7/rules/67-78",
                "/pd/7/rule_group/x",
                "/pd/7/region_label/x",
                "/pd/7/affinity_groups/x",
                "/pd/7/raft/s/00000000000000000001",
                "/pd/7/keyspaces/meta/00000001",
                "/pd/7/gc/safe_point",
                "/pd/7/gc/safe_point/service/x",
                "/pd/7/gc/global_gc_barriers/x",
                "resource_group/settings/x"
            })
    void findsAnUnreadableRecordOfEachKind(String key) {
        assertEquals(List.of(key), problems(key, "?"));
    }

    @Test
    void acceptsALabelFromAnotherTimeZone() {
        String rule =
                """
                {"id": "x", "rule_type": "key-range", "data": [{"start_key": "", "end_key": ""}],
                 "labels": [{"key": "k", "value": "v", "ttl": "1m",
                             "start_at": "Fri Jan  2 03:04:05 +08 2026"}]}
                """;
        assertEquals(List.of(), problems("/pd/7/region_label/x", rule));
    }
}
