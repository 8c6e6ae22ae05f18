package org.pdtoolkit.tests.sim;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.pdtoolkit.cluster.keyspace.KeyspaceRecords;
import org.pdtoolkit.cluster.operator.RegionSplits;
import org.pdtoolkit.cluster.operator.SchedulerRecords;
import org.pdtoolkit.cluster.record.ClusterMetaRecords;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.region.BucketReports;
import org.pdtoolkit.cluster.region.RegionPersister;
import org.pdtoolkit.cluster.region.RegionRecords;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.cluster.replication.ReplicationRecords;
import org.pdtoolkit.cluster.rule.AffinityRecords;
import org.pdtoolkit.cluster.rule.LabelRecords;
import org.pdtoolkit.cluster.rule.RuleRecords;
import org.pdtoolkit.cluster.settings.TemporarySettings;
import org.pdtoolkit.cluster.store.SchedulingPersister;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreConfigRecords;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.store.StoreHeartbeats;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.pdapi.grpc.PdServices;
import org.pdtoolkit.pdapi.grpc.member.IdCalls;
import org.pdtoolkit.pdapi.grpc.operator.SplitCalls;
import org.pdtoolkit.pdapi.grpc.region.HeartbeatCalls;
import org.pdtoolkit.pdapi.grpc.region.HeartbeatStreams;
import org.pdtoolkit.pdapi.grpc.store.BootstrapCalls;
import org.pdtoolkit.pdapi.grpc.store.StoreCalls;
import org.pdtoolkit.placement.ClusterListener;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.cluster.RunningCluster;
import org.pdtoolkit.placement.driver.PlacementDriver;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorEvent;
import org.pdtoolkit.schedule.region.Region;

/**
 * The PD services of one process of a {@link Node}: the running cluster, the region file and the
 * gRPC handlers that stores call. Wires the production classes as the server's {@code
 * ClusterWiring} and {@code StoreWiring} do, but with simulated threads and clocks.
 */
final class ServerProcess implements TimeSource {
    /** Longer than the server's 10 ms, because idle ticks would dominate the cost of a run. */
    private static final long TICK = 200 * World.MILLI;

    final Node node;
    final PlacementDriver driver;
    final RunningCluster cluster;
    final StoreDirectory stores;
    final TemporarySettings temporary = new TemporarySettings(this::wallMillis);
    final RegionFile regionFile;
    final Lane regionsThread;

