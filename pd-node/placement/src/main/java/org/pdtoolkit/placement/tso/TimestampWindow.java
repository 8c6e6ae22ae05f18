package org.pdtoolkit.placement.tso;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PdRestore;
import org.pdtoolkit.placement.PdRestore.ResetResult;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.StepDownReason;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.election.LeaderService;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.election.Leadership;
import org.pdtoolkit.placement.election.OwnerThreadKv;

/**
 * Keeps the persisted upper bound of timestamps (the end of the window) ahead of the allocated
 * timestamps.
 *
 * <p>The bound is stored in Unix nanoseconds. A new leader starts at or after the stored bound and
 * persists a later one before allocating. Its clock does not start there, because that lead would
 * add up over changes of leader: the physical part waits until the clock has reached it. The
 * physical part stays more than {@link #GUARD_MILLIS} below the bound, so every timestamp of a
 * leader is smaller than those of the next. The window is extended when less than half is left, one
 * write at a time, conditional on the leader key and the stored value. Allocation waits only if a
 * write takes longer than half a window.
 *
 * <p>Use only on the "cluster" thread; the {@linkplain #oracle oracle} is thread-safe.
 */
public final class TimestampWindow implements LeaderService {
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /**
     * Safety gap between allocated timestamps and the persisted upper bound, like PD's
     * updateTimestampGuard.
     */
    private static final long GUARD_MILLIS = 1;

    private static final long RETRY_NANOS = 50 * NANOS_PER_MILLI;
    private static final int FAILURES_MAX = 3;

    /** The least room for a new leader's timestamps. It holds 13 million of them. */
    private static final long FIRST_ROOM_NANOS = 50 * NANOS_PER_MILLI;

    private final OwnerThreadKv kv;
    private final TimeSource time;
    private final ClusterTime clusterTime;
    private final EventSink events;
    private final BiConsumer<LeaderTerm, StepDownReason> resign;
    private final Bytes timestampKey;
    private final LongUnaryOperator floor;
    private final Suffix suffix;
    private final long saveIntervalNanos;
    private final long updateIntervalNanos;

    /**
     * The current leadership, or null if this member is not leader. The oracle and the clock stay
     * null until the leader has persisted its first upper bound.
     */
    private LeaderTerm term;

    private TimestampOracle oracle;
    private SlewedClock clock;

    /**
     * The persisted upper bound of timestamps. Invariant: the oracle's limit is at most this value
     * minus {@link #GUARD_MILLIS}.
     */
    private long endNanos;

    /** Mod revision of the key that stores the upper bound; 0 if the key does not exist. */
    private long revision;

    private boolean saving;

    /** The distance from the physical part to the upper bound when that was persisted. */
    private long roomNanos;

    /** The start whose upper bound was last offered to a campaign, or null. */
    private Start planned;

    /** Timestamp reset requests that wait for a higher upper bound to be persisted. */
    private final Deque<ResetRequest> pendingResets = new ArrayDeque<>();

    /**
     * Synchronization requests from other allocators that wait for a higher upper bound to be
     * persisted.
     */
    private final Deque<SyncRequest> pendingSyncs = new ArrayDeque<>();

    private int failures;
    private long nextSaveNanos;
    private long nextUpdateNanos;

    private record ResetRequest(
            long timestamp, long aheadMillis, CompletableFuture<ResetResult> answer) {}

    private record SyncRequest(long timestamp, CompletableFuture<Long> answer) {}

    /** Where a new leader's timestamps and its clock begin, and its first upper bound. */
    private record Start(long firstNanos, long clockNanos, long endNanos) {}

