package org.pdtoolkit.server.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Failures.InvalidRecord;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;

/**
 * Tests that every route enforces the valid ranges of the cluster-wide settings, and how stored
 * values outside those ranges are handled.
 */
class SettingRangesTest {
    /** Values of every JSON type that no setting may have. */
    private static final List<String> EXTREMES =
            List.of(
                    "-1",
                    "1e300",
                    "-9223372036854775808",
                    "\"" + "x".repeat(5_000) + "\"",
                    "[[]]",
                    "{\"\":[]}");

    private final RecordedResponsesTest.Session session = new RecordedResponsesTest.Session();

    @AfterEach
    void close() {
        session.close();
    }

    static Collection<Row<?>> rows() {
        return ConfigTable.rows();
    }

    private Cluster cluster() {
        return session.cluster.scheduling.cluster();
    }

    private void store(String config) {
        session.cluster.with(KeyPath.CONFIG, Bytes.utf8(config));
    }

    private void accepted(String request) {
        String response = session.answer(request);
        assertTrue(response.startsWith("200 "), request + ": " + response);
    }

    private String reported() {
        return String.join(
                "\n",
                cluster().failures().invalidRecords().stream().map(InvalidRecord::reason).toList());
    }

    @ParameterizedTest
    @EnumSource
    void everySettingOfSchedulingHasARange(Setting setting) {
        assertNotNull(ConfigTable.row(setting.path()));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void aRangeHasTheDefaultAndNoExtreme(Row<?> row) {
        assertTrue(row.defaultJson() == null || row.range().contains(row.defaultJson()));
        for (String json : EXTREMES) {
            assertFalse(row.range().contains(JsonTree.parse(Bytes.utf8(json))), json);
        }
    }

    @Test
    void noExtremeIsStored() {
        for (Row<?> row : rows()) {
            List<String> names = List.of(row.names());
            for (String value : EXTREMES) {
                List<String> requests = new ArrayList<>();
                requests.add("POST /config {\"" + row.path() + "\":" + value + "}");
                requests.add("POST /config?ttlSecond=9 {\"" + row.path() + "\":" + value + "}");
                if (names.get(0).matches("schedule|replication.*")) {
                    String route = names.get(0).replaceFirst("^replication$", "replicate");
                    requests.add(
                            "POST /config/"
                                    + route
                                    + " "
                                    + nested(names.subList(1, names.size()), value));
                }
                Records before = session.cluster.records();
                for (String request : requests) {
                    assertFalse(session.answer(request).startsWith("200"), request);
                    assertEquals(before, session.cluster.records(), request);
                }
            }
        }
        assertNull(session.kv.get("resource_group/controller"));
    }

    private static String nested(List<String> names, String value) {
        return names.isEmpty()
                ? value
                : "{\""
                        + names.get(0)
                        + "\":"
                        + nested(names.subList(1, names.size()), value)
                        + "}";
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /config {"region-score-formula-version":"V2"}             | one of v1, v2
                    /config {"store-limit-version":"V1"}                      | one of v1, v2
                    /config {"flow-round-by-digit":128}                       | from 0 to 127
                    /config {"max-replicas":4294967299}                       | from 1 to 1024
                    /config/replicate {"max-replicas":0}                      | from 1 to 1024
                    /config {"split-merge-interval":"-1s"}                    | invalid duration
                    /config {"max-store-down-time":"0s"}                      | from 1ms to
                    /config {"store-limit":{"01":{"add-peer":1}}}             | by store id
                    /config {"schedulers-v2":[{"type":"balance"}]}            | balance-region
                    /config {"pre-alloc":["a b"]}                             | 1 to 255 letters
                    /config?ttlSecond=9 {"schedule.max-snapshot-count":"x"}   | a whole number
                    /config?ttlSecond=9223372036854775807 {}                  | 0 to 9000000000
                    /config/label-property {"action":"set","type":"no"}       | reject-leader
                    /config/label-property {"action":"set","type":"reject-leader"} | key and value
                    /config/rule {"group_id":"pd","id":"default","role":"voter","count":1025} | 1024
                    /store/1/weight {"leader":1e300,"region":1}               | from 0 to 1e12
                    /store/1/limit {"rate":1e300}                             | from 0 to 1e12
                    /stores/limit {"rate":1e300}                              | from 0 to 1e12
                    /config {"leader-schedule-limit":11,"ltb-max-wait-duration":"x"} | duration
                    /config {"ltb-max-wait-duration":"1s","low-space-ratio":0.1}     | larger than
                    """)
    void aRefusalStatesTheRangeAndStoresNothing(String request, String expected) {
        Records before = session.cluster.records();

        String response = session.answer("POST " + request);

        assertTrue(response.startsWith("400 ") && response.contains(expected), response);
        assertEquals(before, session.cluster.records());
        assertNull(session.kv.get("resource_group/controller"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/config?ttlSecond=300 {\"schedule.max-pending-peer-count\":2147483647}",
                "/config?ttlSecond=300 {\"schedule.enable-location-replacement\":\"false\"}",
                "/config?ttlSecond=300 {\"schedule.enable-tikv-split-region\":false}",
                "/config?ttlSecond=300 {\"schedule.leader-schedule-limit\":4e+01}",
                "/config?ttlSecond=0 {\"schedule.max-merge-region-keys\":null}",
                "/config {\"max-merge-region-size\":0,\"split-merge-interval\":\"0s\"}",
                "/config {\"max-store-down-time\":\"999999h\",\"flow-round-by-digit\":127}",
                "/store/1/limit {\"rate\":100000000}"
            })
    void valuesOfBackupToolsAndOperatorsAreAccepted(String request) {
        accepted("POST " + request);
    }

    @Test
    void aSectionCanBePostedAsItIsShown() {
        accepted("POST /config {\"max-merge-region-size\":1000000000000}");
        for (String route : List.of("schedule", "replicate", "replication-mode")) {
            accepted("POST /config/" + route + session.answer("GET /config/" + route).substring(3));
        }
    }

    @Test
    void theWholeConfigurationShowsTheStoredController() {
        accepted("POST /config {\"controller.ltb-max-wait-duration\":\"7s\"}");

        assertTrue(session.answer("GET /config").contains("\"ltb-max-wait-duration\": \"7s\""));
    }

    @Test
    void aStoreWithoutTheEngineLabelIsLimitedAsTikv() {
        StoreLabel tiflash = StoreLabel.newBuilder().setKey("engine").setValue("tiflash").build();
        Store store = Store.newBuilder().setId(4).setAddress("a:4").addLabels(tiflash).build();
        session.cluster.with(KeyPath.storePath(4), Bytes.wrap(store.toByteArray()));

        accepted("POST /stores/limit {\"rate\":40,\"labels\":{\"engine\":\"tikv\"}}");

        ConfigDocument config = ConfigDocument.of(session.cluster.records());
        assertEquals(new ConfigDocument.StoreLimit(40, 40), config.storeLimit(1));
        assertNull(config.storeLimit(4));
    }

    @Test
    void everyInvalidStoredValueIsReportedAndBlocksNoOtherChange() {
        for (Row<?> row : rows()) {
            if (row.path().startsWith("controller.")) {
                continue;
            }
            for (String value : EXTREMES) {
                store(nested(List.of(row.names()), value));

                accepted("GET /config");
                accepted("GET /stores/limit");
                accepted("POST /config {\"schedule.Merge-Schedule-Limit\":3,\"key-type\":null}");
                boolean corrected = row.path().equals("schedule.merge-schedule-limit");
                assertEquals(
                        !corrected,
                        reported().contains(row.names()[row.names().length - 1]),
                        row.path());
            }
        }
    }

    @Test
    void aValueIsCorrectedEvenBySettingTheOneInEffect() {
        store("{\"pd-server\":{\"flow-round-by-digit\":2000000000}}");
        assertEquals(127, cluster().settings().count(Setting.FLOW_ROUND_BY_DIGIT));
        assertFalse(cluster().failures().blocksScheduling());

        accepted("POST /config {\"flow-round-by-digit\":127}");

        assertEquals("", reported());
    }

    @Test
    void aStoredMapKeepsItsReadableEntries() {
        store(
                """
                {"schedule":{"store-limit":{"01":{"add-peer":1,"remove-peer":1},
                "2":{"add-peer":1e300,"remove-peer":7}}}}\
                """);

        assertEquals(
                Map.of("2", Map.of("add-peer", 1e12, "remove-peer", 7L)),
                ConfigDocument.of(session.cluster.records()).json(ScheduleRows.STORE_LIMIT));
    }

    @ParameterizedTest
    @ValueSource(ints = {63, 100_000})
    void valuesBehindADeeplyNestedOneAreKept(int depth) {
        store(
                "{\"keyspace\":{\"pre-alloc\":%s},\"label-property\":{\"%s\":[]},"
                                .formatted("[".repeat(depth) + "]".repeat(depth), "x".repeat(depth))
                        + "\"replication\":{\"max-replicas\":5}}");
        assertTrue(reported().contains("keyspace.pre-alloc"), reported());
        assertFalse(cluster().failures().blocksScheduling());

        accepted("POST /config {\"leader-schedule-limit\":9}");
        accepted("POST /config {\"pre-alloc\":[]}");

        assertEquals("", reported());
        assertEquals(5, cluster().settings().count(Setting.MAX_REPLICAS));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "[]",
                "{\"schedule\":{\"x\":\"",
                "{\"replication\":5}",
                "{\"replication\":{\"max-replicas\":0}}",
                "{}{}"
            })
    void aDamagedRecordStopsSchedulingUntilMaxReplicasIsConfirmed(String damaged) {
        accepted("POST /config {\"max-replicas\":5,\"location-labels\":\"zone\"}");

        store(damaged);
        accepted("POST /config {\"leader-schedule-limit\":9}");

        assertTrue(cluster().failures().blocksScheduling());
        assertEquals(5, cluster().settings().count(Setting.MAX_REPLICAS), "from the default rule");
        accepted("POST /config {\"max-replicas\":5}");
        assertEquals("", reported());
        assertEquals(List.of("zone"), cluster().settings().strings(Setting.LOCATION_LABELS));
    }

    @Test
    void everyPrefixOfARecordLoads() {
        accepted("POST /config {\"max-replicas\":5,\"store-limit\":{\"1\":{\"add-peer\":0.5}}}");
        String whole = session.cluster.records().get(KeyPath.CONFIG).toUtf8();

        for (int length = 0; length < whole.length(); length++) {
            store(whole.substring(0, length));
            assertTrue(cluster().failures().blocksScheduling(), whole.substring(0, length));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"a\":1,",
                "{\"schedule.max-snapshot-count\":{\"value\":\"x\",\"until\":9000000000000}}"
            })
    void anInvalidTemporarySettingIsReportedUntilItIsReplaced(String record) {
        session.cluster.with("config_ttl", Bytes.utf8(record));
        assertTrue(reported().contains("temporary setting"), reported());

        accepted("POST /config?ttlSecond=9 {\"schedule.max-snapshot-count\":7.5}");

        assertEquals(7, cluster().settings().count(Setting.MAX_SNAPSHOT_COUNT));
        assertEquals("", reported());
        long until = cluster().settings().temporaryUntil(Setting.MAX_SNAPSHOT_COUNT);
        assertEquals(
                "200[{'name':'schedule.max-snapshot-count','value':'7','expires_ms':"
                        + until
                        + "}]",
                session.answer("GET /config/temporary").replaceAll("\\s", "").replace('"', '\''));
    }
}
