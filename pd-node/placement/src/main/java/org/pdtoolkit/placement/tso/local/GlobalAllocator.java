package org.pdtoolkit.placement.tso.local;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PdDatacentres.Registration;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.election.LeaderService;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.tso.TimestampWindow;
import org.pdtoolkit.placement.tso.Timestamps;

/**
 * The Global TSO allocator on the PD leader. Without Local TSO allocators, {@link #standalone} is
 * true and global timestamps come directly from the oracle.
 *
 * <p>Otherwise the leader takes a range of timestamps from the oracle and asks every local
 * allocator to advance past its end. Each responds with its previous maximum. If none had reached
 * the range, the range is larger than all earlier local timestamps and smaller than all later ones.
 * If one had, the leader retries with a later range. Global timestamps therefore need no suffix,
 * and work with clients that do not support suffixes.
 *
 * <p>The leader contacts the members that hold allocator keys. A member first acquires the key,
 * then registers with the PD leader, and only then serves. So the leader finds every allocator by
 * reading the keys once when it is elected and once per registration. An allocator whose key is
 * gone has stopped, and all its timestamps lie below its persisted upper bound. The oracle advances
 * past that bound, and the leader no longer waits for the datacentre.
 *
 * <p>Use only on the "cluster" thread, except {@link #standalone}, which is thread-safe.
 */
public final class GlobalAllocator implements LeaderService {
    private static final long NANOS_PER_MILLI = 1_000_000L;
    private static final long RETRY_NANOS = 50 * NANOS_PER_MILLI;

    /** Request timeout, about the same as the clients' timeout. */
    private static final long WAIT_NANOS_MAX = 3_000 * NANOS_PER_MILLI;

    /**
     * Initial margin for retrying a global allocation after a local allocator was found to be
     * ahead: the retry starts a round trip and this margin above that allocator's timestamp. The
     * margin doubles with each retry.
     */
    private static final long HEADROOM_MILLIS = 1;

    private static final int HEADROOM_DOUBLINGS_MAX = 9;

    /** The timeout of a call to an allocator. A longer round trip is a pause of this process. */
    private static final long ROUND_TRIP_MILLIS_MAX = 1_000;

    /**
     * Asks a member, possibly this one, to advance its Local TSO allocators past a timestamp.
     * Completes on the "cluster" thread.
     */
    public interface SyncClient {
        CompletableFuture<PdDatacentres.SyncResult> syncMaxTimestamp(long memberId, long timestamp);
    }

    private final OwnerThreadKv kv;
    private final TimeSource time;
    private final KeyPath keys;
    private final TimestampWindow window;
    private final Datacentres.Reader reader;
    private final SyncClient syncClient;
    private final EventSink events;

    private LeaderTerm term;

    /**
     * The id of the member that runs each datacentre's Local TSO allocator, by datacentre name.
     * Global timestamps are synchronized with these members.
     */
    private final SortedMap<String, Long> syncTargets = new TreeMap<>();

    /**
     * Timestamp suffixes that this leader has assigned, by datacentre, including those whose write
     * may still be applied.
     */
    private final Map<String, Integer> assignedSuffixes = new HashMap<>();

    /**
     * Revision of the newest datacentre state that was applied. Reads of older revisions may
     * complete later and are ignored.
     */
    private long appliedRevision;

    private final Deque<Request> waiting = new ArrayDeque<>();

    /**
     * The global timestamp requests that are currently being synchronized with the Local TSO
     * allocators; empty if no synchronization is running.
     */
    private List<Request> round = List.of();

    /** Duration of the last synchronization in this term, or 0 before the first. */
    private long roundTripMillis;

    private int tries;
    private long nextTryNanos;
    private boolean trying;

    /** Whether there are no Local TSO allocators. Written only by the "cluster" thread. */
    private volatile boolean standalone;

    private record Request(long count, long untilNanos, CompletableFuture<Long> answer) {}

    /**
     * @param window maintains the persisted upper bound of global timestamps; starts and stops with
     *     this service
     */
    public GlobalAllocator(AllocatorContext tools, TimestampWindow window, SyncClient passer) {
        this.kv = tools.kv();
        this.time = tools.time();
        this.keys = tools.keys();
        this.events = tools.events();
        this.window = window;
        this.reader = new Datacentres.Reader(kv, keys, tools.config().memberIdOf());
        this.syncClient = passer;
    }

