package org.pdtoolkit.placement.cluster;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.ClusterListener;
import org.pdtoolkit.placement.Owner;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PdRegionCache;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.election.Duty;
import org.pdtoolkit.placement.election.OwnedKv;
import org.pdtoolkit.placement.election.Term;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.region.RegionReads;

/**
 * Runs scheduling on the PD leader of a bootstrapped cluster, like PD's RaftCluster. Loads the
 * persisted records when a term starts, and stops when it ends. The region cache outlives the term:
 * a follower serves reads from it, and the next term starts with it.
 *
 * <p>Thread: "regions", which is separate from the placement owner thread so that a burst of
 * heartbeats cannot delay lease renewal. {@link PdScheduling} lists what other threads may call.
 */
public final class RunningCluster implements Duty, PdScheduling, PdRegionCache {
    private static final String HEARTBEAT = "region-heartbeat";
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /**
     * Maximum age of the region snapshot served to clients while heartbeats are queued. Snapshots
     * are not free, because the index is copy-on-write.
     */
    private static final long PUBLISH_NANOS = 20 * NANOS_PER_MILLI;

    /** Time budget per tick for checking regions, during which heartbeats wait. */
    private static final long CHECKING_NANOS = 2 * NANOS_PER_MILLI;

    private final Owner owner;
    private final OwnedKv kv;
    private final TimeSource time;
    private final PdCluster cluster;
    private final PdLeadership leadership;
    private final PeerIds ids;
    private final CompletableFuture<Void> restored;
    private final RandomGenerator chance;
    private final List<RecordReader> readers;
    private final ClusterListener listener;
    private final RegionIndex regions = new RegionIndex();
    private final ReportQueue reports;

    /** The term in which the cluster should run on this member, or null. */
    private Term wanted;

    /** Null while the cluster is not running on this member, like {@link #ledger}. */
    private Scheduling scheduling;

    private RecordLedger ledger;

    /** Single writer: the owner. */
    private volatile Records records = Records.NONE;

    /** Single writer: the owner. */
    private volatile RegionReads published = regions.snapshot();

    private long publishedNanos;

    /**
     * @param owner executor of the "regions" thread
     * @param restored completes when all persisted regions have been passed to {@link #restore};
     *     the cluster does not start earlier
     * @param chance random generator for breaking ties
     * @param readers the readers in load order; a reader may depend on earlier ones
     */
    public RunningCluster(
            Owner owner,
            ReplicatedKv kv,
            TimeSource time,
            PdCluster cluster,
            PdLeadership leadership,
            CompletableFuture<Void> restored,
            RandomGenerator chance,
            List<RecordReader> readers,
            ClusterListener listener) {
        this.owner = owner;
        this.kv = new OwnedKv(kv.allowingRequestBytes(RecordLedger.TRANSACTION_BYTES_MAX), owner);
        this.time = time;
        this.cluster = cluster;
        this.leadership = leadership;
        this.ids = cluster.idPool();
        this.restored = restored;
        this.chance = chance;
        this.readers = List.copyOf(readers);
        this.listener = listener;
        this.reports = new ReportQueue(time::monotonicNanos, report -> published.isRoutine(report));
    }

    @Override
    public String name() {
        return "scheduling";
    }

    /** Thread: any; {@code done} is called on "regions". */
    @Override
    public void enter(Term term, Consumer<String> done) {
        owner.execute(
                () -> {
                    wanted = term;
                    var unused = restored.thenRun(() -> owner.execute(() -> begin(term, done)));
                });
    }

    /** Thread: any. */
    @Override
    public void leave() {
        owner.execute(
                () -> {
                    wanted = null;
                    end();
                });
    }

    /**
     * Adds regions loaded from region storage, unless newer ones are already cached.
     *
     * <p>Thread: any.
     */
    public void restore(List<Region> known) {
        known.forEach(ids::observe);
        owner.execute(
                () -> {
                    for (Region region : known) {
                        if (regions.newerThan(region) == null) {
                            regions.put(region).forEach(listener::outdated);
                        } else if (regions.get(region.id()) == null) {
                            listener.outdated(region);
                        }
                    }
                    published = regions.snapshot();
                });
    }

    /**
     * Applies regions synced from the leader. Does nothing if this member is leader.
     *
     * <p>Thread: any.
     *
     * @param then runs on "regions" if the regions were applied
     */
    public void follow(List<Region> leaders, Runnable then) {
        owner.execute(
                () -> {
                    if (wanted != null) {
                        return;
                    }
                    for (Region region : leaders) {
                        if (regions.newerThan(region) == null) {
                            Region before = regions.get(region.id());
                            Region known = regions.complete(region);
                            listener.followed(
                                    new RegionChange(known, before, regions.put(known), null));
                        }
                    }
                    published = regions.snapshot();
                    then.run();
                });
    }

