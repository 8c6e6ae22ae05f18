package org.pdtoolkit.net.member;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.net.port.RawBytesMarshaller;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListResponse;

/**
 * Asks a server who it is, before any request is sent to it.
 *
 * <p>The probe is a gRPC health check, which needs no credentials, with the header {@code
 * pd-member-probe}. The response has the header {@code pd-member}: {@code CLUSTER/MEMBER} in
 * hexadecimal. pd-server and etcd lack it, and are asked for their member list.
 */
public final class MemberProbe {
    /** The header of a member list that names the history and the PD cluster id of its data. */
    public static final Metadata.Key<String> HISTORY =
            Metadata.Key.of("pd-history", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> CALLER =
            Metadata.Key.of("pd-member-probe", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> IDENTITY =
            Metadata.Key.of("pd-member", Metadata.ASCII_STRING_MARSHALLER);
    private static final Pattern IDS = Pattern.compile("([0-9a-f]{1,16})/([0-9a-f]{1,16})");

    /** The identity that a proxy reports to its own probe. */
    private static final String ITSELF = "caller";

    private static final MethodDescriptor<byte[], byte[]> HEALTH_CHECK =
            MethodDescriptor.newBuilder(RawBytesMarshaller.INSTANCE, RawBytesMarshaller.INSTANCE)
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("grpc.health.v1.Health/Check")
                    .build();

    /** The statuses of a server that was reached, but refuses to report its identity. */
    private static final Set<Status.Code> REFUSALS =
            EnumSet.of(
                    Status.Code.UNIMPLEMENTED,
                    Status.Code.UNAUTHENTICATED,
                    Status.Code.PERMISSION_DENIED,
                    Status.Code.INVALID_ARGUMENT,
                    Status.Code.FAILED_PRECONDITION,
                    Status.Code.RESOURCE_EXHAUSTED);

    /** Identifies the probes of one dialer. */
    private final String caller = Long.toHexString(ThreadLocalRandom.current().nextLong());

    MemberProbe() {}

    /** Returns the interceptor with which a member's health service responds to probes. */
    public static ServerInterceptor responder(long clusterId, long memberId) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                if (!headers.containsKey(CALLER)) {
                    return next.startCall(call, headers);
                }
                return next.startCall(
                        new SimpleForwardingServerCall<>(call) {
                            @Override
                            public void sendHeaders(Metadata response) {
                                response.put(IDENTITY, identity(clusterId, memberId));
                                super.sendHeaders(response);
                            }
                        },
                        headers);
            }
        };
    }

    private static String identity(long clusterId, long memberId) {
        return Long.toHexString(clusterId) + "/" + Long.toHexString(memberId);
    }

    /** See {@link MemberDialer#respondAsProxy}. */
    boolean respondAsProxy(ServerCall<byte[], byte[]> call, Metadata headers, long clusterId) {
        if (!headers.containsKey(CALLER)) {
            return false;
        }
        Metadata response = new Metadata();
        response.put(
                IDENTITY, caller.equals(headers.get(CALLER)) ? ITSELF : identity(clusterId, 0));
        call.sendHeaders(response);
        call.sendMessage(new byte[0]);
        call.close(Status.OK, new Metadata());
        return true;
    }

    /**
     * Completes if the server is the destination, or refuses to say who it is. Fails with a {@link
     * StatusRuntimeException} otherwise.
     */
    CompletableFuture<Void> verify(Channel channel, Destination wanted, Deadline deadline) {
        return ping(channel, deadline)
                .thenCompose(identity -> {
                    if (identity.equals(ITSELF)) {
                        throw mismatch("leads back to this process");
                    }
                    Matcher ids = IDS.matcher(identity);
                    if (ids.matches()) {
                        require(
                                wanted,
                                Long.parseUnsignedLong(ids.group(1), 16),
                                Long.parseUnsignedLong(ids.group(2), 16));
                    } else if (wanted.clusterId() != 0) {
                        return verifyByMemberList(channel, wanted, deadline);
                    }
                    return CompletableFuture.completedFuture(null);
                });
    }

    /**
     * Makes a linearizable read, and returns the server's {@link #HISTORY}. The result is empty if
     * the server reaches no quorum, and "" if it lacks the header. Never fails.
     */
    public static CompletableFuture<Optional<String>> historyWithQuorum(
            Channel channel, long timeoutNanos) {
        return new MemberProbe()
                .call(
                        channel,
                        ClusterGrpc.getMemberListMethod(),
                        MemberListRequest.newBuilder().setLinearizable(true).build(),
                        Deadline.after(timeoutNanos, TimeUnit.NANOSECONDS))
                .handle((response, failure) ->
                        failure == null && response.message().isPresent()
                                ? Optional.of(Objects.toString(response.headers().get(HISTORY), ""))
                                : Optional.empty());
    }

    /** Makes one round trip, and returns the identity that the server reports, or "". */
    CompletableFuture<String> ping(Channel channel, Deadline deadline) {
        return call(channel, HEALTH_CHECK, new byte[0], deadline)
                .thenApply(response ->
                        Objects.requireNonNullElse(response.headers().get(IDENTITY), ""));
    }

    private CompletableFuture<Void> verifyByMemberList(
            Channel channel, Destination wanted, Deadline deadline) {
        return call(
                        channel,
                        ClusterGrpc.getMemberListMethod(),
                        MemberListRequest.getDefaultInstance(),
                        deadline)
                .thenAccept(response ->
                        response.message()
                                .map(MemberListResponse::getHeader)
                                .ifPresent(header ->
                                        require(
                                                wanted,
                                                header.getClusterId(),
                                                header.getMemberId())));
    }

    /** A proxy reports the member id 0, and may stand in front of any member of its cluster. */
    private static void require(Destination wanted, long clusterId, long memberId) {
        if (wanted.clusterId() != 0 && clusterId != wanted.clusterId()) {
            throw mismatch(
                    "belongs to another cluster (%x, expected %x)"
                            .formatted(clusterId, wanted.clusterId()));
        }
        if (wanted.memberId() != 0 && memberId != 0 && memberId != wanted.memberId()) {
            throw mismatch(
                    "leads to member %x, expected %x".formatted(memberId, wanted.memberId()));
        }
    }

    private static StatusRuntimeException mismatch(String problem) {
        // With this cause, callers treat the address like one at which no server listens.
        return Status.UNAVAILABLE
                .withDescription(problem)
                .withCause(new ConnectException(problem))
                .asRuntimeException();
    }

    /** A response, which has no message if the server has refused the call. */
    private record Response<A>(Metadata headers, Optional<A> message) {}

    private <Q, A> CompletableFuture<Response<A>> call(
            Channel channel, MethodDescriptor<Q, A> method, Q request, Deadline deadline) {
        ClientCall<Q, A> call;
        // Other calls wait for this probe too, so it must outlive the request that has caused it.
        Context before = Context.ROOT.attach();
        try {
            call = channel.newCall(method, CallOptions.DEFAULT.withDeadline(deadline));
        } finally {
            Context.ROOT.detach(before);
        }
        ResponseListener<A> listener = new ResponseListener<>();
        Metadata headers = new Metadata();
        headers.put(CALLER, caller);
        call.start(listener, headers);
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
        return listener.result;
    }

    private static final class ResponseListener<A> extends ClientCall.Listener<A> {
        private final CompletableFuture<Response<A>> result = new CompletableFuture<>();
        private Metadata headers = new Metadata();
        private A message;

        @Override
        public void onHeaders(Metadata received) {
            headers = received;
        }

        @Override
        public void onMessage(A received) {
            message = received;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            // etcd's errors come from a server that was reached, such as a learner.
            boolean refused =
                    REFUSALS.contains(status.getCode())
                            || String.valueOf(status.getDescription()).startsWith("etcdserver: ");
            if (status.isOk() || refused) {
                result.complete(new Response<>(headers, Optional.ofNullable(message)));
            } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                result.completeExceptionally(
                        Status.UNAVAILABLE.withDescription("timed out").asRuntimeException());
            } else {
                result.completeExceptionally(status.asRuntimeException());
            }
        }
    }
}
