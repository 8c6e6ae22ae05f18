package org.pdtoolkit.units;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GoDurationTest {
    @ParameterizedTest
    @CsvSource({
        "0,0s,0s,0s",
        "10,10ms,0s,10ms",
        "1500,1.5s,1s,1s500ms",
        "60000,1m0s,1m0s,1m",
        "3630000,1h0m30s,1h0m30s,1h30s",
        "90061001,25h1m1.001s,25h1m1s,25h1m1s1ms"
    })
    void formatsAndParsesBack(long millis, String likeGo, String wholeSeconds, String compact) {
        assertEquals(likeGo, GoDuration.formatMillis(millis));
        assertEquals(wholeSeconds, GoDuration.formatWholeSeconds(millis));
        assertEquals(compact, GoDuration.formatCompact(millis));
        assertEquals(millis, GoDuration.parseMillis(likeGo));
        assertEquals(millis, GoDuration.parseMillis(compact));
        assertEquals(-millis, GoDuration.parseMillis("-" + likeGo));
    }

    @ParameterizedTest
    @CsvSource({
        "5,time: missing unit in duration \"5\"",
        "1d,time: unknown unit \"d\" in duration \"1d\"",
        "s,time: invalid duration \"s\"",
        "2562048h,time: invalid duration \"2562048h\"",
        "-2562048h,time: invalid duration \"-2562048h\""
    })
    void rejectsWithGosMessage(String text, String message) {
        assertEquals(
                message,
                assertThrows(IllegalArgumentException.class, () -> GoDuration.parseNanos(text))
                        .getMessage());
    }
}
