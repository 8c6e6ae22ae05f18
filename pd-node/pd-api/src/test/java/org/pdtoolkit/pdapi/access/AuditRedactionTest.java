package org.pdtoolkit.pdapi.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.cluster.access.AuditRecord;
import org.pdtoolkit.cluster.access.AuditRecord.FieldChange;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.Redaction;

class AuditRedactionTest {
    private static final Map<String, Object> RECORD =
            Map.of("user", "ann", "target", "/key/k", "body", "k", "changes", List.of("k"));

    @Test
    void onlyTheFieldsThatMayContainKeysAreRedacted() {
        assertEquals(RECORD, AuditLog.redacted(RECORD, Redaction.OFF));
        assertEquals(
                Map.of("user", "ann", "target", "?", "body", "?", "changes", "?"),
                AuditLog.redacted(RECORD, Redaction.ON));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"metric-storage\":\"http://ann:sesame@host\"}",
                "{\"metric-storage\":\"http:\\/\\/ann:sesame@host\"}",
                "cut off: https://ann:sesame...",
                "s3://bucket/a?secret-access-key=sesame",
                "ann:sesame@tcp(host:4000)/",
                "{\"config\":{\"password\":\"sesame\"}}",
                "/config?token=sesame"
            })
    void noPartOfARecordHasAPassword(String text) {
        AuditRecord.Request request = request(text, text);
        String url = "http://ann:sesame@host";
        List<FieldChange> changes =
                List.of(
                        new FieldChange("metric-storage", url, List.of(url)),
                        JsonDiff.between(Map.of("config", Map.of("password", "sesame")), null)
                                .get(0),
                        new FieldChange("", null, List.of(Map.of("token", "sesame"))));

        String stored = new AuditRecord(request, 200, text, changes, "").toJson().toString();

        assertFalse(stored.contains("sesame"), stored);
        assertTrue(stored.contains("http://***@host"), stored);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://u:a b sesame@host",
                "http://u:a\"sesame@host",
                "http://u:1?sesame@host",
                "http://host/?sig=a@sesame",
                "monitor:aB/sesame+x=@host"
            })
    void aPasswordInAValueMayHaveAnyCharacter(String url) {
        Map<String, Object> settings = Map.of("metric-storage", url);
        AuditRecord.Request request =
                request(
                        "/config?u=" + URLEncoder.encode(url, StandardCharsets.UTF_8),
                        JsonTree.encode(settings).toUtf8());

        String stored =
                new AuditRecord(
                                request,
                                400,
                                "invalid address " + url,
                                JsonDiff.between(null, settings),
                                "")
                        .toJson()
                        .toString();

        assertFalse(stored.contains("sesame"), stored);
        assertTrue(stored.contains("invalid address "), stored);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /store/4?token=1&force=true       | /store/4?token=***&force=true
                    /store/4?"token":1&force=true     | /store/4?%22token%22%3A***&force=true
                    /store/4?a=b://c:d&force=true&e=@ | /store/4?a=b%3A%2F%2F***&force=true&e=@
                    /rule/token:1/a?b=%2C%            | /rule/token:1/a?b=%2C%
                    """)
    void aParameterHidesNoOther(String target, String expected) {
        assertEquals(expected, request(target, "").target());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"token":1,"tso":"5"}        | {"token":"***","tso":"5"}
                    {"token":{"a":"}"}, "b": 2}  | {"token":{"a":"***"}, "b": 2}
                    {"id":"token:1","count":1}   | {"id":"token:1","count":1}
                    {"a":"token=1","b":"cut...   | {"a":"token=***","b":"cut...
                    {"a":"b://","c":1,"d":"@"}   | {"a":"b://","c":1,"d":"@"}
                    token: "a" ID: 7             | token: "***" ID: 7
                    """)
    void aFieldHidesNoOther(String body, String expected) {
        assertEquals(expected, request("", body).body());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"password\"  :  \"sesame\"}",
                "{\"db_pass\":\"sesame\"}",
                "{\"p\\u0061ssword\":\"a\\\"sesame",
                "{\"secret\":{\"a\":[\"sesame\"]}}",
                "{\"a\":\"{\\\"token\\\":\\\"sesame\\\"}\"}",
                "{\"a\":\"host=h password=sesame\"}",
                "[{\"key\":\"password\",\"value\":\"sesame\"}]",
                "[{\"value\":\"sesame\",\"key\":\"password\"}]",
                "config { key: \"token\" value: \"sesame\" }",
                "name: \"a\" password: \"sesame\""
            })
    void aSecretFieldOfABodyIsHiddenInAnyLayout(String body) {
        String stored =
                new AuditRecord(request("", body), 200, body, List.of(), "").toJson().toString();

        assertFalse(stored.contains("sesame"), stored);
    }

    @Test
    void changesHideTheValueOfASecretLabelButNotARuleWithSuchAnId() {
        Map<String, Object> label = Map.of("key", "access_key", "value", "sesame");
        Map<String, Object> rule = Map.of("id", "secret", "count", 3L);

        List<FieldChange> changes =
                JsonDiff.between(null, Map.of("labels", List.of(label), "rules", List.of(rule)));

        assertTrue(changes.contains(new FieldChange("labels.access_key.value", null, "***")));
        assertTrue(changes.stream().anyMatch(change -> change.after().equals(3L)));
        assertFalse(new FieldChange("", null, List.of(label)).toString().contains("sesame"));
    }

    private static AuditRecord.Request request(String target, String body) {
        return new AuditRecord.Request("", "", "", "", "", "", "", "", "", "POST", target, body);
    }
}
