package org.pdtoolkit.ctl.render;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/**
 * A chart of a series with one column per value. The scale runs from the lowest to the highest
 * value, so a constant series is a thin line.
 */
public final class Sparkline {
    private static final String BLOCKS = " ▁▂▃▄▅▆▇█";
    private static final String LETTERS = " _..--=##";
    private static final int STEPS = 8;

    private final double[] values;
    private final DoubleSummaryStatistics range;

    /** Creates a chart of values, oldest first. NaN leaves a gap. */
    public Sparkline(double[] values) {
        this.values = values.clone();
        range = Arrays.stream(values).filter(value -> !Double.isNaN(value)).summaryStatistics();
    }

    /** Returns the lowest value, or NaN if there is none. */
    public double min() {
        return range.getCount() == 0 ? Double.NaN : range.getMin();
    }

    /** Returns the highest value, or NaN if there is none. */
    public double max() {
        return range.getCount() == 0 ? Double.NaN : range.getMax();
    }

    /**
     * Renders the chart, top row first. The top stays open, so that stacked charts do not touch.
     */
    public List<String> rows(int height, Colors paint) {
        String signs = paint.unicode() ? BLOCKS : LETTERS;
        double span = max() - min();
        List<String> rows = new ArrayList<>();
        for (int row = height - 1; row >= 0; row--) {
            StringBuilder line = new StringBuilder();
            for (double value : values) {
                double share = span > 0 ? (value - min()) / span : 0;
                long level = Double.isNaN(value) ? 0 : 1 + Math.round(share * (height * STEPS - 3));
                line.append(
                        signs.charAt(
                                (int) Math.max(0, Math.min(STEPS, level - (long) row * STEPS))));
            }
            rows.add(paint.as(Colors.Style.BAR, line.toString()));
        }
        return rows;
    }
}
