package org.pdtoolkit.tests.bench.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.text.NumberFormat;
import java.util.Locale;
import org.apache.commons.statistics.inference.AlternativeHypothesis;
import org.apache.commons.statistics.inference.FisherExactTest;
import org.apache.commons.statistics.inference.MannWhitneyUTest;
import org.pdtoolkit.tests.bench.report.Samples.Spread;

/** The results of both servers for one measure. */
record Row(Measure measure, Spread ours, Spread theirs) {
    /** Differences below this factor are too small to matter. */
    private static final double LEVEL = 1.1;

    /**
     * The largest one-sided p-value that confirms a difference. Three runs of each can reach it.
     */
    private static final double P_MAX = 0.05;

    /** Returns the row, or null if a server has no samples. */
    static Row of(Measure measure, Samples samples) {
        Spread ours = samples.of(measure.key(), "ours", measure.factor());
        Spread theirs = samples.of(measure.key(), measure.theirs(), measure.factor());
        if (ours == null || theirs == null) {
            return null;
        }
        if (measure.isCount() && ours.count() != theirs.count()) {
            throw new IllegalArgumentException(
                    "'%s' has %d trials of pd-node and %d of pd-server; run its part again"
                            .formatted(measure.key(), ours.count(), theirs.count()));
        }
        return new Row(measure, ours, theirs);
    }

    /** Returns in how many fewer trials of a count pd-node failed; negative if in more. */
    int lead() {
        return theirs.failures() - ours.failures();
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

    /** Returns whether the medians are close, however much the runs vary, or counts equal. */
    boolean isLevel() {
        if (measure.isCount()) {
            return lead() == 0;
        }
        return advantage() < LEVEL && advantage() > 1 / LEVEL;
    }

    /** Returns whether a statistical test supports the order of the medians or counts. */
    boolean isConfirmed() {
        // Three runs of each give exactly the limit, apart from rounding.
        return (float) (measure.isCount() ? fisherP() : mannWhitneyP()) <= (float) P_MAX;
    }

    private double fisherP() {
        int[][] table = {
            {ours.failures(), ours.count() - ours.failures()},
            {theirs.failures(), theirs.count() - theirs.failures()}
        };
        return FisherExactTest.withDefaults()
                .with(
                        lead() > 0
                                ? AlternativeHypothesis.LESS_THAN
                                : AlternativeHypothesis.GREATER_THAN)
                .test(table)
                .getPValue();
    }

    private double mannWhitneyP() {
        AlternativeHypothesis order =
                ours.median() < theirs.median()
                        ? AlternativeHypothesis.LESS_THAN
                        : AlternativeHypothesis.GREATER_THAN;
        return MannWhitneyUTest.withDefaults()
                .with(order)
                .test(ours.toArray(), theirs.toArray())
                .getPValue();
    }

    boolean isWorse() {
        return !isLevel() && (measure.isCount() ? lead() < 0 : advantage() < 1);
    }

    String verdict() {
        if (isLevel()) {
            return "level";
        }
        String direction = isWorse() ? "worse" : "better";
        String doubt = isConfirmed() ? "" : ", unconfirmed";
        if (measure.isCount()) {
            return direction + " by " + Math.abs(lead()) + doubt;
        }
        double factor = isWorse() ? 1 / advantage() : advantage();
        return (Double.isFinite(factor) ? number(factor) + "× " : "") + direction + doubt;
    }

    /** Formats a figure with two significant digits, or three from 100 on. */
    static String number(double value) {
        NumberFormat format = NumberFormat.getInstance(Locale.US);
        format.setMinimumFractionDigits(value > 0 && value < 9.95 ? 1 : 0);
        return format.format(BigDecimal.valueOf(value).round(new MathContext(value < 100 ? 2 : 3)));
    }
}
