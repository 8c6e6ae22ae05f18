package org.pdtoolkit.server;

import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.List;
import org.pdtoolkit.cluster.access.AuditStore;
import org.pdtoolkit.cluster.access.ServiceMiddlewareStore;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.pdapi.access.Audit;
import org.pdtoolkit.pdapi.access.AuditLog;
import org.pdtoolkit.pdapi.access.RateLimitInterceptor;
import org.pdtoolkit.pdapi.access.RateLimiter;
import org.pdtoolkit.pdapi.http.OpenApiEndpoints;
import org.pdtoolkit.pdapi.http.access.AuditEndpoints;
import org.pdtoolkit.pdapi.http.access.ServiceMiddlewareEndpoints;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/** Wires up rate limits, the audit log and the OpenAPI description. */
final class AccessWiring implements Wiring {
    private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(2);
    private static final long AUDIT_RETRY_MILLIS = 50;
    private static final long AUDIT_TIMEOUT_MILLIS = 30_000;

    private final NodeContext node;
    private final PlacementWiring placement;
    private final ClusterWiring cluster;
    private final RateLimiter guard;

    AccessWiring(NodeContext node, PlacementWiring placement, ClusterWiring cluster) {
        this.node = node;
        this.placement = placement;
        this.cluster = cluster;
        guard =
                new RateLimiter(
                        new ServiceMiddlewareStore(placement.kv()),
                        SystemClock.INSTANCE::monotonicNanos);
    }

    @Override
    public List<ServerInterceptor> interceptors() {
        return List.of(new RateLimitInterceptor(guard));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        Retry retry = new Retry(node.threads().timer(), AUDIT_RETRY_MILLIS, AUDIT_TIMEOUT_MILLIS);
        AuditStore store = new AuditStore(placement.store(), placement.kv()::key, retry.timer());
        AuditLog log = new AuditLog(store, retry, SystemClock.INSTANCE::monotonicNanos);
        Audit audit =
                new Audit(
                        log, node.config().name(), SystemClock.INSTANCE::wallMillis, retry.timer());
        return List.of(
                new AuditEndpoints(store),
                new OpenApiEndpoints(),
                new ServiceMiddlewareEndpoints(
                        placement.cluster(), guard, audit, AccessWiring::isRpc, node.metrics()));
    }

    private static boolean isRpc(String name) {
        return PDGrpc.getServiceDescriptor().getMethods().stream()
                .anyMatch(method -> name.equals(method.getBareMethodName()));
    }

    @Override
    public void start() {
        node.threads().timer().execute(guard::tick);
        node.threads().every(RELOAD_INTERVAL, guard::tick);
    }
}
