package org.pdtoolkit.pdapi.grpc;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Optional;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.auth.Credentials;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.port.ForwardedCall;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/**
 * Forwards calls to the leader that the client names in the {@code pd-forwarded-host} header.
 *
 * <p>A client that cannot reach the leader sends such calls to a follower. The header must be one
 * of the leader's client URLs, ignoring the scheme. Clients often send it to the leader itself,
 * which then serves the call normally. The header is cleared when forwarding, so a call makes at
 * most one hop. {@link PdCallTable} and {@link #forProxies} decide which calls honour the header.
 *
 * <p>Runs on the network event loops and never blocks.
 */
public final class Forwarding implements ServerInterceptor {
    static final Metadata.Key<String> HOST =
            Metadata.Key.of(PdServices.FORWARDED_HOST, Metadata.ASCII_STRING_MARSHALLER);

    private final PdLeadership leadership;
    private final long memberId;
    private final MemberConnections channels;

    Forwarding(PdLeadership leadership, long memberId, MemberConnections channels) {
        this.leadership = leadership;
        this.memberId = memberId;
        this.channels = channels;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!namesHost(headers)) {
            return next.startCall(call, headers);
        }
        String host = headers.get(HOST);
        Optional<Member> leader =
                leadership
                        .leader()
                        .or(this::unconfirmedLeader)
                        .filter(member -> !member.clientUrls().isEmpty());
        if (leader.isEmpty()) {
            return refuse(call, ErrorCatalogue.NOT_LEADER.status());
        }
        Optional<String> url =
                leader.get().clientUrls().stream()
                        .filter(candidate -> withoutScheme(candidate).equals(withoutScheme(host)))
                        .filter(candidate -> hasScheme(candidate) && hasScheme(host))
                        .findFirst();
        if (url.isEmpty()) {
            Status refusal = ErrorCatalogue.FORWARD_HOST_NOT_LEADER.status(quoted(host));
            return refuse(call, timestamps(call) ? wrapped(refusal) : refusal);
        }
        if (leader.get().id() == memberId) {
            return next.startCall(call, headers);
        }
        return forward(call, headers, channels.to(leader.get()));
    }

    /** Returns this member if it leads but does not serve; its handlers decide whether to wait. */
    private Optional<Member> unconfirmedLeader() {
        return leadership
                .raftLeader()
                .filter(member -> member.id() == memberId && leadership.promotedWithoutRegions());
    }

    /**
     * Returns an interceptor that honours the header for every method that is not local, if the
     * call has come through a proxy. PD ignores the header for many methods, but the client of a
     * proxy has no other way to reach the leader.
     */
    ServerInterceptor forProxies() {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                String method = call.getMethodDescriptor().getFullMethodName();
                return ForwardedChain.isForwarded(headers) && !EndpointTable.ofRpc(method).local()
                        ? Forwarding.this.interceptCall(call, headers, next)
                        : next.startCall(call, headers);
            }
        };
    }

    /** Returns whether a member has forwarded the call, which must then make no further hop. */
    public static boolean isForwarded(Metadata headers) {
        return "".equals(headers.get(HOST));
    }

    /** Returns whether the client has named the member that must serve the call. */
    public static boolean namesHost(Metadata headers) {
        String host = headers.get(HOST);
        return host != null && !host.isEmpty();
    }

    /** Passes a call on to a member, with the caller's credentials. */
    private static <Q, A> ServerCall.Listener<Q> forward(
            ServerCall<Q, A> call, Metadata headers, Channel member) {
        Metadata metadata = new Metadata();
        metadata.put(HOST, "");
        Credentials.copy(headers, metadata);
        return ForwardedCall.start(call, member, metadata, headers);
    }

    private static boolean timestamps(ServerCall<?, ?> call) {
        return call.getMethodDescriptor()
                .getFullMethodName()
                .equals(PDGrpc.getTsoMethod().getFullMethodName());
    }

    /**
     * Nests an error message in a second "rpc error: ..." message. PD's TSO calls report errors
     * this way, because they pass through an additional layer.
     */
    private static Status wrapped(Status refusal) {
        return refusal.withDescription(
                "rpc error: code = InvalidArgument desc = " + refusal.getDescription());
    }

    private static <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static boolean hasScheme(String url) {
        return url.startsWith("http://") || url.startsWith("https://");
    }

    private static String withoutScheme(String url) {
        return hasScheme(url) ? url.substring(url.indexOf("://") + "://".length()) : url;
    }

    private static String quoted(String value) {
        return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
