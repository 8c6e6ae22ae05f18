package org.pdtoolkit.tests.sim;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One gRPC call to a production handler, without a transport. The handler runs on the caller's
 * thread, and may respond on any simulated thread of the member.
 */
final class GrpcCall<Q, A> extends ServerCall<Q, A> {
    private final MethodDescriptor<Q, A> method;
    private final Consumer<Object> responses;
    private final CompletableFuture<Status> closed = new CompletableFuture<>();
    private final Listener<Q> handler;

    GrpcCall(ServerMethodDefinition<Q, A> definition, Consumer<Object> responses) {
        this.method = definition.getMethodDescriptor();
        this.responses = responses;
        this.handler = definition.getServerCallHandler().startCall(this, new Metadata());
    }

    void send(Message request) {
        handler.onMessage(method.parseRequest(request.toByteString().newInput()));
    }

    void halfClose() {
        handler.onHalfClose();
    }

    /** Returns a future that completes when the server ends the call. */
    CompletableFuture<Status> closed() {
        return closed;
    }

    @Override
    public void request(int messages) {
        // Flow control is not simulated.
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // No simulated client reads headers.
    }

    @Override
    public void sendMessage(A response) {
        responses.accept(response);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        closed.complete(status);
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
