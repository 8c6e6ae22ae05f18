package org.pdtoolkit.cluster.history;

import java.nio.ByteBuffer;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;

/**
 * A member's history: several {@link HistoryStream streams} of timed records, limited in age and
 * size. Apart from a member's own start, stop and Local TSO allocators, only the PD leader appends.
 * Lost records are reported in the {@link Coverage}.
 *
 * <p>Thread-safe. Times are Unix milliseconds. The wall clock may jump, so the records of a stream
 * are not always in time order.
 */
public interface History {
    /** The maximum size of a record. A larger record is dropped and reported as a gap. */
    int RECORD_BYTES_MAX = 256 << 10;

    /** Receives the records of a scan. */
    @FunctionalInterface
    interface Visitor {
        /**
         * Handles one record.
         *
         * @param position identifies the record within its stream, and increases in append order
         * @param payload the bytes from its position to its limit; valid only during this call
         */
        void visit(long timeMillis, long position, ByteBuffer payload);

        /**
         * Returns whether the scan may skip records in this inclusive time range. A visitor that
         * keeps only the first or last records overrides this to save work.
         */
        default boolean canSkip(long since, long until) {
            return false;
        }

        /** Returns whether the scan should visit newer files first, for {@link #canSkip}. */
        default boolean prefersNewest() {
            return false;
        }
    }

    /** Appends a record. Never blocks or throws; a record that cannot be stored becomes a gap. */
    void append(HistoryStream stream, long timeMillis, Bytes payload);

    /** Appends an event to the stream of its kind. Never blocks. */
    default void record(HistoryEvent event) {
        append(event.kind().stream(), event.timeMillis(), EventCodec.encode(event));
    }

    /**
     * Returns the events of all members that are in this member's replica of the store, oldest
     * first. Needs no quorum, but may block on the disk.
     */
    default List<ReplicatedEvent> replicated() {
        return List.of();
    }

    /** Starts or ends a {@link Coverage.Period}. Called when PD leadership changes. */
    void setRecording(boolean recording);

    /** Sets the age at which one stream's records expire, if the history has limits. */
    default void setRetention(HistoryStream stream, long millis) {}

    /**
     * Visits the records of a stream in an inclusive time range, in append order. Blocks on the
     * disk, so call it only on the history's query pool. Unreadable records are reported as gaps.
     *
     * @return the periods, and the gaps of this stream, that overlap the range
     */
    Coverage scan(HistoryStream stream, long since, long until, Visitor visitor);
}
