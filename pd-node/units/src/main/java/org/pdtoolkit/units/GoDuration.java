package org.pdtoolkit.units;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats durations like Go's {@code time} package, with the same error messages. */
public final class GoDuration {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long SECOND = 1_000 * NANOS_PER_MILLI;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;

    private static final Map<String, Long> NANOS =
            Map.of(
                    "h",
                    HOUR,
                    "m",
                    MINUTE,
                    "s",
                    SECOND,
                    "ms",
                    NANOS_PER_MILLI,
                    "us",
                    1_000L,
                    "µs",
                    1_000L,
                    "μs",
                    1_000L,
                    "ns",
                    1L);

    /** Maximum input length. Needed because parsing a number takes time quadratic in its length. */
    private static final int DURATION_CHARS_MAX = 1_024;

    private static final Pattern PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)([^.\\d]*)");

    private GoDuration() {}

    /**
     * Parses a Go duration into milliseconds.
     *
     * @param text for example {@code 1h30m}
     * @throws IllegalArgumentException with Go's error message if the duration is invalid
     */
    public static long parseMillis(String text) {
        return parseNanos(text) / NANOS_PER_MILLI;
    }

    /** Like {@link #parseMillis}, but returns nanoseconds. */
    public static long parseNanos(String text) {
        BigDecimal nanos = parseUnboundedNanos(text);
        if (nanos.abs().compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw new IllegalArgumentException("time: invalid duration \"" + text + "\"");
        }
        return nanos.longValue();
    }

    /** Like {@link #parseNanos}, but also accepts durations beyond Go's limit of 292 years. */
    public static BigDecimal parseUnboundedNanos(String text) {
        if (text.length() > DURATION_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "time: invalid duration of %d characters, expected at most %d"
                            .formatted(text.length(), DURATION_CHARS_MAX));
        }
        String quoted = "\"" + text + "\"";
        boolean negative = text.startsWith("-");
        String rest = text.replaceFirst("^[+-]", "");
        if (rest.equals("0")) {
            return BigDecimal.ZERO;
        }
        BigDecimal sum = BigDecimal.ZERO;
        Matcher part = PART.matcher(rest);
        int from = 0;
        while (part.lookingAt()) {
            String unit = part.group(2);
            if (unit.isEmpty()) {
                throw new IllegalArgumentException("time: missing unit in duration " + quoted);
            }
            if (!NANOS.containsKey(unit)) {
                throw new IllegalArgumentException(
                        "time: unknown unit \"" + unit + "\" in duration " + quoted);
            }
            sum =
                    sum.add(
                            new BigDecimal(part.group(1))
                                    .multiply(BigDecimal.valueOf(NANOS.get(unit))));
            from = part.end();
            part.region(from, rest.length());
        }
        if (from == 0 || from < rest.length()) {
            throw new IllegalArgumentException("time: invalid duration " + quoted);
        }
        return negative ? sum.negate() : sum;
    }

    /** Formats a duration as Go does, for example {@code 5m0s}, {@code 1.5s} or {@code 20ms}. */
    public static String formatMillis(long millis) {
        return formatNanos(millis * NANOS_PER_MILLI);
    }

    /**
     * Like {@link #formatMillis}, but takes nanoseconds and can return, for example, {@code 1.5µs}.
     */
    public static String formatNanos(long nanos) {
        if (nanos == 0) {
            return "0s";
        }
        if (nanos < 0) {
            return "-" + formatNanos(-Math.max(nanos, -Long.MAX_VALUE));
        }
        if (nanos < SECOND) {
            String[] units = {"ns", "µs", "ms"};
            int unit = nanos < 1_000 ? 0 : nanos < NANOS_PER_MILLI ? 1 : 2;
            return plain(nanos, 3 * unit) + units[unit];
        }
        return withMinutes(nanos / MINUTE, plain(nanos % MINUTE, 9) + "s");
    }

    private static String withMinutes(long minutes, String seconds) {
        String text = minutes > 0 ? minutes % 60 + "m" + seconds : seconds;
        return minutes >= 60 ? minutes / 60 + "h" + text : text;
    }

    private static String plain(long nanos, int scale) {
        BigDecimal value = BigDecimal.valueOf(nanos, scale).stripTrailingZeros();
        return value.signum() == 0 ? "0" : value.toPlainString();
    }

    /** Like {@link #formatMillis}, but rounds down to whole seconds. */
    public static String formatWholeSeconds(long millis) {
        long seconds = millis / 1_000;
        return withMinutes(seconds / 60, seconds % 60 + "s");
    }

    /**
     * Formats a non-negative duration without fractions or zero components, for example {@code 1h}
     * or {@code 1s500ms}.
     */
    public static String formatCompact(long millis) {
        if (millis == 0) {
            return "0s";
        }
        StringBuilder text = new StringBuilder();
        long rest = millis;
        for (String unit : List.of("h", "m", "s", "ms")) {
            long size = NANOS.get(unit) / NANOS_PER_MILLI;
            if (rest >= size) {
                text.append(rest / size).append(unit);
                rest %= size;
            }
        }
        return text.toString();
    }
}
