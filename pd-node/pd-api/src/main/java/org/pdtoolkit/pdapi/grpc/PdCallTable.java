package org.pdtoolkit.pdapi.grpc;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pdtoolkit.cluster.region.RegionResponses;
import org.pdtoolkit.net.port.RawBytesMarshaller;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/**
 * Assembles PD's gRPC services from the handlers of several {@link PdCalls} classes. grpc-java
 * expects one class per service, but {@code pdpb.PD} has 55 methods. A method without a handler
 * fails with UNIMPLEMENTED.
 *
 * <p>Requests and responses must use the {@code pdpb} headers, whichever service they belong to. A
 * service with other headers needs its own class, like {@code MetaStorageService}.
 */
public final class PdCallTable {
    private final CallAdmission admission;
    private final Forwarding forwarding;
    private final Map<String, ServerServiceDefinition.Builder> services = new TreeMap<>();

    PdCallTable(CallAdmission admission, Forwarding forwarding) {
        this.admission = admission;
        this.forwarding = forwarding;
    }

    /**
     * Adds a synchronous unary call.
     *
     * @param handler returns the response without its header, or throws {@link HeaderError} or a
     *     gRPC status exception
     */
    public <Q extends Message, A extends Message> PdCallTable unary(
            MethodDescriptor<Q, A> method, Access access, Function<Q, A> handler) {
        return unaryAsync(
                method,
                access,
                request -> CompletableFuture.completedFuture(handler.apply(request)));
    }

    /**
     * Adds an asynchronous unary call. The handler's stage may fail with the same exceptions as in
     * {@link #unary}.
     */
    public <Q extends Message, A extends Message> PdCallTable unaryAsync(
            MethodDescriptor<Q, A> method,
            Access access,
            Function<Q, ? extends CompletionStage<A>> handler) {
        return addUnary(method, access, UnaryCall.ofMessages(admission, method, access, handler));
    }

    /**
     * Like {@link #unaryAsync}, for handlers that read {@link CallSource#address}.
     *
     * @param observer sees each request before the preconditions are checked
     */
    public <Q extends Message, A extends Message> PdCallTable unaryWithSource(
            MethodDescriptor<Q, A> method,
            Access access,
            Consumer<Q> observer,
            Function<Q, ? extends CompletionStage<A>> handler) {
        UnaryCall<Q, A> unary = UnaryCall.ofMessages(admission, method, access, handler);
        ServerCalls.UnaryMethod<Q, A> observed =
                (request, client) -> {
                    observer.accept(request);
                    unary.invoke(request, client);
                };
        return addWithAccess(
                method, access, CallSource.recorded(ServerCalls.asyncUnaryCall(observed)));
    }

    /**
     * Like {@link #unaryAsync}, for a call that one kind of client must get another response to.
     *
     * @param selected one of the tests in {@link UserAgents}
     */
    public <Q extends Message, A extends Message> PdCallTable unaryByClient(
            MethodDescriptor<Q, A> method,
            Access access,
            Function<Q, ? extends CompletionStage<A>> handler,
            Predicate<Metadata> selected,
            Function<Q, ? extends CompletionStage<A>> forSelected) {
        ServerCallHandler<Q, A> usual =
                ServerCalls.asyncUnaryCall(
                        UnaryCall.ofMessages(admission, method, access, handler));
        ServerCallHandler<Q, A> other =
                ServerCalls.asyncUnaryCall(
                        UnaryCall.ofMessages(admission, method, access, forSelected));
        return addWithAccess(
                method,
                access,
                (call, headers) ->
                        (selected.test(headers) ? other : usual).startCall(call, headers));
    }

    /**
     * Adds a synchronous region lookup.
     *
     * @param handler returns the response from {@link RegionResponses}, with its header
     */
    public <Q extends Message> PdCallTable unaryEncoded(
            MethodDescriptor<Q, ?> method, Access access, Function<Q, byte[]> handler) {
        return unaryEncodedAsync(
                method,
                access,
                request -> CompletableFuture.completedFuture(handler.apply(request)));
    }

    /** Adds an asynchronous region lookup; see {@link #unaryEncoded}. */
    public <Q extends Message> PdCallTable unaryEncodedAsync(
            MethodDescriptor<Q, ?> method,
            Access access,
            Function<Q, ? extends CompletionStage<byte[]>> handler) {
        MethodDescriptor<Q, byte[]> encoded = withEncodedResponses(method);
        return addUnary(
                encoded,
                access,
                new UnaryCall<>(
                        admission,
                        encoded,
                        access,
                        handler,
                        Optional.of(RegionResponses::headerOnly)));
    }

    /** Returns the method for a handler that encodes its responses itself. */
    public static <Q> MethodDescriptor<Q, byte[]> withEncodedResponses(
            MethodDescriptor<Q, ?> method) {
        return method.toBuilder(method.getRequestMarshaller(), RawBytesMarshaller.INSTANCE).build();
    }

    private <Q extends Message, A> PdCallTable addUnary(
            MethodDescriptor<Q, A> method, Access access, UnaryCall<Q, A> unary) {
        return addWithAccess(method, access, ServerCalls.asyncUnaryCall(unary));
    }

    private <Q, A> PdCallTable addWithAccess(
            MethodDescriptor<Q, A> method, Access access, ServerCallHandler<Q, A> call) {
        return switch (access) {
            case ANY_MEMBER, LEADER, BOOTSTRAPPED -> add(method, forwarded(method, call));
            case BOOTSTRAPPED_FIRST -> {
                ServerCallHandler<Q, A> forwarded = forwarded(method, call);
                yield add(
                        method,
                        (client, metadata) ->
                                (admission.checks().bootstrapped() ? forwarded : call)
                                        .startCall(client, metadata));
            }
            case BOOTSTRAPPED_OR_FOLLOWER ->
                    add(method, forwarded(method, PdChecks.withFollowerAllowed(call)));
        };
    }

    /**
     * Adds a streaming call that is never forwarded.
     *
     * @param handler a handler from {@link ServerCalls}; it must call {@link PdChecks} itself
     */
    public <Q, A> PdCallTable stream(
            MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        return add(method, handler);
    }

    /** Adds a streaming call that is never forwarded, whose requests wait like unary calls. */
    public <Q, A> PdCallTable requestStream(
            MethodDescriptor<Q, A> method, ServerCalls.BidiStreamingMethod<Q, A> handler) {
        return add(
                method,
                ServerCalls.asyncBidiStreamingCall(
                        client -> admission.stream(method, client, handler.invoke(client))));
    }

    private <Q, A> PdCallTable add(MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        services.computeIfAbsent(method.getServiceName(), ServerServiceDefinition::builder)
                .addMethod(method, handler);
        return this;
    }

    /** Adds a streaming call that a follower forwards to the leader if the client asks for that. */
    public <Q, A> PdCallTable forwardedStream(
            MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        return add(method, forwarded(method, handler));
    }

    /**
     * Wraps the handler of a {@code pdpb.PD} method so that its calls can be forwarded to the
     * leader, unless its row in {@link EndpointTable} is local. Methods of other services are not
     * wrapped and ignore the {@code pd-forwarded-host} header.
     */
    private <Q, A> ServerCallHandler<Q, A> forwarded(
            MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        return PDGrpc.SERVICE_NAME.equals(method.getServiceName())
                        && !EndpointTable.ofRpc(method.getFullMethodName()).local()
                ? (call, metadata) -> forwarding.interceptCall(call, metadata, handler)
                : handler;
    }

    List<ServerServiceDefinition> services() {
        return services.values().stream().map(ServerServiceDefinition.Builder::build).toList();
    }
}