    /**
     * Returns true if there are no local allocators, so that the oracle may be used directly. Call
     * this after allocating a timestamp, not before: an allocator that registers after the call
     * starts above that timestamp.
     */
    public boolean standalone() {
        return standalone;
    }

    @Override
    public String name() {
        return "timestamps";
    }

    @Override
    public Bytes firstKey() {
        return window.firstKey();
    }

    @Override
    public Bytes firstValue(KeyValue stored) {
        return window.firstValue(stored);
    }

    /**
     * Loads the timestamp upper bound and the Local TSO allocators concurrently, so that Local TSO
     * does not slow down failover.
     */
    @Override
    public void startTerm(LeaderTerm entered, Consumer<String> done) {
        term = entered;
        appliedRevision = 0;
        CompletableFuture<Datacentres> read = new CompletableFuture<>();
        // A local read suffices: any later allocator must register with this leader.
        reader.readAllocatorsLocally((found, error) -> complete(read, found, error));
        window.startTerm(
                entered,
                reason -> {
                    if (reason != null) {
                        done.accept(reason);
                        return;
                    }
                    var unused =
                            read.thenCompose(found ->
                                            term == entered
                                                    ? updateAllocators(found)
                                                    : CompletableFuture.completedFuture(null))
                                    .whenComplete((heeded, failure) ->
                                            done.accept(
                                                    failure == null ? null : failure.toString()));
                });
    }

    private static void complete(
            CompletableFuture<Datacentres> read, Datacentres found, KvException error) {
        if (error == null) {
            read.complete(found);
        } else {
            read.completeExceptionally(error);
        }
    }

    @Override
    public List<Op> prepareHandover() {
        return standalone ? window.prepareHandover() : List.of();
    }

    @Override
    public void endTerm() {
        standalone = false;
        term = null;
        window.endTerm();
        syncTargets.clear();
        assignedSuffixes.clear();
        trying = false;
        roundTripMillis = 0;
        waiting.addAll(round);
        round = List.of();
        while (!waiting.isEmpty()) {
            waiting.remove()
                    .answer()
                    .completeExceptionally(
                            new PlacementException(PlacementError.NOT_LEADER, "not leader"));
        }
    }

    /**
     * Updates the set of Local TSO allocators to synchronize with. An allocator that has no leader
     * stays in the set until global timestamps have passed its persisted upper bound.
     */
    private CompletableFuture<Void> updateAllocators(Datacentres found) {
        if (found.revision() < appliedRevision) {
            return CompletableFuture.completedFuture(null);
        }
        appliedRevision = found.revision();
        long endNanos = 0;
        SortedMap<String, Long> holders = new TreeMap<>();
        for (Datacentre each : found.byName().values()) {
            if (each.held()) {
                holders.put(each.name(), each.holder());
            } else {
                endNanos = Math.max(endNanos, each.windowEndNanos());
            }
        }
        if (!holders.isEmpty()) {
            standalone = false;
        }
        syncTargets.putAll(holders);
        LeaderTerm mine = term;
        return window.advancePast(Timestamps.of(endNanos / NANOS_PER_MILLI, 0))
                .thenAccept(passed -> {
                    if (term == mine && appliedRevision == found.revision()) {
                        syncTargets.keySet().retainAll(holders.keySet());
                        standalone = syncTargets.isEmpty();
                    }
                });
    }

    // --- global timestamps

    /**
     * Allocates global timestamps, synchronized with all Local TSO allocators; see {@link
     * org.pdtoolkit.placement.PdTimestamps#allocateGlobalTimestamps}.
     */
    public CompletableFuture<Long> allocate(long count) {
        if (term == null) {
            return failed(PlacementError.NOT_LEADER, "not leader");
        }
        if (count < 1 || count > Timestamps.LOGICAL_MAX) {
            return failed(
                    PlacementError.TSO_COUNT_INVALID,
                    "invalid timestamp count "
                            + Long.toUnsignedString(count)
                            + ": expected 1 to 262144");
        }
        long untilNanos = time.monotonicNanos() + WAIT_NANOS_MAX;
        Request request = new Request(count, untilNanos, new CompletableFuture<>());
        waiting.add(request);
        begin();
        return request.answer();
    }

