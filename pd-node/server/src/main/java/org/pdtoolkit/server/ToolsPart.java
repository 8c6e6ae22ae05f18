package org.pdtoolkit.server;

import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.List;
import org.pdtoolkit.server.observe.HealthChecks;
import org.pdtoolkit.server.pd.access.Audit;
import org.pdtoolkit.server.pd.access.AuditLog;
import org.pdtoolkit.server.pd.access.CallGuard;
import org.pdtoolkit.server.pd.access.RequestGuard;
import org.pdtoolkit.server.pd.cluster.ConfigDocument;
import org.pdtoolkit.server.pd.cluster.MaintenanceTasks;
import org.pdtoolkit.server.pd.cluster.Markers;
import org.pdtoolkit.server.pd.http.AbsentPages;
import org.pdtoolkit.server.pd.http.AuditPages;
import org.pdtoolkit.server.pd.http.CachePages;
import org.pdtoolkit.server.pd.http.DescriptionPages;
import org.pdtoolkit.server.pd.http.GuardPages;
import org.pdtoolkit.server.pd.http.MaintenancePages;
import org.pdtoolkit.server.pd.http.ReadyPages;
import org.pdtoolkit.server.pd.http.RestorePages;
import org.pdtoolkit.server.pd.http.ServicePages;
import org.pdtoolkit.server.pd.settings.ConfigView;
import org.pdtoolkit.server.rest.Pages;
import org.pdtoolkit.server.work.Retry;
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
    public List<Pages> pages() {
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
                new AuditPages(log),
                new DescriptionPages(),
                new GuardPages(
                        placement.cluster(), guard, audit, ToolsPart::isCall, node.metrics()),
                new ReadyPages(checks, cluster::knowledge),
                new MaintenancePages(
                        new MaintenanceTasks(placement.kv(), PlacementPart.CLOCKS::wallMillis)),
                new RestorePages(
                        placement.cluster(),
                        placement.driver(),
                        new Markers(placement.kv()),
                        this::aheadMillis),
                new CachePages(placement.cluster(), cluster.regionCache(), cluster::followAnew),
                new ServicePages(placement.cluster()),
                new AbsentPages());
    }

    private long aheadMillis() {
        return ConfigView.millis(
                ConfigDocument.of(cluster.scheduling().records()), "pd-server", "max-gap-reset-ts");
    }
}
