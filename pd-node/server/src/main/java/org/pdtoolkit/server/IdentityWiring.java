package org.pdtoolkit.server;

import java.util.List;
import java.util.Optional;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.peer.ForeignPeer;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.http.IdentityEndpoints;
import org.pdtoolkit.placement.driver.PlacementDriver;

/** Wires up what a member reports about itself. */
final class IdentityWiring implements Wiring {
    private final NodeContext node;
    private final PlacementDriver driver;
    private final ClusterWiring cluster;

    IdentityWiring(NodeContext node, PlacementWiring placement, ClusterWiring cluster) {
        this.node = node;
        this.cluster = cluster;
        driver = placement.driver();
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(new IdentityEndpoints(node.runtime().consensus(), this::identity));
    }

    private IdentityEndpoints.Identity identity() {
        NodeRuntime runtime = node.runtime();
        return new IdentityEndpoints.Identity(
                node.config().name(),
                runtime.raftClusterId(),
                driver.clusterId() == 0 ? runtime.storedPdClusterId() : driver.clusterId(),
                NodeAddresses.strings(node.config().advertisePeerUrls()),
                NodeAddresses.strings(node.config().advertiseClientUrls()),
                runtime.foreignPeers().stream().map(IdentityWiring::refused).toList(),
                node.members().failures().entries(),
                load());
    }

    private Optional<IdentityEndpoints.RegionLoad> load() {
        return cluster.hasLoadedStoredRegions()
                ? Optional.empty()
                : Optional.of(
                        new IdentityEndpoints.RegionLoad(
                                cluster.scheduling().regions().size(),
                                driver.loadingLeader().isPresent()));
    }

    private static IdentityEndpoints.RefusedPeer refused(ForeignPeer peer) {
        return new IdentityEndpoints.RefusedPeer(
                peer.id(), peer.urls(), peer.stamp().lineage().history(), peer.reason().describe());
    }
}
