package org.pdtoolkit.placement.cluster;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.ClusterListener;
import org.pdtoolkit.placement.OwnerExecutor;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PdRegionCache;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.election.LeaderService;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * Runs scheduling on the PD leader of a bootstrapped cluster, like PD's RaftCluster. Loads the
 * persisted metadata when this member becomes leader, and stops when it steps down. The region
 * cache is kept after that: a follower serves reads from it, and reuses it on becoming leader
 * again.
 *
 * <p>Runs on the "regions" thread, which is separate from the "cluster" thread so that a burst of
 * heartbeats cannot delay lease renewal. {@link PdScheduling} lists what other threads may call.
 */
public final class RunningCluster implements LeaderService, PdScheduling, PdRegionCache {
    private static final String HEARTBEAT = "region-heartbeat";
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /**
     * Maximum age of the region snapshot served to clients while heartbeats are queued. Snapshots
     * are not free, because the index is copy-on-write.
     */
    private static final long PUBLISH_NANOS = 20 * NANOS_PER_MILLI;

    /** Time budget per tick for checking regions, during which heartbeats wait. */
    private static final long CHECKING_NANOS = 2 * NANOS_PER_MILLI;

    private static final long CLOCK_DRIFT_MILLIS_MAX = 1_000;

    private final OwnerExecutor owner;
    private final OwnerThreadKv kv;
    private final TimeSource time;
    private final PdCluster cluster;
    private final PdLeadership leadership;
    private final PeerIds ids;
    private final CompletableFuture<Void> restored;
    private final RandomGenerator random;
    private final List<RecordReader> readers;
    private final ClusterListener listener;
    private final HeartbeatQueue reports;

    /** Completes when the latest batch of stored regions, and so every earlier one, is added. */
    private volatile CompletableFuture<Void> lastBatch = CompletableFuture.completedFuture(null);

    private final RegionCache cache;

    /** This member's current period as PD leader, or null if it should not schedule the cluster. */
    private LeaderTerm activeTerm;

    /**
     * The scheduling state. This field and {@link #ledger} are null while this member is not
     * scheduling the cluster.
     */
    private Scheduling scheduling;

    private RecordStore ledger;

    /** The persisted cluster metadata. Written only by the "regions" thread. */
    private volatile Records records = Records.NONE;

    private long publishedNanos;

    /** Like {@link #activeTerm}, but set without waiting for the queue of the "regions" thread. */
    private volatile LeaderTerm electedTerm;

    /** The records that a leader serves while it loads its regions, or null. */
    private volatile EarlyRecords early;

    /** Stays current, because no record can change until the cluster runs. */
    private record EarlyRecords(LeaderTerm term, Records records) {}

    /**
     * @param owner executor of the "regions" thread
     * @param restored completes when all persisted regions have been passed to {@link #restore};
     *     the cluster does not start earlier
     * @param chance random generator for breaking ties
     * @param readers the readers in load order; a reader may depend on earlier ones
     */
    public RunningCluster(
            OwnerExecutor owner,
            IndexBuilders builders,
            ReplicatedKv kv,
            TimeSource time,
            PdCluster cluster,
            PdLeadership leadership,
            CompletableFuture<Void> restored,
            RandomGenerator chance,
            List<RecordReader> readers,
            ClusterListener listener) {
        this.owner = owner;
        this.kv =
                new OwnerThreadKv(
                        kv.allowingRequestBytes(RecordStore.TRANSACTION_BYTES_MAX), owner);
        this.time = time;
        this.cluster = cluster;
        this.leadership = leadership;
        this.ids = cluster.idPool();
        this.restored = restored;
        this.random = chance;
        this.readers = List.copyOf(readers);
        this.listener = listener;
        this.cache = new RegionCache(owner, builders, listener, Runtime.getRuntime().maxMemory());
        this.reports =
                new HeartbeatQueue(time::monotonicNanos, report -> regions().isRoutine(report));
    }

    @Override
    public String name() {
        return "scheduling";
    }

    /**
     * Starts scheduling once the persisted regions are loaded. Thread-safe; {@code done} is called
     * on the "regions" thread.
     */
    @Override
    public void startTerm(LeaderTerm term, Consumer<String> done) {
        electedTerm = term;
        owner.execute(() -> {
            activeTerm = term;
            cache.dropSynced();
            readRecordsEarly();
            CompletableFuture<Void> unused =
                    restored.thenCompose(none -> lastBatch)
                            .thenRun(() -> owner.execute(() -> begin(term, done)));
        });
    }

    /** Returns whether all regions from this member's disk have been added. Thread-safe. */
    public boolean hasLoadedRegions() {
        return restored.isDone() && lastBatch.isDone();
    }

