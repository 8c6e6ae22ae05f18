package org.pdtoolkit.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.units.GoDuration;

class ConfigDurationTest {
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    TEXT        | MILLIS   | SHORTEST
                    0           | 0        | 0s
                    1ms         | 1        | 1ms
                    1000us      | 1        | 1ms
                    1.5s        | 1500     | 1s500ms
                    .5s         | 500      | 500ms
                    1h0m0s      | 3600000  | 1h
                    90s         | 90000    | 1m30s
                    100h        | 360000000| 100h
                    """)
    void readsAndWritesDurations(String text, long millis, String shortest)
            throws ConfigValueException {
        assertEquals(millis, ConfigDuration.parseMillis(text));
        assertEquals(shortest, GoDuration.formatCompact(millis));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "s",
                "1x",
                "1s2",
                "-1s",
                "1 s",
                "1e3s",
                "100us",
                "9999999999999999h"
            })
    void rejectsInvalidAndSubMillisecondDurations(String text) {
        assertThrows(ConfigValueException.class, () -> ConfigDuration.parseMillis(text));
    }
}
