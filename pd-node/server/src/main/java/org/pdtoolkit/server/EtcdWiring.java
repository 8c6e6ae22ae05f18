package org.pdtoolkit.server;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.protobuf.services.HealthStatusManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.pdtoolkit.config.AuthToken;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.etcdapi.grpc.EtcdAccess;
import org.pdtoolkit.etcdapi.grpc.EtcdBackend;
import org.pdtoolkit.etcdapi.grpc.EtcdServices;
import org.pdtoolkit.etcdapi.http.EtcdEndpoints;
import org.pdtoolkit.kv.Alarm;
import org.pdtoolkit.kv.AuthControl;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.net.auth.BasicAuthTokens;
import org.pdtoolkit.net.auth.JwtTokens;
import org.pdtoolkit.net.auth.PasswordHasher;
import org.pdtoolkit.net.auth.SimpleTokens;
import org.pdtoolkit.net.auth.TokenService;
import org.pdtoolkit.net.member.MemberProbe;
import org.pdtoolkit.net.observe.HealthChecks;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.PortLimits;
import org.pdtoolkit.net.port.WaitingCalls;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.metastorage.AuthenticatedKv;
import org.pdtoolkit.server.observe.NodeMetrics;
import org.pdtoolkit.server.observe.PeerMetrics;
import org.pdtoolkit.wire.Version;

/** Wires up etcd's services, endpoints and metrics, which every node has. */
final class EtcdWiring implements Wiring {
    /**
     * The gRPC transport accepts messages up to this multiple of the request size limit, so that an
     * oversized request gets an error that states its size. The transport itself rejects larger
     * messages.
     */
    private static final int MESSAGE_MARGIN = 4;

    /** Concurrent streams on one etcd client connection. Most of them are watches. */
    private static final int STREAMS_MAX = 100_000;

    private final EtcdAccess access;
    private final EtcdServices etcd;
    private final HealthChecks checks;
    private final HealthStatusManager grpcHealth = new HealthStatusManager();
    private final EtcdEndpoints endpoints;
    private final ServerInterceptor probes;

    EtcdWiring(NodeContext node) {
        NodeRuntime runtime = node.runtime();
        registerMetrics(node.metrics(), node.config(), runtime);
        access = access(node.config(), runtime);
        etcd =
                new EtcdServices(
                        backend(node.config(), runtime), node.threads().timer(), node.members());
        checks =
                new HealthChecks(
                        runtime.consensus(),
                        runtime.kv(),
                        () -> alarmNames(runtime.alarms().local()));
        endpoints = new EtcdEndpoints(checks, node.metrics());
        probes = MemberProbe.responder(runtime.raftClusterId(), runtime.consensus().memberId());
        // PD's clients ask this service before they send reads or forwarded calls to a member.
        runtime.onLeaving(grpcHealth::enterTerminalState);
    }

    /** Returns the service that verifies the tokens and passwords of etcd users. */
    TokenService tokens() {
        return access.tokens();
    }

    HealthChecks checks() {
        return checks;
    }

    /**
     * Returns the KV store with etcd's request checks and authentication, for PD's APIs that expose
     * keys directly.
     */
    AuthenticatedKv guardedKv() {
        return new AuthenticatedKv(etcd.clientKv(), etcd.authenticator());
    }

    private static void registerMetrics(
            MetricRegistry metrics, NodeConfig config, NodeRuntime runtime) {
        NodeMetrics.register(metrics, runtime.consensus(), Version.ETCD_SERVER);
        NodeMetrics.registerStore(metrics, runtime.maintenance(), runtime.quotaBytes());
        NodeMetrics.registerLog(
                metrics, () -> runtime.lastLogEntry().term(), () -> runtime.lastLogEntry().index());
        NodeMetrics.registerTimings(metrics, runtime.timings());
        PeerMetrics.register(
                metrics,
                runtime.peerTraffic(),
                runtime.roundTrips(),
                runtime.consensus().memberId(),
                (long) config.tickMillis() * config.heartbeatTicks());
    }

    /** Returns the limits of a port that serves only etcd clients. */
    static PortLimits portLimits(NodeConfig config) {
        return PortLimits.defaults()
                .forMessages(
                        MESSAGE_MARGIN * EtcdBackend.messageBytesMax(config.maxRequestBytes()),
                        STREAMS_MAX);
    }

    @Override
    public List<BindableService> services() {
        List<BindableService> services = new ArrayList<>(etcd.services());
        BindableService health = grpcHealth.getHealthService();
        services.add(() -> ServerInterceptors.intercept(health, new WaitingCalls(), probes));
        return services;
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(endpoints);
    }

    @Override
    public void close() {
        endpoints.close();
        etcd.close();
    }

    private static Set<String> alarmNames(List<Alarm> alarms) {
        return alarms.stream().map(alarm -> alarm.type().name()).collect(Collectors.toSet());
    }

    private EtcdBackend backend(NodeConfig config, NodeRuntime runtime) {
        RuntimeOptions tuning = runtime.options();
        return new EtcdBackend(
                runtime.etcd(),
                runtime.consensus(),
                runtime.maintenance(),
                runtime.members(),
                runtime.raftClusterId(),
                config.maxRequestBytes(),
                Duration.ofMillis(tuning.electionTimeoutMillis()),
                Duration.ofMillis(tuning.requestTimeoutMillis()),
                config.watchProgressInterval(),
                runtime.quotaBytes(),
                access,
                runtime.alarms());
    }

    private static EtcdAccess access(NodeConfig config, NodeRuntime runtime) {
        NodeConfig.Auth settings = config.auth();
        AuthControl auth = runtime.auth();
        TokenService issued =
                settings.token().signed()
                        ? signedTokens(settings.token())
                        : new SimpleTokens(
                                settings.tokenTtlSeconds(),
                                System::nanoTime,
                                () -> auth.local().revision(),
                                runtime::appliedIndex,
                                runtime::awaitApplied);
        PasswordHasher passwords = new PasswordHasher(settings.bcryptCost());
        TokenService tokens = new BasicAuthTokens(issued, auth::local, passwords);
        runtime.onAuthChange(tokens);
        return new EtcdAccess(auth, tokens, passwords, settings.certificateNames());
    }

    private static TokenService signedTokens(AuthToken token) {
        try {
            return JwtTokens.open(
                    token.signMethod(),
                    token.publicKey(),
                    token.privateKey(),
                    Duration.ofMillis(token.ttlMillis()));
        } catch (IllegalArgumentException e) {
            throw new NodeStartException(e.getMessage(), e);
        }
    }
}
