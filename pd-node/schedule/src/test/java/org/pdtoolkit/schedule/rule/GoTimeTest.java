package org.pdtoolkit.schedule.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GoTimeTest {
    @ParameterizedTest
    @CsvSource({
        "UTC, UTC, Z",
        "GMT, Asia/Tokyo, Z",
        "+08, UTC, +08:00",
        "-03, UTC, -03:00",
        "+0545, UTC, +05:45",
        "GMT+3, UTC, +03:00",
        "JST, UTC, +09:00",
        "CEST, UTC, +02:00",
        "ChST, UTC, +10:00",
        "CST, UTC, +08:00",
        "CST, America/Chicago, -06:00",
        "IST, Asia/Jerusalem, +02:00",
        "XYZ, Asia/Tokyo, Z"
    })
    void readsATimeInTheZoneThatItNames(String zone, String local, String offset) {
        assertEquals(
                GoTime.ofJson("2026-01-02T03:04:05" + offset),
                GoTime.parseUnixDate("Fri Jan  2 03:04:05 " + zone + " 2026", ZoneId.of(local)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Fri Jan  2 03:04:05 2026",
                "Fri Feb 30 03:04:05 UTC 2026",
                "Fri Jan  2 03:04:05 +99 2026"
            })
    void refusesOtherText(String text) {
        assertThrows(
                IllegalArgumentException.class, () -> GoTime.parseUnixDate(text, ZoneOffset.UTC));
    }
}
