package org.pdtoolkit.server;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.cluster.access.TidbCallers;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.peer.ForeignPeer;
import org.pdtoolkit.net.member.FailingCalls;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.pdapi.grpc.member.NewVoters;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.driver.PlacementDriver;
import org.pdtoolkit.storage.encryption.RecordCipher;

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
        return List.of(router ->
                router.add(
                        RaftApi.IDENTITY,
                        (call, variables) -> V2Api.done(HttpResponses.ok(identity()))));
    }

    private RaftApi.Identity identity() {
        NodeRuntime runtime = node.runtime();
        Consensus consensus = runtime.consensus();
        return new RaftApi.Identity(
                node.config().name(),
                consensus.memberState().label(),
                Long.toUnsignedString(consensus.memberId()),
                Long.toUnsignedString(runtime.raftClusterId()),
                Long.toUnsignedString(
                        driver.clusterId() == 0 ? runtime.storedPdClusterId() : driver.clusterId()),
                lineage(consensus.history()),
                NodeAddresses.strings(node.config().advertisePeerUrls()),
                consensus.members().stream()
                        .filter(member -> member.id() == consensus.memberId())
                        .flatMap(member -> member.peerUrls().stream())
                        .toList(),
                NodeAddresses.strings(node.config().advertiseClientUrls()),
                consensus.storageDamage().orElse(""),
                runtime.cipher() != RecordCipher.NONE,
                consensus.rival().orElse(""),
                consensus.memberState() == MemberState.LOADING
                        ? new RaftApi.RegionLoad(
                                cluster.regionsRead(), driver.loadingLeader().isPresent())
                        : null,
                voters.millisUntilKnown().entrySet().stream()
                        .map(voter ->
                                new RaftApi.NewVoter(
                                        Long.toUnsignedString(voter.getKey()), voter.getValue()))
                        .toList(),
                runtime.foreignPeers().stream().map(IdentityWiring::refused).toList(),
                node.members().failures().entries().stream().map(IdentityWiring::failing).toList());
    }

    private static RaftApi.Lineage lineage(History history) {
        return new RaftApi.Lineage(
                Long.toUnsignedString(history.id()),
                Long.toUnsignedString(history.predecessor()),
                history.origin().label(),
                Instant.ofEpochMilli(history.startedMillis()));
    }

    private static RaftApi.RefusedPeer refused(ForeignPeer peer) {
        return new RaftApi.RefusedPeer(
                Long.toUnsignedString(peer.id()),
                peer.urls(),
                lineage(peer.stamp().lineage().history()),
                peer.reason().describe());
    }

    private static RaftApi.FailingCalls failing(FailingCalls.Entry calls) {
        return new RaftApi.FailingCalls(
                Long.toUnsignedString(calls.memberId()),
                calls.name(),
                calls.purposes(),
                calls.seconds(),
                calls.error());
    }
}
