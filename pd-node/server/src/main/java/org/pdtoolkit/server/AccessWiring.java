package org.pdtoolkit.server;

import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.access.AuditStore;
import org.pdtoolkit.cluster.access.RolePolicy;
import org.pdtoolkit.cluster.access.ServiceMiddlewareStore;
import org.pdtoolkit.cluster.access.TidbCallers;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.RoleKeys;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.net.auth.TokenService;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.pdapi.access.Audit;
import org.pdtoolkit.pdapi.access.AuditLog;
import org.pdtoolkit.pdapi.access.Authorizer;
import org.pdtoolkit.pdapi.access.CallAudit;
import org.pdtoolkit.pdapi.access.RateLimitInterceptor;
import org.pdtoolkit.pdapi.access.RateLimiter;
import org.pdtoolkit.pdapi.access.RequestRoles;
import org.pdtoolkit.pdapi.access.RoleFilter;
import org.pdtoolkit.pdapi.access.RoleInterceptor;
import org.pdtoolkit.pdapi.http.OpenApiEndpoints;
import org.pdtoolkit.pdapi.http.access.AuditEndpoints;
import org.pdtoolkit.pdapi.http.access.ServiceMiddlewareEndpoints;
import org.pdtoolkit.pdapi.http.member.ReloadEndpoints.RejectedException;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/** Wires up roles, rate limits, the audit log and the OpenAPI description. */
final class AccessWiring implements Wiring {
    private static final Logger LOG = LogManager.getLogger(AccessWiring.class);
    private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(2);
    private static final long AUDIT_RETRY_MILLIS = 50;
    private static final long AUDIT_TIMEOUT_MILLIS = 30_000;

    private final NodeContext node;
    private final PlacementWiring placement;

    private final RateLimiter guard;
    private final AuditStore store;
    private final Audit audit;
    private final CallAudit callAudit;
    private final Authorizer authorizer;
    private final RequestRoles requestRoles;

    /** The grants that {@link #authorizer} enforces. */
    private volatile Map<String, List<String>> inForce;

    AccessWiring(NodeContext node, PlacementWiring placement, TokenService tokens) {
        this.node = node;
        this.placement = placement;

        guard =
                new RateLimiter(
                        new ServiceMiddlewareStore(placement.kv()),
                        SystemClock.INSTANCE::monotonicNanos);
        Retry retry = new Retry(node.threads().timer(), AUDIT_RETRY_MILLIS, AUDIT_TIMEOUT_MILLIS);
        store = new AuditStore(placement.store(), placement.kv()::key, retry.timer());
        AuditLog log = new AuditLog(store, retry, SystemClock.INSTANCE::monotonicNanos);
        // A longer election timeout says that the disks or the network may be that slow.
        long auditWaitMillis =
                Math.max(1_000, (long) node.config().tickMillis() * node.config().electionTicks());
        audit =
                new Audit(
                        log,
                        new TidbCallers(placement.store()),
                        node.config().name(),
                        SystemClock.INSTANCE::wallMillis,
                        retry.timer(),
                        auditWaitMillis,
                        node.runtime()::isRemoved);
        callAudit =
                new CallAudit(
                        audit,
                        () -> guard.settings().audit(),
                        SystemClock.INSTANCE::monotonicNanos);
        inForce = RoleKeys.grants(node.config());
        limitPeerPort(node.config());
        authorizer = new Authorizer(new RolePolicy(inForce), tokens, node.runtime().auth()::local);
        requestRoles =
                new RequestRoles(
                        () -> placement.leadership().members(),
                        lease -> node.runtime().machine().leases().keys(lease));
    }

    @Override
    public List<ServerInterceptor> guards() {
        return List.of(new RoleInterceptor(authorizer, requestRoles, callAudit));
    }

    @Override
    public List<ServerInterceptor> interceptors() {
        return List.of(new RateLimitInterceptor(guard));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(
                new RoleFilter(authorizer, requestRoles, callAudit),
                new AuditEndpoints(store),
                new OpenApiEndpoints(),
                new ServiceMiddlewareEndpoints(
                        placement.cluster(), guard, audit, AccessWiring::isRpc, node.metrics()));
    }

    private static boolean isRpc(String name) {
        return PDGrpc.getServiceDescriptor().getMethods().stream()
                .anyMatch(method -> name.equals(method.getBareMethodName()));
    }

    /** Rejects changed roles that would lock callers out of the running member. */
    @Override
    public List<String> checkReload(NodeConfig config) {
        Map<String, List<String>> grants = RoleKeys.grants(config);
        List<String> changed =
                Stream.concat(inForce.keySet().stream(), grants.keySet().stream())
                        .distinct()
                        .filter(role -> !Objects.equals(inForce.get(role), grants.get(role)))
                        .map(role -> "role-" + role)
                        .toList();
        RolePolicy policy = new RolePolicy(grants);
        if (changed.isEmpty() || !policy.enabled()) {
            return changed;
        }
        NodeConfig running = node.config();
        if (!config.security().equals(running.security())
                || !config.peerSecurity().equals(running.peerSecurity())
                || !config.peerUrls().equals(running.peerUrls())
                || !config.clientUrls().equals(running.clientUrls())) {
            throw new RejectedException(
                    "the roles changed together with TLS settings or listen URLs, which need a"
                            + " restart; restart the member instead");
        }
        if (!policy.hasAdmin(node.runtime().auth().local().users())) {
            throw new RejectedException("no etcd user in role-admin exists; create one first");
        }
        return changed;
    }

    @Override
    public void reload(NodeConfig config) {
        inForce = RoleKeys.grants(config);
        authorizer.setPolicy(new RolePolicy(inForce));
        limitPeerPort(config);
        LOG.info("roles reloaded: {}", inForce.isEmpty() ? "off" : inForce);
    }

    /** The peer port has no roles, and a caller that it accepts can act as a Raft member. */
    private void limitPeerPort(NodeConfig config) {
        TlsSettings.peers(node.config())
                .ifPresent(files ->
                        TlsContexts.limitPeerPort(files, TlsSettings.peerNamesOfRoles(config)));
    }

    @Override
    public void start() {
        Map<String, List<String>> grants = RoleKeys.grants(node.config());
        if (!grants.isEmpty()) {
            LOG.info("roles are on: {}", grants);
        }
        node.threads().timer().execute(guard::tick);
        node.threads().every(RELOAD_INTERVAL, guard::tick);
    }
}