    /**
     * @param floor maps the persisted upper bound, or 0, to the time that a new leader starts above
     * @param suffix the low bits of the timestamps
     * @param resign callback that steps down if a new upper bound can no longer be persisted
     */
    public TimestampWindow(
            OwnerThreadKv kv,
            TimeSource time,
            ClusterTime clusterTime,
            Bytes timestampKey,
            LongUnaryOperator floor,
            Suffix suffix,
            PlacementConfig config,
            EventSink events,
            BiConsumer<LeaderTerm, StepDownReason> resign) {
        this.kv = kv;
        this.time = time;
        this.clusterTime = clusterTime;
        this.timestampKey = timestampKey;
        this.floor = floor;
        this.suffix = suffix;
        this.events = events;
        this.resign = resign;
        this.saveIntervalNanos = config.tsoSaveIntervalMillis() * NANOS_PER_MILLI;
        this.updateIntervalNanos = config.tsoUpdateIntervalMillis() * NANOS_PER_MILLI;
    }

    @Override
    public String name() {
        return "timestamps";
    }

    /**
     * Returns the current leader's oracle, or null until this leader has persisted its first upper
     * bound.
     */
    public TimestampOracle oracle() {
        return oracle;
    }

    @Override
    public Bytes firstKey() {
        return timestampKey;
    }

    @Override
    public Bytes firstValue(KeyValue saved) {
        planned =
                validationError(saved) == null ? start(floor.applyAsLong(savedNanos(saved))) : null;
        return planned == null ? null : Bytes.ofLong(planned.endNanos());
    }

    @Override
    public void startTerm(LeaderTerm entered, Consumer<String> done) {
        term = entered;
        Bytes written = entered.written(timestampKey);
        if (written != null && planned != null && written.toLong() == planned.endNanos()) {
            begin(planned, entered.revision());
            done.accept(null);
            return;
        }
        kv.readLocal(
                timestampKey,
                (read, error) -> {
                    if (term != entered) {
                        return;
                    }
                    if (error != null) {
                        done.accept(error.getMessage());
                    } else {
                        initialise(read.first(), done);
                    }
                });
    }

    private void initialise(KeyValue saved, Consumer<String> done) {
        String refusal = validationError(saved);
        if (refusal != null) {
            done.accept(refusal);
            return;
        }
        Start start = start(floor.applyAsLong(savedNanos(saved)));
        LeaderTerm mine = term;
        save(
                saved == null ? 0 : saved.modRevision(),
                start.endNanos(),
                (result, error) -> {
                    if (term != mine) {
                        return;
                    }
                    if (error != null) {
                        done.accept(error.getMessage());
                    } else if (!result.succeeded()) {
                        done.accept(
                                "failed to persist the TSO upper bound: the leader key"
                                        + " or the stored bound changed");
                    } else {
                        begin(start, result.revision());
                        done.accept(null);
                    }
                });
    }

    private static long savedNanos(KeyValue saved) {
        return saved == null ? 0 : saved.value().toLong();
    }

    /** Returns the error message if the stored timestamp is invalid, otherwise {@code null}. */
    private static String validationError(KeyValue saved) {
        if (saved != null && saved.value().size() != Long.BYTES) {
            return "the persisted TSO upper bound is invalid: expected 8 bytes, got "
                    + saved.value();
        }
        long nanos = savedNanos(saved);
        return nanos < 0 || nanos > SlewedClock.WALL_MILLIS_MAX * NANOS_PER_MILLI
                ? "the persisted TSO upper bound is out of range: " + Long.toUnsignedString(nanos)
                : null;
    }

    /**
     * Returns a new leader's start. Its TSO clock starts at the wall clock, unless that is behind
     * the previous leader's clock or far ahead of the {@link ClusterTime} estimate.
     */
    private Start start(long savedNanos) {
        long wall = SlewedClock.wallNanos(time.wallMillis());
        long now = trustedNanos(time.monotonicNanos(), wall);
        if (now < wall) {
            events.accept(new PlacementEvent.ClockAhead((wall - now) / NANOS_PER_MILLI));
        } else if (savedNanos - wall > saveIntervalNanos + SlewedClock.TRUSTED_AHEAD_NANOS) {
            // Report only a large lag: after a fast failover the wall clock is normally up to one
            // save interval behind the persisted upper bound.
            events.accept(new PlacementEvent.ClockBehind((savedNanos - wall) / NANOS_PER_MILLI));
        }
        long first = Math.max(now, savedNanos + GUARD_MILLIS * NANOS_PER_MILLI);
        long clockNanos = Math.max(now, savedNanos - saveIntervalNanos);
        long room = Math.min(saveIntervalNanos, FIRST_ROOM_NANOS);
        return new Start(first, clockNanos, Math.max(clockNanos + saveIntervalNanos, first + room));
    }

