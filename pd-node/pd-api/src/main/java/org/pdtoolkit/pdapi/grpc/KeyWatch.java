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
import org.pdtoolkit.net.errors.ErrorRows;

/**
 * Tells a client what becomes of some keys until it goes. A client that is slow gets the changes
 * later, none is lost.
 *
 * <p>Thread: the watch thread of the store sends; network loops wake and end it.
 *
 * @param <T> the message in which changes travel
 */
public final class KeyWatch<T> implements WatchListener {
    private final ServerCallStreamObserver<T> client;
    private final Form<T> form;
    private ReplicatedKv.Watch watch;
    private boolean ended;

    /** How changes are told. */
    public interface Form<T> {
        /** Empty when nothing of it concerns the client. */
        Optional<T> changes(long revision, List<Event> events);

        /** The last message: the client has missed something. */
        T compacted(long compactRevision);
    }

    private KeyWatch(ServerCallStreamObserver<T> client, Form<T> form) {
        this.client = client;
        this.form = form;
    }

    /** To be called inside the call that opens the stream. */
    public static <T> void open(
            ReplicatedKv kv, WatchRequest request, StreamObserver<T> client, Form<T> form) {
        openAfter(CompletableFuture.completedFuture(request), kv, client, form);
    }

    /** The same when something has to be read first, which may send the first message. */
    public static <T> void openAfter(
            CompletableFuture<WatchRequest> request,
            ReplicatedKv kv,
            StreamObserver<T> client,
            Form<T> form) {
        ServerCallStreamObserver<T> stream = (ServerCallStreamObserver<T>) client;
        KeyWatch<T> listener = new KeyWatch<>(stream, form);
        stream.setOnReadyHandler(listener::resume);
        stream.setOnCancelHandler(listener::end);
        var unused =
                request.whenComplete(
                        (known, failure) -> {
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
                        ? ErrorRows.of(refused.error()).status()
                        : UnaryCall.internal(failure);
        client.onError(status.asRuntimeException());
    }

    private synchronized void begin(ReplicatedKv.Watch opened) {
        watch = opened;
        if (ended) {
            opened.cancel();
        } else {
            // The client may have become ready before there was anything to resume.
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
                    Status.UNKNOWN
                            .withDescription(ErrorRows.of(KvError.COMPACTED).text())
                            .asRuntimeException());
        }
    }
}
