package org.pdtoolkit.server;

import java.util.List;
import org.pdtoolkit.cluster.store.MaintenanceRequests;
import org.pdtoolkit.cluster.store.RecoveryRequests;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.store.StoreHeartbeats;
import org.pdtoolkit.cluster.store.StoreQueries;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.store.BootstrapCalls;
import org.pdtoolkit.pdapi.grpc.store.StoreCalls;
import org.pdtoolkit.pdapi.grpc.tso.ClusterTimestampCalls;
import org.pdtoolkit.pdapi.http.store.LimitEndpoints;
import org.pdtoolkit.pdapi.http.store.LimitSceneEndpoints;
import org.pdtoolkit.pdapi.http.store.MinResolvedTsEndpoints;
import org.pdtoolkit.pdapi.http.store.ProgressEndpoints;
import org.pdtoolkit.pdapi.http.store.RecoveryEndpoints;
import org.pdtoolkit.pdapi.http.store.StoreEndpoints;
import org.pdtoolkit.pdapi.http.store.StoreMaintenanceEndpoints;
import org.pdtoolkit.pdapi.http.store.TrendEndpoints;
import org.pdtoolkit.pdapi.storeconfig.StoreConfigSync;
import org.pdtoolkit.pdapi.storeconfig.StoreStatusClient;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.driver.PlacementDriver;

/**
 * Wires up store registration, heartbeats, limits, state changes, resolved TS and unsafe recovery.
 */
final class StoreWiring implements Wiring {
    private static final int CONFIG_SYNC_MILLIS = 1_000;

    private final NodeContext node;
    private final PlacementWiring placement;
    private final ClusterWiring cluster;
    private final StoreConfigSync configSync;

    StoreWiring(NodeContext node, PlacementWiring placement, ClusterWiring cluster) {
        this.node = node;
        this.placement = placement;
        this.cluster = cluster;
        configSync = new StoreConfigSync(cluster.scheduling(), new StoreStatusClient(node.tls()));
    }

    @Override
    public List<PdCalls> calls() {
        PlacementDriver driver = placement.driver();
        StoreDirectory stores = cluster.stores();
        StoreHeartbeats heartbeats =
                new StoreHeartbeats(cluster.scheduling(), stores, SystemClock.INSTANCE::wallNanos);
        heartbeats.listener(cluster.heartbeatMetrics()::onStoreHeartbeat);
        StoreChanges changes = new StoreChanges(cluster.scheduling(), stores);
        return List.of(
                new BootstrapCalls(driver, placement::initialMaxReplicas, changes::markFirstStore),
                new StoreCalls(
                        driver, cluster.scheduling(), stores, heartbeats, cluster.replication()),
                new ClusterTimestampCalls(driver, driver, cluster.timestamps(), stores));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        PdCluster bootstrap = placement.cluster();
        PdScheduling scheduling = cluster.scheduling();
        StoreDirectory stores = cluster.stores();
        StoreChanges changes = new StoreChanges(scheduling, stores);
        SystemClock clock = SystemClock.INSTANCE;
        StoreQueries queries = new StoreQueries(scheduling, stores);
        return List.of(
                new StoreEndpoints(bootstrap, queries, changes),
                new LimitEndpoints(bootstrap, changes),
                new LimitSceneEndpoints(bootstrap),
                new StoreMaintenanceEndpoints(
                        bootstrap,
                        new MaintenanceRequests(scheduling, cluster.readPool().executor())),
                new ProgressEndpoints(bootstrap, queries),
                new TrendEndpoints(
                        bootstrap,
                        scheduling,
                        queries,
                        new GoTimes(clock::wallMillis, clock::monotonicMillis),
                        clock::wallMillis),
                new RecoveryEndpoints(
                        bootstrap,
                        new RecoveryRequests(scheduling, stores, clock::wallNanos),
                        clock::wallMillis,
                        clock::monotonicMillis),
                new MinResolvedTsEndpoints(bootstrap, cluster.timestamps()));
    }

    @Override
    public void start() {
        if (node.config().syncStoreConfig()) {
            // Ignore failures of the store config sync: it logs them itself, and an unreachable
            // store is not an internal error.
            cluster.whileRunning(
                    CONFIG_SYNC_MILLIS, () -> configSync.tick().exceptionally(logged -> null));
        }
    }

    @Override
    public void close() {
        configSync.close();
    }
}