    /** Returns the wall clock, or the {@link ClusterTime} estimate if the former is far ahead. */
    private long trustedNanos(long monotonic, long wall) {
        long estimate = clusterTime.known() ? clusterTime.estimateNanos(monotonic) : wall;
        return wall - estimate > SlewedClock.TRUSTED_AHEAD_NANOS ? estimate : wall;
    }

    private void begin(Start start, long newRevision) {
        long newEndNanos = start.endNanos();
        long monotonic = time.monotonicNanos();
        // The start was chosen before the upper bound was written, which may have taken seconds.
        long now = trustedNanos(monotonic, SlewedClock.wallNanos(time.wallMillis()));
        clock = clock(Math.max(start.clockNanos(), now), monotonic);
        roomNanos = newEndNanos - start.firstNanos();
        oracle =
                new TimestampOracle(
                        ceilMillis(start.firstNanos()), limitMillis(newEndNanos), suffix);
        endNanos = newEndNanos;
        revision = newRevision;
        saving = false;
        failures = 0;
        nextSaveNanos = monotonic;
        nextUpdateNanos = monotonic + updateIntervalNanos;
        events.accept(new PlacementEvent.WindowSaved(newEndNanos / NANOS_PER_MILLI));
    }

    private SlewedClock clock(long startNanos, long monotonic) {
        return new SlewedClock(
                startNanos,
                monotonic,
                time.wallMillis(),
                (jump, offset) -> events.accept(new PlacementEvent.ClockJump(jump, offset)));
    }

    /**
     * Gives back the unused part of the window, so that the successor's physical part neither jumps
     * nor stands still. The oracle is limited first, which makes every outcome of the write safe.
     */
    @Override
    public List<Op> prepareHandover() {
        if (oracle == null || saving) {
            return List.of();
        }
        saving = true; // Stays set, so that nothing extends the window before the term ends.
        long limit = oracle.shrink(oracle.nextMillis() + FIRST_ROOM_NANOS / NANOS_PER_MILLI);
        endNanos = Math.min(endNanos, (limit + GUARD_MILLIS) * NANOS_PER_MILLI);
        return List.of(
                Op.Txn.when(
                        List.of(Compare.modRevision(timestampKey, revision)),
                        List.of(Op.Put.of(timestampKey, Bytes.ofLong(endNanos)))));
    }

    @Override
    public void endTerm() {
        term = null;
        oracle = null;
        clock = null;
        while (!pendingResets.isEmpty()) {
            pendingResets.remove().answer().completeExceptionally(notLeading());
        }
        while (!pendingSyncs.isEmpty()) {
            pendingSyncs.remove().answer().completeExceptionally(notLeading());
        }
    }

    private static PlacementException notLeading() {
        return new PlacementException(PlacementError.NOT_LEADER, "not leader");
    }

    /**
     * Makes all future timestamps larger than {@code timestamp}, unless it is too far ahead; see
     * {@link PdRestore#resetTimestamp}.
     */
    public CompletableFuture<ResetResult> reset(long timestamp, long aheadMillis) {
        if (oracle == null) {
            return CompletableFuture.failedFuture(notLeading());
        }
        ResetRequest request = new ResetRequest(timestamp, aheadMillis, new CompletableFuture<>());
        pendingResets.add(request);
        return request.answer();
    }

