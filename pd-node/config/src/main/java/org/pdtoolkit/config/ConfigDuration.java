package org.pdtoolkit.config;

import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.pdtoolkit.units.GoDuration;

/** Validates the duration of an option: a Go duration without a sign, converted to milliseconds. */
final class ConfigDuration {
    private static final Pattern WHOLE_NUMBER = Pattern.compile("\\d{1,18}");
    private static final int CHARS_MAX = 100;

    private ConfigDuration() {}

    /** Returns whether the value is a number without a unit, which some options accept. */
    static boolean isWholeNumber(String text) {
        return WHOLE_NUMBER.matcher(text).matches();
    }

    /** Parses a duration, and rejects one that is above zero but below 1 ms. */
    static long parseMillis(String text) throws ConfigValueException {
        BigDecimal millis = millis(text);
        if (millis.signum() > 0 && millis.compareTo(BigDecimal.ONE) < 0) {
            throw new ConfigValueException("expected at least 1ms, got \"" + text + "\"");
        }
        return millis.longValue();
    }

    /** Parses a duration and rounds it down, so that less than 1 ms becomes zero. */
    static long parseWholeMillis(String text) throws ConfigValueException {
        return millis(text).longValue();
    }

    private static BigDecimal millis(String text) throws ConfigValueException {
        if (text.length() > CHARS_MAX) {
            throw new ConfigValueException(
                    "expected at most " + CHARS_MAX + " characters, got " + text.length());
        }
        if (isWholeNumber(text) && !text.equals("0")) {
            throw new ConfigValueException(
                    "time: missing unit in duration \"" + text + "\", expected for example 3s");
        }
        if (text.startsWith("-") || text.startsWith("+")) {
            throw invalid(text);
        }
        BigDecimal millis;
        try {
            millis = GoDuration.parseUnboundedNanos(text).movePointLeft(6);
        } catch (IllegalArgumentException e) {
            throw invalid(text);
        }
        if (millis.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw new ConfigValueException("duration too long: \"" + text + "\"");
        }
        return millis;
    }

    private static ConfigValueException invalid(String text) {
        return new ConfigValueException(
                "time: invalid duration \"" + text + "\", expected for example 500ms or 1m30s");
    }
}
