package org.pdtoolkit.ctl.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.cli.TimeOptions;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;

/** Typed times and periods. It is 10:00 in Berlin, seven hours after summer time began. */
class TimeParserTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final TimeParser PARSER =
            new TimeParser(Instant.parse("2026-03-29T08:00:00Z"), BERLIN);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    now                                     | 2026-03-29T08:00:00Z
                    90s                                     | 2026-03-29T07:58:30Z
                    1h30m                                   | 2026-03-29T06:30:00Z
                    1.5H                                    | 2026-03-29T06:30:00Z
                    -2h                                     | 2026-03-29T06:00:00Z
                    now-2h                                  | 2026-03-29T06:00:00Z
                    2 hours ago                             | 2026-03-29T06:00:00Z
                    3d                                      | 2026-03-26T08:00:00Z
                    1w 2d                                   | 2026-03-20T08:00:00Z
                    999999999999w                           | 1970-01-01T00:00:00Z
                    03:15                                   | 2026-03-29T01:15:00Z
                    1:15:30                                 | 2026-03-29T00:15:30Z
                    23:00                                   | 2026-03-28T22:00:00Z
                    11pm                                    | 2026-03-28T22:00:00Z
                    12:30 AM                                | 2026-03-28T23:30:00Z
                    03:15Z                                  | 2026-03-29T03:15:00Z
                    03:15 UTC                               | 2026-03-29T03:15:00Z
                    today                                   | 2026-03-28T23:00:00Z
                    yesterday 23:00                         | 2026-03-28T22:00:00Z
                    2026-03-01                              | 2026-02-28T23:00:00Z
                    20260301                                | 2026-02-28T23:00:00Z
                    2026-3-1 3:15                           | 2026-03-01T02:15:00Z
                    2026-03-01T03:15:00                     | 2026-03-01T02:15:00Z
                    2026-03-01T03:15:00,25Z                 | 2026-03-01T03:15:00.250Z
                    20260301T031500Z                        | 2026-03-01T03:15:00Z
                    2026-03-01T03:15-0530                   | 2026-03-01T08:45:00Z
                    2026-03-01T03:15:00+08                  | 2026-02-28T19:15:00Z
                    2026-03-01 03:15:00 UTC+08:00           | 2026-02-28T19:15:00Z
                    2026-03-01 03:15 Asia/Tokyo             | 2026-02-28T18:15:00Z
                    [2026/03/01 03:15:00.123 +08:00]        | 2026-02-28T19:15:00.123Z
                    2026-03-01 03:15:00.123456789 +0800 CST | 2026-02-28T19:15:00.123456789Z
                    0                                       | 1970-01-01T00:00:00Z
                    1772334900                              | 2026-03-01T03:15:00Z
                    @1772334900                             | 2026-03-01T03:15:00Z
                    1772334900123                           | 2026-03-01T03:15:00.123Z
                    435994838032056321                      | 2022-09-14T20:45:16.467Z
                    """)
    void parsesATime(String text, Instant expected) {
        assertEquals(expected, PARSER.parse("--since", text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "315",
                "h",
                "2x",
                "2h30",
                "1M",
                "25:00",
                "13pm",
                "2026-02-30",
                "01/03/2026",
                "03:15 CST",
                "03:15 Mars/Base",
                "03:15+25",
                "Z",
                "99999999999999999999999"
            })
    void rejectsAnythingElse(String text) {
        assertUsage("'" + text + "' is not a valid time", () -> PARSER.parse("--since", text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    2h               |       | 2026-03-29 08:00:00 to 10:00:00 UTC+02:00
                                     | 09:00 | 2026-03-29 08:00:00 to 09:00:00 UTC+02:00
                    09:00            | 11:00 | 2026-03-29 09:00:00 to 10:00:00 UTC+02:00
                    2026-03-01 03:00 | 04:00 | 2026-03-01 03:00:00 to 04:00:00 UTC+01:00
                    23:00            | 01:00 | 2026-03-28 23:00:00 to 2026-03-29 01:00:00 UTC+01:00
                    2d               | 01:00 | 2026-03-27 09:00:00 to 2026-03-29 01:00:00 UTC+01:00
                    01:00            | 04:00 | 2026-03-29 01:00:00 UTC+01:00 to 04:00:00 UTC+02:00
                    """)
    void selectsAPeriod(String since, String until, String expected) {
        assertEquals(
                expected,
                TimeOptions.range(PARSER, since, until, Duration.ofHours(1)).text(BERLIN));
    }

    @Test
    void rejectsAnEmptyPeriod() {
        assertUsage(
                "09:00:00 UTC+02:00 but ends at 2026-03-29 08:00:00",
                () -> TimeOptions.range(PARSER, "1h", "2h", Duration.ZERO));
        assertUsage(
                "starts in the future",
                () -> TimeOptions.range(PARSER, "2027-01-01", null, Duration.ZERO));
    }

    @Test
    void subtractsOverlappingPeriods() {
        List<TimeRange> covered =
                List.of(
                        TimeRange.ofMillis(40, 60),
                        TimeRange.ofMillis(0, 20),
                        TimeRange.ofMillis(45, 50),
                        TimeRange.ofMillis(200, 300));
        assertEquals(
                List.of(TimeRange.ofMillis(20, 40), TimeRange.ofMillis(60, 100)),
                TimeRange.ofMillis(10, 100).minus(covered));
    }

    private static void assertUsage(String message, Executable call) {
        CtlException e = assertThrows(CtlException.class, call);
        assertEquals(ExitCode.USAGE, e.exit());
        assertTrue(e.getMessage().contains(message), e.getMessage());
    }
}
