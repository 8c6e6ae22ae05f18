package org.pdtoolkit.tests.bench.soak;

import java.util.List;
import java.util.Locale;
import org.pdtoolkit.tests.bench.report.Statistics;

/**
 * The judgement of one measure of one member.
 *
 * <p>The first quarter of the samples is warm-up. The growth is the median of the last third of the
 * rest minus the median of its first third, so a spike or a sawtooth does not count. A leader needs
 * more than a follower, so each role is compared with itself, and the larger growth counts.
 *
 * <p>A member that was restarted has only its limit: its samples depend on the age of the process.
 *
 * @param growth NaN if there are too few samples
 */
record Trend(Verdict verdict, double growth, double max, double limit) {
    /** The fewest samples of a role, in each of the two thirds, that are compared. */
    private static final int SAMPLES_MIN = 3;

    enum Verdict {
        FLAT,
        /** Under the limit, and either allowed to grow or sampled too rarely to be called flat. */
        BOUNDED,
        GROWING,
        OVER_LIMIT;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Judges the samples of one member, which are in the order of time. */
    static Trend of(List<Sample> samples, Measure measure, double limit) {
        double max =
                samples.stream()
                        .mapToDouble(sample -> sample.values().get(measure))
                        .max()
                        .orElse(0);
        List<Sample> warm = samples.subList(samples.size() / 4, samples.size());
        List<Sample> early = warm.subList(0, warm.size() / 3);
        List<Sample> late = warm.subList(warm.size() - early.size(), warm.size());
        double growth = Double.NaN;
        for (boolean leader : new boolean[] {false, true}) {
            double change = median(late, leader, measure) - median(early, leader, measure);
            if (Double.isNaN(growth) || change > growth) {
                growth = change;
            }
        }
        boolean restarted = samples.stream().map(Sample::pid).distinct().count() > 1;
        Verdict verdict;
        if (max > limit) {
            verdict = Verdict.OVER_LIMIT;
        } else if (growth <= measure.tolerance) {
            verdict = Verdict.FLAT;
        } else if (measure.mustBeFlat && !restarted && !Double.isNaN(growth)) {
            verdict = Verdict.GROWING;
        } else {
            verdict = Verdict.BOUNDED;
        }
        return new Trend(verdict, growth, max, limit);
    }

    private static double median(List<Sample> samples, boolean leader, Measure measure) {
        List<Double> values =
                samples.stream()
                        .filter(sample -> sample.leader() == leader)
                        .map(sample -> sample.values().get(measure))
                        .toList();
        return values.size() < SAMPLES_MIN ? Double.NaN : Statistics.median(values);
    }

    boolean isViolation() {
        return verdict == Verdict.GROWING || verdict == Verdict.OVER_LIMIT;
    }

    String json() {
        return String.format(
                Locale.ROOT,
                "{\"verdict\":\"%s\",\"growth\":%s,\"max\":%.1f,\"limit\":%.0f}",
                verdict.label(),
                Double.isNaN(growth) ? "null" : String.format(Locale.ROOT, "%.1f", growth),
                max,
                limit);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s: %s, max %.1f, limit %.0f",
                verdict.label(),
                Double.isNaN(growth)
                        ? "too few samples for a trend"
                        : String.format(Locale.ROOT, "growth %+.1f", growth),
                max,
                limit);
    }
}
