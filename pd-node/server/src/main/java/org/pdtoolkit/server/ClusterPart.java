package org.pdtoolkit.server;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.pdtoolkit.cluster.keyspace.KeyspaceRecords;
import org.pdtoolkit.cluster.operator.LongRequests;
import org.pdtoolkit.cluster.operator.SchedulerRecords;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.record.KeptRecords;
import org.pdtoolkit.cluster.region.BucketReports;
import org.pdtoolkit.cluster.region.RegionDisk;
import org.pdtoolkit.cluster.region.RegionHistory;
import org.pdtoolkit.cluster.region.RegionRecords;
import org.pdtoolkit.cluster.region.WarmUp;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.cluster.replication.ReplicationRecords;
import org.pdtoolkit.cluster.rule.AffinityRecords;
import org.pdtoolkit.cluster.rule.LabelRecords;
import org.pdtoolkit.cluster.rule.RuleRecords;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.store.ClusterTimestamps;
import org.pdtoolkit.cluster.store.StoreConfigRecords;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.store.StoreHeartbeats;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.cluster.store.Upkeep;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.net.grpc.MemberChannels;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.pdapi.grpc.operator.OperatorCalls;
import org.pdtoolkit.pdapi.grpc.operator.SplitCalls;
import org.pdtoolkit.pdapi.grpc.region.HeartbeatCalls;
import org.pdtoolkit.pdapi.grpc.region.QueryCounters;
import org.pdtoolkit.pdapi.grpc.region.RegionCalls;
import org.pdtoolkit.pdapi.grpc.region.RegionFollower;
import org.pdtoolkit.pdapi.grpc.region.StoreStreams;
import org.pdtoolkit.pdapi.grpc.region.SyncCalls;
import org.pdtoolkit.pdapi.grpc.store.StoreCalls;
import org.pdtoolkit.pdapi.grpc.tso.ClusterTimestampCalls;
import org.pdtoolkit.pdapi.http.FailureEndpoints;
import org.pdtoolkit.pdapi.http.MemberClient;
import org.pdtoolkit.pdapi.http.member.ReadyEndpoints;
import org.pdtoolkit.pdapi.http.replication.ReplicationEndpoints;
import org.pdtoolkit.pdapi.metrics.ClusterMetrics;
import org.pdtoolkit.pdapi.metrics.HeartbeatMetrics;
import org.pdtoolkit.pdapi.metrics.ReplicationMetrics;
import org.pdtoolkit.pdapi.storeconfig.StoreConfigSync;
import org.pdtoolkit.placement.ClusterListener;
import org.pdtoolkit.placement.PdRegionCache;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.cluster.RunningCluster;
import org.pdtoolkit.placement.driver.PlacementDriver;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.server.observe.FailureReporter;
import org.pdtoolkit.wire.metapb.Store;

/** Stores and regions, as they run on the PD leader. */
final class ClusterPart implements Part {
    private static final int TICK_MILLIS = 10;
    private static final int MODE_TICK_MILLIS = 500;
    private static final int RESOLVED_MILLIS = 1_000;
    private static final int UPKEEP_MILLIS = 1_000;
    private static final int STOP_MILLIS = 2_000;
    private static final int SURVEYS_WAITING_MAX = 1;

    /** After the start has had the processors for itself. */
    private static final int WARM_UP_MILLIS = 5_000;

    private final NodeSetup node;
    private final PlacementDriver placement;
    private final RegionDisk disk;
    private final RunningCluster cluster;
    private final StoreDirectory stores;
    private final StoreStreams streams;
    private final ClusterTimestamps timestamps;
    private final ReplicationMode replication;
    private final StoreConfigSync storeConfig;
    private final RegionHistory history = new RegionHistory();
    private final RegionFollower follower;
    private final SyncCalls followers;
    private final ClusterMetrics metrics;
    private final HeartbeatMetrics heartbeats;
    private final FailureReporter failures = new FailureReporter();
    private final QueryCounters queries = new QueryCounters();

    /** Looks at all regions for the metrics. */
    private final BackgroundPool surveys =
            new BackgroundPool("region-survey", 1, SURVEYS_WAITING_MAX);

    private final TemporarySettings temporary =
            new TemporarySettings(PlacementPart.CLOCKS::wallMillis);

    /** Single writer: the timer. */
    private boolean warm;

    private volatile boolean stopped;