    /**
     * Makes all future timestamps larger than {@code timestamp}. Completes immediately if it is
     * below the persisted upper bound. Otherwise some member's clock is off by more than a save
     * interval, so a higher bound is persisted and the TSO clock jumps to {@code timestamp}.
     *
     * @return an upper bound of the timestamps allocated until then
     */
    public CompletableFuture<Long> advancePast(long timestamp) {
        if (oracle == null) {
            return CompletableFuture.failedFuture(notLeading());
        }
        if (Timestamps.physicalMillis(timestamp) > SlewedClock.WALL_MILLIS_MAX) {
            return CompletableFuture.failedFuture(
                    new PlacementException(
                            PlacementError.TSO_NOT_AGREED,
                            "timestamp is beyond the supported time range: " + timestamp));
        }
        if (Timestamps.physicalMillis(timestamp) < oracle.limitMillis()) {
            return CompletableFuture.completedFuture(oracle.advancePast(timestamp));
        }
        SyncRequest request = new SyncRequest(timestamp, new CompletableFuture<>());
        pendingSyncs.add(request);
        extendBeyond();
        return request.answer();
    }

    /**
     * Persists an upper bound above the largest timestamp of the waiting synchronization requests.
     */
    private void extendBeyond() {
        if (saving || pendingSyncs.isEmpty()) {
            return;
        }
        long largest = pendingSyncs.stream().mapToLong(SyncRequest::timestamp).max().orElseThrow();
        long nanos = Timestamps.physicalMillis(largest) * NANOS_PER_MILLI;
        // Extend the upper bound by only half a save interval beyond the timestamp, because the
        // next leader of this allocator has to start its timestamps at that bound.
        extend(
                Math.max(endNanos + NANOS_PER_MILLI, nanos + saveIntervalNanos / 2),
                failure -> {
                    if (failure == null) {
                        advanceClockTo(nanos);
                    }
                    completeSyncRequests();
                });
    }

    private void advanceClockTo(long nanos) {
        clock = clock(Math.max(nanos, clock.positionNanos()), time.monotonicNanos());
    }

    private void completeSyncRequests() {
        for (int i = pendingSyncs.size(); i > 0 && oracle != null; i--) {
            SyncRequest request = pendingSyncs.remove();
            if (Timestamps.physicalMillis(request.timestamp()) < oracle.limitMillis()) {
                request.answer().complete(oracle.advancePast(request.timestamp()));
            } else {
                pendingSyncs.add(request);
            }
        }
    }

    /** Advances the physical part to the clock without waiting for the next update. */
    public void moveToNow() {
        long nowNanos = clock.advance(time.monotonicNanos(), time.wallMillis());
        oracle.moveTo(nowNanos / NANOS_PER_MILLI);
    }

    private void reset(ResetRequest request) {
        long millis = Timestamps.physicalMillis(request.timestamp());
        if (millis > SlewedClock.WALL_MILLIS_MAX || oracle.hasReached(request.timestamp())) {
            // As in PD, a timestamp beyond the supported time range counts as too small.
            request.answer().complete(ResetResult.BEHIND);
        } else if (millis - oracle.nextMillis() >= request.aheadMillis()) {
            request.answer().complete(ResetResult.TOO_FAR);
        } else {
            long nanos = millis * NANOS_PER_MILLI;
            extend(
                    Math.max(endNanos + NANOS_PER_MILLI, nanos + saveIntervalNanos),
                    failure -> {
                        if (failure == null) {
                            advanceClockTo(nanos);
                            oracle.advancePast(request.timestamp());
                            request.answer().complete(ResetResult.DONE);
                        } else {
                            request.answer().completeExceptionally(failure);
                        }
                    });
        }
    }

    /**
     * Advances the physical part, and persists a new upper bound when due. Called about every 10
     * ms.
     */
    public void tick() {
        if (oracle == null) {
            return;
        }
        long monotonic = time.monotonicNanos();
        long nowNanos = clock.advance(monotonic, time.wallMillis());
        if (monotonic >= nextUpdateNanos) {
            nextUpdateNanos = monotonic + updateIntervalNanos;
            long nowMillis = nowNanos / NANOS_PER_MILLI;
            if (nowMillis - oracle.nextMillis() > GUARD_MILLIS) {
                oracle.moveTo(nowMillis);
            }
        }
        if (!saving && !pendingResets.isEmpty()) {
            reset(pendingResets.remove());
        } else if (!saving && !pendingSyncs.isEmpty() && monotonic >= nextSaveNanos) {
            extendBeyond();
        } else if (!saving && monotonic >= nextSaveNanos) {
            extendIfNeeded(nowNanos);
        }
    }

