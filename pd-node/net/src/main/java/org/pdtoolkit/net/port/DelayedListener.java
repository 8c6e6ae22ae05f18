package org.pdtoolkit.net.port;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.pdtoolkit.net.work.FailureLog;

/**
 * Buffers the events of a gRPC call until a future completes, and then passes them to the service
 * in order. Thread-safe.
 */
public final class DelayedListener<Q> extends ServerCall.Listener<Q> {
    private final List<Runnable> early = new ArrayList<>();
    private ServerCall.Listener<Q> service;

    private DelayedListener() {}

    /**
     * Returns a listener that calls {@code start} once {@code gate} has completed, normally or not.
     * If that is later, {@code start} runs in the current gRPC context, on the connection's event
     * loop if the call is just being started there.
     */
    public static <Q> ServerCall.Listener<Q> after(
            CompletableFuture<?> gate,
            ServerCall<Q, ?> call,
            Supplier<ServerCall.Listener<Q>> start) {
        if (gate.isDone()) {
            return start.get();
        }
        Executor loop =
                WireStream.of(call).<Executor>map(stream -> stream::later).orElse(Runnable::run);
        DelayedListener<Q> delayed = new DelayedListener<>();
        Runnable resume = Context.current().wrap(() -> delayed.resume(call, start));
        CompletableFuture<?> unused = gate.whenComplete((done, failure) -> loop.execute(resume));
        return delayed;
    }

    private synchronized void resume(
            ServerCall<Q, ?> call, Supplier<ServerCall.Listener<Q>> start) {
        try {
            service = start.get();
            early.forEach(Runnable::run);
        } catch (RuntimeException e) {
            FailureLog.record("grpc", e);
            service = new ServerCall.Listener<>() {};
            call.close(LimitedCall.INTERNAL_ERROR, new Metadata());
        } finally {
            early.clear();
        }
    }

    @Override
    public synchronized void onMessage(Q message) {
        Q kept = service == null ? detached(message) : message;
        orLater(() -> service.onMessage(kept));
    }

    /** Copies a message that is passed as a stream, because gRPC closes the stream on return. */
    @SuppressWarnings("unchecked") // Q is InputStream if the message is one.
    private static <Q> Q detached(Q message) {
        try {
            return message instanceof InputStream stream
                    ? (Q) new ByteArrayInputStream(stream.readAllBytes())
                    : message;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void onHalfClose() {
        orLater(() -> service.onHalfClose());
    }

    @Override
    public void onCancel() {
        orLater(() -> service.onCancel());
    }

    @Override
    public void onComplete() {
        orLater(() -> service.onComplete());
    }

    @Override
    public void onReady() {
        orLater(() -> service.onReady());
    }

    private synchronized void orLater(Runnable event) {
        if (service == null) {
            early.add(event);
        } else {
            event.run();
        }
    }
}
