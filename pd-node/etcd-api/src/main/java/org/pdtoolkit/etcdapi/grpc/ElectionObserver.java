package org.pdtoolkit.etcdapi.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.wire.v3electionpb.LeaderResponse;

/**
 * One Observe stream. Sends the current leader of an election, each value that it proclaims, and
 * then the next leader, until the client cancels. Short-lived leaders may be skipped.
 *
 * <pre>
 *   read --- no leader ---> watch for a put under the prefix --- put ---+
 *    ^ |                                                                |
 *    | +---- leader ---> watch its key <--------------------------------+
 *    |                        |
 *    +-------- delete --------+
 * </pre>
 *
 * <p>Thread-safe. One watch is open at a time, guarded by this object.
 */
final class ElectionObserver {
    /** Builds a response from the leader's key-value pair and a store revision. */
    interface Response {
        LeaderResponse of(KeyValue holder, long revision);
    }

    private final LockWaiter.Dependencies tools;
    private final QueueKeys keys;
    private final ServerCallStreamObserver<LeaderResponse> client;
    private final Response response;
    private ReplicatedKv.Watch watch = () -> {};
    private boolean ended;

    ElectionObserver(
            LockWaiter.Dependencies tools,
            QueueKeys keys,
            ServerCallStreamObserver<LeaderResponse> client,
            Response response) {
        this.tools = tools;
        this.keys = keys;
        this.client = client;
        this.response = response;
        client.setOnCancelHandler(this::end);
        client.setOnReadyHandler(this::resume);
    }

    void start() {
        poll();
    }

    private void poll() {
        tools.reads()
                .range(keys.first())
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        fail(failure);
                    } else {
                        found(found);
                    }
                });
    }

    private synchronized void found(OpResult.Range found) {
        if (found.first() == null) {
            open(new WatchRequest(keys.all(), found.revision() + 1, false, false, true));
        } else {
            follow(found.first(), found.revision(), found.revision());
        }
    }

    /**
     * Sends the election's current leader to the client, and watches the leader's key for changes
     * after revision {@code seen}.
     */
    private void follow(KeyValue holder, long revision, long seen) {
        if (!ended) {
            client.onNext(response.of(holder, revision));
        }
        open(new WatchRequest(KeyRange.single(holder.key()), seen + 1, false));
    }

    private void open(WatchRequest request) {
        watch.cancel();
        if (!ended) {
            watch = tools.kv().watch(request, new LeaderWatch(request));
        }
    }

    private synchronized void resume() {
        watch.resume();
    }

    private synchronized void end() {
        ended = true;
        watch.cancel();
    }

    private synchronized void fail(Throwable failure) {
        if (!ended) {
            end();
            client.onError(LockCalls.status(failure).asRuntimeException());
        }
    }

    /**
     * Listens to one watch and ignores events after that watch is replaced. Runs on the watch
     * thread.
     */
    private final class LeaderWatch implements WatchListener {
        private final WatchRequest request;
        private boolean over;

        LeaderWatch(WatchRequest request) {
            this.request = request;
        }

        @Override
        public boolean ready() {
            return client.isReady();
        }

        @Override
        public void onEvents(long revision, List<Event> events) {
            synchronized (ElectionObserver.this) {
                if (request.range().isSingle()) {
                    followed(revision, events);
                } else if (!over && !ended) {
                    over = true;
                    KeyValue holder = events.get(0).pair();
                    follow(holder, holder.modRevision(), holder.modRevision());
                }
            }
        }

        private void followed(long revision, List<Event> events) {
            for (Event event : events) {
                if (over || ended) {
                    return;
                }
                if (event.type() == EventType.DELETE) {
                    restart();
                } else {
                    client.onNext(response.of(event.pair(), revision));
                }
            }
        }

        private void restart() {
            over = true;
            watch.cancel();
            poll();
        }

        @Override
        public void onCompacted(long compactRevision) {
            synchronized (ElectionObserver.this) {
                if (!over && !ended) {
                    restart();
                }
            }
        }
    }
}
