package org.pdtoolkit.ctl.text;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * Parses the points in time that users type or paste, such as {@code 2h}, {@code 03:15} and {@code
 * 2026-03-01T03:15:00Z}. Also accepts "now", "today", "yesterday", a TSO, and the times in logs. A
 * time of day alone is the most recent one.
 *
 * @param now the time that relative forms count back from
 * @param zone the zone of a time that names none
 */
public record TimeParser(Instant now, ZoneId zone) {
    /** The paragraph for the help of every command that takes a time. */
    public static final String HELP =
            "TIME is an age (2h, 3d), a time of day (03:15), a date ('2026-03-01 03:15'), ISO 8601"
                    + " or a Unix time; without a zone, it is local (TZ).";

    private static final Pattern AGE_PART =
            Pattern.compile("(\\d{1,12}(?:\\.\\d{1,9})?) ?([a-z]+) ?");

    /** Matches ISO 8601 in both notations, and the times in the logs of PD, TiKV and pd-node. */
    private static final Pattern CALENDAR =
            Pattern.compile(
                    "(?:(?<day>today|yesterday|\\d{4}[-/]\\d\\d?[-/]\\d\\d?|\\d{8})(?:[t ]|$))?"
                            + "(?:(?<hour>\\d\\d?)(?::?(?<minute>\\d\\d)"
                            + "(?::?(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?)?"
                            + " ?(?<half>am|pm)?)?"
                            + " ?(?<zone>z|(?:utc|gmt)?[+-]\\d\\d?(?::?\\d\\d)?|utc|gmt"
                            + "|[a-z_]+/[a-z_/-]+)?(?:(?<=\\d) [a-z]{3,5})?",
                    Pattern.CASE_INSENSITIVE);

    private static final int YEAR_MAX = 9999;

    /**
     * Parses a time.
     *
     * @param what the flag or argument, for the error message
     * @throws CtlException with {@link ExitCode#USAGE} if the string is not a time
     */
    public Instant parse(String what, String text) {
        return parse(what, text, null);
    }

    /**
     * Parses the end of a period. If the start is a date or a time of day, a time of day is the
     * first one after it, so that 23:00 to 01:00 crosses midnight.
     */
    public Instant parseEnd(String what, String text, String startText) {
        boolean relative = ageMillis(normalize(startText)) >= 0 || startText.equals("0");
        return parse(what, text, relative ? null : parse(what, startText));
    }

    private Instant parse(String what, String text, Instant after) {
        String words = normalize(text);
        String invalid = "'" + text + "' is not a valid time for " + what + "; ";
        try {
            Instant time = resolve(words, after);
            if (time != null && time.atZone(ZoneOffset.UTC).getYear() <= YEAR_MAX) {
                return time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time;
            }
        } catch (DateTimeException e) {
            throw CtlException.usage(
                    invalid + "no such date, time or zone",
                    "for example: '2026-03-01 23:15' or 2026-03-01T23:15:00+08:00");
        }
        throw CtlException.usage(
                invalid + "expected an age, a time of day or a date",
                words.matches("\\d{1,6}")
                        ? "add a unit, as in " + words + "m or " + words + "h"
                        : "for example: 2h, 3d, 03:15, 2026-03-01 or 2026-03-01T03:15:00Z");
    }

    /** Removes extra spaces, and the brackets around a time that was copied from a log. */
    private static String normalize(String text) {
        return text.strip().replaceAll("\\s+", " ").replaceFirst("^\\[(.*)]$", "$1");
    }

    /** Returns {@code null} if the string has none of the forms. */
    private Instant resolve(String words, Instant after) {
        long age = ageMillis(words);
        if (age >= 0) {
            return now.minusMillis(age);
        }
        if (words.matches("@?\\d+") && words.length() != "20260301".length()) {
            return ofNumber(words.replace("@", ""));
        }
        Matcher parts = CALENDAR.matcher(words);
        return parts.matches() ? ofCalendar(parts, after) : null;
    }

