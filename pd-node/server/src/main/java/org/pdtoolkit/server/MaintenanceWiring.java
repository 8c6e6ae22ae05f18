package org.pdtoolkit.server;

import java.util.List;
import org.pdtoolkit.cluster.maintenance.AllocatorReset;
import org.pdtoolkit.cluster.maintenance.MaintenanceTasks;
import org.pdtoolkit.cluster.maintenance.RestoreMarkers;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ServerRows;
import org.pdtoolkit.net.observe.HealthChecks;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.maintenance.MarkerCalls;
import org.pdtoolkit.pdapi.http.MicroserviceEndpoints;
import org.pdtoolkit.pdapi.http.UnsupportedEndpoints;
import org.pdtoolkit.pdapi.http.maintenance.MaintenanceEndpoints;
import org.pdtoolkit.pdapi.http.maintenance.MarkerEndpoints;
import org.pdtoolkit.pdapi.http.maintenance.RestoreEndpoints;
import org.pdtoolkit.pdapi.http.member.ReadyEndpoints;

/** Wires up the APIs used by tools that deploy, restart and restore clusters. */
final class MaintenanceWiring implements Wiring {

    private final PlacementWiring placement;
    private final ClusterWiring cluster;
    private final RegionWiring regions;
    private final HealthChecks health;
    private final RestoreMarkers markers;

    MaintenanceWiring(
            PlacementWiring placement,
            ClusterWiring cluster,
            RegionWiring regions,
            HealthChecks health) {
        this.regions = regions;
        this.placement = placement;
        this.cluster = cluster;
        this.health = health;
        markers = new RestoreMarkers(placement.kv());
    }

    @Override
    public List<PdCalls> calls() {
        return List.of(new MarkerCalls(markers));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(
                new ReadyEndpoints(health, regions::readiness),
                new MaintenanceEndpoints(
                        new MaintenanceTasks(placement.kv(), SystemClock.INSTANCE::wallMillis)),
                new RestoreEndpoints(
                        placement.cluster(),
                        new AllocatorReset(placement.driver(), markers, this::maxResetTsGapMillis)),
                new MarkerEndpoints(markers),
                new MicroserviceEndpoints(placement.cluster()),
                new UnsupportedEndpoints());
    }

    private long maxResetTsGapMillis() {
        return ConfigDocument.of(cluster.scheduling().records()).get(ServerRows.MAX_GAP_RESET_TS);
    }
}
