package org.pdtoolkit.tests.sim;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.pdtoolkit.cluster.assembly.AssemblyListener;
import org.pdtoolkit.cluster.assembly.ClusterAssembly;
import org.pdtoolkit.cluster.assembly.ClusterExecutors;
import org.pdtoolkit.cluster.gc.GcTime;
import org.pdtoolkit.cluster.gc.SafePoints;
import org.pdtoolkit.cluster.history.MemoryHistory;
import org.pdtoolkit.cluster.history.ReplicatedHistory;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.operator.RegionSplits;
import org.pdtoolkit.cluster.region.BucketReports;
import org.pdtoolkit.cluster.region.RegionPersister;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.store.ClusterTimestamps;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.store.StoreHeartbeats;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.pdapi.grpc.gc.LegacyGcCalls;
import org.pdtoolkit.pdapi.grpc.member.IdCalls;
import org.pdtoolkit.pdapi.grpc.operator.SplitCalls;
import org.pdtoolkit.pdapi.grpc.region.HeartbeatCalls;
import org.pdtoolkit.pdapi.grpc.region.HeartbeatStreams;
import org.pdtoolkit.pdapi.grpc.store.BootstrapCalls;
import org.pdtoolkit.pdapi.grpc.store.StoreCalls;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.cluster.IndexBuilders;
import org.pdtoolkit.placement.cluster.RunningCluster;
import org.pdtoolkit.placement.driver.PlacementDriver;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorEvent;
import org.pdtoolkit.schedule.region.Region;

/**
 * The PD services of one process of a {@link Node}: the running cluster, the region file and the
 * gRPC handlers that stores call. Runs the server's {@link ClusterAssembly} with simulated threads
 * and clocks.
 */
final class ServerProcess implements TimeSource, ClusterExecutors {
    /**
     * Ticks are longer than the server's, because idle ticks would dominate the cost of a run. TTLs
     * are checked more often, because runs are short.
     */
    private static final ClusterAssembly.Intervals INTERVALS =
            new ClusterAssembly.Intervals(200, 1);

    final Node node;
    final PlacementDriver driver;
    final RunningCluster cluster;
    final StoreDirectory stores;
    final TemporarySettings temporary;
    final ClusterTimestamps timestamps;
    final RegionFile regionFile;
    final Lane regionsThread;

    private final World world;
    private final int life;
    private final Observer observer;
    private final HeartbeatStreams streams;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

    /** Receives the output of the leader's scheduling. */
    interface Observer {
        void onCommand(Command command);

        /** Called with a region that the leader syncs to its followers. */
        void onRoutingChanged(ServerProcess leader, Region region);
    }

    ServerProcess(World world, Node node, Observer observer) {
        this.world = world;
        this.node = node;
        this.observer = observer;
        life = node.life();
        driver = node.driver();
        regionsThread = new Lane(world, "regions", 100 * World.MICRO);
        regionFile = new RegionFile(world, node.runtime().regionStore());
        RegionPersister persister = new RegionPersister(regionFile);
        ReplicatedHistory history =
                new ReplicatedHistory(
                        new MemoryHistory(this::wallMillis),
                        node.name,
                        node.runtime().consensus().memberId(),
                        node.runtime().kv(),
                        this::executeOnRegionsThread,
                        driver::clusterId);
        repeatOnTimer(ReplicatedHistory.RETRY_MILLIS, history::flush);
        ClusterAssembly assembly =
                new ClusterAssembly(
                        driver,
                        node.runtime().kv(),
                        persister,
                        history,
                        this,
                        world.random.split(),
                        this,
                        INTERVALS,
                        new Listener());
        cluster = assembly.cluster();
        stores = assembly.stores();
        temporary = assembly.temporarySettings();
        timestamps = assembly.timestamps();
        streams = new HeartbeatStreams(driver, stores);
        addServices(assembly.replication());
        startRegionDisk(persister);
        assembly.start();
    }

    private void addServices(ReplicationMode replication) {
        StoreHeartbeats heartbeats = new StoreHeartbeats(cluster, stores, this::wallNanos);
        BucketReports buckets = new BucketReports(cluster, (store, taken, period) -> {});
        SafePoints safePoints =
                new SafePoints(driver, new KeyspaceDirectory(cluster::records), this::gcTime);
        PdChecks checks = new PdChecks(driver, driver);
        List<PdCalls> calls =
                List.of(
                        new IdCalls(driver),
                        new LegacyGcCalls(safePoints, driver),
                        new BootstrapCalls(
                                driver, () -> 3, new StoreChanges(cluster, stores)::markFirstStore),
                        new StoreCalls(driver, cluster, stores, heartbeats, replication),
                        new HeartbeatCalls(checks, cluster, stores, streams, buckets, replication),
                        new SplitCalls(
                                new RegionSplits(cluster, driver, replication::splitsPaused)));
        long memberId = node.runtime().consensus().memberId();
        methods.putAll(GrpcCall.methodsOf(driver, memberId, calls));
    }

