package org.pdtoolkit.ctl.render;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.jline.utils.AttributedString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests alignment with wide and zero-width characters. */
class WideTextTest {
    private static final String MARKED = "e\u0301te\u0301";
    private static final List<String> NAMES = List.of("pd1", "東京一号", MARKED, "서울", "👍", "ｐｄ");

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    TEXT      | COLUMNS | SHOWN
                    pd1       | 8       | 'pd1     '
                    pd-tokyo1 | 8       | 'pd-tok~ '
                    東京      | 8       | '東京    '
                    東京一号  | 8       | '東京一~ '
                    # Half of a wide letter does not fit.
                    a東京一号 | 8       | 'a東京~  '
                    a\u0301b | 4    | 'a\u0301b  '
                    👍👍👍    | 6       | '👍👍~ '
                    """)
    void aCellIsExactlyAsWideAsItsColumn(String text, int columns, String shown) {
        String cell = SafeText.cell(text, columns);

        assertEquals(shown, cell);
        assertEquals(columns, new AttributedString(cell).columnLength());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void columnsOfATableStayAligned(boolean unicode) {
        Colors paint = Colors.of(Map.of("TERM", "xterm", "NO_COLOR", "1"), true, unicode);
        List<List<String>> rows = NAMES.stream().map(name -> List.of(name, "|")).toList();

        String text = new Table(List.of("NAME", "|"), rows).text(80, paint);

        List<Integer> ends =
                text.lines().map(l -> new AttributedString(l).columnLength()).distinct().toList();
        assertEquals(1, ends.size(), text);
        assertTrue(unicode || text.chars().allMatch(c -> c < 0x80), text);
    }

    @Test
    void withoutUnicodeOtherLettersAreEscapes() {
        Colors paint = Colors.of(Map.of(), true, false);

        assertEquals("pd \\u6771\\u4eac", paint.sanitize("pd 東京"));
    }

    @Test
    void aLongTableNameWrapsInItsColumn() {
        Table table =
                new Table(
                        List.of("ID", "START"),
                        List.of(List.of("22", "mysql.capture_plan_baselines_blacklist")));
        assertEquals(
                "ID  START\n22  mysql.capture_plan_\n    baselines_blacklist\n",
                table.text(25, Colors.NONE));
    }
}
