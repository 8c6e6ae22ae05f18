package org.pdtoolkit.tests.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.tests.bench.report.Samples.Spread;

/** Turns the samples of {@code scripts/bench/report} into the table and the chart of the docs. */
public final class Report {
    private static final String BEGIN = "<!-- written by scripts/bench/report -->\n";
    private static final String END = "<!-- end of the report -->\n";

    private final Samples samples;
    private final List<Row> rows = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    public Report(Samples samples) {
        this.samples = samples;
        for (Measure measure : Measure.ALL) {
            Row row = Row.of(measure, samples);
            if (row == null) {
                skipped.add(measure.label());
            } else {
                rows.add(row);
            }
        }
    }

    /**
     * Writes the samples, the chart and the page. The page comes from the docs if it is missing.
     */
    public void write(Path docs, Path directory) throws IOException {
        Path page = Files.createDirectories(directory).resolve("BENCHMARKS.md");
        Path template = Files.exists(page) ? page : docs.resolve(page.getFileName());
        Files.write(directory.resolve(Samples.FILE), samples.lines());
        Files.writeString(page, insertInto(Files.readString(template)));
        Files.writeString(directory.resolve("benchmarks.svg"), chart());
    }

    /** Returns a page with the table between its markers. */
    public String insertInto(String page) {
        int begin = page.indexOf(BEGIN);
        int end = page.indexOf(END);
        if (begin < 0 || end < begin) {
            throw new IllegalArgumentException("the page lacks the lines " + BEGIN + " and " + END);
        }
        return page.substring(0, begin) + BEGIN + "\n" + table() + "\n" + page.substring(end);
    }

    public String chart() {
        return Chart.draw(rows);
    }

    public String table() {
        StringBuilder text =
                new StringBuilder(
                        "| Measure | Unit | pd-node | pd-server | Runs | pd-node is"
                                + " |\n|---|---|---|---|---|---|\n");
        for (Row row : rows) {
            List<String> cells =
                    List.of(
                            row.measure().label(),
                            row.measure().unit(),
                            text(row.ours(), row),
                            text(row.theirs(), row),
                            Integer.toString(Math.min(row.ours().count(), row.theirs().count())),
                            row.isWorse() ? "**" + row.verdict() + "**" : row.verdict());
            text.append("| ").append(String.join(" | ", cells)).append(" |\n");
        }
        text.append("\n").append(samples.origin()).append("\n");
        if (!skipped.isEmpty()) {
            text.append("\nNot measured: ").append(String.join("; ", skipped)).append(".\n");
        }
        return text.toString();
    }

    private static String text(Spread spread, Row row) {
        if (row.measure().isCount()) {
            return spread.failuresOfAll();
        }
        if (spread.count() == 1) {
            return Row.number(spread.median());
        }
        return Row.number(spread.median())
                + " ("
                + Row.number(spread.min())
                + " to "
                + Row.number(spread.max())
                + ")";
    }
}
