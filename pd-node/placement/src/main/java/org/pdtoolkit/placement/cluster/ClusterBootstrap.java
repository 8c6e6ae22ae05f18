package org.pdtoolkit.placement.cluster;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.StepDownReason;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.election.LeaderService;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Tracks whether the cluster is bootstrapped: loads that state when this member becomes PD leader,
 * and handles the Bootstrap request. Also starts and stops the scheduling service, which needs a
 * bootstrapped cluster.
 *
 * <p>Use only on the "cluster" thread, except for the two getters, which are thread-safe.
 */
public final class ClusterBootstrap implements LeaderService {
    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final OwnerThreadKv kv;
    private final TimeSource time;
    private final KeyPath keys;
    private final EventSink events;
    private final LeaderService body;
    private final BiConsumer<LeaderTerm, StepDownReason> resign;

    private LeaderTerm term;

    /** Whether this term has found the cluster bootstrapped, and has started {@link #body}. */
    private boolean starting;

    /**
     * Completes when the pending bootstrap request can be answered, which is once the cluster has
     * started. Already complete if none is pending.
     */
    private CompletableFuture<Void> pendingBootstrap = CompletableFuture.completedFuture(null);

    /**
     * Whether the cluster is bootstrapped and this member is leader. Written only by the "cluster"
     * thread.
     */
    private volatile boolean running;

    private volatile long bootstrapTimeNanos;

    /**
     * @param body the service to run while the cluster is bootstrapped and this member is leader
     * @param resign callback that makes this member step down if {@code body} fails to start
     */
    public ClusterBootstrap(
            OwnerThreadKv kv,
            TimeSource time,
            KeyPath keys,
            EventSink events,
            LeaderService body,
            BiConsumer<LeaderTerm, StepDownReason> resign) {
        this.kv = kv;
        this.time = time;
        this.keys = keys;
        this.events = events;
        this.body = body;
        this.resign = resign;
    }

    @Override
    public String name() {
        return "cluster";
    }

    /** Returns whether the cluster is bootstrapped and this member is leader. */
    public boolean running() {
        return running;
    }

    /** Returns the bootstrap time in Unix nanoseconds, or 0 unless this leader has read it. */
    public long bootstrapTimeNanos() {
        return bootstrapTimeNanos;
    }

    @Override
    public void startTerm(LeaderTerm entered, Consumer<String> done) {
        term = entered;
        // A local read suffices: this member has applied all writes of earlier leaders.
        load(entered, Op.Range::asSerializable, done);
    }

    @Override
    public boolean isLoadingRegions() {
        return starting && body.isLoadingRegions();
    }

    @Override
    public void endTerm() {
        term = null;
        starting = false;
        running = false;
        bootstrapTimeNanos = 0;
        body.endTerm();
        pendingBootstrap.complete(null);
    }

    private void load(LeaderTerm mine, UnaryOperator<Op.Range> how, Consumer<String> done) {
        kv.txn(
                List.of(),
                List.of(
                        how.apply(Op.Range.of(keys.cluster())),
                        how.apply(Op.Range.of(keys.bootstrapTime()))),
                List.of(),
                (result, error) -> {
                    if (term != mine) {
                        return;
                    }
                    if (error != null) {
                        done.accept(error.getMessage());
                    } else if (pair(result, 0) == null) {
                        done.accept(null);
                    } else {
                        KeyValue at = pair(result, 1);
                        boolean readable = at != null && at.value().size() == Long.BYTES;
                        run(mine, readable ? at.value().toLong() : 0, done);
                    }
                });
    }

    private static KeyValue pair(OpResult.Txn result, int index) {
        return ((OpResult.Range) result.responses().get(index)).first();
    }

    private void run(LeaderTerm mine, long sinceNanos, Consumer<String> done) {
        starting = true;
        bootstrapTimeNanos = sinceNanos;
        body.startTerm(
                mine,
                failure -> {
                    if (term != mine) {
                        return;
                    }
                    if (failure == null) {
                        running = true;
                    }
                    done.accept(failure);
                });
    }

    /**
     * Persists the cluster metadata with the first store and region, and starts the cluster; see
     * {@link org.pdtoolkit.placement.PdCluster#bootstrap}.
     */
    public CompletableFuture<Void> bootstrap(
            Bytes cluster, long storeId, Bytes store, long regionId, Bytes region) {
        if (term == null) {
            return failed(PlacementError.NOT_LEADER, "not leader");
        }
        if (running) {
            return failed(PlacementError.ALREADY_BOOTSTRAPPED, "cluster is already bootstrapped");
        }
        LeaderTerm mine = term;
        long nowNanos = time.wallMillis() * NANOS_PER_MILLI;
        CompletableFuture<Void> answer = new CompletableFuture<>();
        kv.txn(
                mine,
                List.of(Compare.absent(keys.cluster())),
                List.of(
                        Op.Put.of(keys.cluster(), cluster),
                        Op.Put.of(keys.bootstrapTime(), Bytes.ofLong(nowNanos)),
                        Op.Put.of(keys.store(storeId), store),
                        Op.Put.of(keys.region(regionId), region)),
                List.of(),
                (result, error) -> {
                    if (error != null) {
                        bootstrapUnknown(mine, error, answer);
                    } else if (!result.succeeded()) {
                        answer.completeExceptionally(
                                new PlacementException(
                                        PlacementError.TXN_CONFLICT,
                                        "bootstrap conflict: the leader changed or the"
                                                + " cluster is already bootstrapped"));
                    } else {
                        events.accept(new PlacementEvent.ClusterBootstrapped(storeId, regionId));
                        onBootstrapped(mine, nowNanos, answer);
                    }
                });
        return answer;
    }

    /**
     * Starts the cluster and then completes the request. If this member steps down first, the
     * request still succeeds, and the next leader starts the cluster.
     */
    private void onBootstrapped(LeaderTerm mine, long atNanos, CompletableFuture<Void> answer) {
        if (term != mine) {
            answer.complete(null);
            return;
        }
        pendingBootstrap = answer;
        run(
                mine,
                atNanos,
                failure -> {
                    answer.complete(null);
                    if (failure != null) {
                        resign.accept(mine, StepDownReason.PROMOTION_FAILED);
                    }
                });
    }

    /**
     * Fails a bootstrap request whose transaction has an unknown outcome, and reloads the bootstrap
     * state in case the transaction was applied.
     */
    private void bootstrapUnknown(
            LeaderTerm mine, KvException error, CompletableFuture<Void> answer) {
        PlacementException failure =
                new PlacementException(
                        PlacementError.STORE,
                        "failed to bootstrap the cluster: " + error.getMessage(),
                        error);
        if (term != mine) {
            answer.completeExceptionally(failure);
            return;
        }
        answer.completeExceptionally(failure);
        load(mine, UnaryOperator.identity(), ignored -> {});
    }

    private static CompletableFuture<Void> failed(PlacementError error, String message) {
        return CompletableFuture.failedFuture(new PlacementException(error, message));
    }
}
