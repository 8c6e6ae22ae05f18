package org.pdtoolkit.server;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.pdtoolkit.cluster.assembly.AssemblyListener;
import org.pdtoolkit.cluster.assembly.ClusterAssembly;
import org.pdtoolkit.cluster.assembly.ClusterExecutors;
import org.pdtoolkit.cluster.history.History;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.InvalidRecords;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.cluster.region.IndexThreads;
import org.pdtoolkit.cluster.region.RegionPersister;
import org.pdtoolkit.cluster.region.RegionSyncBuffer;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.store.ClusterTimestamps;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.net.port.NodeInfo;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.pdapi.grpc.region.HeartbeatStreams;
import org.pdtoolkit.pdapi.grpc.region.SyncCalls;
import org.pdtoolkit.pdapi.http.ClusterEndpoints;
import org.pdtoolkit.pdapi.http.FailureEndpoints;
import org.pdtoolkit.pdapi.metrics.ClusterMetrics;
import org.pdtoolkit.pdapi.metrics.HeartbeatMetrics;
import org.pdtoolkit.pdapi.metrics.ReplicationMetrics;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.cluster.IndexBuilders;
import org.pdtoolkit.placement.cluster.RunningCluster;
import org.pdtoolkit.placement.driver.PlacementDriver;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.server.observe.FailureReporter;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.units.RegionHeap;
import org.pdtoolkit.wire.metapb.Store;

/**
 * Runs the {@link ClusterAssembly} on the node's threads, and holds the state that the other {@link
 * Wiring} classes share: persisted metadata, the region cache, stores and heartbeat streams.
 */
final class ClusterWiring implements Wiring {
    private static final int READ_THREADS = 2;
    private static final int READS_QUEUED_MAX = 256;
    private static final Duration UNREADABLE_KEYS_INTERVAL = Duration.ofSeconds(2);
    private static final int STOP_MILLIS = 2_000;
    private static final int SURVEYS_WAITING_MAX = 1;

    private static final int VERSION_MILLIS = 5_000;
    private static final int HEAP_CHECK_MILLIS = 1_000;

    private final NodeContext node;

    /** Refreshed, because a member that joins a moved cluster gets the version with the data. */
    private volatile String announcedVersion;

    private final PlacementDriver placement;
    private final RegionPersister disk;
    private final ClusterAssembly assembly;
    private final RunningCluster cluster;
    private final StoreDirectory stores;
    private final HeartbeatStreams streams;

    private final RegionSyncBuffer history = new RegionSyncBuffer();

    private final SyncCalls followers;
    private final ClusterMetrics metrics;
    private final HeartbeatMetrics heartbeats;
    private final FailureReporter failures = new FailureReporter();
    private final UnreadableKeys unreadable = new UnreadableKeys();
    private final BackgroundPool readPool =
            new BackgroundPool("http-read", READ_THREADS, READS_QUEUED_MAX);

    /** Background pool that scans all regions to compute metrics. */
    private final BackgroundPool surveys =
            new BackgroundPool("region-survey", 1, SURVEYS_WAITING_MAX);

    /**
     * The keys whose stored values were last reported as unreadable, kept to detect when a value
     * has been repaired. Accessed only by the "regions" thread.
     */
    private Set<String> reportedKeys = Set.of();

    ClusterWiring(NodeContext node, PlacementDriver placement, ReplicatedKv store, History events) {
        this.node = node;
        announcedVersion = node.announcedVersion();
        this.placement = placement;
        disk = new RegionPersister(node.runtime().regionStore());
        assembly =
                new ClusterAssembly(
                        placement,
                        store,
                        disk,
                        events,
                        SystemClock.INSTANCE,
                        new SplittableRandom(new SecureRandom().nextLong()),
                        new NodeExecutors(),
                        ClusterAssembly.Intervals.DEFAULT,
                        new Listener());
        cluster = assembly.cluster();
        stores = assembly.stores();
        streams = new HeartbeatStreams(placement, stores);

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
                        SystemClock.INSTANCE::monotonicNanos,
                        () -> announcedVersion);
        heartbeats = new HeartbeatMetrics(node.metrics(), this::address);
        streams.listener(heartbeats::sent);
        streams.bindListener(heartbeats::onStreamBound);
        streams.delayListener(heartbeats::onRegionDelay);

