package org.pdtoolkit.schedule.rule;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats points in time like Go's {@code time} package, with the same error messages.
 */
public final class GoTime {
    /** The format {@code Mon Jan 2 15:04:05 UTC 2006}. */
    private static final DateTimeFormatter UNIX_DATE =
            DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss 'UTC' yyyy", Locale.ENGLISH);

    /** The same in any zone. Like Go, this does not compare the weekday with the date. */
    private static final Pattern ZONED =
            Pattern.compile(
                    "(?i:sun|mon|tue|wed|thu|fri|sat) +(?<time>\\w+ +\\d+"
                            + " +[\\d:]+) +(?<zone>\\S+) +(?<year>\\d{4})");

    private static final DateTimeFormatter LOCAL_DATE =
            new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .appendPattern("uuuu MMM d H:mm:ss")
                    .toFormatter(Locale.ENGLISH)
                    .withResolverStyle(ResolverStyle.STRICT);

    private GoTime() {}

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

    /**
     * Parses a time that PD has formatted in its host's time zone.
     *
     * @param local decides between the zones that share an abbreviation
     */
    static long parseUnixDate(String text, ZoneId local) {
        try {
            Matcher parts = ZONED.matcher(text);
            if (!parts.matches()) {
                throw new DateTimeException("not in the format of the date command");
            }
            LocalDateTime time =
                    LocalDateTime.parse(
                            parts.group("year") + " " + parts.group("time").replaceAll(" +", " "),
                            LOCAL_DATE);
            return time.toEpochSecond(
                            ZoneAbbreviations.offset(
                                    parts.group("zone"), local.getRules().getOffset(time)))
                    * 1_000;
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
