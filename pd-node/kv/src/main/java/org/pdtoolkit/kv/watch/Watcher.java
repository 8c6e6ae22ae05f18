package org.pdtoolkit.kv.watch;

import java.util.List;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchListener.Event;
import org.pdtoolkit.kv.WatchRequest;

/**
 * An open watch. Thread: any for {@link #cancel} and {@link #resume}; see the fields for their
 * locking.
 */
final class Watcher implements ReplicatedKv.Watch {
    enum State {
        /** Has received every revision that the hub has delivered. */
        SYNCED,
        /** Must catch up from the history. */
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
     * The next revision to deliver. While SYNCED it is not advanced, and is only a lower bound for
     * events. Guarded by the hub's monitor; must not change while the watcher is in a sorted set.
     */
    long next;

    /** Guarded by the hub's monitor. OVER is terminal and may be read without the monitor. */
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
