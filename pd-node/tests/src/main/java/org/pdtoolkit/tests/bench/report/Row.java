package org.pdtoolkit.tests.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.text.NumberFormat;
import java.util.Locale;
import org.pdtoolkit.tests.bench.report.Samples.Spread;

/** The results of both servers for one measure. */
record Row(Measure measure, Spread ours, Spread theirs) {
    /** Differences below this factor are within the variation between runs. */
    private static final double LEVEL = 1.1;

    /** Returns the row, or null if a server has no samples. */
    static Row of(Measure measure, Samples samples) {
        Spread ours = samples.of(measure.key(), "ours", measure.factor());
        Spread theirs = samples.of(measure.key(), measure.theirs(), measure.factor());
        return ours == null || theirs == null ? null : new Row(measure, ours, theirs);
    }

    /** Returns by which factor pd-node's median is better; below 1 if it is worse. */
    double advantage() {
        return advantage(ours.median(), theirs.median());
    }

    double advantage(double ourValue, double theirValue) {
        if (ourValue == theirValue) {
            return 1;
        }
        return measure.rate() ? ourValue / theirValue : theirValue / ourValue;
    }

    /** Returns whether the runs show no winner: their ranges overlap, or the medians are close. */
    boolean isLevel() {
        boolean overlap = ours.min() <= theirs.max() && theirs.min() <= ours.max();
        return overlap || (advantage() < LEVEL && advantage() > 1 / LEVEL);
    }

    boolean isWorse() {
        return !isLevel() && advantage() < 1;
    }

    String verdict() {
        double factor = isWorse() ? 1 / advantage() : advantage();
        return isLevel()
                ? "level"
                : (Double.isFinite(factor) ? number(factor) + "× " : "")
                        + (isWorse() ? "worse" : "better");
    }

    /** Formats a figure with two significant digits, or three from 100 on. */
    static String number(double value) {
        NumberFormat format = NumberFormat.getInstance(Locale.US);
        format.setMinimumFractionDigits(value > 0 && value < 9.95 ? 1 : 0);
        return format.format(BigDecimal.valueOf(value).round(new MathContext(value < 100 ? 2 : 3)));
    }
}
