package org.pdtoolkit.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;

class RecoveryTest {
    private static final String STORED =
            "cause=forced history=18446744073709551615 unix-ms=5 lead-ms=6 last-known-id=7"
                    + " first-new-id=8 first-new-keyspace-id=9";

    @Test
    void keepsItsStoredFormAndIgnoresUnknownFields() {
        Recovery recovery = new Recovery(Recovery.Cause.FORCED, -1, 5, 6, 7, 8, 9);
        assertEquals(STORED, recovery.encode().toUtf8());
        assertEquals(recovery, Recovery.decode(Bytes.utf8(STORED + " later=x")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "cause=restore", STORED + " cause=x", STORED + " unix-ms=-1"})
    void rejectsInvalidValues(String value) {
        assertThrows(IllegalArgumentException.class, () -> Recovery.decode(Bytes.utf8(value)));
    }
}