        ReplicationMode replication = assembly.replication();
        ReplicationMetrics.register(node.metrics(), replication::progress, replication::ticks);
        for (String type : List.of("sync_index", "last_index")) {
            node.metrics()
                    .gauge(
                            "pd_region_syncer_status",
                            "Index of the next region change to sync to followers.",
                            Map.of("type", type),
                            history::next);
        }
        registerMetrics();
    }

    private void registerMetrics() {
        node.metrics()
                .gauge(
                        "pd_invalid_records",
                        "Number of persisted metadata records that the PD leader cannot"
                                + " decode or validate.",
                        failures::invalidRecords)
                .gauge(
                        "pd_region_reports_waiting",
                        "Region heartbeats waiting in the queue.",
                        cluster::queuedHeartbeats)
                .gauge(
                        "pd_region_cache_regions",
                        "Regions in this member's memory.",
                        () -> cluster.regions().size())
                .gauge(
                        "pd_region_cache_highest_id",
                        "Highest ID of a region or peer that this member has cached.",
                        () ->
                                Double.parseDouble(
                                        Long.toUnsignedString(cluster.regions().highestId())))
                .gauge(
                        "pd_region_cache_capacity",
                        "Estimated number of regions that this member's heap holds, with keys as"
                                + " long as those of the cached ones.",
                        () -> regionHeap().capacity(Runtime.getRuntime().maxMemory()))
                .gauge(
                        "pd_region_cache_key_bytes",
                        "Total size of the keys of the regions and buckets in this member's"
                                + " memory.",
                        () -> cluster.regions().keyBytes())
                .counter(
                        "pd_region_reports_shed_total",
                        "Region heartbeats dropped under overload. Only heartbeats that"
                                + " change nothing but size and load statistics are dropped.",
                        cluster::droppedHeartbeats)
                .counter(
                        "pd_store_messages_dropped_total",
                        "Messages to stores that were dropped because the store had no"
                                + " heartbeat stream or was not reading from it.",
                        streams::dropped);
    }

    private RegionHeap regionHeap() {
        RegionReader regions = cluster.regions();
        return new RegionHeap(regions.size(), regions.keyBytes());
    }

    private String address(long storeId) {
        Store store = stores.get(storeId);
        return store == null ? "" : store.getAddress();
    }

    /** Caches and stores the regions that a migration has carried over. */
    void carry(CompletableFuture<RegionIndex> regions) {
        cluster.adopt(
                regions,
                all -> {
                    history.restart(all.size() == 0 ? 0 : RegionSyncBuffer.CARRIED_INDEX);
                    all.each(disk::put);
                });
    }

    /** Returns the settings that have a TTL. */
    TemporarySettings temporarySettings() {
        return assembly.temporarySettings();
    }

    PdScheduling scheduling() {
        return cluster;
    }

    StoreDirectory stores() {
        return stores;
    }

    RunningCluster running() {
        return cluster;
    }

    HeartbeatStreams streams() {
        return streams;
    }

    RegionSyncBuffer history() {
        return history;
    }

    SyncCalls syncCalls() {
        return followers;
    }

    ReplicationMode replication() {
        return assembly.replication();
    }

    HeartbeatMetrics heartbeatMetrics() {
        return heartbeats;
    }

    KeyspaceDirectory keyspaces() {
        return new KeyspaceDirectory(cluster::records);
    }

    /**
     * Returns the registry of keys whose stored values are invalid. It covers data that is read
     * directly from the KV store rather than by a {@link RecordReader}.
     */
    UnreadableKeys unreadableKeys() {
        return unreadable;
    }

    /** Returns the pool for requests that read all regions or rules. */
    BackgroundPool readPool() {
        return readPool;
    }

    /** Returns the progress of the load. The index gets all regions at once, at its end. */
    int regionsRead() {
        return disk.readCount();
    }

    boolean hasLoadedStoredRegions() {
        return cluster.hasLoadedRegions();
    }

    /** Reads from this member's replica of the store whether the cluster is bootstrapped. */
    CompletionStage<Boolean> isBootstrapped() {
        return placement
                .read(Op.Range.of(placement.key(KeyPath.CLUSTER)).asSerializable())
                .handle((found, failure) -> failure == null && found.first() != null);
    }

    ClusterTimestamps timestamps() {
        return assembly.timestamps();
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        long started = SystemClock.INSTANCE.wallMillis() / 1_000;
        Supplier<NodeInfo> info =
                () ->
                        new NodeInfo(
                                node.config().name(),
                                announcedVersion,
                                BuildId.CURRENT,
                                PlacementWiring.NO_BUILD,
                                started);
        return List.of(
                new ClusterEndpoints(
                        placement,
                        info,
                        this::maxReplicas,
                        () -> node.runtime().consensus().storageDamage().isPresent(),
                        timestamps()::initialized),
                new FailureEndpoints(placement, new InvalidRecords(cluster), Logging::health));
    }

    private int maxReplicas() {
        Settings settings = ConfigDocument.of(cluster.records()).settings();
        return (int) settings.count(Setting.MAX_REPLICAS);
    }

    @Override
    public void start() {
        every(VERSION_MILLIS, () -> announcedVersion = node.announcedVersion());
        disk.start(cluster::restore);
        every(HEAP_CHECK_MILLIS, () -> disk.checkHeap(regionHeap()));
        assembly.start();

        whileRunning(
                ClusterMetrics.READ_MILLIS,
                () -> metrics.read().thenRun(heartbeats::removeOutdated));
        node.threads().every(UNREADABLE_KEYS_INTERVAL, () -> cluster.query(this::reportUnreadable));
    }

    private Void reportUnreadable(Scheduling state) {
        Failures known = state.cluster().failures();
        Map<String, String> reasons = unreadable.reasons();
        reportedKeys.stream().filter(key -> !reasons.containsKey(key)).forEach(known::corrected);
        reasons.forEach(known::invalidRecord);
        reportedKeys = reasons.keySet();
        return null;
    }

    private void every(long millis, Runnable task) {
        node.threads().every(Duration.ofMillis(millis), task);
    }

    /** Repeats a task while this member leads a bootstrapped cluster. */
    void whileRunning(long millis, Supplier<? extends CompletionStage<?>> task) {
        assembly.whileRunning(millis, task);
    }

    @Override
    public void stop() {
        disk.stop(STOP_MILLIS);
    }

    @Override
    public void close() {
        readPool.close();
        surveys.close();
        assembly.flushEvents();
    }

    private final class NodeExecutors implements ClusterExecutors {
        @Override
        public void executeOnRegionsThread(Runnable task) {
            node.threads().regions().execute(task);
        }

        @Override
        public Runnable repeatOnRegionsThread(int millis, Runnable task) {
            return node.threads().regions().every(millis, task);
        }

        @Override
        public IndexBuilders indexBuilders() {
            return IndexThreads.INSTANCE;
        }

        @Override
        public void repeatOnTimer(long millis, Runnable task) {
            every(millis, task);
        }
    }

    private final class Listener implements AssemblyListener {
        @Override
        public void onStart(Scheduling scheduling) {
            scheduling.cluster().failures().listener(failures);
            metrics.onSchedulingStarted(scheduling);
        }

        @Override
        public void onHeartbeat(RegionChange change) {
            heartbeats.onRegionHeartbeat(change);
        }

        @Override
        public void onHeartbeatBatch(List<Region> reports, long nanos) {
            heartbeats.onRegionBatch(reports, nanos);
        }

        @Override
        public void onStaleHeartbeat(Region stale, Region newer) {
            streams.sendError(stale, newer);
        }

        @Override
        public void onRoutingChanged(Region region) {
            history.add(region);
            followers.onRegionsChanged();
        }

        @Override
        public void onCommand(Command command) {
            streams.sendCommand(command);
        }

        @Override
        public void onStop() {
            failures.reset();
            followers.stop();
            metrics.onSchedulingStopped();
            heartbeats.clear();
        }

        @Override
        public void onTaskFailure(Throwable cause) {
            if (!(cause instanceof RejectedExecutionException)) {
                FailureLog.record("upkeep", cause);
            }
        }
    }
}
