package org.pdtoolkit.pdapi.grpc;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/**
 * Puts PD's gRPC services together from the calls of many {@link PdCalls}: grpc-java wants one
 * class for a service, and {@code pdpb.PD} has 55 methods. A method that is not added is answered
 * with UNIMPLEMENTED by the port.
 *
 * <p>Requests and answers have {@code pdpb}'s headers, in whichever service; for others write a
 * service of its own, as {@link MetaStorageService} is.
 */
public final class PdCallTable {
    private final PdChecks checks;
    private final Forwarding forwarding;
    private final Map<String, ServerServiceDefinition.Builder> services = new TreeMap<>();

    PdCallTable(PdChecks checks, Forwarding forwarding) {
        this.checks = checks;
        this.forwarding = forwarding;
    }

    /**
     * Adds a call that is answered at once.
     *
     * @param handler gives the answer without its header, or throws {@link HeaderError} or a status
     */
    public <Q extends Message, A extends Message> PdCallTable unary(
            MethodDescriptor<Q, A> method, Access access, Function<Q, A> handler) {
        return unaryLater(
                method,
                access,
                request -> CompletableFuture.completedFuture(handler.apply(request)));
    }

    /** The same for an answer that has to be waited for; its stage may fail in the same ways. */
    public <Q extends Message, A extends Message> PdCallTable unaryLater(
            MethodDescriptor<Q, A> method,
            Access access,
            Function<Q, ? extends CompletionStage<A>> handler) {
        ServerCallHandler<Q, A> call =
                ServerCalls.asyncUnaryCall(new UnaryCall<>(checks, method, access, handler));
        return switch (access) {
            case ANY_MEMBER -> add(method, call);
            case LEADER, BOOTSTRAPPED -> add(method, forwarded(method, call));
            case BOOTSTRAPPED_FIRST -> {
                ServerCallHandler<Q, A> forwarded = forwarded(method, call);
                yield add(
                        method,
                        (client, metadata) ->
                                (checks.bootstrapped() ? forwarded : call)
                                        .startCall(client, metadata));
            }
            case BOOTSTRAPPED_OR_FOLLOWER ->
                    add(method, forwarded(method, PdChecks.notingFollowerAllowed(call)));
        };
    }

    /**
     * Adds a stream that this node always answers itself.
     *
     * @param handler of {@link ServerCalls}; it makes its own checks, see {@link PdChecks}
     */
    public <Q, A> PdCallTable stream(
            MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        return add(method, handler);
    }

    private <Q, A> PdCallTable add(MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        services.computeIfAbsent(method.getServiceName(), ServerServiceDefinition::builder)
                .addMethod(method, handler);
        return this;
    }

    /** Adds a stream that a follower passes on to the leader if the client names it. */
    public <Q, A> PdCallTable forwardedStream(
            MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        return add(method, forwarded(method, handler));
    }

    /** Only {@code pdpb.PD} looks at the name of a leader; the other services do not. */
    private <Q, A> ServerCallHandler<Q, A> forwarded(
            MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        return PDGrpc.SERVICE_NAME.equals(method.getServiceName())
                ? (call, metadata) -> forwarding.interceptCall(call, metadata, handler)
                : handler;
    }

    List<ServerServiceDefinition> services() {
        return services.values().stream().map(ServerServiceDefinition.Builder::build).toList();
    }
}
