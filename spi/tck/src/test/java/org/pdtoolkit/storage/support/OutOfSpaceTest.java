package org.pdtoolkit.storage.support;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a full disk is distinguished from an I/O error in any system locale. */
class OutOfSpaceTest {
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    MESSAGE                                     | FREE       | WRITE | FULL
                    No space left on device                     | 1000000000 | 0     | true
                    Disk quota exceeded                         | 1000000000 | 0     | true
                    Auf dem Gerät ist kein Speicherplatz mehr   | 0          | 0     | true
                    Auf dem Gerät ist kein Speicherplatz mehr   | 4096       | 0     | true
                    Auf dem Gerät ist kein Speicherplatz mehr   | 9000000    | 99999999 | true
                    Eingabe-/Ausgabefehler                      | 1000000000 | 0     | false
                    Input/output error                          | 0          | 0     | false
                    """)
    void fullDiskIsDetectedInAnyLocale(String message, long free, long write, boolean full) {
        assertEquals(full, DurableFiles.isOutOfSpace(new IOException(message), free, write));
    }
}
