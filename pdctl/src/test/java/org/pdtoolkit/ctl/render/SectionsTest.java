package org.pdtoolkit.ctl.render;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that sections fit screens of different heights. */
class SectionsTest {
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ROWS | LINES | LAST PART
                    40   | 37    | C
                    20   | 20    | C
                    13   | 13    | C
                    12   | 12    | B
                    5    | 5     | A
                    """)
    void itIsNoHigherThanTheScreenAndItsHeadStays(int rows, int lines, String last) {
        Sections page = new Sections(new Screen(80, rows), Colors.NONE);
        page.head("head");
        for (String part : new String[] {"A", "B", "C"}) {
            page.section("part " + part, 1, Collections.nCopies(10, "line"));
        }

        String text = page.text();

        assertTrue(text.startsWith("head\n"), text);
        assertEquals(lines, text.lines().count(), text);
        List<String> titles = text.lines().filter(line -> line.startsWith("part")).toList();
        assertEquals("part " + last, titles.getLast());
    }
}
