package org.pdtoolkit.server;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.cluster.access.TidbCallers;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.peer.ForeignPeer;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.member.NewVoters;
import org.pdtoolkit.pdapi.http.IdentityEndpoints;
import org.pdtoolkit.placement.driver.PlacementDriver;

/** Wires up what a member reports about itself, and the voters that it has seen arrive. */
final class IdentityWiring implements Wiring {
    private final NodeContext node;
    private final PlacementDriver driver;
    private final ClusterWiring cluster;

    private final NewVoters voters;

    IdentityWiring(NodeContext node, PlacementWiring placement, ClusterWiring cluster) {
        this.node = node;
        this.cluster = cluster;
        driver = placement.driver();

        NodeRuntime runtime = node.runtime();
        voters =
                new NewVoters(
                        runtime.consensus().memberId(),
                        runtime.consensus()::members,
                        new TidbCallers(placement.store())::anyAlive,
                        SystemClock.INSTANCE::monotonicMillis);
    }

    @Override
    public void start() {
        CompletableFuture<Void> caughtUp = node.runtime().ready();
        node.threads()
                .every(
                        NewVoters.TICK,
                        () -> {
                            if (caughtUp.isDone()) {
                                voters.tick();
                            }
                        });
    }

    @Override
    public void beforeExit(boolean removed) throws InterruptedException {
        if (removed) {
            voters.awaitClients();
        }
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
                load(),
                voters.millisUntilKnown());
    }

    private Optional<IdentityEndpoints.RegionLoad> load() {
        return node.runtime().consensus().memberState() != MemberState.LOADING
                ? Optional.empty()
                : Optional.of(
                        new IdentityEndpoints.RegionLoad(
                                cluster.regionsRead(), driver.loadingLeader().isPresent()));
    }

    private static IdentityEndpoints.RefusedPeer refused(ForeignPeer peer) {
        return new IdentityEndpoints.RefusedPeer(
                peer.id(), peer.urls(), peer.stamp().lineage().history(), peer.reason().describe());
    }
}
