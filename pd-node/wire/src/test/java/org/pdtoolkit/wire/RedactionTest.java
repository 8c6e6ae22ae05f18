package org.pdtoolkit.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedactionTest {
    @ParameterizedTest
    @CsvSource({"OFF,a‹b,a‹b", "ON,a‹b,?", "MARKER,ab,‹ab›", "MARKER,a‹b›,‹a‹‹b›››"})
    void userDataIsLoggedAsInPd(Redaction mode, String data, String logged) {
        assertEquals(logged, mode.apply(data));
    }
}
