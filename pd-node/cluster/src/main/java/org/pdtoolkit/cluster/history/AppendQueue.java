package org.pdtoolkit.cluster.history;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.Coverage.Cause;
import org.pdtoolkit.cluster.history.Coverage.Gap;
import org.pdtoolkit.cluster.history.Coverage.Period;
import org.pdtoolkit.placement.TimeSource;

/**
 * The records, gaps and periods that wait for the disk. Each stream has its own bound.
 *
 * <p>Thread-safe. The lock is never held during I/O.
 */
final class AppendQueue {
    static final int STREAM_BYTES_MAX = 4 << 20;

    /** The heap that a queued record uses besides its payload. */
    private static final int ENTRY_BYTES = 64;

    /** The wall clock has jumped if it differs this much from the monotonic clock's progress. */
    private static final long JUMP_MILLIS = 2_000;

    record Entry(long timeMillis, Bytes payload) {}

    /** The content of the queue. It holds every record or gap of its periods. */
    record Batch(Map<HistoryStream, List<Entry>> entries, List<Gap> gaps, List<Period> periods) {}

    private static final class Backlog {
        private final List<Entry> entries = new ArrayList<>();
        private final Map<Cause, Gap> gaps = new EnumMap<>(Cause.class);
        private long bytes;
    }

    private final TimeSource clock;
    private final HistoryStats stats;
    private final Map<HistoryStream, Backlog> backlogs = new EnumMap<>(HistoryStream.class);
    private final List<Period> ended = new ArrayList<>();

    /** The current period up to the last reading of the clock, or null while not recording. */
    private Period current;

    /** The wall clock minus the monotonic clock at the last reading. */
    private long clockOffset;

    AppendQueue(TimeSource clock, HistoryStats stats) {
        this.clock = clock;
        this.stats = stats;
    }

    synchronized void add(HistoryStream stream, long timeMillis, Bytes payload) {
        Backlog backlog = backlogs.computeIfAbsent(stream, unused -> new Backlog());
        long bytes = backlog.bytes + payload.size() + ENTRY_BYTES;
        boolean oversized = payload.size() > History.RECORD_BYTES_MAX;
        if (oversized || bytes > STREAM_BYTES_MAX) {
            Cause cause = oversized ? Cause.SIZE_LIMIT : Cause.QUEUE_FULL;
            backlog.gaps.merge(
                    cause, new Gap(stream, timeMillis, timeMillis, cause, 1), Gap::union);
            stats.addDropped(stream, cause, 1);
            return;
        }
        backlog.entries.add(new Entry(timeMillis, payload));
        backlog.bytes = bytes;
    }

    synchronized void setRecording(boolean recording) {
        long now = extendPeriod();
        if (recording && current == null) {
            current = new Period(now, now);
        } else if (!recording && current != null) {
            endPeriod();
        }
    }

    /** Extends the current period to now, or starts a new one if the clock has jumped. */
    private long extendPeriod() {
        long now = clock.wallMillis();
        long offset = now - clock.monotonicNanos() / 1_000_000;
        if (current != null && Math.abs(offset - clockOffset) > JUMP_MILLIS) {
            endPeriod();
            current = new Period(now, now);
        } else if (current != null) {
            current = new Period(current.since(), Math.max(current.until(), now));
        }
        clockOffset = offset;
        return now;
    }

    private void endPeriod() {
        if (ended.size() < HistoryIndex.PERIODS_MAX) {
            ended.add(current);
        }
        current = null;
    }

    synchronized Batch drain() {
        extendPeriod();
        Map<HistoryStream, List<Entry>> entries = new EnumMap<>(HistoryStream.class);
        List<Gap> gaps = new ArrayList<>();
        backlogs.forEach((stream, backlog) -> {
            entries.put(stream, backlog.entries);
            gaps.addAll(backlog.gaps.values());
        });
        List<Period> periods = new ArrayList<>(ended);
        if (current != null) {
            periods.add(current);
        }
        backlogs.clear();
        ended.clear();
        return new Batch(entries, gaps, periods);
    }
}
