package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;

class HotConfigTest {
    private final SchedulerFixture crowd = new SchedulerFixture();
    private final BalanceHotRegion scheduler =
            new BalanceHotRegion(crowd.cluster, crowd.operators, Map.of());

    /** Parses a value. A string with a comma becomes a list, as pd-ctl sends it. */
    private static Object value(String text) {
        if (text.contains(",")) {
            return List.of(text.split(",", -1));
        }
        if (text.equals("true") || text.equals("false")) {
            return Boolean.valueOf(text);
        }
        return text.matches("-?[0-9.]+") ? (Object) Double.valueOf(text) : text;
    }

    @Test
    void apiOutputMatchesPd() {
        String expected =
                """
                min-hot-byte-rate=100 min-hot-key-rate=10 min-hot-query-rate=10
                min-hot-cpu-rate=10 max-zombie-rounds=3 pending-weight=1 max-peer-number=1000
                byte-rate-rank-step-ratio=0.05 key-rate-rank-step-ratio=0.05
                query-rate-rank-step-ratio=0.05 cpu-rate-rank-step-ratio=0.05
                count-rank-step-ratio=0.01 great-dec-ratio=0.95 minor-dec-ratio=0.99
                src-tolerance-ratio=1.05 dst-tolerance-ratio=1.05
                write-leader-priorities=[key, byte] write-peer-priorities=[byte, key]
                read-priorities=[byte, key] strict-picking-store=true enable-for-tiflash=true
                rank-formula-version=v2 split-thresholds=0.2 history-sample-duration=5m0s
                history-sample-interval=30s
                """;
        Map<?, ?> shown = (Map<?, ?>) scheduler.apiConfig();
        assertEquals(
                expected.replace('\n', ' ').strip(),
                shown.entrySet().stream().map(Object::toString).collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    VERSION      | READ            | WRITE LEADER
                    5.1.0        | [byte, key]     | [key, byte]
                    8.5.6        | [query, byte]   | [query, byte]
                    8.5.7        | [cpu, byte]     | [query, byte]
                    9.0.0-alpha  | [query, byte]   | [query, byte]
                    9.0.0-beta.1 | [cpu, byte]     | [query, byte]
                    """)
    void replacesDimensionsThatStoresDoNotReport(String version, String read, String writeLeader) {
        crowd.set(Setting.CLUSTER_VERSION, version);
        scheduler.schedule(DiagnosisListener.SILENT);
        Map<?, ?> shown = (Map<?, ?>) scheduler.apiConfig();
        assertEquals(read, shown.get("read-priorities").toString());
        assertEquals(writeLeader, shown.get("write-leader-priorities").toString());
        assertEquals("[cpu, byte]", scheduler.config().get("read-priorities").toString());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    NAME                    | VALUE      | STORED
                    min-hot-byte-rate       | 200        | 200
                    min-hot-byte-rate       | 0.5        | 0.5
                    max-peer-number         | 50         | 50
                    read-priorities         | query,byte | [query, byte]
                    strict-picking-store    | false      | false
                    forbid-rw-type          | write      | write
                    rank-formula-version    | v1         | v1
                    history-sample-duration | 1h0m1.5s   | 1h0m1.5s
                    history-sample-duration | 90s        | 1m30s
                    """)
    void appliesNewValue(String name, String value, String stored) {
        Scheduler.ConfigUpdate change = scheduler.updatedConfig(Map.of(name, value(value)));
        assertEquals("Config is updated.", change.message());
        assertEquals(HotConfig.DEFAULT.plain().get(name), scheduler.config().get(name), "not yet");
        scheduler.applyConfig(change.config());
        assertEquals(stored, scheduler.config().get(name).toString());
        assertEquals(
                "Config is the same with origin, so do nothing.",
                scheduler.updatedConfig(Map.of(name, value(value))).message());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
"""
NAME                    | VALUE      | PROBLEM      | TEXT
nosuch                  | 1          | INVALID      | Config item is not found.
read-priorities         | byte,byte  | WRONG_CONFIG | priorities shouldn't be repeated
read-priorities         | byte,size  | WRONG_CONFIG | invalid scheduling dimensions
write-peer-priorities   | query,byte | WRONG_CONFIG | query is not allowed to be set \
in priorities for write-peer-priorities
write-leader-priorities | cpu,byte   | WRONG_CONFIG | cpu is not allowed to be set \
in priorities for write-leader-priorities
forbid-rw-type          | bad        | WRONG_CONFIG | invalid forbid-rw-type
rank-formula-version    | v3         | WRONG_CONFIG | invalid rank-formula-version
pending-weight          | 0.5        | WRONG_CONFIG | invalid pending-weight, should \
be at least 1
split-thresholds        | 2          | WRONG_CONFIG | invalid split-thresholds, \
should be in range [0.01, 1.0]
min-hot-byte-rate       | true       | WRONG_TYPE   | json: cannot unmarshal bool \
into Go struct field hotRegionSchedulerParam.min-hot-byte-rate of type float64
max-zombie-rounds       | 1.5        | WRONG_TYPE   | json: cannot unmarshal number \
1.5 into Go struct field hotRegionSchedulerParam.max-zombie-rounds of type int
history-sample-duration | 5x         | WRONG_TYPE   | time: unknown unit "x" in \
duration "5x"
""")
    void badValuesAreRefusedAndChangeNothing(
            String name, String value, Problem problem, String text) {
        Map<String, Object> before = scheduler.config();
        SchedulerRequestException refused =
                assertThrows(
                        SchedulerRequestException.class,
                        () -> scheduler.updatedConfig(Map.of(name, value(value))));
        assertEquals(problem, refused.problem());
        String prefix = problem == Problem.WRONG_CONFIG ? "wrong scheduler config " : "";
        assertEquals(prefix + text, refused.getMessage());
        assertEquals(before, scheduler.config());
    }

    @Test
    void aSinglePriorityIsTooFew() {
        SchedulerRequestException refused =
                assertThrows(
                        SchedulerRequestException.class,
                        () -> scheduler.updatedConfig(Map.of("read-priorities", List.of("byte"))));
        assertEquals(
                "wrong scheduler config priorities should have at least 2 dimensions",
                refused.getMessage());
    }

    /**
     * A configuration persisted by an old PD lacks the newer settings and keeps its old behavior.
     */
    @Test
    void oldConfigurationKeepsItsBehavior() {
        Map<String, Object> old = new HashMap<>(Map.of("min-hot-byte-rate", 100L));
        scheduler.applyConfig(old);
        assertEquals("[byte, key]", scheduler.config().get("read-priorities").toString());
        assertEquals("", scheduler.config().get("rank-formula-version"));
        assertEquals("v1", ((Map<?, ?>) scheduler.apiConfig()).get("rank-formula-version"));
    }
}
