package org.pdtoolkit.tests.sim;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.pdapi.grpc.CallAdmission;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.PdServices;
import org.pdtoolkit.placement.driver.PlacementDriver;

/**
 * One gRPC call to a production handler, without a transport. The handler runs on the caller's
 * thread, and may respond on any simulated thread of the member.
 */
final class GrpcCall<Q, A> extends ServerCall<Q, A> {
    private final MethodDescriptor<Q, A> method;
    private final Consumer<Object> responses;
    private final CompletableFuture<Status> closed = new CompletableFuture<>();
    private final Listener<Q> handler;

    GrpcCall(
            ServerMethodDefinition<Q, A> definition,
            Metadata metadata,
            Consumer<Object> responses) {
        this.method = definition.getMethodDescriptor();
        this.responses = responses;
        this.handler = definition.getServerCallHandler().startCall(this, metadata);
    }

    /** Returns the handlers of a member by the full names of their methods. */
    static Map<String, ServerMethodDefinition<?, ?>> methodsOf(
            PlacementDriver driver, long memberId, List<PdCalls> calls) {
        Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
        // Closing affects only the channels for forwarding, which no simulated client requests.
        // No call waits for the leader's confirmation, because none runs on an event loop.
        try (PdServices all =
                new PdServices(
                        CallAdmission.of(driver, driver, CompletableFuture::new),
                        memberId,
                        calls,
                        MemberDialer.ofClient(Optional.empty()))) {
            for (BindableService service : all.services()) {
                for (ServerMethodDefinition<?, ?> method : service.bindService().getMethods()) {
                    methods.put(method.getMethodDescriptor().getFullMethodName(), method);
                }
            }
        }
        return methods;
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
