package org.pdtoolkit.schedule.rule;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats times and durations like Go's {@code time} package, with the same error
 * messages.
 */
public final class GoTime {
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

    /** Bounds the input, because parsing a number takes time quadratic in its length. */
    private static final int DURATION_CHARS_MAX = 1_024;

    private static final Pattern PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)([^.\\d]*)");

    /** The format {@code Mon Jan 2 15:04:05 UTC 2006}. Parsing ignores the time zone. */
    private static final DateTimeFormatter UNIX_DATE =
            new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .appendPattern("EEE MMM ppd HH:mm:ss 'UTC' yyyy")
                    .toFormatter(Locale.ENGLISH);

    private static final Pattern ZONE = Pattern.compile(" [A-Z]{3,5}(?= \\d{4}$)");

    private GoTime() {}

    /**
     * Parses a Go duration into milliseconds.
     *
     * @param text for example {@code 1h30m}
     * @throws IllegalArgumentException with Go's error message if the duration is invalid
     */
    public static long durationMillis(String text) {
        return durationNanos(text) / NANOS_PER_MILLI;
    }

    /** Like {@link #durationMillis}, but returns nanoseconds. */
    public static long durationNanos(String text) {
        if (text.length() > DURATION_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "time: invalid duration of %d characters, expected at most %d"
                            .formatted(text.length(), DURATION_CHARS_MAX));
        }
        String quoted = "\"" + text + "\"";
        boolean negative = text.startsWith("-");
        String rest = text.replaceFirst("^[+-]", "");
        if (rest.equals("0")) {
            return 0;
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
        boolean tooLong = sum.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0;
        if (from == 0 || from < rest.length() || tooLong) {
            throw new IllegalArgumentException("time: invalid duration " + quoted);
        }
        return negative ? -sum.longValue() : sum.longValue();
    }

    /** Formats a duration as Go does, for example {@code 5m0s}, {@code 1.5s} or {@code 20ms}. */
    public static String duration(long millis) {
        return ofNanos(millis * NANOS_PER_MILLI);
    }

    /** Like {@link #duration}, but takes nanoseconds and can return, for example, {@code 1.5µs}. */
    public static String ofNanos(long nanos) {
        if (nanos == 0) {
            return "0s";
        }
        if (nanos < 0) {
            return "-" + ofNanos(-Math.max(nanos, -Long.MAX_VALUE));
        }
        if (nanos < SECOND) {
            String[] units = {"ns", "µs", "ms"};
            int unit = nanos < 1_000 ? 0 : nanos < NANOS_PER_MILLI ? 1 : 2;
            return plain(nanos, 3 * unit) + units[unit];
        }
        String text = plain(nanos % MINUTE, 9) + "s";
        if (nanos >= MINUTE) {
            text = nanos % HOUR / MINUTE + "m" + text;
        }
        return nanos >= HOUR ? nanos / HOUR + "h" + text : text;
    }

    private static String plain(long nanos, int scale) {
        BigDecimal value = BigDecimal.valueOf(nanos, scale).stripTrailingZeros();
        return value.signum() == 0 ? "0" : value.toPlainString();
    }

    /** Formats a time as Go does in JSON, for example {@code 2023-11-14T22:13:20Z}. */
    public static String json(long unixMillis) {
        long seconds = Math.floorDiv(unixMillis, 1_000L);
        int nanos = (int) Math.floorMod(unixMillis, 1_000L) * 1_000_000;
        return LocalDateTime.ofEpochSecond(seconds, nanos, ZoneOffset.UTC)
                        .format(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
                + "Z";
    }

    /**
     * Parses the format of {@link #json} into Unix milliseconds.
     *
     * @throws DateTimeException if the string is not a valid time
     */
    public static long ofJson(String text) {
        OffsetDateTime time = OffsetDateTime.parse(text);
        return time.toEpochSecond() * 1_000 + time.getNano() / 1_000_000;
    }

    static String unixDate(long unixMillis) {
        long seconds = Math.floorDiv(unixMillis, 1_000L);
        return UNIX_DATE.format(LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC));
    }

    static long parseUnixDate(String text) {
        try {
            String inUtc = ZONE.matcher(text).replaceFirst(" UTC");
            return LocalDateTime.parse(inUtc, UNIX_DATE).toEpochSecond(ZoneOffset.UTC) * 1_000;
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "parsing time \""
                            + text
                            + "\" as \"Mon Jan _2 15:04:05 MST 2006\": cannot parse \""
                            + text
                            + "\" as \"Mon\"",
                    e);
        }
    }
}
