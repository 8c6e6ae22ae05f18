package org.pdtoolkit.pdapi.grpc.store;

import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.cluster.store.ClusterMeta;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.store.StoreHeartbeats;
import org.pdtoolkit.cluster.store.StoreRegistration;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.CallSource;
import org.pdtoolkit.pdapi.grpc.ErrorStyle;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.UserAgents;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.region.RegionValidator;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.GoText;
import org.pdtoolkit.wire.metapb.Cluster;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.GetAllStoresRequest;
import org.pdtoolkit.wire.pdpb.GetAllStoresResponse;
import org.pdtoolkit.wire.pdpb.GetClusterConfigRequest;
import org.pdtoolkit.wire.pdpb.GetClusterConfigResponse;
import org.pdtoolkit.wire.pdpb.GetStoreRequest;
import org.pdtoolkit.wire.pdpb.GetStoreResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutClusterConfigRequest;
import org.pdtoolkit.wire.pdpb.PutClusterConfigResponse;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.PutStoreResponse;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatResponse;

/** The RPCs for store registration, store lookup, store heartbeats and the cluster metadata. */
public final class StoreCalls implements PdCalls {
    private final PdCluster identity;
    private final ClusterMeta meta;
    private final StoreDirectory stores;
    private final StoreRegistration registration;
    private final StoreHeartbeats heartbeats;
    private final ReplicationMode replication;

    /**
     * Creates the handlers.
     *
     * @param replication provides the replication status for responses, and receives the stores' DR
     *     status
     */
    public StoreCalls(
            PdCluster identity,
            PdScheduling cluster,
            StoreDirectory stores,
            StoreHeartbeats heartbeats,
            ReplicationMode replication) {
        this.identity = identity;
        this.meta = new ClusterMeta(cluster);
        this.stores = stores;
        this.registration = new StoreRegistration(cluster, stores);
        this.heartbeats = heartbeats;
        this.replication = replication;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.unary(PDGrpc.getGetStoreMethod(), Access.BOOTSTRAPPED, this::store)
                .unaryByClient(
                        PDGrpc.getGetAllStoresMethod(),
                        Access.BOOTSTRAPPED,
                        request -> CompletableFuture.completedFuture(allStores(request)),
                        UserAgents::mayIgnoreHeaderErrors,
                        ErrorStyle.status(Status.Code.UNAVAILABLE).of(this::allStoresForTiflash))
                .unaryWithSource(
                        PDGrpc.getPutStoreMethod(),
                        Access.BOOTSTRAPPED,
                        request ->
                                noteOtherCluster(request.getHeader(), request.getStore().getId()),
                        this::putStore)
                .unaryWithSource(
                        PDGrpc.getStoreHeartbeatMethod(),
                        Access.BOOTSTRAPPED,
                        request ->
                                noteOtherCluster(
                                        request.getHeader(), request.getStats().getStoreId()),
                        this::heartbeat)
                .unary(PDGrpc.getGetClusterConfigMethod(), Access.BOOTSTRAPPED, this::config)
                .unaryAsync(
                        PDGrpc.getPutClusterConfigMethod(), Access.BOOTSTRAPPED, this::putConfig);
    }

    private void noteOtherCluster(RequestHeader header, long storeId) {
        long own = identity.clusterId();
        if (own != 0 && header.getClusterId() != own) {
            registration.onOtherCluster(storeId, CallSource.address(), own, header.getClusterId());
        }
    }

    private GetStoreResponse store(GetStoreRequest request) {
        long id = request.getStoreId();
        Store store = stores.get(id);
        if (store == null) {
            // TiKV's Go client takes "not found" for a removal, and never asks again.
            throw new ApiException(
                    stores.mayExist(id)
                            ? ClusterErrors.STORE_UNREGISTERED
                            : ClusterErrors.STORE_NOT_FOUND,
                    Long.toUnsignedString(id));
        }
        return GetStoreResponse.newBuilder().setStore(store).setStats(stores.stats(id)).build();
    }

    private GetAllStoresResponse allStores(GetAllStoresRequest request) {
        GetAllStoresResponse.Builder response = GetAllStoresResponse.newBuilder();
        for (Store store : stores.all()) {
            if (!request.getExcludeTombstoneStores() || !StoreDirectory.removed(store)) {
                response.addStores(store);
            }
        }
        return response.build();
    }

    /**
     * Fails while a store may be unregistered. TiFlash deletes the data in S3 of a write node that
     * the list omits.
     */
    private CompletionStage<GetAllStoresResponse> allStoresForTiflash(GetAllStoresRequest request) {
        return stores.requireTiflashRegistered().thenApply(done -> allStores(request));
    }

    private CompletionStage<PutStoreResponse> putStore(PutStoreRequest request) {
        Store store = request.hasStore() ? request.getStore() : null;
        long id = request.getStore().getId();
        if (!identity.idPool().observe(id) && !stores.contains(id)) {
            throw new ApiException(ClusterErrors.STORE_INVALID, RegionValidator.ID_TOO_LARGE);
        }
        return registration
                .register(store)
                .thenCompose(done -> replication.status())
                .thenApply(status ->
                        PutStoreResponse.newBuilder().setReplicationStatus(status).build());
    }

    private CompletionStage<StoreHeartbeatResponse> heartbeat(StoreHeartbeatRequest request) {
        if (!request.hasStats()) {
            throw new ApiException(ClusterErrors.HEARTBEAT_WITHOUT_STATS, GoText.of(request));
        }
        long id = request.getStats().getStoreId();
        // Report the ids to the id allocator before any check can reject the heartbeat. If the
        // cluster was restored from a backup, a store that joined after the backup is unknown, but
        // its id must not be allocated again.
        identity.idPool().observe(id);
        identity.idPool().observe(request.getDrAutosyncStatus().getStateId());
        if (stores.removed(id)) {
            throw new ApiException(ClusterErrors.STORE_REMOVED);
        }
        if (!stores.contains(id)) {
            // An empty store whose record cannot be lost is a tombstone that was deleted.
            if (request.getStats().getRegionCount() != 0 || stores.mayExist(id)) {
                stores.onUnregisteredHeartbeat(id, CallSource.address());
            }
            throw new ApiException(
                    ClusterErrors.HEARTBEAT_STORE_NOT_FOUND, Long.toUnsignedString(id));
        }
        if (request.hasDrAutosyncStatus()) {
            replication.storeReported(id, request.getDrAutosyncStatus());
        }
        return heartbeats
                .handle(request)
                .thenCombine(
                        replication.status(),
                        (answer, status) -> answer.setReplicationStatus(status).build());
    }

    private GetClusterConfigResponse config(GetClusterConfigRequest request) {
        return GetClusterConfigResponse.newBuilder().setCluster(meta.get()).build();
    }

    private CompletableFuture<PutClusterConfigResponse> putConfig(PutClusterConfigRequest request) {
        Cluster wanted = request.getCluster();
        long own = identity.clusterId();
        if (wanted.getId() != own) {
            throw new ApiException(
                    ClusterErrors.CLUSTER_META_MISMATCH,
                    request.hasCluster() ? GoText.of(wanted) : "<nil>",
                    Long.toUnsignedString(own));
        }
        return meta.put(own, wanted.getMaxPeerCount())
                .thenApply(done -> PutClusterConfigResponse.getDefaultInstance());
    }
}