    private static <T> CompletableFuture<T> failed(PlacementError error, String message) {
        return CompletableFuture.failedFuture(new PlacementException(error, message));
    }

    public void tick() {
        window.tick();
        if (term == null) {
            return;
        }
        long now = time.monotonicNanos();
        if (!round.isEmpty() && !trying && now >= nextTryNanos) {
            attempt(positionOnArrival());
        }
        begin();
    }

    /**
     * Starts one synchronization with the local allocators, for as many waiting requests as fit in
     * one physical millisecond.
     */
    private void begin() {
        if (!round.isEmpty() || waiting.isEmpty()) {
            return;
        }
        List<Request> taken = new ArrayList<>();
        long sum = 0;
        while (!waiting.isEmpty() && sum + waiting.peek().count() <= Timestamps.LOGICAL_MAX) {
            sum += waiting.peek().count();
            taken.add(waiting.remove());
        }
        round = taken;
        tries = 0;
        attempt(positionOnArrival());
    }

    /**
     * Returns a timestamp that the allocators' clocks will not have reached when a call arrives.
     * The lead is less than a round trip, so consecutive rounds cannot outrun the clock.
     */
    private long positionOnArrival() {
        if (roundTripMillis == 0) {
            return 0;
        }
        window.moveToNow();
        return window.oracle().last() + Timestamps.of(roundTripMillis * 3 / 4, 0);
    }

    /**
     * Takes a range of timestamps from the oracle and asks all local allocators to advance past it.
     *
     * @param above exclusive lower bound of the range
     */
    private void attempt(long above) {
        trying = true;
        tries++;
        List<Request> mine = round;
        var unused =
                window.advancePast(above)
                        .thenCompose(passed ->
                                mine == round
                                        ? syncRange()
                                        : CompletableFuture.completedFuture(null))
                        .whenComplete((done, failure) -> {
                            if (mine == round && failure != null) {
                                retry(KvException.unwrapped(failure).getMessage());
                            }
                        });
    }

    private CompletableFuture<Void> syncRange() {
        List<Request> mine = round;
        window.moveToNow();
        long sum = mine.stream().mapToLong(Request::count).sum();
        long last = window.oracle().allocate(sum);
        long sentNanos = time.monotonicNanos();
        // Contact only the allocators known now: one that registers later starts above this range.
        SortedMap<String, Long> targets = new TreeMap<>(syncTargets);
        List<CompletableFuture<PdDatacentres.SyncResult>> answers =
                targets.values().stream()
                        .distinct()
                        .map(member -> syncClient.syncMaxTimestamp(member, last))
                        .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenAccept(all -> {
                    if (mine == round) {
                        long millis = (time.monotonicNanos() - sentNanos) / NANOS_PER_MILLI;
                        roundTripMillis = Math.min(millis, ROUND_TRIP_MILLIS_MAX);
                        checkResponses(last - sum + 1, targets, answers);
                    }
                });
    }

    private void checkResponses(
            long first,
            SortedMap<String, Long> targets,
            List<CompletableFuture<PdDatacentres.SyncResult>> answers) {
        List<String> missing = new ArrayList<>(targets.keySet());
        long largest = 0;
        for (CompletableFuture<PdDatacentres.SyncResult> answer : answers) {
            missing.removeAll(answer.join().datacentres());
            largest = Math.max(largest, answer.join().largest().orElse(0));
        }
        if (!missing.isEmpty()) {
            retry(
                    "the Local TSO allocators of these datacentres have moved to another"
                            + " member or stopped: "
                            + String.join(", ", missing));
        } else if (largest < first) {
            completeRound(first);
        } else if (time.monotonicNanos() >= round.get(0).untilNanos()) {
            retry(
                    "a Local TSO allocator was ahead in each of "
                            + tries
                            + " attempts; the last round trip took "
                            + roundTripMillis
                            + " ms");
        } else {
            // The allocator's clock advances by a round trip until the next call arrives.
            int doublings = Math.min(tries - 1, HEADROOM_DOUBLINGS_MAX);
            attempt(largest + Timestamps.of(roundTripMillis + (HEADROOM_MILLIS << doublings), 0));
        }
    }

