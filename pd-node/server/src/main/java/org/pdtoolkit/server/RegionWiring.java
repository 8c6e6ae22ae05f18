package org.pdtoolkit.server;

import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.operator.RegionRequests;
import org.pdtoolkit.cluster.region.BucketReports;
import org.pdtoolkit.cluster.region.HotRegionStorage;
import org.pdtoolkit.cluster.region.RegionStatistics;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.pdapi.grpc.region.HeartbeatCalls;
import org.pdtoolkit.pdapi.grpc.region.HeartbeatStreams;
import org.pdtoolkit.pdapi.grpc.region.RegionCalls;
import org.pdtoolkit.pdapi.grpc.region.RegionQueryMetrics;
import org.pdtoolkit.pdapi.grpc.region.RegionSyncClient;
import org.pdtoolkit.pdapi.grpc.region.StoreReconnects;
import org.pdtoolkit.pdapi.grpc.region.SyncCalls;
import org.pdtoolkit.pdapi.http.member.RaftEndpoints;
import org.pdtoolkit.pdapi.http.member.ReadyEndpoints;
import org.pdtoolkit.pdapi.http.region.CacheEndpoints;
import org.pdtoolkit.pdapi.http.region.HotEndpoints;
import org.pdtoolkit.pdapi.http.region.HotHistoryEndpoints;
import org.pdtoolkit.pdapi.http.region.RegionCheckEndpoints;
import org.pdtoolkit.pdapi.http.region.RegionEndpoints;
import org.pdtoolkit.pdapi.http.region.RegionQueryEndpoints;
import org.pdtoolkit.pdapi.http.region.RegionSchedulingEndpoints;
import org.pdtoolkit.pdapi.http.region.RegionStatsEndpoints;
import org.pdtoolkit.pdapi.http.store.OutageEndpoints;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.cluster.RunningCluster;

/**
 * Wires up region heartbeats, routing queries, region sync to followers and the hot region history.
 */
final class RegionWiring implements Wiring {
    private static final Duration HOT_HISTORY_INTERVAL = Duration.ofSeconds(5);
    private static final int SCANS_QUEUED_MAX = 2048;

    private final NodeContext node;
    private final PlacementWiring placement;
    private final ClusterWiring cluster;
    private final HistoryWiring history;
    private final RegionQueryMetrics queries = new RegionQueryMetrics();
    private final RegionSyncClient follower;

    private final StoreReconnects reconnects;
    private final HotRegionStorage hotHistory;
    private final BackgroundPool scans =
            new BackgroundPool("region-scan", BackgroundPool.halfOfProcessors(2), SCANS_QUEUED_MAX);

    /** Whether this member's replica of the store has shown that the cluster is bootstrapped. */
    private volatile boolean bootstrapped;

    RegionWiring(
            NodeContext node,
            PlacementWiring placement,
            ClusterWiring cluster,
            HistoryWiring history) {
        this.node = node;
        this.placement = placement;
        this.cluster = cluster;
        this.history = history;
        follower =
                new RegionSyncClient(
                        placement.driver(),
                        placement.driver(),
                        cluster.running(),
                        cluster.history(),
                        node.config().name(),
                        NodeAddresses.strings(node.config().advertiseClientUrls()),
                        node.members().connections("region sync"));
        hotHistory =
                new HotRegionStorage(
                        cluster.scheduling(),
                        placement.kv(),
                        history.history(),
                        node.config().dataDir(),
                        SystemClock.INSTANCE,
                        history.queries().executor());

        reconnects =
                new StoreReconnects(
                        cluster.streams(),
                        node.runtime().consensus(),
                        placement.driver(),
                        placement.timestamps()::endStreams);
        queries.register(node.metrics());
        node.runtime().reportRegions(this::holdsRegions, this::regionState);
    }

    private MemberState regionState() {
        if (!cluster.hasLoadedStoredRegions()) {
            return MemberState.LOADING;
        }
        return bootstrapped && !follower.holdsRegions()
                ? MemberState.CATCHING_UP
                : MemberState.SERVING;
    }

    private boolean holdsRegions() {
        return cluster.hasLoadedStoredRegions() && follower.holdsRegions();
    }

