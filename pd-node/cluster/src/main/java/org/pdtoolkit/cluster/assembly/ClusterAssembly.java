package org.pdtoolkit.cluster.assembly;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.pdtoolkit.cluster.events.EventLog;
import org.pdtoolkit.cluster.events.EventRecorder;
import org.pdtoolkit.cluster.gc.SurplusHold;
import org.pdtoolkit.cluster.history.History;
import org.pdtoolkit.cluster.region.RegionPersister;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.store.ClusterTimestamps;
import org.pdtoolkit.cluster.store.SchedulingPersister;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.ClusterListener;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.cluster.RunningCluster;
import org.pdtoolkit.placement.driver.PlacementDriver;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Region;

/**
 * Builds one member's {@link RunningCluster} and the state around it, and runs their periodic
 * tasks. The server and the simulation both use this class, each with its own clock and executors.
 */
public final class ClusterAssembly {
    private static final long REPLICATION_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long FLUSH_SECONDS = 2;
    private static final int UPKEEP_MILLIS = 1_000;

    /**
     * The intervals that a simulation may change.
     *
     * @param tickMillis the delay between scheduling ticks
     * @param expirySeconds the interval at which settings with an expired TTL are removed
     */
    public record Intervals(int tickMillis, int expirySeconds) {
        public static final Intervals DEFAULT = new Intervals(10, 5);
    }

    private final PlacementDriver placement;
    private final RegionPersister disk;
    private final History history;
    private final TimeSource clock;
    private final ClusterExecutors executors;
    private final Intervals intervals;
    private final AssemblyListener listener;
    private final RunningCluster cluster;
    private final StoreDirectory stores;
    private final TemporarySettings temporary;
    private final ClusterTimestamps timestamps;
    private final ReplicationMode replication;
    private final SchedulingPersister persister;
    private final SurplusHold surplus;

    /** Completes when the current or last term has recorded its last event. */
    private volatile CompletableFuture<Void> termEnded = CompletableFuture.completedFuture(null);

    /** The number of runs of {@link #upkeep} as PD leader. Accessed only by the timer thread. */
    private long upkeepRuns;

    /**
     * Builds the cluster and registers it with {@code placement}, which starts it whenever this
     * member leads a bootstrapped cluster.
     *
     * @param disk the region storage; the caller must load it into {@link RunningCluster#restore}
     *     and flush it, because both block
     * @param random breaks ties in scheduling
     */
    public ClusterAssembly(
            PlacementDriver placement,
            ReplicatedKv kv,
            RegionPersister disk,
            History history,
            TimeSource clock,
            RandomGenerator random,
            ClusterExecutors executors,
            Intervals intervals,
            AssemblyListener listener) {
        this.placement = placement;
        this.disk = disk;
        this.history = history;
        this.clock = clock;
        this.executors = executors;
        this.intervals = intervals;
        this.listener = listener;
        ClusterReaders readers = new ClusterReaders(clock::wallMillis);
        cluster =
                new RunningCluster(
                        executors::executeOnRegionsThread,
                        executors.indexBuilders(),
                        kv,
                        clock,
                        placement,
                        placement,
                        disk.loaded(),
                        random,
                        readers.all(),
                        new Events());
        stores = new StoreDirectory(cluster);
        temporary = readers.temporarySettings();
        timestamps = new ClusterTimestamps(cluster);
        replication =
                new ReplicationMode(cluster, placement, readers.replication(), clock::wallMillis);
        persister = new SchedulingPersister(cluster, stores);
        surplus = new SurplusHold(placement, cluster, clock::wallMillis);
        placement.setClusterService(cluster);
    }

    public RunningCluster cluster() {
        return cluster;
    }

    public StoreDirectory stores() {
        return stores;
    }

    /** Returns the settings that have a TTL. */
    public TemporarySettings temporarySettings() {
        return temporary;
    }

    public ClusterTimestamps timestamps() {
        return timestamps;
    }

