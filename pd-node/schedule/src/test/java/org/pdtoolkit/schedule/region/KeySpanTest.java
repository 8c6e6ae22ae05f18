package org.pdtoolkit.schedule.region;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;

class KeySpanTest {
    /** Parses a range such as {@code b-d}. An omitted key leaves that side unbounded. */
    private static KeySpan span(String text) {
        String[] keys = text.split("-", -1);
        return new KeySpan(Bytes.utf8(keys[0]), Bytes.utf8(keys[1]));
    }

    @ParameterizedTest
    @CsvSource({
        "b-d, a-b, b-d",
        "b-d, d-, b-d",
        "b-d, a-c, c-d",
        "b-d, c-, b-c",
        "b-e, c-d, b-c d-e",
        "b-d, b-d, ''",
        "b-d, -, ''",
        "-, b-c, -b c-",
        "-, -, ''"
    })
    void subtractsOneSpanFromAnother(String span, String without, String left) {
        String found =
                span(span).minus(span(without)).stream()
                        .map(piece -> piece.start().toUtf8() + "-" + piece.end().toUtf8())
                        .collect(Collectors.joining(" "));
        assertEquals(left, found);
    }
}
