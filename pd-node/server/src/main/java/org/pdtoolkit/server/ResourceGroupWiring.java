package org.pdtoolkit.server;

import io.grpc.BindableService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.cluster.resource.ResourceGroups;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.resource.ResourceManagerService;
import org.pdtoolkit.pdapi.http.resource.ResourceEndpoints;
import org.pdtoolkit.pdapi.metrics.ResourceGroupMetrics;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ApiException;

/** Wires up resource groups and their token buckets. */
final class ResourceGroupWiring implements Wiring {
    private static final Duration SAVE_TOKENS_INTERVAL = Duration.ofSeconds(60);
    private static final Duration SHARE_LIMITS_INTERVAL = Duration.ofSeconds(1);

    private final NodeContext node;
    private final PlacementWiring placement;
    private final ClusterWiring cluster;
    private final ResourceGroups groups;

    ResourceGroupWiring(NodeContext node, PlacementWiring placement, ClusterWiring cluster) {
        this.node = node;
        this.placement = placement;
        this.cluster = cluster;
        groups =
                new ResourceGroups(
                        node.runtime().kv(),
                        SystemClock.INSTANCE::wallMillis,
                        cluster.unreadableKeys());
        placement.driver().addLeaderService(groups);
        ResourceGroupMetrics.register(node.metrics(), groups, this::keyspaceName);
    }

    private Optional<String> keyspaceName(long id) {
        try {
            return cluster.keyspaces().get(id).map(keyspace -> keyspace.getName());
        } catch (ApiException | PlacementException e) {
            // The record is unreadable, or this member has just lost the leadership.
            return Optional.empty();
        }
    }

    @Override
    public List<BindableService> services() {
        return List.of(new ResourceManagerService(placement.admission(), groups));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(
                new ResourceEndpoints(
                        groups, new ControllerSettings(placement.kv()), cluster.keyspaces()));
    }

    @Override
    public void start() {
        node.threads().every(SAVE_TOKENS_INTERVAL, groups::save);
        node.threads().every(SHARE_LIMITS_INTERVAL, groups::shareLimits);
    }
}
