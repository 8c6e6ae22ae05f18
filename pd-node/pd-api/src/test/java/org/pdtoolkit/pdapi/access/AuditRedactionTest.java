package org.pdtoolkit.pdapi.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.cluster.access.AuditRecord;
import org.pdtoolkit.cluster.access.AuditRecord.FieldChange;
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
        AuditRecord.Request request =
                new AuditRecord.Request("", "", "", "", "", "", "", "", "", "POST", text, text);
        String url = "http://ann:sesame@host";
        List<FieldChange> changes =
                List.of(
                        new FieldChange("metric-storage", url, List.of(url)),
                        new FieldChange("config.password", "sesame", null),
                        new FieldChange("", null, List.of(Map.of("token", "sesame"))));

        String stored = new AuditRecord(request, 200, text, changes, "").toJson().toString();

        assertFalse(stored.contains("sesame"), stored);
        assertTrue(stored.contains("http://***@host"), stored);
    }
}
