package org.pdtoolkit.ctl.text;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A period that includes {@code since} and excludes {@code until}. */
public record TimeRange(Instant since, Instant until) {
    public static TimeRange ofMillis(long since, long until) {
        return new TimeRange(Instant.ofEpochMilli(since), Instant.ofEpochMilli(until));
    }

    public boolean contains(Instant time) {
        return !time.isBefore(since) && time.isBefore(until);
    }

    public boolean isEmpty() {
        return !since.isBefore(until);
    }

    public Duration length() {
        return Duration.between(since, until);
    }

    /** Returns the part that is also in another period; it may be {@linkplain #isEmpty empty}. */
    public TimeRange within(TimeRange other) {
        return new TimeRange(
                since.isAfter(other.since) ? since : other.since,
                until.isBefore(other.until) ? until : other.until);
    }

    /** Returns the parts of this period that none of the others covers, oldest first. */
    public List<TimeRange> minus(List<TimeRange> others) {
        List<TimeRange> rest = new ArrayList<>();
        Instant next = since;
        for (TimeRange other :
                others.stream().sorted(Comparator.comparing(TimeRange::since)).toList()) {
            if (!other.isEmpty() && other.until.isAfter(next)) {
                rest.add(new TimeRange(next, other.since).within(this));
                next = other.until;
            }
        }
        rest.add(new TimeRange(next, until));
        rest.removeIf(TimeRange::isEmpty);
        return rest;
    }

    /** Returns the period as in {@code 2026-03-01 03:15:00 to 04:00:00 UTC+08:00}. */
    public String text(ZoneId zone) {
        String from = Times.local(since, zone);
        String to = Times.local(until, zone);
        String date = from.substring(0, from.indexOf(' ') + 1);
        boolean sameOffset = Times.zone(since, zone).equals(Times.zone(until, zone));
        return (sameOffset ? from : from + " " + Times.zone(since, zone))
                + " to "
                + (to.startsWith(date) ? to.substring(date.length()) : to)
                + " "
                + Times.zone(until, zone);
    }
}
