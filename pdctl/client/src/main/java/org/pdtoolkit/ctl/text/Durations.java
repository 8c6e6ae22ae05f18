package org.pdtoolkit.ctl.text;

import java.math.BigDecimal;
import java.time.Duration;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.units.GoDuration;

/** Parses the durations of flags, in Go's syntax: {@code 1m30s}, {@code 250ms}, {@code 1.5s}. */
public final class Durations {
    private Durations() {}

    /** Parses an interval or the timeout of a request, of at most 24 hours. */
    public static Duration parse(String option, String text) {
        return parse(option, text, Duration.ofDays(1));
    }

    /**
     * Parses a positive duration.
     *
     * @param option the flag or variable name, for the error message
     */
    public static Duration parse(String option, String text, Duration max) {
        long nanos;
        try {
            nanos = GoDuration.parseNanos(text);
        } catch (IllegalArgumentException e) {
            nanos = 0;
        }
        if (nanos <= 0 || nanos > max.toNanos()) {
            throw CtlException.usage(
                    "'"
                            + text
                            + "' is not a valid duration for "
                            + option
                            + "; expected a number with a unit, greater than 0 and at most "
                            + max.toHours()
                            + "h",
                    "for example 500ms, 30s or 1m30s");
        }
        return Duration.ofNanos(nanos);
    }

    /**
     * Converts a duration such as {@code 10m} to seconds, for an argument that also takes a plain
     * number of them. Returns any other text unchanged.
     */
    public static String inSeconds(String text) {
        try {
            return BigDecimal.valueOf(GoDuration.parseNanos(text), 9)
                    .stripTrailingZeros()
                    .toPlainString();
        } catch (IllegalArgumentException notADuration) {
            return text;
        }
    }
}
