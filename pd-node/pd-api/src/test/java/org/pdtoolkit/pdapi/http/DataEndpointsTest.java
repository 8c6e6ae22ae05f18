package org.pdtoolkit.pdapi.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.gc.Barrier;
import org.pdtoolkit.cluster.gc.GcScope;
import org.pdtoolkit.cluster.gc.GcTime;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.keyspace.KeyspaceRecords;
import org.pdtoolkit.cluster.keyspace.Keyspaces;
import org.pdtoolkit.cluster.maintenance.RestoreMarkers;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.cluster.replication.ReplicationRecords;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.pdapi.http.gc.GcEndpoints;
import org.pdtoolkit.pdapi.http.keyspace.KeyspaceEndpoints;
import org.pdtoolkit.pdapi.http.keyspace.MetaGroupEndpoints;
import org.pdtoolkit.pdapi.http.maintenance.MarkerEndpoints;
import org.pdtoolkit.pdapi.http.replication.ReplicationEndpoints;
import org.pdtoolkit.pdapi.metrics.GcMetrics;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Tests the keyspace, GC, marker and replication mode endpoints. Most expected responses were
 * recorded from PD.
 */
class DataEndpointsTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final String KEYSPACES = "/pd/api/v2/keyspaces";

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ReplicationRecords replication = new ReplicationRecords();
    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new KeyspaceRecords(() -> NOW), replication);
    private final KeyspaceDirectory directory = new KeyspaceDirectory(cluster::records);
    private final MemoryKv kv = new MemoryKv();
    private final SafePoints safePoints = new SafePoints(kv, directory, () -> GcTime.at(NOW));
    private final AdapterTimer timer = new AdapterTimer();
    private final Router router = new Router();

    @BeforeEach
    void open() {
        placement.bootstrapped = true;
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{\"keyspace\":{\"wait-region-split\":false}}"));
        Keyspaces keyspaces = new Keyspaces(cluster, directory, () -> NOW, timer);
        ReplicationMode mode = new ReplicationMode(cluster, placement, replication, () -> NOW);
        new KeyspaceEndpoints(placement, keyspaces).addTo(router);
        new MetaGroupEndpoints(placement, keyspaces).addTo(router);
        new MarkerEndpoints(new RestoreMarkers(kv)).addTo(router);
        new GcEndpoints(placement, safePoints).addTo(router);
        new ReplicationEndpoints(placement, mode).addTo(router);
    }

    @AfterEach
    void close() {
        timer.close();
    }

    private HttpReply reply(String method, String target, String body) {
        HttpCall call =
                new HttpCall(
                        method,
                        target,
                        List.of(),
                        body.getBytes(StandardCharsets.UTF_8),
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        return router.route(call, call.rawPath()).toCompletableFuture().join();
    }

    @Test
    void servicesAreDeletedByTheirBytesOrByTheListedName() {
        for (byte last : new byte[] {(byte) 0xff, (byte) 0xfe, '/'}) {
            safePoints
                    .setBarrier(GcScope.NO_KEYSPACE, Bytes.wrap(new byte[] {'b', last}), 9, 60)
                    .join();
        }
        String services = "/pd/api/v1/gc/safepoint";
        assertTrue(answer("GET", services, "").contains("\"b\\\\xfe\""));
        int left = 3;
        for (String name : List.of("b%FF", "b%5Cxfe", "b%2F")) {
            assertEquals(200, reply("DELETE", services + "/" + name, "").status());
            assertEquals(
                    --left,
                    safePoints.state(GcScope.NO_KEYSPACE, true).join().state().barriers().size());
        }
    }

    @Test
    void theLeadersMetricsNameTheBarrierThatBlocksGc() {
        MetricRegistry metrics = new MetricRegistry();
        AtomicBoolean leading = new AtomicBoolean(true);
        GcMetrics.register(metrics, safePoints, leading::get);
        assertEquals("", metrics.scrape());

        long old = (NOW - 90_000_000) << 18;
        safePoints.setBarrier(GcScope.NO_KEYSPACE, Bytes.utf8("ticdc"), old, 60).join();
        safePoints.setBarrier(GcScope.NO_KEYSPACE, Bytes.utf8("br"), old + 1, 60).join();
        safePoints.advanceTxnSafePoint(GcScope.NO_KEYSPACE, NOW << 18).join();
        safePoints.advanceGcSafePoint(GcScope.NO_KEYSPACE, old).join();
        String scrape = metrics.scrape();
        assertTrue(scrape.contains("{holder=\"ticdc\",keyspace=\"none\"} 90000\n"), scrape);
        assertTrue(scrape.contains("\npd_gc_gc_safepoint{type=\"gc_safepoint\"} 4"), scrape);

        safePoints.deleteBarrier(GcScope.NO_KEYSPACE, Bytes.utf8("ticdc")).join();
        assertTrue(metrics.scrape().contains("holder=\"gc_worker\""));
        leading.set(false);
        assertEquals("", metrics.scrape());
    }

    private String answer(String method, String target, String body) {
        HttpReply reply = reply(method, target, body);
        return reply.status() + " " + new String(reply.body(), StandardCharsets.UTF_8);
    }

    @Test
    void aKeyspaceIsShownAsRecorded() {
        assertEquals(
                """
                200 {
                    "id": 1,
                    "name": "ks1",
                    "state": "ENABLED",
                    "created_at": 1700000000,
                    "state_changed_at": 1700000000,
                    "config": {
                        "a": "1",
                        "b": "2"
                    }
                }\
                """
                        .stripIndent(),
                answer(
                        "POST",
                        KEYSPACES,
                        "{\"name\":\"ks1\",\"config\":{\"b\":\"2\",\"a\":\"1\"}}"));
    }

    @Test
    void fieldsAreReadAsGoReadsThem() {
        assertTrue(
                plain("POST", KEYSPACES, "{\"Name\":\"ks1\",\"CONFIG\":{\"A\":\"1\"}}")
                        .contains("\"config\":{\"A\":\"1\"}"));
        String wrong =
                "json: cannot unmarshal number %s into Go struct field CreateKeyspaceByIDParams.id"
                        + " of type uint32";
        for (String id : new String[] {"-1", "5.0", "4294967296"}) {
            String text = wrong.formatted(id);
            assertEquals(
                    "400 \"[PD:gin:ErrBindJSON]" + text + ": " + text + "\"",
                    answer("POST", KEYSPACES + "/id", "{\"id\":" + id + ",\"name\":\"x\"}"));
        }
    }

    @Test
    void aListHasPages() {
        assertEquals(
                "200 {\"keyspaces\":null,\"next_page_token\":\"\"}", plain("GET", KEYSPACES, ""));
        for (String name : new String[] {"a", "b", "c"}) {
            reply("POST", KEYSPACES, "{\"name\":\"" + name + "\"}");
        }
        String b =
                "{\"id\":2,\"name\":\"b\",\"state\":\"ENABLED\",\"created_at\":1700000000,"
                        + "\"state_changed_at\":1700000000}";
        assertEquals(
                "200 {\"keyspaces\":[" + b + "],\"next_page_token\":\"3\"}",
                plain("GET", KEYSPACES + "?limit=1&page_token=2", ""));
        assertEquals(
                plain("GET", KEYSPACES, ""), plain("GET", KEYSPACES + "?limit=-1", ""), "no limit");
        assertEquals(
                "400 \"strconv.ParseInt: parsing \\\"x\\\": invalid syntax\"",
                answer("GET", KEYSPACES + "?limit=x", ""));
    }

    private String plain(String method, String target, String body) {
        return answer(method, target, body).replaceAll("\\n *", "").replace("\": ", "\":");
    }

    private void answers(String request, String body, String answer) {
        String[] parts = request.split(" ");
        assertEquals(answer, answer(parts[0], KEYSPACES + parts[1], body), request + " " + body);
    }

    @Test
    void errorsMatchPds() {
        reply("POST", KEYSPACES, "{\"name\":\"ks1\"}");
        String unknown = "500 \"[PD:keyspace:ErrKeyspaceNotFound]keyspace does not exist\"";
        answers("GET /nosuch", "", unknown);
        answers("GET /id/7", "", unknown);
        answers("GET /id/x", "", "500 \"invalid keyspace id\"");
        answers(
                "GET /ks1?force_refresh_group_id=true",
                "",
                "500 \"keyspace group manager is not initialized\"");
        answers("POST /id", "{\"name\":\"x\"}", "500 \"keyspace id is empty\"");
        answers("PUT /ks1/state", "{\"state\":\"bad\"}", "400 {}");
        answers(
                "PUT /ks1/state",
                "{\"state\":\"tombstone\"}",
                "500 \"cannot change keyspace state from ENABLED to TOMBSTONE\"");
        answers(
                "PATCH /ks1/config",
                "{\"config\":{\"e\":\"1\"},\"preconditions\":{\"c\":null,\"d\":\"4\"}}",
                "409 \"[PD:keyspace:ErrKeyspaceConfigPreconditionFailed]keyspace config"
                        + " precondition failed, d does not exist\"");
        String fixed = "500 \"[PD:keyspace:ErrUnsupportedOperationInKeyspace]";
        answers(
                "PATCH /ks1/config",
                "{\"config\":{\"gc_management_type\":\"keyspace_level\"}}",
                fixed + "keyspace level GC\"");
        answers(
                "PATCH /ks1/config",
                "{\"config\":{\"region_bound_type\":\"raw\"}}",
                fixed + "region bound type\"");
    }

    /** PD repeats the cause in the message, and labels the JSON body as plain text. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''        | EOF",
                "{\"name\"  | unexpected EOF",
                "x         | invalid character near byte 1: the request body is not valid JSON",
                "[]        | json: cannot unmarshal array into Go value of type TYPE",
                "{\"name\":5} | json: cannot unmarshal number into Go struct field"
                        + " CreateKeyspaceParams.name of type string"
            },
            quoteCharacter = '\'')
    void bodiesThatCannotBeReadAreRefused(String body, String cause) {
        String text = cause.replace("TYPE", "handlers.CreateKeyspaceParams");
        HttpReply reply = reply("POST", KEYSPACES, body);
        assertEquals(400, reply.status());
        assertEquals(
                "\"[PD:gin:ErrBindJSON]" + text + ": " + text + "\"",
                new String(reply.body(), StandardCharsets.UTF_8));
        assertTrue(reply.fields().toString().contains("text/plain"), reply.fields()::toString);
    }

    @Test
    void aNullBodyIsEmptyAndOtherMethodsAreNotRouted() {
        answers("POST /id", "null", "500 \"keyspace id is empty\"");
        answers("PUT /id", "", "404 404 page not found");
    }

    @Test
    void beforeTheClusterIsBootstrappedThereIsNothing() {
        placement.bootstrapped = false;
        String refusal =
                "500 \"[PD:cluster:ErrNotBootstrapped]TiKV cluster not bootstrapped, please start"
                        + " TiKV first\"";
        assertEquals(refusal, answer("GET", KEYSPACES, ""));
        assertEquals(refusal + "\n", answer("GET", "/pd/api/v1/replication_mode/status", ""));
    }

    @Test
    void servicesThatHoldCollectionBackAreListed() {
        safePoints.advanceTxnSafePoint(GcScope.NO_KEYSPACE, 200).join();
        safePoints.advanceGcSafePoint(GcScope.NO_KEYSPACE, 100).join();
        safePoints.setBarrier(GcScope.NO_KEYSPACE, Bytes.utf8("br"), 300, Barrier.NEVER).join();
        String collector =
                "{\"service_id\":\"gc_worker\",\"expired_at\":9223372036854775807,"
                        + "\"safe_point\":200}";
        String rest = "],\"min_service_gc_safe_point\":200,\"gc_safe_point\":100}";
        String path = "/pd/api/v1/gc/safepoint";
        assertEquals(
                "200 {\"service_gc_safe_points\":[{\"service_id\":\"br\",\"expired_at\":"
                        + "9223372036854775807,\"safe_point\":300},"
                        + collector
                        + rest,
                plain("GET", path, ""));
        for (String id : new String[] {"br", "nosuch", "gc_worker"}) {
            assertEquals(
                    "200 \"Delete service GC safepoint successfully.\"\n",
                    answer("DELETE", path + "/" + id, ""));
        }
        assertEquals(
                "200 {\"service_gc_safe_points\":[" + collector + rest, plain("GET", path, ""));
        assertEquals(
                "200 {\"keyspace_id\":4294967295,\"safe_point\":100}",
                plain("GET", "/pd/api/v2/gc/safepoint/4294967295", ""));
        assertEquals(
                "400 \"invalid keyspace ID: x\"", answer("GET", "/pd/api/v2/gc/safepoint/x", ""));
    }

    @Test
    void markersCanBeSetAndCleared() {
        String path = "/pd/api/v1/admin/cluster/markers/snapshot-recovering";
        assertEquals("200 {\n  \"marked\": false\n}\n", answer("GET", path, ""));
        assertEquals("200 ", answer("POST", path, ""));
        assertEquals("200 {\n  \"marked\": true\n}\n", answer("GET", path, ""));
        assertEquals("200 ", answer("DELETE", path, ""));
        assertEquals("200 {\n  \"marked\": false\n}\n", answer("GET", path, ""));
    }

    @Test
    void theReplicationModeIsShown() {
        String path = "/pd/api/v1/replication_mode/status";
        assertEquals(
                "200 {\"mode\":\"majority\",\"dr-auto-sync\":{\"label_key\":\"\",\"state\":\"\","
                        + "\"acid_consistent\":false}}",
                plain("GET", path, ""));
        cluster.with(
                KeyPath.CONFIG,
                Bytes.utf8(
                        "{\"replication-mode\":{\"replication-mode\":\"dr-auto-sync\","
                                + "\"dr-auto-sync\":{\"label-key\":\"zone\"}}}"));
        assertEquals(
                "200 {\"mode\":\"dr-auto-sync\",\"dr-auto-sync\":{\"label_key\":\"zone\",\"state\":"
                        + "\"sync_recover\",\"state_id\":1,\"acid_consistent\":false}}",
                plain("GET", path, ""));
    }

    private String groups(String method, String path, String body) {
        return plain(method, "/pd/api/v2/meta-service-groups" + path, body);
    }

    private static String group(String id, String addresses, int keyspaces, boolean enabled) {
        return """
        {"id":"%s","addresses":"%s","status":{"assignment_count":%d,"enabled":%s},\
        "assigned_keyspaces":%d}\
        """
                .formatted(id, addresses, keyspaces, enabled, keyspaces);
    }

    @Test
    void aNewKeyspaceIsGivenToTheEnabledGroupWithTheFewest() {
        assertEquals("200 []", groups("GET", "", ""));
        String one = group("g1", "a:1,b:1", 0, false);
        assertEquals(
                "200 [" + one + "," + group("g2", "c:1", 0, false) + "]",
                groups("PATCH", "", "{\"g2\":\"c:1\",\" g1 \":\"a:1,b:1 \"}"));
        assertEquals("", groupOf("none"), "none is enabled");
        groups("PATCH", "/g1/status", "{\"enabled\":true,\"assignment_count\":5}");
        groups("PATCH", "/g2/status", "{\"enabled\":true}");
        assertEquals("g2 at c:1", groupOf("ks1"));
        assertEquals(
                "200 [" + group("g1", "a:1,b:1", 5, true) + "," + group("g2", "c:1", 1, true) + "]",
                groups("GET", "", ""));
        reply(
                "PATCH",
                KEYSPACES + "/ks1/config",
                "{\"config\":{\"meta_service_group_id\":\"g1\"}}");
        assertEquals("g1 at a:1,b:1", shownGroup(plain("GET", KEYSPACES + "/ks1", "")));
        assertEquals(
                "400 \"cannot delete meta-service group with assigned keyspaces: g1\"",
                groups("PATCH", "", "{\"g1\":null}"));
        assertEquals(
                "200 [" + group("g1", "a:1,b:1", 6, true) + "]",
                groups("PATCH", "", "{\"g2\":null}"));
    }

    private String groupOf(String newKeyspace) {
        return shownGroup(plain("POST", KEYSPACES, "{\"name\":\"" + newKeyspace + "\"}"));
    }

    private static String shownGroup(String keyspace) {
        Matcher matcher =
                Pattern.compile("group_addrs\":\"(.*?)\",\"meta_service_group_id\":\"(.*?)\"")
                        .matcher(keyspace);
        return matcher.find() ? matcher.group(2) + " at " + matcher.group(1) : "";
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\0',
            textBlock =
                    """
                    PATCH | /x/status | {"enabled":true} \
                    | 404 "unknown meta-service group"
                    PATCH | /x/status | {"assignment_count":-1} \
                    | 400 "assignment count must be non-negative"
                    PATCH |           | {"":"a:1"} \
                    | 400 "group ID cannot be empty or whitespace-only"
                    PATCH |           | {"a/b":"a:1"} \
                    | 400 "group ID cannot contain '/'"
                    PATCH |           | {"a":" "} \
                    | 400 "group addresses cannot be empty or whitespace-only"
                    PATCH |           | {"a":"1"," a":"2"} \
                    | 400 "duplicate meta-service group ID after trimming"
                    """)
    void aBadRequestChangesNoGroup(String method, String path, String body, String answer) {
        assertEquals(answer, groups(method, path == null ? "" : path, body));
        assertEquals("200 []", groups("GET", "", ""));
    }
}