    /** Reports whether the cluster is bootstrapped and this member has the leader's regions. */
    CompletionStage<ReadyEndpoints.LoadState> readiness() {
        // Without the cluster id, the read cannot find the record of the bootstrap.
        boolean identified = placement.cluster().clusterId() != 0;
        return cluster.isBootstrapped()
                .thenApply(found ->
                        new ReadyEndpoints.LoadState(found, found ? holdsRegions() : identified));
    }

    private RaftEndpoints raftEndpoints() {
        String release = ConfigLoader.release();
        return new RaftEndpoints(
                node.runtime().consensus(),
                placement.leadership(),
                () ->
                        new RaftEndpoints.Local(
                                node.config().name(),
                                release,
                                node.config().storage(),
                                node.runtime().raftState(),
                                node.runtime().members().peers(),
                                !bootstrapped || holdsRegions(),
                                cluster.scheduling().regions().size()),
                placement.driver()::succession);
    }

    @Override
    public List<PdCalls> calls() {
        PdChecks checks = new PdChecks(placement.leadership(), placement.cluster());
        RunningCluster running = cluster.running();
        BucketReports buckets =
                new BucketReports(running, cluster.heartbeatMetrics()::bucketsReported);
        return List.of(
                new HeartbeatCalls(
                        checks,
                        running,
                        cluster.stores(),
                        cluster.streams(),
                        buckets,
                        cluster.replication()),
                new RegionCalls(checks, running, follower::isInSync, queries, scans.executor()),
                cluster.syncCalls());
    }

    @Override
    public List<ServerInterceptor> interceptors() {
        return List.of(reconnects);
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        PdCluster bootstrap = placement.cluster();
        PdScheduling scheduling = cluster.scheduling();
        BackgroundPool readPool = cluster.readPool();
        RegionStatistics statistics = new RegionStatistics(scheduling);
        SystemClock clock = SystemClock.INSTANCE;
        GoTimes times = new GoTimes(clock::wallMillis, clock::monotonicMillis);
        return List.of(
                raftEndpoints(),
                new HotEndpoints(bootstrap, statistics, times, readPool.executor()),
                new HotHistoryEndpoints(
                        bootstrap, hotHistory, history.queries(), clock::wallMillis),
                new RegionEndpoints(
                        this::knowsAllRegions,
                        scheduling,
                        new KeyspaceDirectory(scheduling::records),
                        readPool),
                new RegionQueryEndpoints(this::knowsAllRegions, statistics, readPool),
                new RegionCheckEndpoints(bootstrap, scheduling, statistics, readPool),
                new OutageEndpoints(bootstrap, scheduling, readPool),
                new RegionStatsEndpoints(bootstrap, scheduling, statistics, readPool),
                new RegionSchedulingEndpoints(
                        bootstrap,
                        scheduling,
                        new RegionRequests(scheduling, node.threads().timer())),
                new CacheEndpoints(bootstrap, cluster.running(), this::resync));
    }

    /**
     * Returns whether this member's region cache is complete: the member is the PD leader, or a
     * follower whose region sync has caught up.
     */
    private boolean knowsAllRegions() {
        return placement.cluster().bootstrapped() || follower.isInSync();
    }

    /** Clears the region cache and requests all regions from the leader. */
    private CompletionStage<Void> resync() {
        return cluster.running().removeAllRegions().thenRun(follower::restart);
    }

    @Override
    public void start() {
        NodeThreads threads = node.threads();
        threads.every(
                Duration.ofMillis(HeartbeatStreams.KEEP_ALIVE_MILLIS),
                cluster.streams()::keepAlive);
        threads.every(
                Duration.ofMillis(SyncCalls.KEEP_ALIVE_MILLIS), cluster.syncCalls()::keepAlive);
        threads.every(Duration.ofMillis(RegionSyncClient.TICK_MILLIS), this::syncRegions);
        threads.every(HOT_HISTORY_INTERVAL, hotHistory::tick);
        threads.every(Duration.ofMillis(StoreReconnects.TICK_MILLIS), reconnects::tick);
    }

    private void syncRegions() {
        if (!bootstrapped) {
            cluster.isBootstrapped().thenAccept(found -> bootstrapped = found);
        }
        // Like PD, sync only after the load: every synced region would count as new and be stored.
        if (cluster.hasLoadedStoredRegions()) {
            follower.tick(bootstrapped);
        }
    }

    @Override
    public void beforeExit(boolean removed) throws InterruptedException {
        reconnects.awaitStores(removed);
    }

    @Override
    public void close() {

        follower.close();
        scans.close();
    }
}
