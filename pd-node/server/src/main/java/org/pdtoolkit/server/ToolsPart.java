package org.pdtoolkit.server;

import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.List;
import org.pdtoolkit.cluster.maintenance.MaintenanceTasks;
import org.pdtoolkit.cluster.maintenance.Markers;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.settings.ConfigView;
import org.pdtoolkit.net.observe.HealthChecks;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.pdapi.access.Audit;
import org.pdtoolkit.pdapi.access.AuditLog;
import org.pdtoolkit.pdapi.access.CallGuard;
import org.pdtoolkit.pdapi.access.RequestGuard;
import org.pdtoolkit.pdapi.http.AbsentEndpoints;
import org.pdtoolkit.pdapi.http.DescriptionEndpoints;
import org.pdtoolkit.pdapi.http.ServiceEndpoints;
import org.pdtoolkit.pdapi.http.access.AuditEndpoints;
import org.pdtoolkit.pdapi.http.access.GuardEndpoints;
import org.pdtoolkit.pdapi.http.maintenance.MaintenanceEndpoints;
import org.pdtoolkit.pdapi.http.maintenance.RestoreEndpoints;
import org.pdtoolkit.pdapi.http.member.ReadyEndpoints;
import org.pdtoolkit.pdapi.http.region.CacheEndpoints;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/** What tools call that install, restart and restore clusters. */
final class ToolsPart implements Part {
    private static final Duration FOLLOW = Duration.ofSeconds(2);
    private static final long AUDIT_PAUSE_MILLIS = 50;
    private static final long AUDIT_LIMIT_MILLIS = 30_000;

    private final PlacementPart placement;
    private final ClusterPart cluster;
    private final HealthChecks checks;
    private final NodeSetup node;
    private final RequestGuard guard;

    ToolsPart(NodeSetup node, PlacementPart placement, ClusterPart cluster, HealthChecks checks) {
        this.node = node;
        guard = new RequestGuard(placement.kv(), PlacementPart.CLOCKS::monotonicNanos);
        this.placement = placement;
        this.cluster = cluster;
        this.checks = checks;
    }

    @Override
    public List<ServerInterceptor> interceptors() {
        return List.of(new CallGuard(guard));
    }

    @Override
    public void start() {
        node.threads().timer().execute(guard::tick);
        node.threads().every(FOLLOW, guard::tick);
    }

    private static boolean isCall(String name) {
        return PDGrpc.getServiceDescriptor().getMethods().stream()
                .anyMatch(method -> name.equals(method.getBareMethodName()));
    }

    @Override
    public List<HttpEndpoints> pages() {
        Retry retry = new Retry(node.threads().timer(), AUDIT_PAUSE_MILLIS, AUDIT_LIMIT_MILLIS);
        AuditLog log =
                new AuditLog(
                        placement.store(),
                        placement.kv()::key,
                        retry,
                        PlacementPart.CLOCKS::monotonicNanos);
        Audit audit =
                new Audit(
                        log, node.config().name(), PlacementPart.CLOCKS::wallMillis, retry.timer());
        return List.of(
                new AuditEndpoints(log),
                new DescriptionEndpoints(),
                new GuardEndpoints(
                        placement.cluster(), guard, audit, ToolsPart::isCall, node.metrics()),
                new ReadyEndpoints(checks, cluster::knowledge),
                new MaintenanceEndpoints(
                        new MaintenanceTasks(placement.kv(), PlacementPart.CLOCKS::wallMillis)),
                new RestoreEndpoints(
                        placement.cluster(),
                        placement.driver(),
                        new Markers(placement.kv()),
                        this::aheadMillis),
                new CacheEndpoints(placement.cluster(), cluster.regionCache(), cluster::followAnew),
                new ServiceEndpoints(placement.cluster()),
                new AbsentEndpoints());
    }

    private long aheadMillis() {
        return ConfigView.millis(
                ConfigDocument.of(cluster.scheduling().records()), "pd-server", "max-gap-reset-ts");
    }
}
