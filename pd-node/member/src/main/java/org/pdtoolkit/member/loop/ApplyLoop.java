package org.pdtoolkit.member.loop;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.AuthListener;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.lease.LeaseTable;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.kv.machine.Outcome;
import org.pdtoolkit.member.disk.ConfStateCodec;
import org.pdtoolkit.member.disk.RaftLog;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.member.group.MemberChange;
import org.pdtoolkit.member.group.MemberCodec;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.group.MembershipRules;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.raft.ConfChange;
import org.pdtoolkit.raft.ConfState;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.Snapshot;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.StorageException;

/**
 * The apply thread, which is the only writer of the {@link OrderedStore}, the key-value state
 * machine, the leases and the member list.
 *
 * <p>Applies committed entries in order. The writes of each entry and the new applied index are
 * stored in one atomic batch.
 */
public final class ApplyLoop implements Worker {
    private static final Logger LOG = LogManager.getLogger(ApplyLoop.class);
    private static final int QUEUE_MAX = 4_096;
    private static final int EXPIRED_LEASES_MAX = 500;

    /** An entry that takes longer than this to apply is counted as slow, as in etcd. */
    private static final long SLOW_NANOS = 100_000_000;

    /**
     * A placeholder result for internal entries and membership changes. Callers ignore its value.
     */
    private static final Outcome DONE = new Outcome.Compacted(0);

    /** Bytes to defragment in one step. Writes are applied between the steps. */
    private static final int RECLAIM_SLICE_BYTES = 4 << 20;

    /**
     * A committed entry.
     *
     * @param change the decoded membership change, or {@code null} for a normal entry
     * @param members the configuration after the change; {@code null} for a normal entry or a
     *     rejected change
     * @param refused why the membership change was rejected, or {@code null}
     */
    record Item(Entry entry, ConfChange change, ConfState members, KvError refused) {}

    private record Waiting(long index, CompletableFuture<Void> barrier) {}

    private final NodeContext context;
    private final OrderedStore store;
    private final KvMachine machine;
    private final Membership membership;
    private final GroupState state;
    private final RaftLog log;
    private final RuntimeOptions options;
    private final SnapshotTransfer snapshots;
    private final CorruptionCheck corruption;
    private final HistoryTracker history;
    private final LogCompactor compactor;
    private final ArrayBlockingQueue<Runnable> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
    private final Map<Long, CompletableFuture<Outcome>> pending = new ConcurrentHashMap<>();
    private final LongAdder failed = new LongAdder();
    private final LongAdder slow = new LongAdder();
    private final PriorityQueue<Waiting> barriers =
            new PriorityQueue<>(Comparator.comparingLong(Waiting::index));
    private volatile boolean running = true;
    private final AtomicLong steps = new AtomicLong();

    /** Whether a task is running. */
    private volatile boolean busy;

    /** Whether that task installs a snapshot, which has no time limit. */
    private volatile boolean installing;

    private volatile AuthListener authListener = AuthListener.NONE;
    private AppliedState applied;

    /**
     * The Raft term in which this member became leader and started the lease timers, or 0 while
     * they are stopped.
     */
    private long leasesTerm;

    /**
     * Completes when the background deletion of compacted revisions is done. Refers to the latest
     * deletion that {@link #continueCompaction} started.
     */
    private CompletableFuture<Void> compaction = CompletableFuture.completedFuture(null);

    public ApplyLoop(
            NodeContext context,
            OrderedStore store,
            KvMachine machine,
            Membership membership,
            GroupState state,
            RaftLog log,
            SnapshotTransfer snapshots,
            CorruptionCheck corruption,
            HistoryTracker history,
            LogCompactor compactor) {
        this.context = context;
        this.store = store;
        this.machine = machine;
        this.membership = membership;
        this.state = state;
        this.log = log;
        this.options = context.options();
        this.snapshots = snapshots;
        this.corruption = corruption;
        this.history = history;
        this.compactor = compactor;
        this.applied = store.applied();
        state.applied(applied.index(), 0);
    }

    // ---- from any thread ----------------------------------------------------------------------

