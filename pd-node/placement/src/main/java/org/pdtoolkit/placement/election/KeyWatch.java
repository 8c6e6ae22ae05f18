package org.pdtoolkit.placement.election;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;

/**
 * Watches a key or range and delivers events on the "cluster" thread. No event is delivered after
 * {@link #close}, even if it was already queued.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public final class KeyWatch {
    private final OwnerThreadKv kv;
    private final KeyRange keys;
    private final Consumer<WatchListener.Event> changed;
    private final LongConsumer compacted;

    private ReplicatedKv.Watch open = () -> {};

    /** Identifies the current watch; events of earlier watches are ignored. */
    private long generation;

    /**
     * @param compacted called when the watch ends because its next revision was compacted
     */
    public KeyWatch(
            OwnerThreadKv kv,
            Bytes key,
            Consumer<WatchListener.Event> changed,
            LongConsumer compacted) {
        this(kv, KeyRange.single(key), changed, compacted);
    }

    public KeyWatch(
            OwnerThreadKv kv,
            KeyRange keys,
            Consumer<WatchListener.Event> changed,
            LongConsumer compacted) {
        this.kv = kv;
        this.keys = keys;
        this.changed = changed;
        this.compacted = compacted;
    }

    /** Opens the watch, closing any previous one. Revision 0 watches only future changes. */
    public void open(long fromRevision) {
        close();
        long mine = generation;
        open =
                kv.watch(
                        new WatchRequest(keys, fromRevision, false),
                        new WatchListener() {
                            @Override
                            public void onEvents(long revision, List<Event> events) {
                                for (Event event : events) {
                                    if (mine == generation) {
                                        changed.accept(event);
                                    }
                                }
                            }

                            @Override
                            public void onCompacted(long compactRevision) {
                                if (mine == generation) {
                                    compacted.accept(compactRevision);
                                }
                            }
                        });
    }

    public void close() {
        generation++;
        open.cancel();
        open = () -> {};
    }
}
