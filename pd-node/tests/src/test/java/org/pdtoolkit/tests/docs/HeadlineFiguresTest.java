package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that each figure in the README equals the row of BENCHMARKS.md that it links to. */
class HeadlineFiguresTest {
    /** A README row. The groups are the measure, the anchor of its section and the result. */
    private static final Pattern HEADLINE =
            Pattern.compile(
                    "\\| \\[(.+)]\\(pd-node/docs/BENCHMARKS\\.md#(.+)\\)"
                            + " \\| (.+?)(?: times PD's)? \\|");

    @Test
    void everyHeadlineEqualsItsBenchmarkRow() throws IOException {
        List<String> rows =
                tableRows(Files.readAllLines(Documents.README), "performance").stream()
                        .skip(2) // The header and its rule.
                        .toList();
        assertTrue(rows.size() >= 3, "found only " + rows);
        List<String> benchmarks = Files.readAllLines(Documents.GUIDES.resolve("BENCHMARKS.md"));
        for (String row : rows) {
            Matcher headline = HEADLINE.matcher(row);
            assertTrue(headline.matches(), "expected a link to BENCHMARKS.md and a result: " + row);
            String measure = "| " + headline.group(1) + " |";
            List<String> results =
                    tableRows(benchmarks, headline.group(2)).stream()
                            .filter(candidate -> candidate.startsWith(measure))
                            .map(found -> found.split("\\|", -1)[2].replace("**", "").strip())
                            .toList();
            assertEquals(results, List.of(headline.group(3)), row);
        }
    }

    /** Returns the table rows between the heading with this anchor and the next heading. */
    private static List<String> tableRows(List<String> page, String anchor) {
        List<String> rows = new ArrayList<>();
        boolean inSection = false;
        for (String line : page) {
            if (line.startsWith("#")) {
                inSection = Documents.anchor(line.replaceFirst("^#+ ", "")).equals(anchor);
            } else if (inSection && line.startsWith("|")) {
                rows.add(line);
            }
        }
        return rows;
    }
}
