package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # Ranges that touch, or overlap through an outlier, hide no difference.
                    104 140 146 150 184 | 56 60 67 70 104     | **2.2× worse**
                    10 11 12 12 13 99   | 22 23 24 24 25 26   | 2.0× better
                    1 2 3               | 4 6 8               | 3.0× better
                    4 6 8               | 1 2 3               | **3.0× worse**
                    # Too few runs, or too much spread, prove neither a difference nor equality.
                    1                   | 4                   | 4.0× better, unconfirmed
                    1 3                 | 7 9                 | 4.0× better, unconfirmed
                    1 6 9               | 2 3 8               | **2.0× worse, unconfirmed**
                    100 101 102         | 105 106 107         | level
                    0 0 0               | 0 0 0               | level
                    """)
    void theMediansGiveTheVerdictAndTheRunsConfirmIt(String ours, String theirs, String verdict) {
        Samples samples =
                new Samples(Stream.concat(runs("ours", ours), runs("theirs", theirs)).toList());
        String page = new Report(samples).insertInto(PAGE);
        assertTrue(page.contains("| " + verdict + " |\n"), page);
    }

    @ParameterizedTest
    @CsvSource({"1 2 900, 1 8 900", "1 8 900, 1 2 900", "1 2 900, 1 2 900"})
    void aWideSpreadDoesNotPushTheVerdictOutOfItsColumn(String ours, String theirs) {
        assertEquals(verdictPosition("1 2 3", "4 6 8"), verdictPosition(ours, theirs));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0  | 0  | level                       | 875 | 2
                    30 | 30 | level                       | 875 | 2
                    0  | 15 | better by 15                | 875 | 85
                    15 | 0  | **worse by 15**             | 790 | 85
                    0  | 30 | better by 30                | 875 | 170
                    # Fisher's exact test gives 0.056 for four failures, and 0.026 for five.
                    0  | 4  | better by 4, unconfirmed    | 875 | 22
                    0  | 5  | better by 5                 | 875 | 28
                    4  | 0  | **worse by 4, unconfirmed** | 853 | 22
                    20 | 23 | better by 3, unconfirmed    | 875 | 17
                    """)
    void aCountIsComparedByItsDifference(int ours, int theirs, String verdict, int x, int width) {
        Report report = counts(trials("ours", ours, 30), trials("theirs", theirs, 30));
        String page = report.insertInto(PAGE);
        String cells = "| %d of 30 | %d of 30 | 30 | %s |".formatted(ours, theirs, verdict);
        assertTrue(page.contains(cells), page);
        String chart = report.chart();
        assertTrue(chart.contains(">" + ours + " of 30<"), chart);
        assertTrue(chart.contains("x='%d' y='84' width='%d'".formatted(x, width)), chart);
        assertTrue(chart.contains("is no factor"), chart);
        assertEquals(
                List.of(), Documents.matches(Pattern.compile("(NaN|Infinity|\\dH\\d)"), chart));
    }

    @Test
    void aPartReplacesOnlyItsOwnSamplesAndNamesAnotherBuild() {
        List<String> about = List.of("about\tpd-node\tv1");
        Samples first =
                new Samples(about)
                        .with(
                                "failover",
                                about,
                                List.of("failover\tours\t1", "failover\ttheirs\t8"))
                        .with("cases", about, worstRatio(9));
        Samples second = first.with("cases", List.of("about\tpd-node\tv2"), worstRatio(2));

        String table = new Report(second).table();
        assertTrue(table.contains("| s | 1.0 | 8.0 | 1 |"), table);
        assertTrue(table.contains("the worst case | ratio | 2.0 | 1.0 | 1 |"), table);
        assertTrue(table.contains("`cases` ran separately. Machine: unknown. pd-node: v2."), table);
        assertEquals(
                new Report(first).table(),
                new Report(second.with("cases", about, worstRatio(9))).table());
    }

    private static List<String> worstRatio(int ratio) {
        return List.of("cases worst\tours\t" + ratio, "cases worst\ttheirs\t1");
    }

    @Test
    void countsOfUnequalNumbersOfTrialsAreRefused() {
        assertThrows(
                IllegalArgumentException.class,
                () -> counts(trials("ours", 0, 10), trials("theirs", 5, 30)));
    }

    private static Report counts(Stream<String> ours, Stream<String> theirs) {
        return new Report(new Samples(Stream.concat(ours, theirs).toList()));
    }

    private static Stream<String> trials(String system, int failed, int all) {
        return IntStream.range(0, all)
                .mapToObj(i -> "placement broken\t" + system + "\t" + (i < failed ? 1 : 0));
    }

    private static String verdictPosition(String ours, String theirs) {
        Samples samples =
                new Samples(Stream.concat(runs("ours", ours), runs("theirs", theirs)).toList());
        Pattern verdict = Pattern.compile("<text (x='\\d+')[^>]*>(?:[\\d.]+× [bw]|level)");
        return Documents.matches(verdict, new Report(samples).chart()).get(0);
    }

    private static Stream<String> runs(String system, String values) {
        return Stream.of(values.split(" ")).map(value -> "failover\t" + system + "\t" + value);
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
                page.contains("| 2.0 (1.0 to 3.0) | 8.0 | 1 | 4.0× better, unconfirmed |"), page);
        assertTrue(page.contains("| 1,000 | 4,000 | 1 | **4.0× worse, unconfirmed** |"), page);
        assertTrue(
                page.contains("Not measured: The same, with pd-server tuned; No SQL commit"), page);
        List<String> bars =
                Documents.matches(Pattern.compile("width='(\\d+)' height='14'"), report.chart());
        assertEquals(List.of(bars.get(0), bars.get(0)), bars);
    }
}
