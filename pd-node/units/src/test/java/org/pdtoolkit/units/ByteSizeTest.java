package org.pdtoolkit.units;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ByteSizeTest {
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    TEXT    | BYTES               | SHORTEST
                    0       | 0                   | 0B
                    1536    | 1536                | 1536B
                    1.5KiB  | 1536                | 1536B
                    8g      | 8589934592          | 8GiB
                    8GB     | 8589934592          | 8GiB
                    1 MB    | 1048576             | 1MiB
                    2PiB    | 2251799813685248    | 2PiB
                    """)
    void readsAndWritesSizesInPowersOf1024(String text, long bytes, String shortest) {
        assertEquals(bytes, ByteSize.parse(text));
        assertEquals(shortest, ByteSize.formatExact(bytes));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "GiB", "-1", "1EB", "0x10", "1,5MB", "9000000PB"})
    void rejectsInvalidSizes(String text) {
        assertThrows(NumberFormatException.class, () -> ByteSize.parse(text));
    }

    @ParameterizedTest
    @CsvSource({
        "0,0B,0 B",
        "1023,1023B,1023 B",
        "1024,1KiB,1.0 KiB",
        "1536,1.5KiB,1.5 KiB",
        "2000000000000,1.819TiB,1.8 TiB"
    })
    void roundsForDisplay(long bytes, String likePd, String rounded) {
        assertEquals(likePd, ByteSize.formatLikePd(bytes));
        assertEquals(rounded, ByteSize.formatRounded(bytes));
    }

    @Test
    void formatsPdSizesAsUnsigned() {
        assertEquals("16EiB", ByteSize.formatLikePd(-1));
    }
}