    /** Appends a task to the queue, and blocks while the queue is full. */
    void execute(Runnable task) {
        boolean interrupted = false;
        while (running) {
            try {
                queue.put(task);
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Queues a task without blocking. Returns false if the queue is full. */
    public boolean offer(Runnable task) {
        return queue.offer(task);
    }

    /** Completes {@code deleted} when this member has deleted all compacted revisions. */
    void awaitCompaction(CompletableFuture<Void> deleted) {
        boolean queued =
                queue.offer(() -> {
                    compactStep();
                    if (machine.compactionDue() && !deleted.isDone()) {
                        // More revisions remain. Queue the next deletion step at the tail,
                        // so that writes can run between the steps.
                        awaitCompaction(deleted);
                    } else {
                        deleted.complete(null);
                    }
                });
        if (!queued) {
            deleted.completeExceptionally(new KvException(KvError.TOO_MANY_REQUESTS));
        }
    }

    /** Sets the listener for user changes and logins. Call once, before the thread starts. */
    public void authListener(AuthListener listener) {
        authListener = listener;
    }

    /** Completes {@code barrier} on the apply thread once {@code index} is applied. */
    void awaitIndex(long index, CompletableFuture<Void> barrier) {
        if (!offer(() -> release(index, List.of(barrier)))) {
            barrier.completeExceptionally(new KvException(KvError.TOO_MANY_REQUESTS));
        }
    }

    /** Registers the future to complete when the request's entry is applied. */
    void await(long request, CompletableFuture<Outcome> future) {
        pending.put(request, future);
        future.whenComplete((outcome, failure) -> {
            pending.remove(request);
            if (failure != null) {
                failed.increment();
            }
        });
    }

    /**
     * Returns whether the cluster has no other member, and all committed entries are applied. Reads
     * are then linearizable without Raft, which lets a backup save the only copy.
     */
    boolean holdsEveryWrite() {
        return state.appliedIndex() >= state.committedIndex() && membership.members().size() == 1;
    }

    /** Returns the number of local proposals that are waiting to be applied. */
    int pendingProposals() {
        return pending.size();
    }

    /** Returns the number of local proposals that failed or timed out. */
    long failedProposals() {
        return failed.sum();
    }

    /** Returns the number of entries that took more than 100 ms to apply. */
    long slowApplies() {
        return slow.sum();
    }

    /** Returns the number of finished tasks and entries, for the {@link StallDetector}. */
    long steps() {
        return installing || (!busy && queue.isEmpty()) ? StallDetector.EXEMPT : steps.get();
    }

    /** Reloads the member list in {@code rules} after {@link #install} has installed a snapshot. */
    void resetRules(MembershipRules rules) {
        rules.reset(membership.members(), membership.removed());
    }

    /**
     * Fails a pending request with {@code error}. Call only if the request's entry will never be
     * appended.
     */
    void refuse(long request, KvError error) {
        CompletableFuture<Outcome> waiting = pending.remove(request);
        if (waiting != null) {
            waiting.completeExceptionally(new KvException(error));
        }
    }

    /** Replaces the applied state with a received snapshot, after all tasks queued so far. */
    CompletableFuture<Void> install(Snapshot snapshot) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        execute(() -> {
            installing = true;
            installNow(snapshot);
            installing = false;
            done.complete(null);
        });
        return done;
    }

    public void stop() {
        running = false;
        queue.offer(() -> {});
    }

    // ---- the apply thread ---------------------------------------------------------------------

    @Override
    public void run() {
        try {
            while (running) {
                run(queue.take());
            }
        } catch (InterruptedException e) {
            context.onFatal()
                    .accept(new IllegalStateException("the apply thread was interrupted", e));
        } catch (RuntimeException | Error e) {
            context.onFatal().accept(e);
        }
    }

    @Override
    public boolean hasWork() {
        return !queue.isEmpty();
    }

    @Override
    public void runOnce() {
        Runnable task = queue.poll();
        if (task != null) {
            run(task);
        }
    }

    private void run(Runnable task) {
        busy = true;
        task.run();
        steps.incrementAndGet();
        busy = false;
    }

    void apply(List<Item> items) {
        for (Item item : items) {
            if (item.entry().index() > applied.index()) {
                long begin = context.now();
                apply(item);
                compactor.onApplied(item.entry());
                steps.incrementAndGet();
                long taken = context.now() - begin;
                if (taken > SLOW_NANOS) {
                    slow.increment();
                    // Extend all leases by the time that this slow entry took, because their
                    // keep-alive requests had to wait behind it.
                    machine.leases().extendAll(taken);
                }
            }
        }
        history.onApplied();
        releaseBarriers();
        refreshLeases();
        compactor.compactIfDue(applied.index());
        snapshots.deleteObsolete(applied.index());
    }

    private void apply(Item item) {
        Entry entry = item.entry();
        Bytes members =
                item.members() == null
                        ? applied.confState()
                        : ConfStateCodec.encode(item.members());
        AppliedState at = new AppliedState(entry.index(), entry.term(), members);
        if (item.change() != null) {
            applyChange(item, at);
        } else if (entry.data().length == 0) {
            machine.advance(at);
            setApplied(at);
        } else {
            applyNormal(Envelope.decode(entry.data()), at);
        }
    }

    private void applyChange(Item item, AppliedState at) {
        Batch batch = new Batch();
        String change = describe(item.change());
        if (item.refused() == null) {
            membership.apply(item.change(), batch);
        }
        store.commit(batch, at);
        setApplied(at);
        MemberChange carried = MemberChange.of(item.change());
        LOG.info(
                "membership change: {} index={} members={}{}",
                change,
                at.index(),
                membership.members().size(),
                item.refused() == null ? "" : " refused=" + item.refused());
        complete(
                carried.request(),
                item.refused() == null ? DONE : new Outcome.Rejected(item.refused()));
    }

    private String describe(ConfChange change) {
        return change.changes().stream()
                .map(one -> one.type() + " " + membership.nameOf(one.nodeId()))
                .collect(Collectors.joining(", "));
    }

    /** Returns a member's name for log messages. Thread-safe. */
    String nameOf(long member) {
        return membership.nameOf(member);
    }

    private void applyNormal(Envelope envelope, AppliedState at) {
        Outcome outcome;
        if (envelope.kind() == Envelope.Kind.PUBLISH) {
            applyPublish(envelope, at);
            outcome = DONE;
        } else if (envelope.kind() == Envelope.Kind.KV) {
            Command command = Command.decode(envelope.payload());
            outcome = machine.apply(at, command);
            notifyAuthListener(command, outcome);
        } else {
            machine.advance(at);
            corruption.onEntry(envelope, at.index());
            outcome = DONE;
        }
        setApplied(at);
        complete(envelope.request(), outcome);
    }

    private void applyPublish(Envelope envelope, AppliedState at) {
        Optional<Lineage> begun = HistoryEntry.of(envelope);
        if (begun.isEmpty()) {
            Batch batch = new Batch();
            membership.publish(MemberCodec.decode(envelope.payload()), batch);
            store.commit(batch, at);
        } else if (history.apply(begun.get(), at)) {
            // A new member must get a snapshot. In replaying the log it would take on the
            // predecessor's history, and be refused.
            setApplied(at);
            compactor.compact(at.index());
        }
    }

    HistoryTracker history() {
        return history;
    }

    private void complete(long request, Outcome outcome) {
        CompletableFuture<Outcome> waiting = pending.remove(request);
        if (waiting != null) {
            waiting.complete(outcome);
        }
    }

    private void notifyAuthListener(Command command, Outcome outcome) {
        if (outcome instanceof Outcome.AuthChanged done) {
            Command plain =
                    command instanceof Command.OnBehalf request ? request.command() : command;
            authListener.onChanged(((Command.Auth) plain).change(), done.changed());
        }
    }

    private void setApplied(AppliedState at) {
        applied = at;
        log.applied(at);
        state.applied(at.index(), at.term());
    }

    /** Releases the waiting linearizable reads as soon as {@code index} is applied. */
    void release(long index, List<CompletableFuture<Void>> waiting) {
        for (CompletableFuture<Void> barrier : waiting) {
            if (index <= applied.index()) {
                barrier.complete(null);
            } else {
                barriers.add(new Waiting(index, barrier));
            }
        }
    }

    private void releaseBarriers() {
        while (!barriers.isEmpty() && barriers.peek().index() <= applied.index()) {
            barriers.poll().barrier().complete(null);
        }
    }

    /**
     * Starts the lease timers when this member becomes leader, and stops them when it steps down. A
     * new term restarts the timers, because another leader may have renewed leases in between.
     */
    void refreshLeases() {
        long term = state.leadingTerm();
        if (term != 0 && term != leasesTerm) {
            machine.leases().promote(context.now(), options.electionTimeoutMillis() * 1_000_000L);
        } else if (term == 0 && leasesTerm != 0) {
            machine.leases().demote();
        }
        leasesTerm = term;
    }

    /** Continues deleting compacted revisions, so that compaction also finishes on an idle node. */
    public void continueCompaction() {
        compactStep();
        if (machine.compactionDue() && compaction.isDone()) {
            compaction = new CompletableFuture<>();
            awaitCompaction(compaction);
        }
    }

    private void compactStep() {
        if (machine.compactionDue()) {
            machine.advance(applied);
        }
    }

    /** Returns the expired leases, or an empty list if this member is not the leader. */
    public List<Long> expiredLeases() {
        return leasesTerm != 0
                ? machine.leases().expired(restartRetainedLease(), EXPIRED_LEASES_MAX)
                : List.of();
    }

    /**
     * Restarts the PD leader's lease, and returns a time at which that lease is therefore valid.
     */
    private long restartRetainedLease() {
        long now = context.now();
        machine.leases().restart(state.retainedLease(), now);
        return now;
    }

    /**
     * Returns the Raft term in which this member, as leader, started the lease timers. The result
     * of {@link #expiredLeases} is valid only in that term.
     */
    public long leasesTerm() {
        return leasesTerm;
    }

    /** Renews a lease and returns its TTL in seconds, or 0 if the lease is unknown. */
    long renewLease(long id) {
        if (leasesTerm == 0) {
            throw new KvException(KvError.NOT_LEADER);
        }
        return machine.leases().renew(id, restartRetainedLease());
    }

    /** Returns a lease's status according to this leader's clock. */
    EtcdKv.LeaseStatus leaseStatus(long id, boolean withKeys) {
        if (leasesTerm == 0) {
            throw new KvException(KvError.NOT_LEADER);
        }
        LeaseTable leases = machine.leases();
        return new EtcdKv.LeaseStatus(
                id,
                leases.remaining(id, context.now()),
                leases.ttl(id),
                withKeys ? leases.keys(id) : List.of());
    }

    /**
     * Defragments the store and then the log in small steps, interleaved with other queued tasks.
     * Fails with TOO_MANY_REQUESTS, STOPPED, or the storage's disk-full error. Thread-safe.
     */
    CompletableFuture<Void> reclaim() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        reclaimSlice(done);
        return done;
    }

    private void reclaimSlice(CompletableFuture<Void> done) {
        boolean queued =
                queue.offer(() -> {
                    try {
                        if (store.reclaim(RECLAIM_SLICE_BYTES)) {
                            reclaimSlice(done);
                        } else {
                            compactor.defragment(done);
                        }
                    } catch (StorageException.Full e) {
                        done.completeExceptionally(e);
                    }
                });
        if (!queued || !running) {
            KvError reason = running ? KvError.TOO_MANY_REQUESTS : KvError.STOPPED;
            done.completeExceptionally(new KvException(reason));
        }
    }

    private void installNow(Snapshot snapshot) {
        List<CompletableFuture<Outcome>> overtaken = new ArrayList<>(pending.values());
        Bytes members = ConfStateCodec.encode(snapshot.confState());
        AppliedState at = new AppliedState(snapshot.index(), snapshot.term(), members);
        snapshots.installInto(machine, at);
        try (OrderedStore.View view = store.view()) {
            membership.load(view);
        }
        history.refresh();
        compactor.onInstalled(at.index());
        authListener.onReplaced();
        setApplied(at);
        releaseBarriers();
        // Fail the pending requests with a timeout. The snapshot may include their entries, so
        // their outcome is unknown.
        overtaken.forEach(f -> f.completeExceptionally(new KvException(KvError.TIMEOUT)));
        LOG.info("snapshot installed: index={} term={}", at.index(), at.term());
    }
}
