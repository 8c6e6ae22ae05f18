package org.pdtoolkit.cluster.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.pdtoolkit.cluster.history.Coverage.Gap;
import org.pdtoolkit.cluster.history.Coverage.Period;

/**
 * The segments, periods and gaps of a history. At their limit, the oldest period is dropped and old
 * gaps are merged, so the index may understate the coverage but never overstates it.
 *
 * <p>Not thread-safe.
 */
final class HistoryIndex {
    static final int PERIODS_MAX = 1_000;
    static final int GAPS_MAX = 500;

    private final NavigableMap<Long, Segment> segments = new TreeMap<>();
    private final List<Period> periods = new ArrayList<>();
    private final List<Gap> gaps = new ArrayList<>();
    private long runningMillis;

    /**
     * Returns the total time for which the member has run with this history, on the monotonic
     * clock. Ages are measured on this scale, so that a wrong wall clock cannot expire anything.
     */
    long runningMillis() {
        return runningMillis;
    }

    void advance(long millis) {
        runningMillis += millis;
    }

    /** Returns all segments, oldest first. */
    Collection<Segment> segments() {
        return Collections.unmodifiableCollection(segments.values());
    }

    /** Returns a copy of a stream's segments, oldest first. */
    List<Segment> segments(HistoryStream stream) {
        return segments.values().stream().filter(segment -> segment.stream() == stream).toList();
    }

    /** Returns the segment with this number, or null. */
    Segment segment(long number) {
        return segments.get(number);
    }

    long bytes(HistoryStream stream) {
        return segments(stream).stream().mapToLong(Segment::bytes).sum();
    }

    long lastNumber() {
        return segments.isEmpty() ? 0 : segments.lastKey();
    }

    void put(Segment segment) {
        segments.put(segment.number(), segment);
    }

    void remove(Segment segment) {
        segments.remove(segment.number());
    }

    List<Period> periods() {
        return Collections.unmodifiableList(periods);
    }

    List<Gap> gaps() {
        return Collections.unmodifiableList(gaps);
    }

    /** Adds a period, or extends the last one if it has the same start. */
    void add(Period period) {
        int last = periods.size() - 1;
        if (last >= 0 && periods.get(last).since() == period.since()) {
            long until = Math.max(periods.get(last).until(), period.until());
            periods.set(last, new Period(period.since(), until));
            return;
        }
        periods.add(period);
        if (periods.size() > PERIODS_MAX) {
            periods.remove(0);
        }
    }

    /**
     * Adds a gap, or extends one of the same stream and cause.
     *
     * @param distanceMillis how far apart two gaps may be to become one
     * @return false if the gap was already known
     */
    boolean add(Gap gap, long distanceMillis) {
        for (int i = gaps.size() - 1; i >= 0; i--) {
            Gap known = gaps.get(i);
            if (isAlike(known, gap)
                    && gap.since() - known.until() <= distanceMillis
                    && known.since() - gap.until() <= distanceMillis) {
                gaps.set(i, known.union(gap));
                return !gaps.get(i).equals(known);
            }
        }
        gaps.add(gap);
        if (gaps.size() > GAPS_MAX) {
            mergeOldestGaps();
        }
        return true;
    }

    private void mergeOldestGaps() {
        for (int i = 0; i < gaps.size(); i++) {
            for (int j = i + 1; j < gaps.size(); j++) {
                if (isAlike(gaps.get(i), gaps.get(j))) {
                    gaps.set(i, gaps.get(i).union(gaps.remove(j)));
                    return;
                }
            }
        }
    }

    private static boolean isAlike(Gap one, Gap other) {
        return one.stream() == other.stream() && one.cause() == other.cause();
    }

    Coverage coverage(HistoryStream stream, long since, long until) {
        return new Coverage(
                periods.stream()
                        .filter(period -> period.until() >= since && period.since() <= until)
                        .sorted(Comparator.comparingLong(Period::since))
                        .toList(),
                gaps.stream()
                        .filter(gap -> gap.stream() == stream)
                        .filter(gap -> gap.until() >= since && gap.since() <= until)
                        .sorted(Comparator.comparingLong(Gap::since))
                        .toList());
    }
}
