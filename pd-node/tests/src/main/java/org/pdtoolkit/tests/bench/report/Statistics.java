package org.pdtoolkit.tests.bench.report;

import java.util.Collection;
import org.apache.commons.statistics.descriptive.Quantile;

/** The medians and quantiles of all benchmarks. */
public final class Statistics {
    /** Interpolates between the two nearest values, as R and NumPy do by default. */
    private static final Quantile QUANTILE =
            Quantile.withDefaults().with(Quantile.EstimationMethod.HF7);

    private Statistics() {}

    /** Returns the median, or NaN if there are no values. */
    public static double median(Collection<Double> values) {
        return quantile(values, 0.5);
    }

    /** Returns the quantile at a share from 0 to 1, or NaN if there are no values. */
    public static double quantile(Collection<Double> values, double share) {
        return QUANTILE.evaluate(values.stream().mapToDouble(Double::doubleValue).toArray(), share);
    }
}