    /** Returns the length of an age such as {@code 1h30m} or {@code 2 days ago}, or else -1. */
    private static long ageMillis(String words) {
        String lower = words.toLowerCase(Locale.ROOT);
        if (lower.equals("now")) {
            return 0;
        }
        // 1M could be a month or a minute.
        if (words.matches(".*\\dM\\b.*")) {
            return -1;
        }
        String age = lower.replaceFirst("^(now)?-", "").replaceFirst(" ago$", "");
        BigDecimal millis = BigDecimal.ZERO;
        Matcher part = AGE_PART.matcher(age);
        int end = 0;
        while (part.region(end, age.length()).lookingAt() && unitMillis(part.group(2)) > 0) {
            BigDecimal unit = BigDecimal.valueOf(unitMillis(part.group(2)));
            millis = millis.add(new BigDecimal(part.group(1)).multiply(unit));
            end = part.end();
        }
        return end > 0 && end == age.length()
                ? millis.min(BigDecimal.valueOf(Long.MAX_VALUE / 1_000)).longValue()
                : -1;
    }

    private static long unitMillis(String unit) {
        return switch (unit) {
            case "ms" -> 1L;
            case "s", "sec", "secs", "second", "seconds" -> 1_000L;
            case "m", "min", "mins", "minute", "minutes" -> 60_000L;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000L;
            case "d", "day", "days" -> 86_400_000L;
            case "w", "week", "weeks" -> 604_800_000L;
            default -> 0L;
        };
    }

    /** Reads a number as Unix seconds, Unix milliseconds or a TSO, depending on its length. */
    private static Instant ofNumber(String digits) {
        return switch (digits.length()) {
            case 1 -> digits.equals("0") ? Instant.EPOCH : null;
            case 9, 10 -> Instant.ofEpochSecond(Long.parseLong(digits));
            case 12, 13 -> Instant.ofEpochMilli(Long.parseLong(digits));
            case 18 -> Times.ofTso(Long.parseLong(digits));
            default -> null;
        };
    }

    private Instant ofCalendar(Matcher parts, Instant after) {
        String day = parts.group("day");
        boolean hasTime = parts.group("minute") != null || parts.group("half") != null;
        if (day == null && !hasTime) {
            return null;
        }
        ZoneId in = parts.group("zone") == null ? zone : zone(parts.group("zone"));
        // Reject a zone abbreviation without an offset: CST alone has three meanings.
        if (parts.group("zone") == null && parts.group().matches("(?i).*\\d [a-z]{3,5}")) {
            return null;
        }
        LocalTime time = timeOfDay(parts);
        if (day != null) {
            return ZonedDateTime.of(date(day, in), time, in).toInstant();
        }
        LocalDate date = LocalDate.ofInstant(after == null ? now : after, in);
        Instant sameDay = ZonedDateTime.of(date, time, in).toInstant();
        int days = after == null ? (sameDay.isAfter(now) ? -1 : 0) : sameDay.isAfter(after) ? 0 : 1;
        return ZonedDateTime.of(date.plusDays(days), time, in).toInstant();
    }

    private static ZoneId zone(String name) {
        return ZoneId.of(name.contains("/") ? name : name.toUpperCase(Locale.ROOT));
    }

    private LocalDate date(String day, ZoneId in) {
        if (Character.isLetter(day.charAt(0))) {
            return LocalDate.ofInstant(now, in).minusDays(day.equalsIgnoreCase("today") ? 0 : 1);
        }
        String[] fields = day.replaceFirst("^(\\d{4})(\\d\\d)", "$1-$2-").split("[-/]", -1);
        return LocalDate.of(number(fields[0]), number(fields[1]), number(fields[2]));
    }

    private static LocalTime timeOfDay(Matcher parts) {
        int hour = number(parts.group("hour"));
        String half = parts.group("half");
        if (half != null) {
            if (hour < 1 || hour > 12) {
                throw new DateTimeException("not an hour of a 12-hour clock");
            }
            hour = hour % 12 + (half.equalsIgnoreCase("pm") ? 12 : 0);
        }
        String fraction = parts.group("fraction");
        return LocalTime.of(
                hour,
                number(parts.group("minute")),
                number(parts.group("second")),
                fraction == null ? 0 : number((fraction + "00000000").substring(0, 9)));
    }

    private static int number(String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }
}
