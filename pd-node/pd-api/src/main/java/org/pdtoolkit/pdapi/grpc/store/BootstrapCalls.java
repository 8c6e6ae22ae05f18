package org.pdtoolkit.pdapi.grpc.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.cluster.store.ClusterMeta;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.HeaderError;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.UserAgents;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.BootstrapResponse;
import org.pdtoolkit.wire.pdpb.IsBootstrappedRequest;
import org.pdtoolkit.wire.pdpb.IsBootstrappedResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.replication_modepb.ReplicationStatus;

/** The Bootstrap and IsBootstrapped RPCs. Thread-safe and non-blocking. */
public final class BootstrapCalls implements PdCalls {
    private final PdCluster cluster;
    private final IntSupplier maxReplicas;
    private final LongFunction<CompletionStage<Void>> onFirstStore;

    /**
     * Creates the handlers.
     *
     * @param maxReplicas supplies {@code max-replicas}, which is stored as the cluster's {@code
     *     max_peer_count}
     * @param onFirstStore called with the id of the first store after a successful bootstrap
     */
    public BootstrapCalls(
            PdCluster cluster,
            IntSupplier maxReplicas,
            LongFunction<CompletionStage<Void>> onFirstStore) {
        this.cluster = cluster;
        this.maxReplicas = maxReplicas;
        this.onFirstStore = onFirstStore;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.unaryByClient(
                        PDGrpc.getIsBootstrappedMethod(),
                        Access.LEADER,
                        this::isBootstrapped,
                        UserAgents::isTikv,
                        this::isBootstrappedForTikv)
                .unaryAsync(PDGrpc.getBootstrapMethod(), Access.LEADER, this::bootstrap);
    }

    private CompletionStage<IsBootstrappedResponse> isBootstrapped(IsBootstrappedRequest request) {
        return CompletableFuture.completedFuture(
                IsBootstrappedResponse.newBuilder()
                        .setBootstrapped(cluster.bootstrappedWithoutRegions())
                        .build());
    }

    /**
     * Makes a starting TiKV wait until the leader has loaded its regions. TiKV repeats this call
     * for minutes, but exits if its next one, PutStore, is refused for 10 s.
     */
    private CompletionStage<IsBootstrappedResponse> isBootstrappedForTikv(
            IsBootstrappedRequest request) {
        if (cluster.bootstrappedWithoutRegions() && !cluster.bootstrapped()) {
            throw ErrorCatalogue.NOT_LEADER.status().asRuntimeException();
        }
        return isBootstrapped(request);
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

        return cluster.bootstrap(
                        ClusterMeta.encode(clusterId, maxReplicas.getAsInt()),
                        request.getStore().getId(),
                        Bytes.wrap(request.getStore().toByteArray()),
                        request.getRegion().getId(),
                        Bytes.wrap(request.getRegion().toByteArray()))
                .thenCompose(done -> onFirstStore.apply(request.getStore().getId()))
                .thenApply(done ->
                        BootstrapResponse.newBuilder()
                                .setReplicationStatus(ReplicationStatus.getDefaultInstance())
                                .build());
    }
}
