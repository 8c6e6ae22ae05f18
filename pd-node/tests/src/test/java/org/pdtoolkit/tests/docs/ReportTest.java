package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tests.bench.report.Report;
import org.pdtoolkit.tests.bench.report.Samples;

/** Checks the table and the chart of {@code scripts/bench/report} against their samples. */
class ReportTest {
    private static final String PAGE =
            "<!-- written by scripts/bench/report -->\nold\n<!-- end of the report -->\n";

    @Test
    void theDocsShowTheRecordedSamples() throws IOException {
        Report report =
                new Report(
                        new Samples(
                                Files.readAllLines(Documents.GUIDES.resolve("benchmarks.tsv"))));
        String page = Files.readString(Documents.GUIDES.resolve("BENCHMARKS.md"));
        assertEquals(report.insertInto(page), page);
        assertEquals(report.chart(), Files.readString(Documents.GUIDES.resolve("benchmarks.svg")));
        assertTrue(Files.readString(Documents.README).contains("(pd-node/docs/benchmarks.svg)"));
    }

    @Test
    void overlappingRangesHaveNoWinner() {
        for (String other : List.of("1", "2", "9")) {
            Samples samples =
                    new Samples(
                            List.of(
                                    "failover\tours\t1",
                                    "failover\tours\t9",
                                    "failover\ttheirs\t" + other));
            String page = new Report(samples).insertInto(PAGE);
            assertTrue(page.contains("| 1 | level |"), page);
        }
    }

    @Test
    void aWorseRowIsAsVisibleAsABetterOneAndASkippedOneIsNamed() {
        Report report =
                new Report(
                        new Samples(
                                List.of(
                                        "failover\tours\t1",
                                        "failover\tours\t3",
                                        "failover\ttheirs\t8",
                                        "tso rate\tours\t1000",
                                        "tso rate\ttheirs\t4000")));
        String page = report.insertInto(PAGE);
        assertTrue(
                page.contains("| 2.0 (1.0 to 3.0) | 8.0 (8.0 to 8.0) | 1 | 4.0× better |"), page);
        assertTrue(
                page.contains(
                        "| 1,000 (1,000 to 1,000) | 4,000 (4,000 to 4,000) | 1 | **4.0× worse** |"),
                page);
        assertTrue(
                page.contains("Not measured: The same, with pd-server tuned; No SQL commit"), page);
        List<String> bars =
                Documents.matches(Pattern.compile("width='(\\d+)' height='14'"), report.chart());
        assertEquals(List.of(bars.get(0), bars.get(0)), bars);
    }
}
