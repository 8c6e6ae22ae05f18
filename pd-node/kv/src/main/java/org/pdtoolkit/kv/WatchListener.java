package org.pdtoolkit.kv;

import java.util.List;

/**
 * Receives the events of one watch, in revision order and without duplicates.
 *
 * <p>Callbacks run on the "watch" thread, which is shared by all watches. They must not block or
 * throw, but may open and cancel watches.
 */
public interface WatchListener {
    enum EventType {
        PUT,
        DELETE
    }

    /**
     * A put or delete of one key.
     *
     * @param pair the new pair; for a DELETE only the key and mod revision are set
     * @param previous the previous pair; {@code null} if absent, not requested, or compacted
     */
    record Event(EventType type, KeyValue pair, KeyValue previous) {}

    /**
     * Delivers the events of whole revisions: one revision while the watch is synced, and possibly
     * many while it catches up.
     *
     * @param revision the revision for the response header; never decreases across all watches of
     *     the store
     * @param events a non-empty, immutable list that may be shared with other watches
     */
    void onEvents(long revision, List<Event> events);

    /** Called when the next revision of the watch has been compacted. The watch is then closed. */
    void onCompacted(long compactRevision);

    /**
     * Returns whether the listener can accept a call of {@link #onEvents}. If not, the watch is
     * paused without losing events, and the listener must call {@link ReplicatedKv.Watch#resume}
     * once it is ready again.
     */
    default boolean ready() {
        return true;
    }
}
