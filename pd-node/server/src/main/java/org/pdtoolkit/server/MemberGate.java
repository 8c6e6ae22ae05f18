package org.pdtoolkit.server;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.etcdapi.grpc.EtcdServices;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.kv.group.MemberState.Action;
import org.pdtoolkit.kv.group.MemberState.Call;
import org.pdtoolkit.net.auth.Credentials;
import org.pdtoolkit.net.member.Destination;
import org.pdtoolkit.net.member.MemberConnection;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberProbe;
import org.pdtoolkit.net.port.ForwardedCall;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.OpenCalls;
import org.pdtoolkit.net.port.WaitingCalls;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.pdapi.grpc.Forwarding;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.etcdserverpb.AuthGrpc;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/**
 * Applies {@link MemberState#actionFor} to the client port: to gRPC connections, to every RPC,
 * including those of the JSON gateway, and to the calls that are open when the member leaves.
 *
 * <p>Thread-safe and non-blocking.
 */
final class MemberGate implements ServerInterceptor, AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(MemberGate.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int UNAVAILABLE = 503;

    /** A quorum counts for this many election timeouts, which outlasts a change of leader. */
    private static final int QUORUM_ELECTIONS = 5;

    private static final String MEMBER_LIST = ClusterGrpc.getMemberListMethod().getFullMethodName();
    private static final String LOGIN = AuthGrpc.getAuthenticateMethod().getFullMethodName();

    /** The only text upon which etcd's Go client repeats a write at another member. */
    private static final Status NOT_SENT =
            Status.UNAVAILABLE.withDescription("there is no connection available");

    private final NodeContext node;
    private final Consensus group;
    private final NodePorts ports;
    private final long quorumNanos;
    private final MemberConnections probes;
    private final MemberConnections relay;
    private final Map<String, Call> kinds = new ConcurrentHashMap<>();
    private final OpenCalls watches = new OpenCalls();

    /** Whether the other members have recently confirmed a quorum of this cluster. */
    private volatile boolean evicting;

    private long confirmedNanos;
    private boolean closed;

    MemberGate(NodeContext node, NodePorts ports) {
        this.node = node;
        this.ports = ports;
        group = node.runtime().consensus();
        quorumNanos =
                QUORUM_ELECTIONS
                        * TimeUnit.MILLISECONDS.toNanos(
                                node.runtime().options().electionTimeoutMillis());
        probes = node.members().connections("quorum check");
        relay = node.members().forwarding("forwarding after leaving");
        node.runtime()
                .onLeaving(() -> {
                    node.threads().timer().execute(this::poll);
                    node.threads().every(POLL_INTERVAL, this::poll);
                });
        node.runtime().onContest(() -> node.threads().timer().execute(this::poll));
    }

    static Call kindOf(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        if (name.equals(MaintenanceGrpc.getSnapshotMethod().getFullMethodName())) {
            return Call.SNAPSHOT;
        }
        if (name.equals(PDGrpc.getGetMembersMethod().getFullMethodName())) {
            return Call.LEADER_LOOKUP;
        }
        Call kind = EndpointTable.ofRpc(name).kind(Call.LEADER_RPC);
        return kind == Call.STORE && WaitingCalls.waits(method) ? Call.WATCH : kind;
    }

    /** Returns the action of a state, with an eviction decided. */
    private Action actionFor(MemberState state, Call kind) {
        Action action = state.actionFor(kind);
        if (action != Action.EVICT) {
            return action;
        }
        return evicting ? Action.REFUSE : Action.SERVE;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        Call kind = kinds.computeIfAbsent(method.getFullMethodName(), name -> kindOf(method));
        MemberState state = group.memberState();
        Action action = actionFor(state, kind);
        // Any member can pass on a call whose client has named the leader.
        if (action != Action.SERVE && kind == Call.LEADER_RPC && Forwarding.namesHost(headers)) {
            action = actionFor(state, Call.STORE);
        }
        return switch (action) {
            case SERVE, EXEMPT -> serve(call, headers, kind, next);
            case FORWARD ->
                    node.members()
                            .anyOtherVoter(group.members(), group.memberId())
                            .map(others -> forward(call, headers, others))
                            .orElseGet(() -> next.startCall(call, headers));
            case REFUSE, EVICT ->
                    refuse(call, kind == Call.LEADER_RPC ? notLeader(method) : useAnother(state));
        };
    }

    private <Q, A> ServerCall.Listener<Q> serve(
            ServerCall<Q, A> call, Metadata headers, Call kind, ServerCallHandler<Q, A> next) {
        // The leader's watches, such as that of keyspaces, outlast its leadership too.
        if (kind != Call.OWN && WaitingCalls.waits(call.getMethodDescriptor())) {
            return watches.start(call, headers, next);
        }
        if (!isMemberList(call)) {
            return next.startCall(call, headers);
        }
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendHeaders(Metadata response) {
                        response.put(MemberProbe.HISTORY, history());
                        super.sendHeaders(response);
                    }
                },
                headers);
    }

    private static boolean isMemberList(ServerCall<?, ?> call) {
        return call.getMethodDescriptor().getFullMethodName().equals(MEMBER_LIST);
    }

    /** Forwards like a proxy: the other member identifies the caller, checks it, and audits. */
    private <Q, A> ServerCall.Listener<Q> forward(
            ServerCall<Q, A> call, Metadata headers, Destination others) {
        if (ForwardedChain.of(call, headers).isFull()) {
            return refuse(call, NOT_SENT);
        }
        if (!isMemberList(call)) {
            // The other member would see this member's certificate instead of the caller's.
            if (Credentials.of(headers).isEmpty() && identifiesByCertificate(call)) {
                return refuse(call, NOT_SENT);
            }
            EtcdServices.ignoreCertificate(headers);
        }
        if (!WaitingCalls.waits(call.getMethodDescriptor())) {
            return ForwardedCall.start(call, relay.to(others), headers);
        }
        // On a shared connection, the open calls of all clients could use up its streams.
        MemberConnection own = relay.dedicated();
        Context.current().addListener(ended -> own.close(), Runnable::run);
        return ForwardedCall.start(call, own.channel(others), headers);
    }

    private boolean identifiesByCertificate(ServerCall<?, ?> call) {
        return node.config().auth().certificateNames()
                && node.runtime().auth().local().enabled()
                && !PDGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())
                && !LOGIN.equals(call.getMethodDescriptor().getFullMethodName());
    }

    private static Status notLeader(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().equals(PDGrpc.getTsoMethod().getFullMethodName())
                ? ErrorCatalogue.TSO_NOT_LEADER.namedStatus()
                : ErrorCatalogue.NOT_LEADER.status();
    }

    private Status useAnother(MemberState state) {
        return Status.UNAVAILABLE.withDescription(
                group.rival().orElse("this member is " + state.label() + "; use another member"));
    }

    private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Status status) {
        call.close(status, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /**
     * Returns the HTTP API with the state of a member that is out of service in its responses. A
     * proxy repeats a request whose 503 has that header, so a forwarded write, which may have run,
     * gets none. The state is read first, for the same reason.
     */
    HttpHandler withState(HttpHandler api) {
        return call -> {
            MemberState state = group.memberState();
            if (!state.isOutOfService()) {
                return api.handle(call);
            }
            boolean mayRun =
                    state.actionFor(Call.STORE) == Action.FORWARD && !call.method().equals("GET");
            return api.handle(call)
                    .thenApply(reply ->
                            mayRun && reply.status() == UNAVAILABLE
                                    ? reply
                                    : reply.with(MemberState.HEADER, state.label()));
        };
    }

    /** Runs periodically once the member has left, and when a contest begins or ends. */
    private synchronized void poll() {
        if (closed) {
            return;
        }
        if (evicting && System.nanoTime() - confirmedNanos > quorumNanos) {
            LOG.warn("the other members confirm no quorum of this cluster; accepting gRPC clients");
            evicting = false;
        }
        MemberState state = apply();
        for (Member member : group.members()) {
            if (state.actionFor(Call.CONNECTION) == Action.EVICT
                    && member.id() != group.memberId()
                    && !member.learner()) {
                MemberProbe.historyWithQuorum(probes.to(member), quorumNanos)
                        .thenAccept(found -> found.ifPresent(this::onQuorum));
            }
        }
    }

    private MemberState apply() {
        MemberState state = group.memberState();
        ports.refuseGrpc(actionFor(state, Call.CONNECTION) != Action.SERVE);
        if (actionFor(state, Call.WATCH) != Action.SERVE) {
            watches.endAll(useAnother(state));
        }
        return state;
    }

    /** A cluster that was bootstrapped again has the same Raft cluster id and member ids. */
    private synchronized void onQuorum(String history) {
        if (closed || !history.equals(history())) {
            return;
        }
        confirmedNanos = System.nanoTime();
        if (!evicting) {
            LOG.warn("the other members have a quorum; this damaged member refuses gRPC clients");
            evicting = true;
            apply();
        }
    }

    private String history() {
        return Long.toHexString(group.history().id())
                + "/"
                + Long.toHexString(node.runtime().storedPdClusterId());
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        probes.close();
        relay.close();
    }
}