    private void extendIfNeeded(long nowNanos) {
        // Under load the physical part runs ahead of the clock. Compute the new upper bound from
        // the clock anyway, so that timestamps are never more than one save interval ahead of the
        // clock.

        long newEndNanos = nowNanos + saveIntervalNanos;
        boolean needed =
                endNanos - nowNanos < saveIntervalNanos / 2
                        || room() < Math.min(roomNanos, saveIntervalNanos) / 2;
        boolean worthIt = newEndNanos - endNanos >= updateIntervalNanos;
        if (needed && worthIt) {
            extend(newEndNanos, failure -> {});
        }
    }

    private long room() {
        return endNanos - oracle.nextMillis() * NANOS_PER_MILLI;
    }

    /**
     * Persists a new upper bound.
     *
     * @param then receives null if the stored bound has reached {@code newEndNanos}, otherwise the
     *     failure
     */
    private void extend(long newEndNanos, Consumer<PlacementException> then) {
        saving = true;
        LeaderTerm mine = term;
        save(
                revision,
                newEndNanos,
                (result, error) -> {
                    if (term != mine) {
                        then.accept(notLeading());
                        return;
                    }
                    saving = false;
                    if (error != null) {
                        saveFailed(error);
                    } else if (result.succeeded()) {
                        saved(newEndNanos, result.revision());
                    } else {
                        resolveConflict(result);
                    }
                    then.accept(
                            endNanos >= newEndNanos
                                    ? null
                                    : new PlacementException(
                                            PlacementError.STORE,
                                            "failed to persist a new upper bound for"
                                                    + " TSO timestamps"));
                });
    }

    private void save(
            long expectedRevision, long newEndNanos, BiConsumer<OpResult.Txn, KvException> then) {
        kv.txn(
                term,
                List.of(Compare.modRevision(timestampKey, expectedRevision)),
                List.of(Op.Put.of(timestampKey, Bytes.ofLong(newEndNanos))),
                List.of(Op.Range.of(term.leaderKey()), Op.Range.of(timestampKey)),
                then);
    }

    private void saved(long newEndNanos, long newRevision) {
        endNanos = newEndNanos;
        roomNanos = room();
        revision = newRevision;
        failures = 0;
        oracle.extend(limitMillis(newEndNanos));
        events.accept(new PlacementEvent.WindowSaved(newEndNanos / NANOS_PER_MILLI));
    }

    private void saveFailed(KvException error) {
        failures++;
        nextSaveNanos = time.monotonicNanos() + RETRY_NANOS;
        events.accept(new PlacementEvent.WindowNotSaved(error.getMessage()));
        if (failures >= FAILURES_MAX && clock.positionNanos() >= endNanos) {
            resign.accept(term, StepDownReason.WINDOW_LOST);
        }
    }

    /**
     * Handles a failed compare when persisting the upper bound. If this member still holds the
     * leader key, a higher stored bound must come from its own earlier write whose response was
     * lost, and is adopted. Otherwise the leader resigns.
     */
    private void resolveConflict(OpResult.Txn result) {
        KeyValue stored = ((OpResult.Range) result.responses().get(1)).first();
        boolean ours =
                Leadership.holds(term, result.responses().get(0))
                        && stored != null
                        && stored.value().size() == Long.BYTES
                        && stored.value().toLong() > endNanos;
        if (ours) {
            saved(stored.value().toLong(), stored.modRevision());
        } else {
            resign.accept(term, StepDownReason.LEADER_KEY_LOST);
        }
    }

    private static long limitMillis(long endNanos) {
        return endNanos / NANOS_PER_MILLI - GUARD_MILLIS;
    }

    private static long ceilMillis(long nanos) {
        return (nanos + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
    }
}
