package org.pdtoolkit.ctl.command.region;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.tidb.TableKeys;
import org.pdtoolkit.ctl.tidb.TableRanges;
import org.pdtoolkit.schedule.heat.HeatRange;
import org.pdtoolkit.schedule.heat.HeatSample;
import org.pdtoolkit.schedule.heat.Overlay;
import org.pdtoolkit.schedule.heat.RangeMerger;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * Load samples reduced to a grid. A row is a key range, a column is a period, and a cell is the
 * peak rate of the busiest region in bytes per second.
 *
 * @param since the start of the first column in Unix milliseconds
 * @param peak the highest cell
 */
record HeatMatrix(long since, long stepMillis, int columns, List<Row> rows, long peak) {
    /** The value of a cell without data. */
    static final long MISSING = -1;

    private static final long DAY_SECONDS = 86_400;

    /** The lengths of a column up to a day. Each divides the day. */
    private static final List<Long> STEP_SECONDS =
            List.of(
                    1L, 2L, 3L, 5L, 10L, 15L, 20L, 30L, 60L, 120L, 180L, 240L, 300L, 360L, 600L,
                    900L, 1_200L, 1_800L, 3_600L, 7_200L, 10_800L, 14_400L, 21_600L, 43_200L);

    /** The scale ends at this rate or higher, so that an idle cluster does not look hot. */
    private static final long SCALE_MIN = 16 << 10;

    /** A cell with incomplete data is still shown if it reaches this part of the peak. */
    private static final int HOT_DIVISOR = 4;

    /** A key range and its cells. */
    record Row(KeySpan keys, long regions, List<Long> cells) {

        long peak() {
            return cells.stream().mapToLong(Long::longValue).max().orElse(MISSING);
        }
    }

    /**
     * Builds the grid. Its columns begin with the first sample, so that a short history is not
     * squeezed into a corner of a long period.
     */
    static HeatMatrix of(HeatData data, String by, int rowsMax, int columnsMax) {
        if (data.samples().isEmpty()) {
            return new HeatMatrix(data.period().since().toEpochMilli(), 0, 0, List.of(), 0);
        }
        long from = data.start();
        long to = data.end();
        long[] lengths =
                data.samples().stream().mapToLong(s -> s.until() - s.since()).sorted().toArray();
        // No column is shorter than a typical sample.
        long step = step(Math.min(lengths[lengths.length / 2], to - from), from, to, columnsMax);
        long since = from / step * step;
        List<HeatSample> columns = new ArrayList<>();
        for (long start = since; start < to; start += step) {
            columns.add(column(data, Math.max(start, from), Math.min(start + step, to)));
        }
        ToLongFunction<HeatRange> rate = by.equals("read") ? HeatRange::read : HeatRange::write;
        long peak =
                columns.stream()
                        .flatMap(column -> column.ranges().stream())
                        .mapToLong(rate)
                        .max()
                        .orElse(0);
        List<Row> rows = rows(columns, rate, peak, rowsMax, data.keys().end());
        return new HeatMatrix(since, step, columns.size(), rows, peak);
    }

    /** Returns the shortest length of a column with which a period fits, in milliseconds. */
    static long step(long shortest, long from, long to, int columnsMax) {
        for (long seconds : STEP_SECONDS) {
            long step = seconds * 1_000;
            if (step >= shortest && (to - 1) / step - from / step < columnsMax) {
                return step;
            }
        }
        long day = DAY_SECONDS * 1_000;
        return day * (1 + (to - from) / day / Math.max(1, columnsMax - 1));
    }

    /** Merges the samples of a column. It is complete where they cover at least half of it. */
    private static HeatSample column(HeatData data, long from, long to) {
        List<HeatSample> samples =
                data.samples().stream().filter(sample -> sample.overlaps(from, to)).toList();
        if (samples.isEmpty()) {
            return new HeatSample(from, to, List.of()).slice(data.keys());
        }
        HeatSample merged = HeatSample.peak(samples);
        boolean complete = coverHalf(samples.stream().filter(HeatSample::complete), from, to);
        boolean sampled = coverHalf(samples.stream(), from, to);
        List<HeatRange> ranges = new ArrayList<>();
        for (HeatRange range : merged.ranges()) {
            ranges.add(
                    new HeatRange(
                            range.start(),
                            range.regions(),
                            range.write(),
                            range.read(),
                            complete || (sampled && range.complete())));
        }
        return new HeatSample(from, to, ranges);
    }

