package org.pdtoolkit.ctl.render;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the highlighting of {@code watch}. Brackets in the expected text stand for a highlight. */
class DifferencesTest {
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    BEFORE     | NOW        | MARKED
                    a 1 c      | a 1 c      | a 1 c
                    a 1 c      | a 2 c      | a [2] c
                    a 10 c     | a 1  c     | a [1]  c
                    a 1 c      | a 10 c     | a [10] [c]
                    a          | a b        | a [b]
                    a b        | a          | a
                    x~y        | x~z~n      | x~[z]~[n]
                    """)
    void aWordThatDidNotStandThereIsMarked(String before, String now, String marked) {
        Colors paint = Colors.of(Map.of("TERM", "xterm"), true, true);

        String text = Differences.marked(before.replace('~', '\n'), now.replace('~', '\n'), paint);

        assertEquals(
                marked,
                text.replace("\u001b[7m", "[").replace("\u001b[0m", "]").replace('\n', '~'));
    }
}