    /** Replaces the "region-disk" thread. */
    private void startRegionDisk(RegionPersister persister) {
        after(
                world.logUniform(World.MILLI, World.SECOND),
                () -> {
                    persister.load(cluster::restore);
                    every(World.SECOND, persister::flush);
                });
    }

    boolean isAlive() {
        return node.life() == life;
    }

    /** Returns whether this process is the PD leader as far as it knows. */
    boolean leads() {
        return isAlive() && !node.isPaused() && driver.promoted();
    }

    /** Runs a task in this process, unless the process has died. */
    void enter(Runnable task) {
        node.enter(life, task);
    }

    void after(long nanos, Runnable task) {
        world.at(nanos, "server timer", () -> enter(task));
    }

    private void every(long nanos, Runnable task) {
        after(
                nanos,
                () -> {
                    task.run();
                    every(nanos, task);
                });
    }

    @Override
    public void executeOnRegionsThread(Runnable task) {
        if (isAlive()) {
            regionsThread.execute(() -> enter(task));
        }
    }

    @Override
    public Runnable repeatOnRegionsThread(int millis, Runnable task) {
        AtomicBoolean canceled = new AtomicBoolean();
        repeatOnRegionsThread(millis * World.MILLI, task, canceled);
        return () -> canceled.set(true);
    }

    private void repeatOnRegionsThread(long nanos, Runnable task, AtomicBoolean canceled) {
        Runnable once =
                () -> {
                    if (!canceled.get()) {
                        task.run();
                        repeatOnRegionsThread(nanos, task, canceled);
                    }
                };
        after(nanos, () -> executeOnRegionsThread(once));
    }

    @Override
    public IndexBuilders indexBuilders() {
        return build -> after(world.logUniform(World.MILLI, 100 * World.MILLI), build);
    }

    @Override
    public void repeatOnTimer(long millis, Runnable task) {
        every(millis * World.MILLI, task);
    }

    ScheduledExecutorService timer() {
        return world.timer(this::enter);
    }

    <A> GrpcCall<?, ?> open(MethodDescriptor<?, A> method, Class<A> type, Consumer<A> responses) {
        return new GrpcCall<>(
                methods.get(method.getFullMethodName()),
                new Metadata(),
                response -> responses.accept(type.cast(response)));
    }

    /** Makes a unary call. The future fails if the call ends with an error status. */
    <Q extends Message, A> CompletableFuture<A> call(
            MethodDescriptor<Q, A> method, Class<A> type, Q request) {
        List<A> response = new ArrayList<>();
        GrpcCall<?, ?> call = open(method, type, response::add);
        call.send(request);
        call.halfClose();
        return call.closed()
                .thenApply(status -> {
                    if (!status.isOk()) {
                        throw status.asRuntimeException();
                    }
                    return response.get(0);
                });
    }

    @Override
    public long monotonicNanos() {
        return node.monotonic();
    }

    @Override
    public long wallMillis() {
        return node.wallMillis();
    }

    GcTime gcTime() {
        return new GcTime(wallMillis(), driver.lastTimestamp());
    }

    long wallNanos() {
        return wallMillis() * World.MILLI;
    }

    private final class Listener implements AssemblyListener, Failures.Listener {
        @Override
        public void onStart(Scheduling scheduling) {
            world.count("leader.started scheduling");
            scheduling.cluster().failures().listener(this);
            scheduling.operators().watch(this::onOperatorEvent);
        }

        private void onOperatorEvent(Operator operator, OperatorEvent event) {
            switch (event) {
                case FINISH -> world.count("operator.finished");
                case UNSAFE -> world.count("operator.canceled as unsafe");
                default -> {}
            }
        }

        @Override
        public void onStaleHeartbeat(Region stale, Region newer) {
            world.count("region.stale heartbeat");
            streams.sendError(stale, newer);
        }

        @Override
        public void onRoutingChanged(Region region) {
            observer.onRoutingChanged(ServerProcess.this, region);
        }

        @Override
        public void onCommand(Command command) {
            observer.onCommand(command);
            streams.sendCommand(command);
        }

        @Override
        public void onTaskFailure(Throwable cause) {
            if (isAlive()) {
                throw world.violation("internal error in a periodic task: " + cause);
            }
        }

        @Override
        public void onFailure(String source, Throwable cause) {
            AssertionError error = world.violation("internal error in " + source + ": " + cause);
            error.addSuppressed(cause);
            throw error;
        }

        @Override
        public void onInvalidRecord(Failures.InvalidRecord record) {
            throw world.violation("the leader cannot read a stored record: " + record);
        }
    }
}