    private static boolean coverHalf(Stream<HeatSample> samples, long from, long to) {
        long uncovered = 0;
        for (TimeRange part :
                TimeRange.ofMillis(from, to).minus(samples.map(HeatData::period).toList())) {
            uncovered += part.length().toMillis();
        }
        return 2 * uncovered <= to - from;
    }

    /** Returns the grid without the rows outside a table, unless that is null. */
    HeatMatrix only(TableRanges table) {
        return table == null
                ? this
                : new HeatMatrix(
                        since,
                        stepMillis,
                        columns,
                        rows.stream().filter(row -> table.overlaps(row.keys())).toList(),
                        peak);
    }

    private static List<Row> rows(
            List<HeatSample> columns,
            ToLongFunction<HeatRange> rate,
            long peak,
            int rowsMax,
            Bytes end) {
        int count = columns.size();
        RangeMerger merger = new RangeMerger(rowsMax);
        // A column without samples has one placeholder range, which must not lower the estimate.
        List<HeatRange> newest = columns.stream().map(column -> newestTable(column, end)).toList();
        long sampled = columns.stream().filter(HeatMatrix::hasData).count();
        Overlay.each(
                columns,
                (start, regions, ranges) -> {
                    long[] values = new long[2 * count];
                    for (int i = 0; i < count; i++) {
                        values[i] =
                                didNotExist(start, ranges.get(i), newest.get(i))
                                        ? 0
                                        : rate.applyAsLong(ranges.get(i));
                        values[count + i] = ranges.get(i).complete() ? 0 : RangeMerger.UNKNOWN;
                    }
                    merger.add(start, regions * count / Math.max(1, sampled), values);
                });
        List<RangeMerger.Range> ranges = merger.finish();
        long hot = Math.max(SCALE_MIN, peak / HOT_DIVISOR);
        List<Row> rows = new ArrayList<>();
        for (int r = 0; r < ranges.size(); r++) {
            RangeMerger.Range range = ranges.get(r);
            List<Long> cells = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                boolean shown = range.value(count + i) == 0 || range.value(i) >= hot;
                cells.add(shown ? range.value(i) : MISSING);
            }
            Bytes next = r + 1 < ranges.size() ? ranges.get(r + 1).start() : end;
            rows.add(new Row(new KeySpan(range.start(), next), range.regions(), cells));
        }
        return rows;
    }

    /**
     * Returns the range from which TiDB splits each new table, if it is a single region, and
     * otherwise {@code null}.
     */
    private static HeatRange newestTable(HeatSample column, Bytes end) {
        Bytes limit = TableKeys.table(TableKeys.ALLOCATED_ID_MAX).start();
        HeatRange last =
                column.ranges().stream()
                        .filter(range -> range.start().compareTo(limit) <= 0)
                        .reduce((first, second) -> second)
                        .orElse(null);
        return last != null && last.regions() == 1 && (end.isEmpty() || end.compareTo(limit) > 0)
                ? last
                : null;
    }

    /** Returns whether a row is in a table that was split off this range later. */
    private static boolean didNotExist(Bytes row, HeatRange range, HeatRange newest) {
        long table = TableKeys.idOf(range.start());
        return range.equals(newest) && table != TableKeys.NO_TABLE && TableKeys.idOf(row) > table;
    }

    private static boolean hasData(HeatSample column) {
        return column.ranges().get(0).regions() > 0;
    }

    Instant columnStart(int column) {
        return Instant.ofEpochMilli(since + column * stepMillis);
    }

    /** Returns the rate at a brightness from 0 to 1. This is the inverse of {@link #level}. */
    double rateAt(double level) {
        return level * level * Math.max(SCALE_MIN, peak);
    }

    /**
     * Returns the brightness of a cell from 0 to 1, or NaN if it is missing. As in {@link
     * KeySpaceMap}, the square root keeps moderate load visible.
     */
    double level(long cell) {
        return cell == MISSING ? Double.NaN : Math.sqrt((double) cell / Math.max(SCALE_MIN, peak));
    }
}
