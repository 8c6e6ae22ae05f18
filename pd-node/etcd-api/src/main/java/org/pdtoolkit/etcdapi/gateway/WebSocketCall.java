package org.pdtoolkit.etcdapi.gateway;

import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import org.pdtoolkit.etcdapi.gateway.JsonMessages.BadBodyException;
import org.pdtoolkit.net.port.WebSocketSession;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * One gRPC call over a WebSocket. Each message holds what the body of a POST would hold, and each
 * line of its response is sent as one message. A method that takes one request ignores further
 * messages.
 *
 * <p>Thread-safe. Messages are converted on the executor, one at a time.
 */
final class WebSocketCall<Q extends Message, A extends Message> extends ClientCall.Listener<A>
        implements WebSocketSession {
    private final MethodDescriptor<Q, A> method;
    private final ClientCall<Q, A> call;
    private final Metadata metadata;
    private final Executor executor;
    private final StreamingResponseListener<A> responses;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Completes when the service takes further requests. */
    private volatile CompletableFuture<Void> ready = new CompletableFuture<>();

    /** The status that replaces CANCELLED after an invalid message, or {@code null}. */
    private volatile Status refusal;

    private volatile boolean halfClosed;

    WebSocketCall(
            MethodDescriptor<Q, A> method,
            ClientCall<Q, A> call,
            Metadata metadata,
            Executor executor) {
        this.method = method;
        this.call = call;
        this.metadata = metadata;
        this.executor = executor;
        responses =
                StreamingResponseListener.ofMessages(
                        call, !method.getType().serverSendsOneMessage());
    }

    @Override
    public void subscribe(Flow.Subscriber<? super List<ByteBuffer>> client) {
        executor.execute(() -> {
            call.start(this, metadata);
            responses.subscribe(client);
            started.complete(null);
        });
    }

    @Override
    public CompletionStage<?> receive(byte[] message) {
        return started.thenComposeAsync(done -> send(message), executor);
    }

    private CompletionStage<Void> send(byte[] message) {
        if (halfClosed || closed.isDone() || refusal != null) {
            return started;
        }
        try {
            if (method.getType().clientSendsOneMessage()) {
                call.sendMessage(JsonMessages.first(method, message));
                halfClosed = true;
                call.halfClose();
                return method.getType().serverSendsOneMessage() ? closed : started;
            }
            JsonMessages.all(method, message).forEach(call::sendMessage);
        } catch (BadBodyException e) {
            refusal = ErrorCatalogue.BAD_JSON.status(e.getMessage());
            call.cancel("invalid request", null);
            return started;
        } catch (IllegalStateException cancelled) {
            // The client has disconnected, which cancels the call from another thread.
            return started;
        }
        CompletableFuture<Void> next = new CompletableFuture<>();
        ready = next;
        return call.isReady() || closed.isDone() ? started : next;
    }

    @Override
    public void onReady() {
        ready.complete(null);
    }

    @Override
    public void onMessage(A message) {
        responses.onMessage(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        closed.complete(null);
        ready.complete(null);
        responses.onClose(refusal == null ? status : refusal, trailers);
    }
}