    @Override
    public boolean isLoadingRegions() {
        return !hasLoadedRegions() && earlyRecords() != Records.NONE;
    }

    private Records earlyRecords() {
        EarlyRecords read = early;
        return read != null && read.term() == electedTerm ? read.records() : Records.NONE;
    }

    private void readRecordsEarly() {
        LeaderTerm term = electedTerm;
        if (term == null || hasLoadedRegions() || earlyRecords() != Records.NONE) {
            return;
        }
        // This state only collects failures, which the start of the cluster reports again.
        Scheduling scratch = new Scheduling(new Cluster(new RegionIndex(), ids, random));
        scratch.cluster()
                .failures()
                .contain(
                        "records",
                        () -> early = new EarlyRecords(term, recordStore(term, scratch).peek()));
    }

    private RecordStore recordStore(LeaderTerm term, Scheduling state) {
        return new RecordStore(
                kv,
                new KeyPath(cluster.clusterId()),
                term,
                readers,
                state,
                changed -> records = changed);
    }

    /** Stops scheduling. Thread-safe. */
    @Override
    public void endTerm() {
        electedTerm = null;
        owner.execute(() -> {
            activeTerm = null;
            end();
        });
    }

    /**
     * Adds regions loaded from region storage. They have no leader, so a cached region stays unless
     * its epoch is older.
     *
     * <p>Call from one thread, which may be any.
     */
    public void restore(List<Region> known) {
        known.forEach(ids::observe);
        CompletableFuture<Void> added = new CompletableFuture<>();
        lastBatch = added;
        owner.execute(() -> cache.addStored(known, () -> added.complete(null)));
    }

    /**
     * Takes the regions that a migration has carried over as the region cache. Call this before the
     * member starts. The "regions" thread waits until they are loaded.
     *
     * @param then receives the regions on the "regions" thread
     */
    public void adopt(CompletableFuture<RegionIndex> carried, Consumer<RegionReader> then) {
        owner.execute(() -> {
            cache.replace(carried.join());
            then.accept(regions());
        });
    }

    /**
     * Applies regions synced from the leader. Does nothing if this member is leader.
     *
     * <p>Thread-safe.
     *
     * @param then callback that runs on the "regions" thread if the regions were applied
     * @return a stage that completes when there is room for more regions
     */
    public CompletionStage<Void> applySyncedRegions(List<Region> leaders, Runnable then) {
        return sync(leaders, Objects.requireNonNull(then, "then"));
    }

    /**
     * Like {@link #applySyncedRegions}, for a part of a full sync. The regions may wait for more,
     * at the latest until that method is called.
     */
    public CompletionStage<Void> collectSyncedRegions(List<Region> leaders) {
        return sync(leaders, null);
    }

    private CompletionStage<Void> sync(List<Region> leaders, Runnable then) {
        CompletableFuture<Void> room = new CompletableFuture<>();
        owner.execute(() -> {
            if (activeTerm == null) {
                cache.addSynced(leaders, then, room);
            } else {
                room.complete(null);
            }
        });
        return room;
    }

    private void begin(LeaderTerm term, Consumer<String> done) {
        if (activeTerm != term) {
            return;
        }
        end();
        cache.index().startLeadership();
        Cluster state = new Cluster(cache.index(), ids, random);
        state.now(nowMillis());
        state.unixMillis(time.wallMillis());
        Scheduling begun = new Scheduling(state);
        listener.onStart(begun);
        RecordStore opened = recordStore(term, begun);
        ledger = opened;
        opened.load(failure -> {
            if (ledger != opened) {
                return;
            }
            if (failure == null) {
                scheduling = begun;
                early = null;
                cache.publish();
            }
            done.accept(failure);
        });
    }

    private void end() {
        if (ledger != null) {
            ledger.close();
            // A later bulk build starts from the snapshot, which may lack the last heartbeats.
            cache.publish();
        }
        ledger = null;
        scheduling = null;
        records = Records.NONE;
        listener.onStop();
    }

    /** Runs periodic work. Called on the "regions" thread about every 10 ms. */
    public void tick() {
        if (activeTerm != null && leadership.isBypassed()) {
            // The "cluster" thread may be stuck, and unable to end the term.
            activeTerm = null;
            end();
        }
        if (ledger != null) {
            ledger.tick();
        }
        if (scheduling == null) {
            return;
        }
        long begin = time.monotonicNanos();
        scheduling.tick(nowMillis(), () -> time.monotonicNanos() - begin > CHECKING_NANOS);
        followWallClock(scheduling.cluster());
        sendCommands();
        List<Region> forgotten = scheduling.recovery().takeEvicted();
        if (cache.index().takeBucketChanges() || !forgotten.isEmpty()) {
            cache.publish();
            forgotten.forEach(listener::onRegionRemoved);
        }
    }

