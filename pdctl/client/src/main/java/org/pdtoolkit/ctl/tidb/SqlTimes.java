package org.pdtoolkit.ctl.tidb;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Converts dates and times between SQL's notation and the numbers in TiDB's keys. */
final class SqlTimes {
    private static final String CLOCK = ":([0-5]\\d):([0-5]\\d)(?:\\.(\\d{1,6}))?";
    private static final Pattern DATE =
            Pattern.compile(
                    "(\\d{4})-(0\\d|1[0-2])-([0-2]\\d|3[01])(?:[ T]([01]\\d|2[0-3])"
                            + CLOCK
                            + ")?(Z|[+-]\\d\\d:\\d\\d)?");
    private static final Pattern TIME = Pattern.compile("(-?)(\\d{1,3})" + CLOCK);
    private static final int MICRO_DIGITS = 6;
    private static final long MICROS_PER_SECOND = 1_000_000;

    private SqlTimes() {}

    /**
     * Formats the day of a packed time. From the top, that has year * 13 + month, then 5 bits each
     * for the day and the hour, 6 each for the minute and the second, and 24 for microseconds.
     */
    static String date(long packed) {
        long months = packed >>> 46;
        return String.format(
                Locale.ROOT, "%04d-%02d-%02d", months / 13, months % 13, (packed >> 41) & 31);
    }

    static String dateTime(long packed, int scale) {
        return date(packed)
                + " "
                + clock((packed >> 36) & 31, (packed >> 30) & 63, (packed >> 24) & 63)
                + fraction(packed & 0xff_ffff, scale);
    }

    /**
     * Returns the packed form of a date with an optional time.
     *
     * @param zoned whether the column is a TIMESTAMP, which keys hold in UTC
     */
    static long pack(String text, boolean zoned) {
        Matcher parts = DATE.matcher(text);
        String expected =
                zoned
                        ? "expected a TIMESTAMP with its UTC offset, such as"
                                + " '2026-06-01 12:00:00+08:00'"
                        : "expected a date such as '2026-06-01' or '2026-06-01 12:00:00'";
        KeyColumn.require(parts.matches() && zoned == (parts.group(8) != null), expected);
        int[] fields = IntStream.rangeClosed(1, 6).map(group -> number(parts, group)).toArray();
        if (zoned && fields[0] != 0) {
            try {
                LocalDateTime utc =
                        LocalDateTime.of(
                                        fields[0], fields[1], fields[2], fields[3], fields[4],
                                        fields[5])
                                .minusSeconds(ZoneOffset.of(parts.group(8)).getTotalSeconds());
                fields =
                        new int[] {
                            utc.getYear(),
                            utc.getMonthValue(),
                            utc.getDayOfMonth(),
                            utc.getHour(),
                            utc.getMinute(),
                            utc.getSecond()
                        };
            } catch (DateTimeException e) {
                throw new IllegalArgumentException(expected, e);
            }
        }
        long day = (fields[0] * 13L + fields[1]) << 5 | fields[2];
        long second = day << 17 | (long) fields[3] << 12 | (long) fields[4] << 6 | fields[5];
        return second << 24 | micros(parts.group(7));
    }

    /** Formats the value of a TIME column. */
    static String time(long nanos, int scale) {
        long micros = Math.abs(nanos / 1_000);
        long seconds = micros / MICROS_PER_SECOND;
        return (nanos < 0 ? "-" : "")
                + clock(seconds / 3_600, seconds / 60 % 60, seconds % 60)
                + fraction(micros % MICROS_PER_SECOND, scale);
    }

    static long nanos(String text) {
        Matcher parts = TIME.matcher(text);
        KeyColumn.require(parts.matches(), "expected a TIME such as '12:00:00'");
        long seconds = number(parts, 2) * 3_600L + number(parts, 3) * 60L + number(parts, 4);
        return (seconds * MICROS_PER_SECOND + micros(parts.group(5)))
                * (parts.group(1).isEmpty() ? 1_000 : -1_000);
    }

    private static String clock(long hour, long minute, long second) {
        return String.format(Locale.ROOT, "%02d:%02d:%02d", hour, minute, second);
    }

    /** Returns the column's number of fractional digits, or more if a split key has them. */
    private static String fraction(long micros, int scale) {
        String digits = String.format(Locale.ROOT, "%06d", micros);
        int length =
                Math.max(Math.min(scale, MICRO_DIGITS), digits.replaceFirst("0+$", "").length());
        return length == 0 ? "" : "." + digits.substring(0, length);
    }

    private static long micros(String digits) {
        return digits == null
                ? 0
                : Long.parseLong(digits + "0".repeat(MICRO_DIGITS - digits.length()));
    }

    private static int number(Matcher parts, int group) {
        return parts.group(group) == null ? 0 : Integer.parseInt(parts.group(group));
    }
}