    ClusterPart(NodeSetup node, PlacementDriver placement, ReplicatedKv store) {
        this.node = node;
        this.placement = placement;
        ReplicationRecords modes = new ReplicationRecords();
        disk = new RegionDisk(node.runtime().regionStore());
        cluster =
                new RunningCluster(
                        node.threads().regions()::execute,
                        store,
                        PlacementPart.CLOCKS,
                        placement,
                        placement,
                        disk.loaded(),
                        new SplittableRandom(new SecureRandom().nextLong()),
                        readers(modes),
                        new Listener());
        stores = new StoreDirectory(cluster);
        streams = new StoreStreams(placement, stores);
        timestamps = new ClusterTimestamps(cluster);
        storeConfig = new StoreConfigSync(cluster, new MemberClient(node.tls()));
        replication =
                new ReplicationMode(cluster, placement, modes, PlacementPart.CLOCKS::wallMillis);
        follower =
                new RegionFollower(
                        placement,
                        placement,
                        cluster,
                        history,
                        node.config().name(),
                        PdNode.texts(node.config().advertiseClientUrls()),
                        new MemberChannels(node.tls()));
        followers =
                new SyncCalls(
                        new PdChecks(placement, placement),
                        cluster,
                        history,
                        node.threads().timer()::execute);
        metrics =
                new ClusterMetrics(
                        node.metrics(),
                        cluster,
                        surveys::execute,
                        PlacementPart.CLOCKS::monotonicNanos);
        heartbeats = new HeartbeatMetrics(node.metrics(), this::address);
        streams.listener(heartbeats::sent);
        queries.register(node.metrics());
        ReplicationMetrics.register(node.metrics(), replication::progress, replication::ticks);
        for (String type : List.of("sync_index", "last_index")) {
            node.metrics()
                    .gauge(
                            "pd_region_syncer_status",
                            "Number of the next change of a region for followers.",
                            Map.of("type", type),
                            history::next);
        }
        placement.runs(cluster);
        registerMetrics();
    }

    private void registerMetrics() {
        node.metrics()
                .gauge(
                        "pd_invalid_records",
                        "Stored records that the leader cannot read.",
                        failures::invalidRecords)
                .gauge(
                        "pd_region_reports_waiting",
                        "Region heartbeats that came and were not taken in yet.",
                        cluster::reportsWaiting)
                .counter(
                        "pd_region_reports_shed_total",
                        "Region heartbeats with no news but size and load, dropped under overload.",
                        cluster::reportsShed)
                .counter(
                        "pd_store_messages_dropped_total",
                        "Messages for stores that had no heartbeat stream, or did not read it.",
                        streams::dropped);
    }

    private String address(long storeId) {
        Store store = stores.get(storeId);
        return store == null ? "" : store.getAddress();
    }

    /**
     * Everything stored that scheduling follows. Rules and labels come after the settings, which
     * they look at.
     */
    private List<RecordReader> readers(ReplicationRecords modes) {
        return List.of(
                new KeptRecords(),
                new ConfigRecords(),
                new StoreConfigRecords(),
                temporary,
                new StoreRecords(),
                new RegionRecords(),
                new RuleRecords(),
                new LabelRecords(PlacementPart.CLOCKS::wallMillis),
                new AffinityRecords(),
                new SchedulerRecords(),
                new KeyspaceRecords(PlacementPart.CLOCKS::wallMillis),
                modes);
    }

    /** Settings that hold for a time. */
    TemporarySettings temporarySettings() {
        return temporary;
    }

    /** For the nouns of other parts. */
    PdScheduling scheduling() {
        return cluster;
    }

    StoreDirectory stores() {
        return stores;
    }

    /** Whether this member knows all regions, as leader or because it follows the leader. */
    boolean knowsRegions() {
        return placement.bootstrapped() || follower.inStep();
    }

    PdRegionCache regionCache() {
        return cluster;
    }

    /** Forgets all regions and asks the leader for them. */
    CompletionStage<Void> followAnew() {
        return cluster.forgetRegions().thenRun(follower::restart);
    }

    /** Whether this member could lead: what it knows of the cluster. */
    CompletionStage<ReadyEndpoints.Knowledge> knowledge() {
        return placement
                .read(Op.Range.of(placement.key(Records.CLUSTER)).asSerializable())
                .handle(
                        (found, failure) ->
                                new ReadyEndpoints.Knowledge(
                                        failure == null && found.first() != null,
                                        disk.loaded().isDone()));
    }

    ClusterTimestamps timestamps() {
        return timestamps;
    }

