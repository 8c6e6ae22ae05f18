package org.pdtoolkit.etcdapi.grpc;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;

/**
 * Waits asynchronously until all keys of a lock or election that are older than the caller's key
 * have been deleted. Each waiter watches only the key just before its own, so releasing a lock
 * wakes a single waiter.
 *
 * <p>Thread-safe. {@link #done} completes on the thread that delivers the read result or the watch
 * event.
 */
final class PredecessorWaiter {
    private final EtcdKv kv;
    private final ReadPool reads;
    private final QueueKeys keys;
    private final long createRevision;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private ReplicatedKv.Watch watch;

    /** Creates a waiter. {@code createRevision} is the create revision of the caller's key. */
    PredecessorWaiter(EtcdKv kv, ReadPool reads, QueueKeys keys, long createRevision) {
        this.kv = kv;
        this.reads = reads;
        this.keys = keys;
        this.createRevision = createRevision;
    }

    /** Completes when no earlier key remains, or fails if a read fails. */
    CompletableFuture<Void> await() {
        poll();
        return done;
    }

    /** Stops waiting and cancels the future returned by {@link #await}. */
    synchronized void cancel() {
        done.cancel(false);
        stopWatch();
    }

    private void poll() {
        reads.range(keys.lastUpTo(createRevision - 1))
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        done.completeExceptionally(failure);
                    } else if (found.first() == null) {
                        done.complete(null);
                    } else {
                        follow(found);
                    }
                });
    }

    private synchronized void follow(OpResult.Range found) {
        if (done.isDone()) {
            return;
        }
        Bytes ahead = found.first().key();
        WatchRequest deletion =
                new WatchRequest(KeyRange.single(ahead), found.revision() + 1, false, true, false);
        watch =
                kv.watch(
                        deletion,
                        new WatchListener() {
                            @Override
                            public void onEvents(long revision, List<Event> events) {
                                recheck();
                            }

                            @Override
                            public void onCompacted(long compactRevision) {
                                recheck();
                            }
                        });
    }

    /**
     * Looks for the predecessor again, after the watched key was deleted or the watch failed
     * because of compaction.
     */
    private void recheck() {
        synchronized (this) {
            stopWatch();
        }
        poll();
    }

    private void stopWatch() {
        if (watch != null) {
            watch.cancel();
            watch = null;
        }
    }
}
