package org.pdtoolkit.kv.watch;

import java.util.List;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchListener.Event;
import org.pdtoolkit.kv.WatchRequest;

/**
 * An open watch. {@link #cancel} and {@link #resume} are thread-safe; each mutable field documents
 * its own locking.
 */
final class Watcher implements ReplicatedKv.Watch {
    enum State {
        /**
         * The watcher is up to date: it has received every revision that {@link WatchHub} has
         * delivered.
         */
        SYNCED,
        /** The watcher is behind and must catch up by reading the stored history. */
        LAGGING,
        /** Paused because the listener was not ready. Catches up from the history when resumed. */
        SET_ASIDE,
        OVER
    }

    private final WatchHub hub;
    final WatchRequest request;
    final WatchListener listener;

    /** Sequence number of the watcher, used to break ties when sorting. */
    final long number;

    /**
     * The next revision to deliver. While the watcher is SYNCED, this field is not advanced and
     * only filters out earlier events. Guarded by the monitor of {@link WatchHub}. Must not change
     * while the watcher is in a set that is sorted by this field.
     */
    long next;

    /**
     * The delivery state, guarded by the monitor of {@link WatchHub}. OVER is terminal, so checking
     * for it needs no lock.
     */
    volatile State state = State.LAGGING;

    Watcher(WatchHub hub, long number, WatchRequest request, WatchListener listener) {
        this.hub = hub;
        this.number = number;
        this.request = request;
        this.listener = listener;
    }

    KeyRange range() {
        return request.range();
    }

    boolean isClosed() {
        return state == State.OVER;
    }

    /** Returns whether a change within the watched range passes the revision and type filters. */
    boolean wants(KeyValue change, long revision) {
        return revision >= next && !(change.version() == 0 ? request.noDelete() : request.noPut());
    }

    /** Delivers the events to the listener. Returns {@code false} if the listener is not ready. */
    boolean offer(long revision, List<Event> events) {
        if (!listener.ready()) {
            return false;
        }
        listener.onEvents(revision, events);
        return true;
    }

    @Override
    public void cancel() {
        hub.end(this);
    }

    @Override
    public void resume() {
        hub.resume(this);
    }
}