    @Override
    public List<PdCalls> calls() {
        PdChecks checks = new PdChecks(placement, placement);
        StoreHeartbeats fromStores =
                new StoreHeartbeats(
                        cluster, stores, () -> PlacementPart.CLOCKS.wallMillis() * 1_000_000);
        fromStores.listener(heartbeats::answered);
        return List.of(
                new StoreCalls(placement, cluster, stores, fromStores, replication),
                new HeartbeatCalls(
                        checks,
                        cluster,
                        stores,
                        streams,
                        new BucketReports(cluster, heartbeats::bucketsReported),
                        replication),
                new RegionCalls(checks, cluster, follower::inStep, queries),
                followers,
                new SplitCalls(cluster, placement, replication::splitsPaused),
                new OperatorCalls(cluster, new LongRequests(cluster, node.threads().timer())),
                new ClusterTimestampCalls(placement, placement, timestamps, stores));
    }

    @Override
    public List<HttpEndpoints> pages() {
        return List.of(
                new ReplicationEndpoints(placement, replication),
                new FailureEndpoints(placement, cluster));
    }

    @Override
    public void start() {
        disk.start(cluster::restore);
        every(StoreStreams.KEEP_ALIVE_MILLIS, streams::keepAlive);
        every(SyncCalls.KEEP_ALIVE_MILLIS, followers::keepAlive);
        every(RegionFollower.TICK_MILLIS, follower::tick);
        whileRunning(RESOLVED_MILLIS, timestamps::save);
        Upkeep upkeep = new Upkeep(cluster, stores);
        whileRunning(UPKEEP_MILLIS, upkeep::stores);
        whileRunning(UPKEEP_MILLIS, upkeep::findings);
        whileRunning(ClusterMetrics.READ_MILLIS, metrics::read);
        if (node.config().syncStoreConfig()) {
            // An unreachable store is no internal error, and the sync logs its own failures.
            whileRunning(UPKEEP_MILLIS, () -> storeConfig.tick().exceptionally(logged -> null));
        }
        every(WARM_UP_MILLIS, this::warmUp);
    }

    /** Once there is a cluster whose stores may all report at the same time, here or later here. */
    private void warmUp() {
        if (!warm
                && disk.loaded().isDone()
                && (placement.bootstrapped() || cluster.regions().size() > 0)) {
            warm = true;
            WarmUp.start(() -> stopped, cluster::regions);
        }
    }

    private void every(long millis, Runnable task) {
        node.threads().every(Duration.ofMillis(millis), task);
    }

    private void whileRunning(long millis, Supplier<? extends CompletionStage<?>> task) {
        every(
                millis,
                () -> {
                    if (placement.bootstrapped()) {
                        task.get().whenComplete((result, failure) -> recordIfUnexpected(failure));
                    }
                });
    }

    /** A run that lost the leadership or a write is made up for by the next one. */
    private static void recordIfUnexpected(Throwable failure) {
        Throwable cause = failure == null ? null : KvException.unwrapped(failure);
        if (cause != null
                && !(cause instanceof PlacementException)
                && !(cause instanceof RejectedExecutionException)) {
            FailureLog.record("upkeep", cause);
        }
    }

    @Override
    public void stop() {
        stopped = true;
        disk.stop(STOP_MILLIS);
    }

    @Override
    public void close() {
        follower.close();
        surveys.close();
        storeConfig.close();
    }

    private final class Listener implements ClusterListener {
        /** Only the PD leader of a cluster with stores has anything to wake up for. */
        private List<Runnable> stopTicks = List.of();

        @Override
        public void begun(Scheduling scheduling) {
            scheduling.cluster().failures().listener(failures);
            metrics.begun(scheduling);
            OwnerThread regions = node.threads().regions();
            stopTicks =
                    List.of(
                            regions.every(TICK_MILLIS, cluster::tick),
                            regions.every(MODE_TICK_MILLIS, replication::tick));
        }

        @Override
        public void reported(RegionChange change) {
            heartbeats.reported(change);
            if (change.refused()) {
                streams.refused(change.region(), change.newer());
            } else {
                disk.follow(change);
            }
            if (change.ofRouting()) {
                history.add(change.region());
                followers.changed();
            }
        }

        @Override
        public void handled(List<Region> reports, long nanos) {
            heartbeats.handled(reports, nanos);
        }

        @Override
        public void followed(RegionChange change) {
            disk.follow(change);
        }

        @Override
        public void outdated(Region region) {
            disk.delete(region);
        }

        @Override
        public void command(Command command) {
            streams.command(command);
        }

        @Override
        public void ended() {
            stopTicks.forEach(Runnable::run);
            failures.reset();
            stores.forget();
            timestamps.forget();
            followers.stop();
            metrics.ended();
        }
    }
}
