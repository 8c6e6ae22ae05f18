package org.pdtoolkit.ctl.command.region;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.tidb.TableNames;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * The content of a heat map: its matrix, and the captions that the terminal and SVG forms share.
 *
 * @param by {@code write} or {@code read}
 */
record HeatMap(HeatData data, String by, HeatMatrix matrix, ZoneId zone, TableNames names) {
    /** The brightness of the legend's entries. */
    static final List<Double> LEGEND_LEVELS = List.of(0.0, 0.25, 0.5, 0.75, 1.0);

    private static final List<Long> TICK_SECONDS =
            List.of(
                    1L, 5L, 10L, 15L, 30L, 60L, 120L, 300L, 600L, 900L, 1_800L, 3_600L, 7_200L,
                    10_800L, 21_600L, 43_200L, 86_400L, 172_800L);
    private static final int MISSING_LINES_MAX = 4;
    private static final long DAY_MILLIS = 86_400_000;
    private static final long MINUTE_MILLIS = 60_000;

    String label(HeatMatrix.Row row) {
        return names.start(row.keys().start().toHex());
    }

    /** Returns the width that the labels with a table name need; 0 if there are none. */
    int namesWidth() {
        return matrix.rows().stream()
                .filter(row -> !names.tableOf(row.keys().start()).isEmpty())
                .mapToInt(row -> SafeText.width(SafeText.oneLine(label(row))) + 1)
                .max()
                .orElse(0);
    }

    private TimeRange shown() {
        return matrix.columns() == 0
                ? data.period()
                : new TimeRange(matrix.columnStart(0), matrix.columnStart(matrix.columns()))
                        .within(data.period());
    }

    String title() {
        return (by.equals("read") ? "Reads, " : "Writes, ") + shown().text(zone);
    }

    String subtitle() {
        return "A row starts at its key. A cell is its busiest region's peak in "
                + Times.span(Duration.ofMillis(matrix.stepMillis()))
                + ".";
    }

    static String rate(double bytesPerSecond) {
        return bytesPerSecond == 0 ? "0" : Sizes.text(bytesPerSecond) + "/s";
    }

    /**
     * Returns the labels of the time axis by column, at round times where possible.
     *
     * @param charactersPerColumn the width of a column in characters of the axis
     */
    Map<Integer, String> ticks(double charactersPerColumn) {
        long step = matrix.stepMillis();
        long length = step * matrix.columns();
        String pattern =
                length > DAY_MILLIS
                        ? "MM-dd HH:mm"
                        : step < MINUTE_MILLIS && length < 10 * MINUTE_MILLIS
                                ? "HH:mm:ss"
                                : "HH:mm";
        long columnsMin = (long) Math.ceil((pattern.length() + 3) / charactersPerColumn);
        long every = columnsMin * step;
        for (long seconds : TICK_SECONDS) {
            long millis = seconds * 1_000;
            if (millis >= every && millis % step == 0) {
                every = millis;
                break;
            }
        }
        DateTimeFormatter format = DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(zone);
        Map<Integer, String> ticks = new TreeMap<>();
        for (int column = 0; column < matrix.columns(); column++) {
            Instant start = matrix.columnStart(column);
            if (start.toEpochMilli() % every == 0) {
                ticks.put(column, format.format(start));
            }
        }
        return ticks.isEmpty() ? Map.of(0, format.format(matrix.columnStart(0))) : ticks;
    }

    /** Returns a sentence for each of the longest missing periods, and the notes. */
    List<String> remarks() {
        List<String> lines = new ArrayList<>();
        data.missing().stream()
                .sorted(Comparator.comparing(gap -> gap.period().length().negated()))
                .limit(MISSING_LINES_MAX)
                .sorted(Comparator.comparing(gap -> gap.period().since()))
                .forEach(gap -> lines.add(sentence(gap)));
        int more = data.missing().size() - lines.size();
        if (more > 0) {
            lines.add("Shorter periods with missing data: " + more + "; -o json lists all.");
        }
        // The reason of a missing period may already quote the error of a member.
        String shown = String.join("\n", lines);
        data.notes().stream()
                .filter(note ->
                        !shown.contains("(" + note.substring(note.indexOf(':') + 1).strip() + ")"))
                .forEach(lines::add);
        if (!data.keys().equals(KeySpan.ALL)
                && !data.samples().isEmpty()
                && data.samples().stream().allMatch(sample -> sample.ranges().size() == 1)) {
            lines.add(
                    "These keys lie within one recorded range. The map shows the load of that"
                            + " whole range.");
        }
        return lines;
    }

    private String sentence(HeatData.Missing gap) {
        String kind = gap.reason().equals(HeatData.INCOMPLETE) ? "Incomplete" : "No data";
        return kind + " from " + gap.period().text(zone) + ": " + gap.reason() + ".";
    }

    /** The JSON output. Only the rows are a top-level list, so that JSONL has a line each. */
    record Output(@Doc("write or read") String by, TimeAxis time, List<OutputRow> rows) {}

    private record TimeAxis(
            @Doc(format = "date-time") String since,
            @Doc(format = "date-time") String until,
            @Doc("the length of a column; 0 if there are no samples") long stepSeconds,
            @Doc(value = "the start of each column", format = "date-time") List<String> columns,
            @Doc("the periods without samples, or with incomplete ones")
                    List<MissingPeriod> missing) {}

    private record MissingPeriod(
            @Doc(format = "date-time") String since,
            @Doc(format = "date-time") String until,
            String reason) {}

    /** A row of the JSON output, with null for a cell without data. */
    private record OutputRow(
            @Doc("in hex") String startKey,
            @Doc("in hex; empty for the end of the key space") String endKey,
            String label,
            @Doc("an estimate of the number of regions") long regions,
            @Doc(value = "the busiest region's peak in each column", type = "integer, null")
                    List<Object> bytesPerSecond) {}

    Object tree() {
        List<MissingPeriod> missing =
                data.missing().stream()
                        .map(gap ->
                                new MissingPeriod(
                                        Times.utc(gap.period().since()),
                                        Times.utc(gap.period().until()),
                                        gap.reason()))
                        .toList();
        TimeAxis time =
                new TimeAxis(
                        Times.utc(shown().since()),
                        Times.utc(shown().until()),
                        matrix.stepMillis() / 1_000,
                        columnNames(),
                        missing);
        return Json.tree(new Output(by, time, matrix.rows().stream().map(this::output).toList()));
    }

    private OutputRow output(HeatMatrix.Row row) {
        return new OutputRow(
                hex(row.keys().start()),
                hex(row.keys().end()),
                label(row),
                row.regions(),
                row.cells().stream().<Object>map(c -> c == HeatMatrix.MISSING ? null : c).toList());
    }

    /** Returns the start of each column in ISO 8601. */
    List<String> columnNames() {
        List<String> names = new ArrayList<>();
        for (int column = 0; column < matrix.columns(); column++) {
            names.add(Times.utc(matrix.columnStart(column)));
        }
        return names;
    }

    static String hex(Bytes key) {
        return key.toHex().toUpperCase(Locale.ROOT);
    }
}
