package org.pdtoolkit.tests.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.JsonTree;

/** Tests the audit log of real members, and checks their responses against the API description. */
@Tag("long")
class AuditProcessTest {

    /**
     * The test cases, two lines each. The first line is a request with its body. The second is the
     * field that the audit record must list, with its old and new value.
     */
    private static final String CHANGES =
            """
            POST v1/config {"leader-schedule-limit":7}
              schedule.leader-schedule-limit 4 7
            POST v1/store/1/weight {"leader":2,"region":1}
              status.leader_weight 1 2
            POST v1/store/1/label {"disk":"ssd"}
              store.labels.disk.value null ssd
            POST v1/config/rule {"group_id":"g","id":"a b","role":"learner","count":1}
              count null 1
            POST v1/config/rules [{"group_id":"g","id":"a b","role":"learner","count":2}]
              g.rules.a b.count 1 2
            DELETE v1/config/rule/g/a%20b
              role learner null
            POST v1/checker/merge {"delay":600}
              paused false true
            POST v1/scheduler-config/balance-leader-scheduler/config {"batch":2}
              batch 4 2
            PATCH v2/keyspaces/DEFAULT/config {"config":{"a":"b"}}
              config.a null b
            PUT v2/maintenance/upgrade/t1 rolling
              t1.description null rolling
            POST v1/service-middleware/config {"enable-audit":"false"}
              audit.enable-audit true false
            POST v1/service-middleware/config {"enable-audit":"true"}
              audit.enable-audit false true
            """;

    @TempDir private Path directory;
    private TestHttp http = TestHttp.plain();

    /** The URL of the member that receives the requests. */
    private String url;

    /**
     * Tests that configuration changes are audited and that the records survive a leader change.
     */
    @Test
    void changesAreRecordedAndOutliveTheLeader() {
        try (ProcessCluster cluster =
                new ProcessCluster(
                        ClusterSpec.of(List.of("file", "h2", "file"), directory)
                                .flags(Elections.SLOW))) {
            NodeProcess stores = cluster.addStores();
            cluster.start();
            String leader = cluster.awaitLeader();
            String follower = leader.equals("pd2") ? "pd3" : "pd2";
            url = cluster.clientUrl(follower);
            stores.start();
            await("v1/region/key/a", "\"approximate_size\"");
            await("v1/schedulers", "balance-leader");
            List<String> lines = CHANGES.lines().toList();
            for (int i = 0; i < lines.size(); i += 2) {
                assertRecorded(lines.get(i), lines.get(i + 1).strip());
            }
            assertEquals(400, send("POST v1/config {\"no-such\":1}").statusCode());
            assertEquals(
                    List.of(400L, List.of(), "an operator", "127.0.0.1", "127.0.0.1"),
                    Stream.of("status", "changes", "user", "address", "via")
                            .map(newest()::get)
                            .toList());
            assertAnswersAreAsDescribed();
            assertEquals(400, send("GET v1/audit?limit=many").statusCode());
            assertEquals(200, send("POST v1/leader/transfer/" + follower).statusCode());
            await("v1/audit", "leader/transfer");
            String all = send("GET v1/audit").body();
            assertFalse(all.contains("\"intact\": false"), all);

            cluster.node(follower).kill();
            url = cluster.clientUrl(leader);
            await("v1/audit", all);
        }
    }

