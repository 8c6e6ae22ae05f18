package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that every row of a Markdown table has the cells of its header. */
class MarkdownTablesTest {
    /** A cell boundary. As on GitHub, a bar in a code span is one too, unless it is escaped. */
    private static final Pattern BAR = Pattern.compile("(?<!\\\\)\\|");

    @Test
    void everyTableIsEven() throws IOException {
        List<String> uneven = new ArrayList<>();
        for (Path page : Documents.pages()) {
            unevenRows(Documents.prose(page))
                    .forEach(row -> uneven.add(page.getFileName() + ": " + row));
        }
        assertEquals(List.of(), uneven);
    }

    @Test
    void findsAMissingCellAnExtraCellAndARowOutsideItsTable() {
        String page =
                """
                | a | b |
                |---|---|
                | 1 | `x \\| y` |
                | short |
                | `x | y` | long |

                Text.
                | lost | row |
                """;
        assertEquals(
                List.of("| short |", "| `x | y` | long |", "| lost | row |"), unevenRows(page));
    }

    private static List<String> unevenRows(String page) {
        List<String> lines = page.lines().map(String::strip).toList();
        List<String> uneven = new ArrayList<>();
        long header = 0;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            long bars = BAR.matcher(line).results().count();
            if (!line.startsWith("|")) {
                header = 0;
            } else if (header == 0
                    && i + 1 < lines.size()
                    && lines.get(i + 1).matches("[|:\\- ]+")) {
                header = bars;
            } else if (bars != header) {
                uneven.add(line);
            }
        }
        return uneven;
    }
}
