package org.pdtoolkit.kv.watch;

import java.util.ArrayDeque;
import java.util.List;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.mvcc.RevisionChanges;

/**
 * A bounded in-memory queue of committed revisions that are not yet delivered to watchers. On
 * overflow all of them are dropped, and {@link WatchHub} reads them from the stored history
 * instead.
 *
 * <p>Thread-safe.
 */
final class Backlog {
    private static final int REVISIONS_MAX = 1024;
    private static final long BYTES_MAX = 16 << 20;

    private final ArrayDeque<RevisionChanges> revisions = new ArrayDeque<>();
    private long bytes;

    /**
     * The last undelivered revision that was dropped from the queue and must be read from the
     * stored history, or 0 if there is none.
     */
    private long lastDropped;

    synchronized boolean isEmpty() {
        return revisions.isEmpty() && lastDropped == 0;
    }

    /** Appends the next revision. */
    synchronized void add(long revision, List<KeyValue> changes) {
        revisions.add(new RevisionChanges(revision, changes));
        bytes += size(changes);
        if (revisions.size() > REVISIONS_MAX || bytes > BYTES_MAX) {
            dropThrough(revision);
        }
    }

    /** Drops the queue. Revisions up to {@code revision} must then be read from the history. */
    synchronized void dropThrough(long revision) {
        lastDropped = revision;
        revisions.clear();
        bytes = 0;
    }

    /** Returns the last revision that must be read from the history, or 0 if there is none. */
    synchronized long lastDropped() {
        return lastDropped;
    }

    /** Returns the oldest queued revision, or {@code null} if the queue is empty. */
    synchronized RevisionChanges first() {
        return revisions.peek();
    }

    synchronized void delivered(long revision) {
        if (revision >= lastDropped) {
            lastDropped = 0;
        }
        while (!revisions.isEmpty() && revisions.peek().revision() <= revision) {
            bytes -= size(revisions.poll().changes());
        }
    }

    private static long size(List<KeyValue> changes) {
        long size = 0;
        for (KeyValue change : changes) {
            size += change.key().size() + change.value().size();
        }
        return size;
    }
}
