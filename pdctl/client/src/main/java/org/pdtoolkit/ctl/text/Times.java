package org.pdtoolkit.ctl.text;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/** Formats points in time and their distance from now, for tables and messages. */
public final class Times {
    private static final int TSO_LOGICAL_BITS = 18;

    private Times() {}

    /** Returns the physical time of an unsigned TSO timestamp. */
    public static Instant ofTso(long timestamp) {
        return Instant.ofEpochMilli(timestamp >>> TSO_LOGICAL_BITS);
    }

    /** Returns the time in UTC and whole seconds, such as {@code 2026-03-01T12:00:00Z}. */
    public static String utc(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Returns the date and time in a zone, such as {@code 2026-03-01 20:00:00}. */
    public static String local(Instant time, ZoneId zone) {
        return DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT)
                .format(time.atZone(zone));
    }

    /** Returns the offset that a zone has at a time, as {@code UTC} or {@code UTC+08:00}. */
    public static String zone(Instant time, ZoneId zone) {
        ZoneOffset offset = zone.getRules().getOffset(time);
        return offset.equals(ZoneOffset.UTC) ? "UTC" : "UTC" + offset;
    }

    /** Returns the two largest units of a duration, such as {@code 9d2h} or {@code 14m30s}. */
    public static String span(Duration duration) {
        Duration length = duration.abs();
        if (length.toDays() > 0) {
            return units(length.toDays(), "d", length.toHoursPart(), "h");
        }
        if (length.toHours() > 0) {
            return units(length.toHours(), "h", length.toMinutesPart(), "m");
        }
        return length.toMinutes() > 0
                ? units(length.toMinutes(), "m", length.toSecondsPart(), "s")
                : length.toSeconds() + "s";
    }

    private static String units(long major, String majorUnit, int minor, String minorUnit) {
        return major + majorUnit + (minor == 0 ? "" : minor + minorUnit);
    }

    /** Returns {@code in 14m30s}, {@code never} or {@code expired} for a remaining TTL. */
    public static String expiry(long ttlSeconds) {
        if (ttlSeconds > Duration.ofDays(100 * 365).toSeconds()) {
            return "never";
        }
        return ttlSeconds > 0 ? "in " + span(Duration.ofSeconds(ttlSeconds)) : "expired";
    }

    /** Returns {@code in 14m30s} or {@code 9d2h ago}. */
    public static String relative(Instant time, Instant now) {
        String span = span(Duration.between(now, time));
        return time.isAfter(now) ? "in " + span : span + " ago";
    }
}
