package org.pdtoolkit.cluster.history;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes one segment file, so that a scan can skip the file, and so that a gap has known times
 * even if the file is lost.
 *
 * @param number unique among all streams, and increasing
 * @param since the earliest time of a record
 * @param until the latest time of a record
 * @param disorderMillis the most by which a record is earlier than one appended before it
 * @param createdAt the {@link HistoryIndex#runningMillis running time} at the first write
 * @param writtenAt the running time at the last write
 */
record Segment(
        HistoryStream stream,
        long number,
        long bytes,
        long since,
        long until,
        long disorderMillis,
        long createdAt,
        long writtenAt) {
    private static final Pattern FILE_NAME = Pattern.compile("([a-z-]+)-(\\d{10})\\.seg");

    static Segment empty(HistoryStream stream, long number, long runningMillis) {
        return new Segment(
                stream, number, 0, Long.MAX_VALUE, Long.MIN_VALUE, 0, runningMillis, runningMillis);
    }

    /** Returns an empty segment with this file name, or null if no segment has such a name. */
    static Segment named(String fileName, long runningMillis) {
        Matcher name = FILE_NAME.matcher(fileName);
        if (name.matches()) {
            for (HistoryStream stream : HistoryStream.values()) {
                if (stream.label().equals(name.group(1))) {
                    return empty(stream, Long.parseLong(name.group(2)), runningMillis);
                }
            }
        }
        return null;
    }

    String fileName() {
        return String.format(Locale.ROOT, "%s-%010d.seg", stream.label(), number);
    }

    /** Returns this segment with one more record, which ends at the offset {@code end}. */
    Segment with(long timeMillis, long end, long runningMillis) {
        return new Segment(
                stream,
                number,
                end,
                Math.min(since, timeMillis),
                Math.max(until, timeMillis),
                timeMillis < until ? Math.max(disorderMillis, until - timeMillis) : disorderMillis,
                createdAt,
                runningMillis);
    }

    Coverage.Gap asGap(Coverage.Cause cause) {
        return new Coverage.Gap(stream, since, until, cause, 0);
    }
}