    private void completeRound(long first) {
        List<Request> done = round;
        round = List.of();
        trying = false;
        long next = first;
        for (Request request : done) {
            next += request.count();
            request.answer().complete(next - 1);
        }
        if (term != null) {
            begin();
        }
    }

    /** Reloads the allocators and schedules a retry. Fails the requests that have timed out. */
    private void retry(String reason) {
        long now = time.monotonicNanos();
        List<Request> late = new ArrayList<>();
        List<Request> left = new ArrayList<>();
        round.forEach(request -> (now >= request.untilNanos() ? late : left).add(request));
        round = left;
        nextTryNanos = now + RETRY_NANOS;
        LeaderTerm mine = term;
        reader.readAllocators((found, error) -> {
            if (term == mine && error == null) {
                var unused =
                        updateAllocators(found).whenComplete((done, failure) -> trying = false);
            } else if (term == mine) {
                trying = false;
            }
        });
        if (!late.isEmpty()) {
            events.accept(new PlacementEvent.GlobalTsoTimedOut(reason));
        }
        for (Request request : late) {
            request.answer()
                    .completeExceptionally(
                            new PlacementException(PlacementError.TSO_NOT_AGREED, reason));
        }
    }

    // --- datacentres

    /**
     * Registers a datacentre's Local TSO allocator with this PD leader; see {@link
     * org.pdtoolkit.placement.PdDatacentres#registerAllocator}.
     */
    public CompletableFuture<Registration> register(String datacentre) {
        CompletableFuture<Registration> answer = new CompletableFuture<>();
        LeaderTerm mine = term;
        reader.read((found, error) -> {
            if (mine == null || term != mine) {
                reject(answer, PlacementError.NOT_LEADER, "not leader");
            } else if (error != null) {
                reject(answer, PlacementError.STORE, error.getMessage());
            } else {
                register(found, datacentre, answer);
            }
        });
        return answer;
    }

    private void register(Datacentres found, String name, CompletableFuture<Registration> answer) {
        Datacentre datacentre = found.byName().get(name);
        if (datacentre == null) {
            reject(answer, PlacementError.DATACENTRE_NOT_FOUND, name);
        } else if (datacentre.suffix() == 0) {
            assignSuffix(found, name, answer);
        } else {
            // Start synchronizing with the new allocator before reading the last global timestamp,
            // which that allocator must start above.
            var unused = updateAllocators(found);
            answer.complete(new Registration(datacentre.suffix(), window.oracle().last()));
        }
    }

    /**
     * Assigns the datacentre a timestamp suffix that no other datacentre has, counting assignments
     * that are still being written.
     */
    private void assignSuffix(
            Datacentres found, String name, CompletableFuture<Registration> answer) {
        int largest = 0;
        for (Datacentre each : found.byName().values()) {
            largest = Math.max(largest, each.suffix());
        }
        for (int each : assignedSuffixes.values()) {
            largest = Math.max(largest, each);
        }
        int suffix = assignedSuffixes.getOrDefault(name, largest + 1);
        if (suffix >= 1 << PdDatacentres.SUFFIX_BITS) {
            reject(answer, PlacementError.TOO_MANY_DATACENTRES, name);
            return;
        }
        assignedSuffixes.put(name, suffix);
        Bytes key = keys.suffix(name);
        kv.txn(
                term,
                List.of(Compare.absent(key)),
                List.of(Op.Put.of(key, Bytes.utf8(Integer.toString(suffix)))),
                List.of(),
                (result, error) -> {
                    if (error != null) {
                        reject(answer, PlacementError.STORE, error.getMessage());
                    } else if (!result.succeeded()) {
                        reject(
                                answer,
                                PlacementError.TXN_CONFLICT,
                                "failed to assign a Local TSO suffix: the PD leader"
                                        + " changed, or the datacentre already has a suffix");
                    } else {
                        events.accept(new PlacementEvent.SuffixAssigned(name, suffix));
                        answer.complete(new Registration(suffix, 0));
                    }
                });
    }

    private static void reject(
            CompletableFuture<Registration> answer, PlacementError error, String message) {
        answer.completeExceptionally(new PlacementException(error, message));
    }
}