    /** The successor runs the removal, so only a request to the old leader is forwarded. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLeadersRemovalRecordsItsCallerAndResult(boolean sentToLeader) throws Exception {
        Certificates certificates = Certificates.issue();
        X509Bundle operator =
                new CertificateBuilder()
                        .ecp256()
                        .subject("CN=night shift")
                        .buildIssuedBy(certificates.authority());
        http = TestHttp.tls(new Certificates(certificates.authority(), operator).clientContext());
        try (ProcessCluster cluster =
                new ProcessCluster(
                        ClusterSpec.of(2, directory).flags("--strict-reconfig-check=false"),
                        Optional.of(certificates.files(directory, true)))) {
            cluster.start();
            url = cluster.clientUrl("pd1");
            await("v1/leader", "client_urls");
            Object leader = at(json("v1/leader"), "name");
            url = cluster.clientUrl(leader.equals("pd1") ? "pd2" : "pd1");
            await("v1/leader", "client_urls");

            String successor = url;
            url = sentToLeader ? cluster.clientUrl(leader.toString()) : successor;
            assertEquals(200, send("DELETE v1/members/name/" + leader).statusCode());
            assertEquals(11, cluster.node(leader.toString()).await(Await.SECONDS));

            url = successor;
            await("v1/audit", "members/name/" + leader);
            Await.until("the removal's result", () -> !newest().get("status").equals(0L));
            List<?> records = (List<?>) json("v1/audit?limit=2");
            assertEquals(
                    List.of(200L, 0L), records.stream().map(one -> at(one, "status")).toList());
            for (Object record : records) {
                assertEquals("night shift", at(record, "certificate"));
                assertEquals(sentToLeader ? "127.0.0.1 node" : "", at(record, "via"));
            }
        }
    }

    private void assertRecorded(String request, String change) {
        HttpResponse<String> answer = send(request);
        assertEquals(200, answer.statusCode(), request + ": " + answer.body());
        await("v1/audit?limit=1", request.split(" ")[1]);
        Map<?, ?> record = newest();
        assertTrue(
                ((List<?>) record.get("changes"))
                        .stream()
                                .map(one ->
                                        at(one, "field")
                                                + " "
                                                + at(one, "before")
                                                + " "
                                                + at(one, "after"))
                                .anyMatch(change::equals),
                record.toString());
    }

    private void assertAnswersAreAsDescribed() {
        Object api = json("v1/openapi.json");
        int checked = 0;
        for (Object path : ((Map<?, ?>) at(api, "paths")).keySet()) {
            Object schema =
                    at(
                            api,
                            "paths",
                            path,
                            "get",
                            "responses",
                            "200",
                            "content",
                            "application/json",
                            "schema");
            HttpResponse<String> answer = send("GET " + path.toString().replaceAll("\\{.*?}", "1"));
            if (schema != null && answer.statusCode() == 200 && !answer.body().isEmpty()) {
                assertFits(api, schema, JsonTree.parse(Bytes.utf8(answer.body())), path.toString());
                checked++;
            }
        }
        assertTrue(checked >= 70, "endpoints that responded: " + checked);
    }

    private static void assertFits(Object api, Object schema, Object value, String place) {
        if (at(schema, "$ref") instanceof String link) {
            Object named = at(api, (Object[]) link.substring(2).split("/"));
            assertNotNull(named, link);
            assertFits(api, named, value, place);
            return;
        }
        String type = value == null ? "null" : value instanceof String ? "string" : "boolean";
        if (value instanceof Map<?, ?> fields) {
            type = "object";
            fields.forEach((name, field) -> {
                Object own = at(schema, "properties", name);
                assertFits(
                        api,
                        own == null ? at(schema, "additionalProperties") : own,
                        field,
                        place + "." + name);
            });
        } else if (value instanceof List<?> items) {
            type = "array";
            items.forEach(item -> assertFits(api, at(schema, "items"), item, place));
        } else if (value instanceof Number) {
            type = value instanceof BigDecimal ? "number" : "(number|integer)";
        }
        Object allowed = at(schema, "type");
        assertTrue(allowed == null || allowed.toString().matches(".*" + type + ".*"), place);
    }

    private static Object at(Object tree, Object... path) {
        Object found = tree;
        for (Object name : path) {
            found = found instanceof Map<?, ?> fields ? fields.get(name) : null;
        }
        return found;
    }

    private Map<?, ?> newest() {
        return (Map<?, ?>) ((List<?>) json("v1/audit?limit=1")).get(0);
    }

    private Object json(String path) {
        return JsonTree.parse(Bytes.utf8(send("GET " + path).body()));
    }

    private void await(String path, String text) {
        Await.until(
                text + " at " + path,
                () -> {
                    try {
                        return send("GET " + path).body().contains(text);
                    } catch (UncheckedIOException notUp) {
                        return false;
                    }
                });
    }

    private HttpResponse<String> send(String line) {
        String[] words = line.split(" ", 3);
        return http.send(
                words[0],
                url + words[1].replaceFirst("^v", "/pd/api/v"),
                words.length > 2 ? words[2] : "",
                "X-Caller-User",
                "an%20operator",
                "X-Forwarded-Certificate-Name",
                "forged");
    }
}