    private void begin(Term term, Consumer<String> done) {
        if (wanted != term) {
            return;
        }
        end();
        regions.forgetReports();
        Cluster state = new Cluster(regions, ids, chance);
        state.now(nowMillis());
        state.unix(time.wallMillis());
        Scheduling begun = new Scheduling(state);
        listener.begun(begun);
        RecordLedger opened =
                new RecordLedger(
                        kv,
                        new KeyPath(cluster.clusterId()),
                        term,
                        readers,
                        begun,
                        changed -> records = changed);
        ledger = opened;
        opened.load(
                failure -> {
                    if (ledger != opened) {
                        return;
                    }
                    if (failure == null) {
                        scheduling = begun;
                        published = regions.snapshot();
                    }
                    done.accept(failure);
                });
    }

    private void end() {
        if (ledger != null) {
            ledger.close();
        }
        ledger = null;
        scheduling = null;
        records = Records.NONE;
        listener.ended();
    }

    /** Runs periodic work. Called on "regions" about every 10 ms. */
    public void tick() {
        if (ledger != null) {
            ledger.tick();
        }
        if (scheduling == null) {
            return;
        }
        long begin = time.monotonicNanos();
        scheduling.tick(nowMillis(), () -> time.monotonicNanos() - begin > CHECKING_NANOS);
        sendCommands();
        List<Region> forgotten = scheduling.recovery().takeForgotten();
        if (regions.takeBucketChanges() || !forgotten.isEmpty()) {
            published = regions.snapshot();
            forgotten.forEach(listener::outdated);
        }
    }

    private void sendCommands() {
        for (Command command : scheduling.takeCommands()) {
            scheduling.cluster().failures().contain("commands", () -> listener.command(command));
        }
    }

    private long nowMillis() {
        return time.monotonicNanos() / NANOS_PER_MILLI;
    }

    @Override
    public <T> CompletableFuture<T> ask(Function<Scheduling, T> question) {
        return whileRunning(
                answer -> {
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

    private <T> CompletableFuture<T> whileRunning(Consumer<CompletableFuture<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        owner.execute(
                () -> {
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
        return records;
    }

    @Override
    public RegionReads regions() {
        return published;
    }

    @Override
    public CompletableFuture<Boolean> forgetRegion(long id, boolean onDisk) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        owner.execute(
                () -> {
                    Region known = regions.remove(id);
                    published = regions.snapshot();
                    if (known != null && onDisk) {
                        listener.outdated(known);
                    }
                    answer.complete(known != null);
                });
        return answer;
    }

    @Override
    public CompletableFuture<Void> forgetRegions() {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        owner.execute(
                () -> {
                    regions.scan(KeySpan.ALL, 0).forEach(region -> regions.remove(region.id()));
                    published = regions.snapshot();
                    answer.complete(null);
                });
        return answer;
    }

    @Override
    public void report(Region region) {
        if (reports.add(region)) {
            owner.execute(this::takeReports);
        }
    }

    @Override
    public void whenRoom(Runnable next) {
        reports.whenRoom(next);
    }

    /** Returns the number of queued region heartbeats. Thread: any. */
    public int reportsWaiting() {
        return reports.waiting();
    }

    /** Returns the number of routine heartbeats dropped under overload. Thread: any. */
    public long reportsShed() {
        return reports.shed();
    }

    /** Processes one batch of heartbeats, so that queries can run between batches. */
    private void takeReports() {
        List<Region> some = reports.take();
        if (scheduling != null) {
            scheduling.cluster().failures().contain(HEARTBEAT, () -> handle(some));
        }
        reports.release();
        boolean more = reports.taken();
        long now = time.monotonicNanos();
        if (!more || now - publishedNanos >= PUBLISH_NANOS) {
            published = regions.snapshot();
            publishedNanos = now;
        }
        if (more) {
            owner.execute(this::takeReports);
        }
    }

    private void handle(List<Region> heartbeats) {
        long begin = time.monotonicNanos();
        for (Region region : heartbeats) {
            try {
                listener.reported(scheduling.regionHeartbeat(region));
            } catch (RuntimeException | StackOverflowError e) {
                scheduling.cluster().failures().report(HEARTBEAT, e);
            }
        }
        listener.handled(heartbeats, time.monotonicNanos() - begin);
        // Do not wait for the next tick: advance operators now and refill freed operator slots.
        scheduling.goOn(nowMillis());
        sendCommands();
    }
}