    private final World world;
    private final int life;
    private final Observer observer;
    private final RegionPersister persister;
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
        persister = new RegionPersister(regionFile);
        ReplicationRecords modes = new ReplicationRecords();
        cluster =
                new RunningCluster(
                        this::onRegionsThread,
                        node.runtime().kv(),
                        this,
                        driver,
                        driver,
                        persister.loaded(),
                        world.random.split(),
                        readers(modes),
                        new Listener());
        stores = new StoreDirectory(cluster);
        streams = new HeartbeatStreams(driver, stores);
        driver.setClusterService(cluster);
        addServices(new ReplicationMode(cluster, driver, modes, this::wallMillis));
        startTimers();
    }

    private List<RecordReader> readers(ReplicationRecords modes) {
        return List.of(
                new ClusterMetaRecords(),
                new ConfigRecords(),
                new StoreConfigRecords(),
                temporary,
                new StoreRecords(this::wallMillis),
                new RegionRecords(),
                new RuleRecords(),
                new LabelRecords(this::wallMillis),
                new AffinityRecords(),
                new SchedulerRecords(),
                new KeyspaceRecords(this::wallMillis),
                modes);
    }

    private void addServices(ReplicationMode replication) {
        StoreHeartbeats heartbeats = new StoreHeartbeats(cluster, stores, this::wallNanos);
        BucketReports buckets = new BucketReports(cluster, (store, taken, period) -> {});
        PdChecks checks = new PdChecks(driver, driver);
        List<PdCalls> calls =
                List.of(
                        new IdCalls(driver),
                        new BootstrapCalls(
                                driver, () -> 3, new StoreChanges(cluster, stores)::markFirstStore),
                        new StoreCalls(driver, cluster, stores, heartbeats, replication),
                        new HeartbeatCalls(checks, cluster, stores, streams, buckets, replication),
                        new SplitCalls(
                                new RegionSplits(cluster, driver, replication::splitsPaused)));
        long memberId = node.runtime().consensus().memberId();
        // Closing affects only the channels for forwarding, which no simulated client requests.
        try (PdServices all = new PdServices(driver, driver, memberId, calls, Optional.empty())) {
            for (BindableService service : all.services()) {
                for (ServerMethodDefinition<?, ?> method : service.bindService().getMethods()) {
                    methods.put(method.getMethodDescriptor().getFullMethodName(), method);
                }
            }
        }
    }

    private void startTimers() {
        after(
                world.logUniform(World.MILLI, World.SECOND),
                () -> {
                    persister.load(cluster::restore);
                    every(World.SECOND, persister::flush);
                });
        SchedulingPersister upkeep = new SchedulingPersister(cluster, stores);
        every(
                World.SECOND,
                () -> {
                    if (driver.bootstrapped()) {
                        requireNoInternalError(upkeep.stores());
                        requireNoInternalError(upkeep.persistChanges());
                        requireNoInternalError(temporary.removeExpired(cluster));
                    }
                });
    }

    private void requireNoInternalError(CompletableFuture<?> task) {
        CompletableFuture<?> unused =
                task.whenComplete(
                        (result, failure) -> {
                            if (failure != null && isAlive()) {
                                Throwable cause = KvException.unwrapped(failure);
                                world.check(
                                        cause instanceof PlacementException,
                                        () -> "internal error in a periodic task: " + cause);
                            }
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

    private void onRegionsThread(Runnable task) {
        if (isAlive()) {
            regionsThread.execute(() -> enter(task));
        }
    }

    /** Returns a timer in virtual time. It supports only one-time tasks without a result. */
    ScheduledExecutorService timer() {
        return new ScheduledThreadPoolExecutor(0) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                after(unit.toNanos(delay), task);
                return null;
            }
        };
    }

    <A> GrpcCall<?, ?> open(MethodDescriptor<?, A> method, Class<A> type, Consumer<A> responses) {
        return new GrpcCall<>(
                methods.get(method.getFullMethodName()),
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
                .thenApply(
                        status -> {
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

    long wallNanos() {
        return wallMillis() * World.MILLI;
    }

    private final class Listener implements ClusterListener, Failures.Listener {
        /** The state whose ticks are running, or null on a follower. */
        private Scheduling ticking;

        @Override
        public void onStart(Scheduling scheduling) {
            world.count("leader.started scheduling");
            scheduling.cluster().failures().listener(this);
            scheduling.operators().watch(this::onOperatorEvent);
            ticking = scheduling;
            tick(scheduling);
        }

        private void tick(Scheduling scheduling) {
            after(
                    TICK,
                    () ->
                            onRegionsThread(
                                    () -> {
                                        if (ticking == scheduling) {
                                            cluster.tick();
                                            tick(scheduling);
                                        }
                                    }));
        }

        private void onOperatorEvent(Operator operator, OperatorEvent event) {
            switch (event) {
                case FINISH -> world.count("operator.finished");
                case UNSAFE -> world.count("operator.canceled as unsafe");
                default -> {}
            }
        }

        @Override
        public void onHeartbeat(RegionChange change) {
            if (change.refused()) {
                world.count("region.stale heartbeat");
                streams.sendError(change.region(), change.newer());
            } else {
                persister.onChange(change);
            }
            if (change.routingChanged()) {
                observer.onRoutingChanged(ServerProcess.this, change.region());
            }
        }

        @Override
        public void onRegionSynced(RegionChange change) {
            persister.onChange(change);
        }

        @Override
        public void onRegionRemoved(Region region) {
            persister.delete(region);
        }

        @Override
        public void onCommand(Command command) {
            observer.onCommand(command);
            streams.sendCommand(command);
        }

        @Override
        public void onStop() {
            ticking = null;
            stores.clearHeartbeats();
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
