package org.pdtoolkit.server;

import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.access.AuditStore;
import org.pdtoolkit.cluster.access.RolePolicy;
import org.pdtoolkit.cluster.access.ServiceMiddlewareStore;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.RoleKeys;
import org.pdtoolkit.net.auth.TokenService;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.pdapi.access.Audit;
import org.pdtoolkit.pdapi.access.AuditLog;
import org.pdtoolkit.pdapi.access.Authorizer;
import org.pdtoolkit.pdapi.access.CallAudit;
import org.pdtoolkit.pdapi.access.RateLimitInterceptor;
import org.pdtoolkit.pdapi.access.RateLimiter;
import org.pdtoolkit.pdapi.access.RoleFilter;
import org.pdtoolkit.pdapi.access.RoleInterceptor;
import org.pdtoolkit.pdapi.http.OpenApiEndpoints;
import org.pdtoolkit.pdapi.http.access.AuditEndpoints;
import org.pdtoolkit.pdapi.http.access.ServiceMiddlewareEndpoints;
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
        audit =
                new Audit(
                        log, node.config().name(), SystemClock.INSTANCE::wallMillis, retry.timer());
        callAudit =
                new CallAudit(
                        audit,
                        () -> guard.settings().audit(),
                        SystemClock.INSTANCE::monotonicNanos);
        authorizer =
                new Authorizer(
                        new RolePolicy(RoleKeys.grants(node.config())),
                        tokens,
                        node.runtime().auth()::local);
    }

    @Override
    public List<ServerInterceptor> guards() {
        return List.of(new RoleInterceptor(authorizer, callAudit));
    }

    @Override
    public List<ServerInterceptor> interceptors() {
        return List.of(new RateLimitInterceptor(guard));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(
                new RoleFilter(authorizer, callAudit),
                new AuditEndpoints(store),
                new OpenApiEndpoints(),
                new ServiceMiddlewareEndpoints(
                        placement.cluster(), guard, audit, AccessWiring::isRpc, node.metrics()));
    }

    private static boolean isRpc(String name) {
        return PDGrpc.getServiceDescriptor().getMethods().stream()
                .anyMatch(method -> name.equals(method.getBareMethodName()));
    }

    /** Applies changed roles, unless they would lock callers out of the running member. */
    @Override
    public void reload(NodeConfig config) {
        Map<String, List<String>> grants = RoleKeys.grants(config);
        RolePolicy policy = new RolePolicy(grants);
        NodeConfig running = node.config();
        if (policy.enabled()
                && !(config.security().equals(running.security())
                        && config.clientUrls().equals(running.clientUrls()))) {
            LOG.error(
                    "roles not reloaded: they were checked against TLS settings or"
                            + " client-urls that need a restart");
        } else if (policy.enabled() && !policy.hasAdmin(node.runtime().auth().local().users())) {
            LOG.error("roles not reloaded: no etcd user in role-admin exists; create one first");
        } else {
            authorizer.setPolicy(policy);
            LOG.info("roles reloaded: {}", policy.enabled() ? grants : "off");
        }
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
