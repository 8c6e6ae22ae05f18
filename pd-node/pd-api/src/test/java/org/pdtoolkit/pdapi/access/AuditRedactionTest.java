package org.pdtoolkit.pdapi.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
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
}
