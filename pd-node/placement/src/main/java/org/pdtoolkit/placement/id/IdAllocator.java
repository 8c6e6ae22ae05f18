package org.pdtoolkit.placement.id;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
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
import org.pdtoolkit.placement.RecoveryPlan;
import org.pdtoolkit.placement.StepDownReason;
import org.pdtoolkit.placement.election.LeaderService;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.election.Leadership;
import org.pdtoolkit.placement.election.OwnerThreadKv;

/**
 * Allocates ids from a range (the window) that is first reserved in the KV store.
 *
 * <p>The stored value is the last reserved id. A new leader reserves a new window before serving,
 * so the ids of two leaders never overlap; this skips up to one window of ids. One leader's windows
 * are contiguous, so a batch may span them. When {@link IdPool} observes an id beyond the window,
 * the window is moved past that id immediately, so that the next leader starts above it too.
 *
 * <p>A data directory that was put back from an older copy looks like one that was not in use since
 * that copy. After a long time without a leader, the next leader therefore skips the ids that the
 * cluster could have used in that time.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public final class IdAllocator implements LeaderService {
    /** Ids reserved at a time. */
    static final long WINDOW = 1_000;

    /** Maximum number of requests that may wait for more ids to be reserved. */
    static final int WAITING_MAX = 10_000;

    /** The longest time without a leader after which no ids are skipped. */
    static final long RESTART_MILLIS_MAX = 30_000;

    private static final int TRIES_MAX = 3;

    private final OwnerThreadKv kv;
    private final Bytes key;
    private final IdPool pool;
    private final EventSink events;
    private final BiConsumer<LeaderTerm, StepDownReason> resign;
    private final Deque<Request> waiting = new ArrayDeque<>();

    private final LongSupplier downtimeMillis;

    private LeaderTerm term;

    /**
     * Whether to suppress the warning that an id in use lies above the reserved range. True if such
     * ids are expected, or once the current leader has logged the warning.
     */
    private boolean overtakingKnown;

    /** Mod revision of the key that stores the last reserved id; 0 if the key does not exist. */
    private long revision;

    private boolean reserving;

    /**
     * A pending allocation.
     *
     * @param count number of ids; 0 allocates none and only waits until the reserved range covers
     *     all ids in use
     */
    private record Request(long count, CompletableFuture<Long> answer) {}

    /**
     * @param downtimeMillis supplies the time since a leader last served, during a campaign
     * @param resign callback that steps down when a conditional write finds that the leader has
     *     changed
     */
    public IdAllocator(
            OwnerThreadKv kv,
            Bytes key,
            IdPool pool,
            LongSupplier downtimeMillis,
            EventSink events,
            BiConsumer<LeaderTerm, StepDownReason> resign) {
        this.pool = pool;
        this.downtimeMillis = downtimeMillis;
        this.kv = kv;
        this.key = key;
        this.events = events;
        this.resign = resign;
    }

    @Override
    public String name() {
        return "ids";
    }

    @Override
    public Bytes firstKey() {
        return key;
    }

    @Override
    public Bytes firstValue(KeyValue stored) {
        if (stored != null && stored.value().size() != Long.BYTES) {
            return null;
        }
        long before = stored == null ? 0 : stored.value().toLong();
        long downtime = downtimeMillis.getAsLong();
        long skipped = downtime > RESTART_MILLIS_MAX ? downtime * RecoveryPlan.VALUES_PER_MILLI : 0;
        long end = before + skipped + WINDOW;
        return Long.compareUnsigned(end, before) > 0 ? Bytes.ofLong(end) : null;
    }

    @Override
    public void startTerm(LeaderTerm entered, Consumer<String> done) {
        term = entered;
        Bytes written = entered.written(key);
        if (written != null) {
            open(written.toLong() - WINDOW);
            onReserved(written.toLong(), entered.revision());
            done.accept(null);
            return;
        }
        kv.readLocal(
                key,
                (read, error) -> {
                    if (term != entered) {
                        return;
                    }
                    if (error != null) {
                        done.accept(error.getMessage());
                        return;
                    }
                    KeyValue stored = read.first();
                    if (stored != null && stored.value().size() != Long.BYTES) {
                        done.accept(
                                "the last reserved id in the KV store is invalid:"
                                        + " expected 8 bytes, got "
                                        + stored.value());
                        return;
                    }
                    open(stored == null ? 0 : stored.value().toLong());
                    revision = stored == null ? 0 : stored.modRevision();
                    reserveFirst(entered, done);
                });
    }

    private void open(long lastOfEarlierTerms) {
        pool.open(lastOfEarlierTerms);
        pool.observe(lastOfEarlierTerms);
        overtakingKnown = false;
    }

    /**
     * Extends the reserved range past any id seen in use, and reserves ids in advance for callers
     * that cannot wait for a write.
     */
    public void tick() {
        if (!reserving && pool.needsHeadroom()) {
            reserveFor(WINDOW / 2);
        }
    }

    private void reserveFirst(LeaderTerm entered, Consumer<String> done) {
        reserving = true;
        write(
                WINDOW,
                TRIES_MAX,
                failure -> {
                    if (term == entered) {
                        reserving = false;
                        done.accept(failure == null ? null : failure.getMessage());
                    }
                });
    }

    @Override
    public void endTerm() {
        term = null;
        pool.close();
        reserving = false;
        failAll(
                new PlacementException(
                        PlacementError.NOT_LEADER_ANYMORE,
                        "this member stepped down as leader during the request"));
    }

    /**
     * Allocates {@code count} consecutive ids.
     *
     * @param count the number of ids; 0 is treated as 1
     * @return the last id, never 0. Fails with NOT_LEADER, NOT_LEADER_ANYMORE, ID_EXHAUSTED,
     *     TXN_CONFLICT or STORE
     */
    public CompletableFuture<Long> allocate(int count) {
        if (term == null || count < 0 || waiting.size() >= WAITING_MAX) {
            return CompletableFuture.failedFuture(rejection(count));
        }
        Request request = new Request(Math.max(1, count), new CompletableFuture<>());
        waiting.add(request);
        serve();
        return request.answer();
    }

    /** Marks all ids up to {@code last} as used, durably. Fails like {@link #allocate}. */
    public CompletableFuture<Void> advancePast(long last) {
        if (term == null || last < 0 || waiting.size() >= WAITING_MAX) {
            return CompletableFuture.failedFuture(rejection(last < 0 ? -1 : 0));
        }
        pool.observe(last);
        overtakingKnown = true;
        Request request = new Request(0, new CompletableFuture<>());
        waiting.add(request);
        serve();
        return request.answer().thenApply(done -> null);
    }

    private PlacementException rejection(int count) {
        if (term == null) {
            return new PlacementException(PlacementError.NOT_LEADER, "not leader");
        }
        return count < 0
                ? new PlacementException(
                        PlacementError.ID_EXHAUSTED,
                        "the requested id or number of ids is out of range: " + count)
                : new PlacementException(
                        PlacementError.STORE, "too many id requests are queued; retry later");
    }

    private void serve() {
        while (!waiting.isEmpty()) {
            Request next = waiting.getFirst();
            OptionalLong last = pool.take(next.count());
            if (last.isEmpty()) {
                if (!reserving) {
                    reserveFor(next.count());
                }
                return;
            }
            waiting.removeFirst();
            next.answer().complete(last.getAsLong());
        }
    }

    /** Reserves enough ids, in multiples of {@link #WINDOW}, to allocate {@code count} more. */
    private void reserveFor(long count) {
        if (pool.windowExceeded() && !overtakingKnown) {
            overtakingKnown = true;
            events.accept(new PlacementEvent.UnreservedIdSeen(pool.highest(), pool.reserved()));
        }
        long shortfall = pool.shortfall(count);
        if (shortfall != 0) {
            reserve(Long.divideUnsigned(shortfall + WINDOW - 1, WINDOW) * WINDOW);
        }
    }

    private void reserve(long count) {
        reserving = true;
        LeaderTerm mine = term;
        write(
                count,
                TRIES_MAX,
                failure -> {
                    if (term != mine) {
                        return;
                    }
                    reserving = false;
                    if (failure == null) {
                        serve();
                    } else {
                        failAll(failure);
                    }
                });
    }

    /** Reserves {@code count} more ids, retrying if the outcome is unknown. */
    private void write(long count, int tries, Consumer<PlacementException> done) {
        long reserved = pool.reserved();
        long newReserved = reserved + count;
        if (Long.compareUnsigned(newReserved, reserved) <= 0) {
            done.accept(new PlacementException(PlacementError.ID_EXHAUSTED, "id exhausted"));
            return;
        }
        LeaderTerm mine = term;
        kv.txn(
                mine,
                List.of(Compare.modRevision(key, revision)),
                List.of(Op.Put.of(key, Bytes.ofLong(newReserved))),
                List.of(Op.Range.of(mine.leaderKey()), Op.Range.of(key)),
                (result, error) -> {
                    if (term != mine) {
                        return;
                    }
                    if (error != null) {
                        retry(count, tries, error, done);
                    } else if (result.succeeded()) {
                        onReserved(newReserved, result.revision());
                        done.accept(null);
                    } else {
                        resolveConflict(mine, result, done);
                    }
                });
    }

    private void retry(
            long count, int tries, KvException error, Consumer<PlacementException> done) {
        if (tries > 1) {
            events.accept(new PlacementEvent.StoreRetry("reserving ids", error.getMessage()));
            write(count, tries - 1, done);
        } else {
            done.accept(
                    new PlacementException(
                            PlacementError.STORE,
                            "failed to reserve ids: " + error.getMessage(),
                            error));
        }
    }

    /**
     * Handles a failed compare in the transaction that reserves ids. If this member still holds the
     * leader key, a larger stored id must come from its own earlier write, and is adopted.
     * Otherwise the leader resigns.
     */
    private void resolveConflict(
            LeaderTerm mine, OpResult.Txn result, Consumer<PlacementException> done) {
        KeyValue stored = ((OpResult.Range) result.responses().get(1)).first();
        boolean ours =
                Leadership.holds(mine, result.responses().get(0))
                        && stored != null
                        && stored.value().size() == Long.BYTES
                        && Long.compareUnsigned(stored.value().toLong(), pool.reserved()) > 0;
        if (ours) {
            onReserved(stored.value().toLong(), stored.modRevision());
            done.accept(null);
        } else {
            done.accept(
                    new PlacementException(
                            PlacementError.TXN_CONFLICT,
                            "failed to reserve ids: the PD leader changed, or another"
                                    + " writer changed the last reserved id"));
            resign.accept(mine, StepDownReason.LEADER_KEY_LOST);
        }
    }

    private void onReserved(long newReserved, long newRevision) {
        pool.extend(newReserved);
        revision = newRevision;
        events.accept(new PlacementEvent.IdsReserved(newReserved));
    }

    private void failAll(PlacementException failure) {
        // Clear the queue first: a failure callback may allocate again immediately.
        List<Request> failed = List.copyOf(waiting);
        waiting.clear();
        failed.forEach(request -> request.answer().completeExceptionally(failure));
    }
}
