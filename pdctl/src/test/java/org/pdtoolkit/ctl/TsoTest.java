package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests decoding a TSO in different time zones. */
class TsoTest {
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    TYPED                                 | SYSTEM
                    435994838032056321 --zone UTC         | 2022-09-14 20:45:16.467 +0000 UTC
                    0x60cf6fec4ce0001 --zone UTC          | 2022-09-14 20:45:16.467 +0000 UTC
                    --zone Asia/Tokyo 435994838032056321  | 2022-09-15 05:45:16.467 +0900 JST
                    --zone -03:30 435994838032056321      | 2022-09-14 17:15:16.467 -0330
                    """)
    void isShownInTheZoneThatWasAskedFor(String typed, String system) {
        Cli cli = Cli.run(("tso " + typed).split(" "));

        assertEquals(0, cli.exit(), cli.err());
        assertTrue(cli.out().startsWith("system:  " + system), cli.out());
    }

    @Test
    void unknownZoneIsRejected() {
        Cli cli = Cli.run("tso", "1", "--zone", "Mars/Olympus");

        assertEquals(2, cli.exit());
        assertTrue(cli.err().contains("'Mars/Olympus' is not a known time zone"), cli.err());
    }
}
