package org.pdtoolkit.schedule.heat;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.TableKey;

/**
 * Reduces consecutive key ranges to a limited number, by repeatedly merging the two neighbours that
 * differ least. A hot range therefore stays narrow. Among ranges with equal load, the result has
 * similar widths and prefers to start a range where a table or index starts.
 *
 * <p>Memory depends only on the limit, and time is linear in the number of ranges. Not thread-safe.
 */
public final class RangeMerger {
    /** A value that keeps a range with unknown load apart from its neighbours, like 64 KiB/s. */
    public static final long UNKNOWN = 64 << 10;

    private static final double TABLE_BOUNDARY_FACTOR = 8;
    private static final int TABLE_KEY_BYTES_MIN = 18;
    private static final int GROUP_BYTES = 9;

    /** A key range with several values. A merged range has the maximum of each. */
    public static final class Range {
        private final Bytes start;
        private final long[] values;

        /** The square roots of the values. Costs compare these, because a map draws them. */
        private final double[] roots;

        private final boolean startsTable;
        private double regions;

        private Range(Bytes start, double regions, long[] values, boolean startsTable) {
            this.start = start;
            this.regions = regions;
            this.values = values;
            this.startsTable = startsTable;
            roots = new double[values.length];
            for (int i = 0; i < roots.length; i++) {
                roots[i] = Math.sqrt((double) values[i]);
            }
        }

        public Bytes start() {
            return start;
        }

        public long regions() {
            return Math.max(1, Math.round(regions));
        }

        public long value(int index) {
            return values[index];
        }
    }

    private final int limit;
    private final List<Range> ranges = new ArrayList<>();

    /** The cost of merging each range into its predecessor. The first element is unused. */
    private final double[] costs;

    private TableKey lastTable;

    public RangeMerger(int limit) {
        this.limit = limit;
        costs = new double[2 * limit];
    }

    /**
     * Adds the next range in key order. A range with the start key of the previous one is merged
     * into it.
     *
     * @param values rates in bytes per second, as many for each range; the merger keeps the array
     */
    public void add(Bytes start, double regions, long... values) {
        TableKey table = tableOf(start);
        Range range = new Range(start, regions, values, table != null && !table.equals(lastTable));
        lastTable = table;
        int last = ranges.size() - 1;
        ranges.add(range);
        if (last >= 0 && ranges.get(last).start.equals(start)) {
            mergeIntoPredecessor(last + 1);
        } else {
            updateCost(last + 1);
        }
        if (ranges.size() == costs.length) {
            shrink();
        }
    }

    /** Returns at most {@code limit} ranges that cover all added ones. */
    public List<Range> finish() {
        shrink();
        return List.copyOf(ranges);
    }

    /** Checks the first byte and the length first, because a failed parse is slow. */
    private static TableKey tableOf(Bytes key) {
        boolean plausible =
                key.size() >= TABLE_KEY_BYTES_MIN
                        && key.size() % GROUP_BYTES == 0
                        && (key.at(0) == 't' || key.at(0) == 'x')
                        && (key.at(key.size() - 1) & 0xff) >= 0xf7
                        && (key.at(key.size() - 1) & 0xff) < 0xff;
        return plausible ? TableKey.of(key) : null;
    }

    private void shrink() {
        for (int size = ranges.size(); size > limit; size--) {
            int cheapest = 1;
            double lowest = costs[1];
            for (int i = 2; i < size; i++) {
                if (costs[i] < lowest) {
                    lowest = costs[i];
                    cheapest = i;
                }
            }
            mergeIntoPredecessor(cheapest);
        }
    }

    private void mergeIntoPredecessor(int index) {
        Range kept = ranges.get(index - 1);
        Range removed = ranges.remove(index);
        System.arraycopy(costs, index + 1, costs, index, ranges.size() - index);
        kept.regions += removed.regions;
        for (int i = 0; i < kept.values.length; i++) {
            if (removed.values[i] > kept.values[i]) {
                kept.values[i] = removed.values[i];
                kept.roots[i] = removed.roots[i];
            }
        }
        updateCost(index - 1);
        updateCost(index);
    }

    private void updateCost(int index) {
        if (index == 0 || index == ranges.size()) {
            return;
        }
        Range left = ranges.get(index - 1);
        Range right = ranges.get(index);
        // Starts above 0, so that the width decides among ranges with equal values.
        double difference = 1;
        for (int i = 0; i < left.values.length; i++) {
            double step = left.roots[i] - right.roots[i];
            difference += step * step;
        }
        double cost = difference * Math.sqrt(left.regions + right.regions);
        costs[index] = right.startsTable ? cost * TABLE_BOUNDARY_FACTOR : cost;
    }
}
