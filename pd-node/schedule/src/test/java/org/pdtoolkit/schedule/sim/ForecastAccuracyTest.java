package org.pdtoolkit.schedule.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.schedule.forecast.Outcome;

/**
 * Compares forecasts with what the scheduler does, and prints the errors. {@code -Dforecast.first}
 * and {@code -Dforecast.seeds} select other seeds.
 */
@Tag("long")
class ForecastAccuracyTest {
    /** In a shorter change, the random delay of the last snapshot dominates the time. */
    private static final long LONG_SECONDS = 120;

    @Test
    void theVerdictIsRightAndTheEstimatesAreClose() {
        long first = Long.getLong("forecast.first", 0);
        List<String> wrong = new ArrayList<>();
        List<Double> byteErrors = new ArrayList<>();
        List<Double> timeErrors = new ArrayList<>();
        List<Double> longErrors = new ArrayList<>();
        int blocked = 0;
        for (long seed = first; seed < first + Long.getLong("forecast.seeds", 24); seed++) {
            ChangeTrial.Result real = ChangeTrial.run(seed);
            Outcome.Plan plan = real.forecast();
            String line =
                    String.format(
                            Locale.ROOT,
                            "%s: forecast %s %s, %d MiB, %d s; scheduler %s, %d MiB, %d s",
                            real.name(),
                            plan.verdict(),
                            plan.obstacles().stream().map(Outcome.Obstacle::cause).toList(),
                            plan.sizeMib(),
                            plan.seconds(),
                            real.finished() ? "finished" : "stuck",
                            real.mib(),
                            real.seconds());
            System.out.println(line);
            if (plan.verdict()
                    != (real.finished() ? Outcome.Verdict.FINISHES : Outcome.Verdict.BLOCKED)) {
                wrong.add(line);
            } else if (real.finished()) {
                addError(byteErrors, plan.sizeMib(), real.mib());
                addError(timeErrors, plan.seconds(), real.seconds());
                if (real.seconds() >= LONG_SECONDS) {
                    addError(longErrors, plan.seconds(), real.seconds());
                }
            } else {
                blocked++;
            }
        }
        System.out.println(blocked + " blocked; wrong verdicts: " + wrong.size());
        double bytes = report("bytes", byteErrors, 0.10);
        report("time", timeErrors, 0.25);
        double time = report("time of long changes", longErrors, 0.25);

        assertEquals(List.of(), wrong);
        assertTrue(blocked >= 5 && byteErrors.size() >= 5, "too few cases of one kind");
        assertTrue(bytes <= 0.10 && time <= 0.25, "median errors: " + bytes + ", " + time);
    }

    private static void addError(List<Double> errors, long forecast, long real) {
        if (forecast != 0 || real != 0) {
            errors.add((double) Math.abs(forecast - real) / Math.max(1, real));
        }
    }

    /** Prints the distribution of relative errors, and returns the median. */
    private static double report(String what, List<Double> errors, double aim) {
        assertFalse(errors.isEmpty(), "no case measures the error of " + what);
        errors.sort(null);
        double median = errors.get(errors.size() / 2);
        System.out.printf(
                Locale.ROOT,
                "error of %s: median %.1f%%, p90 %.1f%%, max %.1f%%; %d of %d within %.0f%%%n",
                what,
                100 * median,
                100 * errors.get(errors.size() * 9 / 10),
                100 * errors.getLast(),
                errors.stream().filter(error -> error <= aim).count(),
                errors.size(),
                100 * aim);
        return median;
    }
}
