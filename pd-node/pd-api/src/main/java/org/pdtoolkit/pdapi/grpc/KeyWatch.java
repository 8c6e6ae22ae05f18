package org.pdtoolkit.pdapi.grpc;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.net.errors.KvErrorMapping;
import org.pdtoolkit.wire.DataErrors;

/**
 * Streams the changes of a key range to a gRPC client until the client cancels. A slow client
 * receives its events later and loses none.
 *
 * <p>Events are sent on the key-value store's "watch" thread. The network event loops resume and
 * cancel the watch.
 *
 * @param <T> the response message type
 */
public final class KeyWatch<T> implements WatchListener {
    private final ServerCallStreamObserver<T> client;
    private final Encoder<T> form;
    private ReplicatedKv.Watch watch;
    private boolean ended;

    /** Converts watch events into response messages. */
    public interface Encoder<T> {
        /** Returns the response for these events, or empty if none concerns the client. */
        Optional<T> changes(long revision, List<Event> events);

        /** Returns the final response for a watch whose next revision has been compacted. */
        T compacted(long compactRevision);
    }

    private KeyWatch(ServerCallStreamObserver<T> client, Encoder<T> form) {
        this.client = client;
        this.form = form;
    }

    /** Starts a watch. Must be called from the handler that opens the stream. */
    public static <T> void open(
            ReplicatedKv kv, WatchRequest request, StreamObserver<T> client, Encoder<T> form) {
        openAfter(CompletableFuture.completedFuture(request), kv, client, form);
    }

    /**
     * Like {@link #open}, but starts the watch only when {@code request} completes. This lets the
     * caller first read the current data and send it as the first response.
     */
    public static <T> void openAfter(
            CompletableFuture<WatchRequest> request,
            ReplicatedKv kv,
            StreamObserver<T> client,
            Encoder<T> form) {
        ServerCallStreamObserver<T> stream = (ServerCallStreamObserver<T>) client;
        KeyWatch<T> listener = new KeyWatch<>(stream, form);
        stream.setOnReadyHandler(listener::resume);
        stream.setOnCancelHandler(listener::end);
        var unused =
                request.whenComplete((known, failure) -> {
                    if (failure == null) {
                        listener.begin(kv, known);
                    } else {
                        listener.fail(failure);
                    }
                });
    }

    private void begin(ReplicatedKv kv, WatchRequest request) {
        try {
            begin(kv.watch(request, this));
        } catch (KvException denied) {
            fail(denied);
        }
    }

    private void fail(Throwable failure) {
        Status status =
                KvException.unwrapped(failure) instanceof KvException refused
                        ? KvErrorMapping.of(refused.error()).status()
                        : UnaryCall.internal(failure);
        client.onError(status.asRuntimeException());
    }

    private synchronized void begin(ReplicatedKv.Watch opened) {
        watch = opened;
        if (ended) {
            opened.cancel();
        } else {
            // Resume event delivery now, in case the stream's onReady callback fired before the
            // watch existed.
            opened.resume();
        }
    }

    private synchronized void resume() {
        if (watch != null) {
            watch.resume();
        }
    }

    private synchronized void end() {
        ended = true;
        if (watch != null) {
            watch.cancel();
        }
    }

    @Override
    public boolean ready() {
        return client.isReady() || client.isCancelled();
    }

    @Override
    public void onEvents(long revision, List<Event> events) {
        if (!client.isCancelled()) {
            form.changes(revision, events).ifPresent(client::onNext);
        }
    }

    @Override
    public void onCompacted(long compactRevision) {
        if (!client.isCancelled()) {
            client.onNext(form.compacted(compactRevision));
            client.onError(
                    DataErrors.WATCH_COMPACTED
                            .attachTo(Status.UNKNOWN)
                            .withDescription(KvErrorMapping.of(KvError.COMPACTED).text())
                            .asRuntimeException());
        }
    }
}