    /**
     * Corrects the Unix time of scheduling, which advances with the monotonic clock. Otherwise the
     * expiry times that a long term stores would be wrong for the next leader.
     */
    private void followWallClock(Cluster state) {
        long wall = time.wallMillis() - (nowMillis() - state.now());
        if (Math.abs(wall - state.unixMillis()) > CLOCK_DRIFT_MILLIS_MAX) {
            state.unixMillis(wall);
        }
    }

    private void sendCommands() {
        for (Command command : scheduling.takeCommands()) {
            scheduling.cluster().failures().contain("commands", () -> listener.onCommand(command));
        }
    }

    private long nowMillis() {
        return time.monotonicNanos() / NANOS_PER_MILLI;
    }

    @Override
    public <T> CompletableFuture<T> query(Function<Scheduling, T> question) {
        return whileRunning(answer -> {
            try {
                answer.complete(question.apply(scheduling));
            } catch (RuntimeException | StackOverflowError e) {
                answer.completeExceptionally(e);
            }
        });
    }

    @Override
    public <T> CompletableFuture<T> change(Function<Scheduling, Change<T>> decision) {
        return whileRunning(answer -> ledger.change(decision, answer));
    }

    @Override
    public void validate(Map<String, Optional<Bytes>> writes) {
        ledger.validate(writes);
    }

    private <T> CompletableFuture<T> whileRunning(Consumer<CompletableFuture<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        owner.execute(() -> {
            if (scheduling == null) {
                answer.completeExceptionally(notRunning());
            } else {
                request.accept(answer);
            }
        });
        return answer;
    }

    private PlacementException notRunning() {
        return leadership.serving()
                ? new PlacementException(
                        PlacementError.NOT_BOOTSTRAPPED, "cluster is not bootstrapped")
                : new PlacementException(PlacementError.NOT_LEADER, "not leader");
    }

    @Override
    public Records records() {
        // In this order, because the load may end between the two reads.
        Records whileLoading = earlyRecords();
        Records running = records;
        return running == Records.NONE ? whileLoading : running;
    }

    @Override
    public RegionReader regions() {
        return cache.published();
    }

    @Override
    public CompletableFuture<Boolean> removeRegion(long id, boolean onDisk) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        owner.execute(() -> {
            Region known = cache.index().remove(id);
            cache.publish();
            if (known != null && onDisk) {
                listener.onRegionRemoved(known);
            }
            answer.complete(known != null);
        });
        return answer;
    }

    @Override
    public CompletableFuture<Void> removeAllRegions() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        owner.execute(() -> {
            RegionIndex regions = cache.index();
            regions.scan(KeySpan.ALL, 0).forEach(region -> regions.remove(region.id()));
            cache.publish();
            answer.complete(null);
        });
        return answer;
    }

    @Override
    public void submitHeartbeat(Region region) {
        if (reports.add(region)) {
            owner.execute(this::drainHeartbeats);
        }
    }

    @Override
    public void whenQueueHasCapacity(Runnable next) {
        reports.whenHasCapacity(next);
    }

    /** Returns the number of queued region heartbeats. Thread-safe. */
    public int queuedHeartbeats() {
        return reports.waiting();
    }

    /** Returns the number of heartbeats dropped under overload. Thread-safe. */
    public long droppedHeartbeats() {
        return reports.shed();
    }

    /** Processes one batch of heartbeats, so that queries can run between batches. */
    private void drainHeartbeats() {
        List<Region> some = reports.take();
        if (scheduling != null) {
            scheduling.cluster().failures().contain(HEARTBEAT, () -> handle(some));
        }
        reports.resumeProducers();
        boolean more = reports.finishBatch();
        long now = time.monotonicNanos();
        if (!more || now - publishedNanos >= PUBLISH_NANOS) {
            cache.publish();
            publishedNanos = now;
        }
        if (more) {
            owner.execute(this::drainHeartbeats);
        }
    }

    private void handle(List<Region> heartbeats) {
        long begin = time.monotonicNanos();
        for (Region region : heartbeats) {
            try {
                if (region.reported()) {
                    listener.onHeartbeat(scheduling.regionHeartbeat(region));
                } else {
                    CarriedRegions.add(cache.index(), region).ifPresent(listener::onHeartbeat);
                }
            } catch (RuntimeException | StackOverflowError e) {
                scheduling.cluster().failures().report(HEARTBEAT, e);
            }
        }
        listener.onHeartbeatBatch(heartbeats, time.monotonicNanos() - begin);
        // Advance operators and start new ones in the freed operator slots now, instead of waiting
        // for the next tick.
        scheduling.resumeSchedulers(nowMillis());
        sendCommands();
    }
}