    public ReplicationMode replication() {
        return replication;
    }

    /** Starts the periodic writes of cluster metadata. Call once. */
    public void start() {
        executors.repeatOnTimer(UPKEEP_MILLIS, this::upkeep);
    }

    /**
     * Waits a few seconds at most until the last term's events are recorded. Call this after the
     * member has stepped down, and before the history is closed.
     */
    public void flushEvents() {
        termEnded.copy().completeOnTimeout(null, FLUSH_SECONDS, TimeUnit.SECONDS).join();
    }

    private void upkeep() {
        if (!placement.bootstrapped()) {
            return;
        }
        reportFailure(timestamps.save());
        reportFailure(persister.stores());
        reportFailure(persister.storesHeard());
        reportFailure(surplus.releaseAfterGcHold());
        reportFailure(persister.persistChanges());
        if (++upkeepRuns % intervals.expirySeconds() == 0) {
            reportFailure(temporary.removeExpired(cluster));
        }
    }

    /** Repeats a task on the timer thread while this member leads a bootstrapped cluster. */
    public void whileRunning(long millis, Supplier<? extends CompletionStage<?>> task) {
        executors.repeatOnTimer(
                millis,
                () -> {
                    if (placement.bootstrapped()) {
                        reportFailure(task.get());
                    }
                });
    }

    private void reportFailure(CompletionStage<?> task) {
        task.whenComplete((result, failure) -> {
            Throwable cause = failure == null ? null : KvException.unwrapped(failure);
            if (cause != null && !(cause instanceof PlacementException)) {
                listener.onTaskFailure(cause);
            }
        });
    }

    /** Handles the events of the running cluster. Accessed only by the "regions" thread. */
    private final class Events implements ClusterListener {
        /** Cancels the ticks, which run only on the leader of a bootstrapped cluster. */
        private Runnable stopTicks = () -> {};

        private long replicationTickedNanos;

        /** Null while this member does not schedule the cluster. */
        private EventRecorder recorder;

        @Override
        public void onStart(Scheduling scheduling) {
            termEnded = new CompletableFuture<>();
            history.setRecording(true);
            listener.onStart(scheduling);
            recorder =
                    new EventRecorder(
                            scheduling,
                            cluster::records,
                            history,
                            new EventLog(),
                            clock::wallMillis);
            replicationTickedNanos = clock.monotonicNanos();
            stopTicks = executors.repeatOnRegionsThread(intervals.tickMillis(), this::tick);
        }

        private void tick() {
            long now = clock.monotonicNanos();
            if (now - replicationTickedNanos >= REPLICATION_TICK_NANOS) {
                replicationTickedNanos = now;
                replication.tick();
            }
            recorder.tick(TimeUnit.NANOSECONDS.toMillis(now));
            cluster.tick();
        }

        @Override
        public void onHeartbeat(RegionChange change) {
            listener.onHeartbeat(change);
            if (change.refused()) {
                listener.onStaleHeartbeat(change.region(), change.newer());
            } else {
                disk.onChange(change);
            }
            if (change.routingChanged()) {
                listener.onRoutingChanged(change.region());
            }
            recorder.onHeartbeat(change);
        }

        @Override
        public void onHeartbeatBatch(List<Region> heartbeats, long nanos) {
            listener.onHeartbeatBatch(heartbeats, nanos);
        }

        @Override
        public void onRegionSynced(RegionChange change) {
            disk.onChange(change);
        }

        @Override
        public void onRegionRemoved(Region region) {
            disk.delete(region);
            if (recorder != null) {
                recorder.onRegionRemoved(region);
            }
        }

        @Override
        public void onCommand(Command command) {
            listener.onCommand(command);
        }

        @Override
        public void onStop() {
            stopTicks.run();
            if (recorder != null) {
                recorder.stop();
                recorder = null;
            }
            stores.clearHeartbeats();
            timestamps.clear();
            listener.onStop();
            history.setRecording(false);
            termEnded.complete(null);
        }
    }
}
