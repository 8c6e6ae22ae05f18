package org.pdtoolkit.cluster.history;

import java.util.List;
import java.util.Locale;
import org.pdtoolkit.api.HistoryApi;

/**
 * The times for which a member's history is complete: inside a period and outside every gap. All
 * times are inclusive Unix milliseconds.
 *
 * @param periods the periods in which this member recorded as the PD leader, oldest first
 * @param gaps the times in which some or all records were lost, oldest first
 */
public record Coverage(List<Period> periods, List<Gap> gaps) {
    public Coverage {
        periods = List.copyOf(periods);
        gaps = List.copyOf(gaps);
    }

    /** Returns the periods in the form of the HTTP API. */
    public List<HistoryApi.Period> apiPeriods() {
        return periods.stream().map(one -> new HistoryApi.Period(one.since, one.until)).toList();
    }

    /** Returns the gaps in the form of the HTTP API. */
    public List<HistoryApi.Gap> apiGaps() {
        return gaps.stream()
                .map(one ->
                        new HistoryApi.Gap(
                                one.since,
                                one.until,
                                one.stream.label(),
                                one.cause.label(),
                                one.records))
                .toList();
    }

    /** A period in which this member recorded. */
    public record Period(long since, long until) {}

    /**
     * A time span in which records of one stream were lost.
     *
     * @param records the number of lost records, or 0 if it is unknown
     */
    public record Gap(HistoryStream stream, long since, long until, Cause cause, long records) {
        /** Returns a gap that spans both. Its count is known only if both counts are. */
        Gap union(Gap other) {
            return new Gap(
                    stream,
                    Math.min(since, other.since),
                    Math.max(until, other.until),
                    cause,
                    records == 0 || other.records == 0 ? 0 : records + other.records);
        }
    }

    /** The reason why records were lost. */
    public enum Cause {
        /** Records arrived faster than the disk accepted them. */
        QUEUE_FULL,
        /** The disk had too little free space. */
        DISK_FULL,
        /** A write failed. */
        DISK_ERROR,
        /** A file is missing, truncated or unreadable, or fails its checksum. */
        DAMAGED,
        /** The stream exceeded its share of the size limit, or one record was too large. */
        SIZE_LIMIT,
        /** The records were older than the retention period. */
        EXPIRED;

        /** Returns the name used in metrics and responses, such as "queue-full". */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
