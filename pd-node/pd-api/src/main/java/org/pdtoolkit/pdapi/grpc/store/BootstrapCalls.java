package org.pdtoolkit.pdapi.grpc.store;

import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.HeaderError;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.metapb.Cluster;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.BootstrapResponse;
import org.pdtoolkit.wire.pdpb.IsBootstrappedRequest;
import org.pdtoolkit.wire.pdpb.IsBootstrappedResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.replication_modepb.ReplicationStatus;

/** By which the first store founds the cluster. Thread: any; never blocks. */
public final class BootstrapCalls implements PdCalls {
    private final PdCluster cluster;
    private final IntSupplier maxReplicas;

    /**
     * @param maxReplicas replication.max-replicas, which goes into the cluster's record
     */
    public BootstrapCalls(PdCluster cluster, IntSupplier maxReplicas) {
        this.cluster = cluster;
        this.maxReplicas = maxReplicas;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.unary(PDGrpc.getIsBootstrappedMethod(), Access.LEADER, this::isBootstrapped)
                .unaryLater(PDGrpc.getBootstrapMethod(), Access.LEADER, this::bootstrap);
    }

    private IsBootstrappedResponse isBootstrapped(IsBootstrappedRequest request) {
        return IsBootstrappedResponse.newBuilder().setBootstrapped(cluster.bootstrapped()).build();
    }

    private CompletionStage<BootstrapResponse> bootstrap(BootstrapRequest request) {
        if (cluster.bootstrapped()) {
            throw HeaderError.of(ErrorCatalogue.ALREADY_BOOTSTRAPPED);
        }
        long clusterId = cluster.clusterId();
        BootstrapCheck.check(clusterId, request);
        if (!cluster.idPool().observe(RegionMessages.region(request.getRegion()))) {
            throw HeaderError.of(ErrorCatalogue.ID_EXHAUSTED);
        }
        Cluster founded =
                Cluster.newBuilder()
                        .setId(clusterId)
                        .setMaxPeerCount(maxReplicas.getAsInt())
                        .build();
        return cluster.bootstrap(
                        Bytes.wrap(founded.toByteArray()),
                        request.getStore().getId(),
                        Bytes.wrap(request.getStore().toByteArray()),
                        request.getRegion().getId(),
                        Bytes.wrap(request.getRegion().toByteArray()))
                .thenApply(
                        done ->
                                BootstrapResponse.newBuilder()
                                        .setReplicationStatus(
                                                ReplicationStatus.getDefaultInstance())
                                        .build());
    }
}
