package org.pdtoolkit.member.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.member.disk.RaftLog;
import org.pdtoolkit.member.fence.FastFailover;
import org.pdtoolkit.member.fence.FenceHeartbeats;
import org.pdtoolkit.member.fence.VoterPromise;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.MemberChange;
import org.pdtoolkit.member.group.MembershipRules;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.member.start.LostDataException;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.raft.Change;
import org.pdtoolkit.raft.ChangeType;
import org.pdtoolkit.raft.ConfChange;
import org.pdtoolkit.raft.ConfState;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.raft.HardState;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.RaftEvent;
import org.pdtoolkit.raft.RaftException;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.ReadState;
import org.pdtoolkit.raft.Ready;
import org.pdtoolkit.raft.Role;

/**
 * The consensus thread, which is the only user of the Raft core and the log.
 *
 * <p>Other threads post tasks to its bounded mailbox. All queued proposals become one append and
 * one fsync (group commit). The leader sends appends and heartbeats before its own disk write, and
 * other messages after it (Raft thesis 10.2.1).
 */
public final class ConsensusLoop implements Worker {
    private static final Logger LOG = LogManager.getLogger(ConsensusLoop.class);
    private static final int MAILBOX_MAX = 8_192;
    private static final int DRAIN_MAX = 1_024;
    private static final int FORWARDED_MAX = 1_024;

    private static final Runnable WAKE = () -> {};

    private final NodeContext context;
    private final RaftNode raft;
    private final RaftLog log;
    private final PeerNetwork transport;
    private final ApplyLoop apply;
    private final GroupState state;
    private final RuntimeOptions options;
    private final VoterPromise promise;
    private final FastFailover succession;
    private final FenceHeartbeats fence;
    private final ElectionTimer timer;
    private final StallDetector stalls;
    private final MembershipRules rules;
    private final ArrayBlockingQueue<Runnable> mailbox = new ArrayBlockingQueue<>(MAILBOX_MAX);
    private final Queue<SnapshotReport> snapshotReports = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean tickDue = new AtomicBoolean();
    private final List<Runnable> batch = new ArrayList<>(DRAIN_MAX);
    private final ProposalQueue proposals;
    private final ForwardedProposals forwarded;
    private final ReadRounds reads;
    private final FollowerProgress followers;
    private final HistoryProposal history;
    private final ElectionTrace trace;
    private final LeaderHandover handover;
    private final DivergenceCheck divergence;

    private final Set<CompletableFuture<Void>> transfers = ConcurrentHashMap.newKeySet();
    private volatile boolean running = true;
    private volatile Runnable onElection = () -> {};

    /** When this member won the current term, taken before it sent any message as leader. */
    private long electedNanos;

    /** When this thread last processed a tick. */
    private volatile long tickedNanos;

    /** Whether a received snapshot is being installed, which has no time limit. */
    private volatile boolean installing;

    private record SnapshotReport(long peer, boolean success) {}

    /**
     * @param promise keeps this member from voting shortly after a leader's heartbeat; must already
     *     be active if this member is restarting
     */
    public ConsensusLoop(
            NodeContext context,
            RaftNode raft,
            RaftLog log,
            PeerNetwork transport,
            ApplyLoop apply,
            GroupState state,
            VoterPromise promise,
            MembershipRules rules) {
        this.context = context;
        this.raft = raft;
        this.log = log;
        this.transport = transport;
        this.apply = apply;
        this.state = state;
        this.options = context.options();
        this.promise = promise;
        this.tickedNanos = context.now();
        this.rules = rules;
        this.proposals = new ProposalQueue(raft, rules, MAILBOX_MAX, state, apply);
        this.forwarded = new ForwardedProposals(context, raft, proposals, FORWARDED_MAX);
        this.followers = new FollowerProgress(context, raft, state);
        this.trace = new ElectionTrace(raft.id(), context::now, promise, apply::nameOf);
        this.handover =
                new LeaderHandover(
                        raft,
                        state,
                        followers,
                        apply::nameOf,
                        options.electionTicks(),
                        this::stepNow);
        this.reads = new ReadRounds(context, raft);
        this.divergence = new DivergenceCheck(context, raft, state, transport, apply);
        this.history = new HistoryProposal(state, log, apply.history().proposalIndex());
        this.fence =
                new FenceHeartbeats(
                        context, raft.id(), state, transport, promise, () -> onElection.run());
        this.stalls = new StallDetector(options);
        stalls.watch("apply", apply::steps);
        this.succession =
                new FastFailover(
                        context,
                        raft,
                        transport,
                        promise,
                        stalls::isSlow,
                        () -> mailbox.offer(this::pollFailover));
        this.timer = new ElectionTimer(context, raft, state, transport, promise, succession);
    }

    // ---- from any thread ----------------------------------------------------------------------

    /** Schedules a tick. Pending ticks are coalesced to avoid a burst after a stall. */
    public void tick() {
        fence.send();
        stalls.tick();
        state.slow(stalls.isSlow());
        tickDue.set(true);
        mailbox.offer(WAKE);
    }

    /** Queues a message from a peer. Drops the message if the mailbox is full. */
    public void step(Message message, EntryProof proof) {
        boolean forFence = FenceHeartbeats.matches(message);
        // A voter that has committed no entry of this leader may have another log.
        boolean inDoubt =
                state.hasConflict(message.from())
                        || (message.type() == MessageType.HEARTBEAT_RESP
                                && proof.isCommitted()
                                && proof.term() != message.term());
        if (!forFence || inDoubt || !passToFence(message)) {
            mailbox.offer(() -> onMessage(message, proof, forFence && inDoubt));
        }
    }

    private boolean passToFence(Message message) {
        return fence.receive(message, context.now() - tickedNanos <= options.diskFenceNanos());
    }

    /** Reports a peer's last committed entry before its first message; see {@link #step}. */
    public void onPeerCommitted(long peer, EntryProof entry) {
        mailbox.offer(() -> divergence.onCommitted(peer, entry));
    }

    /** Returns whether this member leads a quorum, or has just heard from its leader. */
    public boolean hasLiveLeader() {
        GroupState.SoftState soft = state.softState();
        long now = context.now();
        return soft.role() == Role.LEADER
                ? state.fence().holdsAt(now)
                : soft.leader() != 0 && promise.silentMillis(now) < options.promiseMillis();
    }

    /**
     * Proposes an entry. Without a leader, the proposal fails or waits according to {@link
     * Proposal#waitsForLeader}. The apply thread completes it when the entry is applied.
     */
    void propose(Proposal proposal) {
        if (!mailbox.offer(() -> proposals.add(proposal))) {
            proposal.completeExceptionally(new KvException(KvError.TOO_MANY_REQUESTS));
        }
    }

    /**
     * Checks on the leader that {@code learner} has caught up. Fails with NOT_LEADER,
     * MEMBER_NOT_FOUND or LEARNER_NOT_READY.
     */
    public CompletableFuture<Void> caughtUp(long learner) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        if (!mailbox.offer(() -> followers.checkCaughtUp(learner, answer))) {
            answer.completeExceptionally(new KvException(KvError.TOO_MANY_REQUESTS));
        }
        return answer;
    }

    /** See {@link FenceHeartbeats#hasQuorumWithout}. */
    public CompletableFuture<Boolean> hasQuorumWithout(long voter) {
        return fence.hasQuorumWithout(voter);
    }

    /** Completes on the apply thread once everything committed before this call is applied. */
    CompletableFuture<Void> readBarrier() {
        CompletableFuture<Void> barrier = new CompletableFuture<>();
        if (!mailbox.offer(() -> reads.add(barrier))) {
            barrier.completeExceptionally(new KvException(KvError.TOO_MANY_REQUESTS));
        }
        return barrier;
    }

    public CompletableFuture<Void> transferLeader(long target) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        transfers.add(done);
        done.whenComplete((result, failure) -> transfers.remove(done));
        if (!mailbox.offer(() -> handover.startTransfer(target, done))) {
            done.completeExceptionally(new KvException(KvError.TOO_MANY_REQUESTS));
        } else if (!running) {
            done.completeExceptionally(new KvException(KvError.STOPPED));
        }
        return done;
    }

    /** Returns whether this thread and the watched ones have made progress within the time. */
    public boolean isAlive(long withinNanos) {
        return (installing || context.now() - tickedNanos <= withinNanos)
                && stalls.hasProgressedWithin(withinNanos);
    }

    public boolean isTransferring() {
        return handover.isTransferring();
    }

    public boolean isInstallingSnapshot() {
        return installing;
    }

    public ElectionTrace trace() {
        return trace;
    }

    public StallDetector stalls() {
        return stalls;
    }

    /** Records how long the peer refuses to vote after a heartbeat; each member has its own. */
    public void setPeerPromise(long peer, int millis) {
        fence.setPromise(peer, millis);
    }

    /**
     * Sets the listener that runs when this member campaigns, when it wins, when it has applied all
     * entries of earlier terms as leader, and when its fence reopens. Called on any thread.
     */
    public void onElection(Runnable listener) {
        onElection = listener;
    }

    public void reportUnreachable(long peer) {
        mailbox.offer(() -> raft.reportUnreachable(peer));
    }

    public void reportSnapshot(long peer, boolean success) {
        // Bypass the mailbox, which may drop tasks: replication stays paused without this report.
        snapshotReports.add(new SnapshotReport(peer, success));
        mailbox.offer(WAKE);
    }

    /** Queues a task for the consensus thread. Returns false if the queue is full. */
    public boolean offer(Runnable task) {
        return mailbox.offer(task);
    }

    public void stop() {
        running = false;
        mailbox.offer(WAKE);
        transfers.forEach(done -> done.completeExceptionally(new KvException(KvError.STOPPED)));
    }

    // ---- the consensus thread -----------------------------------------------------------------

    @Override
    public void run() {
        try {
            while (running) {
                batch.add(mailbox.take());
                runOnce();
            }
        } catch (InterruptedException e) {
            context.onFatal()
                    .accept(new IllegalStateException("the consensus thread was interrupted", e));
        } catch (RuntimeException | Error e) {
            context.onFatal().accept(e);
        }
    }

    @Override
    public boolean hasWork() {
        return !mailbox.isEmpty();
    }

    @Override
    public void runOnce() {
        mailbox.drainTo(batch, DRAIN_MAX - batch.size());
        for (Runnable task : batch) {
            task.run();
        }
        batch.clear();
        if (tickDue.getAndSet(false)) {
            onTick();
        }
        takeSnapshotReports();
        proposals.beginHistory();
        Message waited = forwarded.next();
        while (waited != null) {
            stepNow(waited);
            waited = forwarded.next();
        }
        proposals.flush();
        reads.flush();
        handleAll();
    }

    private void handleAll() {
        while (raft.hasReady()) {
            handle(raft.ready());
        }
    }

    private void takeSnapshotReports() {
        SnapshotReport report = snapshotReports.poll();
        while (report != null) {
            raft.reportSnapshot(report.peer(), report.success());
            report = snapshotReports.poll();
        }
    }

    private void onTick() {
        tickedNanos = context.now();
        boolean led = raft.role() == Role.LEADER;
        timer.tick();
        noteLostLeadership(led);
        promise.tick(context.now()).forEach(this::prepareAndStep);
        pollFailover();
        reads.retryStale();
        divergence.tick();
        if (raft.role() == Role.LEADER) {
            if (state.leadingTerm() == raft.term()) {
                openFence(); // A rejected removal of this member leaves the fence closed.
            }
            followers.publishActivity(log.firstIndex() - 1);
            long now = context.now();
            if (state.diskDeadlineNanos() - now < options.diskFenceNanos() / 2) {
                persist(HardState.EMPTY, List.of(), true);
            }
            handover.transferIfStuck(stalls);
        }
        handover.tick();
    }

    private void pollFailover() {
        succession.poll().forEach(this::prepareAndStep);
    }

    private void prepareAndStep(Message request) {
        succession.prepare(request);
        stepNow(request);
    }

    private boolean admits(Message message, EntryProof proof) {
        try {
            return MessageChecks.isAcceptable(message, apply)
                    && !(message.type() == MessageType.APP && isFromRival(message))
                    && divergence.admits(message, proof);
        } catch (LostDataException e) {
            running = false;
            context.onFatal().accept(e);
            return false;
        }
    }

    private void onMessage(Message message, EntryProof proof, boolean forFence) {
        if (!admits(message, proof) || (forFence && passToFence(message))) {
            return;
        }
        if (!promise.admits(message, context.now())) {
            trace.onWithheld(message);
            pollFailover();
            return;
        }
        if (handover.isRemoved() && message.type() == MessageType.PROP) {
            // Return the proposal to its sender, which will learn who the next leader is. This
            // removed member never will.
            transport.send(List.of(message.toBuilder().to(message.from()).build()));
            transport.flush();
            return;
        }
        if (forwarded.bufferIfBlocked(message)) {
            return;
        }
        if (message.type() == MessageType.TIMEOUT_NOW) {
            // The core does not campaign while a committed change is unapplied, and a removed
            // leader sends TimeoutNow right after committing its removal. Apply the change first.
            handleAll();
        }
        prepareAndStep(message);
        if (VoterPromise.fromLeader(message, raft.leader(), raft.term())) {
            promise.follow(raft.leader(), raft.term(), context.now());
        }
    }

    private boolean isFromRival(Message append) {
        if (state.stamp().isPending()) {
            // The check reads the log, which must have the entries of the earlier messages.
            handleAll();
        }
        return history.conflictsWith(append, raft.committed());
    }

    private void stepNow(Message message) {
        boolean led = raft.role() == Role.LEADER;
        trace.onReceived(message, raft, log);
        try {
            raft.step(message);
        } catch (RaftException e) {
            LOG.debug("ignored a Raft message: type={} cause={}", message.type(), e.kind());
        }
        noteLostLeadership(led);
        proposals.beginHistory();
    }

    /**
     * Starts a no-vote period ({@link VoterPromise}) if this member has just stepped down. As
     * leader it counted itself in its quorum, so it must wait like the followers in that quorum.
     */
    private void noteLostLeadership(boolean led) {
        if (led && raft.role() != Role.LEADER) {
            handover.closeFence();
            promise.renew(context.now());
        }
    }

    private void handle(Ready ready) {
        for (RaftEvent event : ready.events()) {
            LOG.debug("raft: {}", event::text);
            if (event instanceof RaftEvent.ConfChangeIgnored ignored) {
                onIgnored(ignored.change());
            }
        }
        if (ready.softState() != null) {
            onSoftState();
        }
        handover.beforeReady(ready);
        if (!ready.snapshot().isEmpty()) {
            history.clear();
        }
        history.onAppend(ready.entries());
        divergence.onReady(ready.entries());
        List<Message> late = sendEarly(ready);
        if (!ready.snapshot().isEmpty()) {
            installing = true;
            context.environment().workers().await(apply.install(ready.snapshot()));
            tickedNanos = context.now();
            installing = false;
            log.reset(ready.snapshot().index(), ready.snapshot().term(), ready.hardState());
            apply.resetRules(rules);
        }
        // Sync the commit index before a membership change takes effect. Otherwise a restarted
        // member could use an obsolete configuration, in the worst case one in which it is the only
        // voter.
        boolean sync = ready.mustSync() || MemberChange.anyIn(ready.committedEntries());
        persist(ready.hardState(), ready.entries(), sync);
        transport.send(late);
        transport.flush();
        for (ReadState read : ready.readStates()) {
            onRead(read);
        }
        state.committed(raft.committed());
        if (!ready.committedEntries().isEmpty()) {
            handOver(ready.committedEntries());
            List<Entry> committed = ready.committedEntries();
            if (committed.getLast().term() == raft.term()) {
                openFence();
            }
        }
        raft.advance();
        handover.afterReady();
        noteSoftState();
    }

    /**
     * Fails a membership change that the core dropped because it is invalid or another is pending.
     */
    private void onIgnored(ConfChange change) {
        KvError impossible = rules.validate(change);
        apply.refuse(
                MemberChange.of(change).request(),
                impossible == null ? KvError.TOO_MANY_REQUESTS : impossible);
    }

    private List<Message> sendEarly(Ready ready) {
        boolean logWritten = ready.entries().isEmpty() && ready.snapshot().isEmpty();
        List<Message> late = new ArrayList<>();
        for (Message original : ready.messages()) {
            Message message = divergence.onSending(trace.onSending(original));
            if (EarlyMessages.maySendEarly(raft.role(), message.type(), logWritten)) {
                context.peers().sent(message, context.now());
                transport.send(List.of(message));
            } else {
                late.add(message);
            }
        }
        transport.flush();
        return late;
    }

    private void persist(HardState hardState, List<Entry> entries, boolean force) {
        long begin = context.now();
        if (log.append(hardState, entries, force)) {
            long end = context.now();
            context.timings().logWrites().record(end - begin);
            state.diskDeadlineNanos(end + options.diskFenceNanos());
        }
    }

    private void noteSoftState() {
        GroupState.SoftState before = state.softState();
        long now = context.now();
        if (before.role() != Role.LEADER || before.term() != raft.term()) {
            electedNanos = now;
        }
        state.softState(new GroupState.SoftState(raft.leader(), raft.role(), raft.term()), now);
    }

    private void onSoftState() {
        GroupState.SoftState before = state.softState();
        noteSoftState();
        trace.onLeader(raft.leader());
        if (before.leader() != raft.leader()) {
            LOG.info(
                    "raft leader: leader={} term={} role={}",
                    apply.nameOf(raft.leader()),
                    raft.term(),
                    raft.role());
        }
        handover.onSoftState();
        if (raft.role() == Role.CANDIDATE || raft.role() == Role.LEADER) {
            onElection.run();
        }
        apply.execute(apply::refreshLeases);
    }

    /**
     * Call once the first entry of the term is committed. A quorum has then responded since the
     * election, which confirms leadership sooner than the first heartbeat round.
     */
    private void openFence() {
        if (handover.mayLead() && state.fence().isClosed()) {
            fence.open(raft.term(), raft.status().confState(), electedNanos);
            apply.execute(onElection);
        }
    }

    private void onRead(ReadState read) {
        ReadRounds.Round round = reads.takeRound(read);
        if (round != null) {
            apply.execute(() -> apply.release(read.index(), round.waiting()));
        }
    }

    /**
     * Passes committed entries to the apply thread. Membership changes are applied to the core
     * here, in log order and before the next Ready.
     */
    private void handOver(List<Entry> entries) {
        List<ApplyLoop.Item> items = new ArrayList<>(entries.size());
        for (Entry entry : entries) {
            ConfState members = null;
            ConfChange change = null;
            KvError refused = null;
            if (entry.type() != EntryType.NORMAL) {
                change = ConfChange.decode(entry);
                refused = rules.validate(change);
                if (refused == null) {
                    rules.apply(change);
                    members = raft.applyConfChange(change);
                    onChanged(change, members);
                }
            }
            items.add(new ApplyLoop.Item(entry, change, members, refused));
        }
        apply.execute(() -> apply.apply(items));
    }

    private void onChanged(ConfChange change, ConfState members) {
        for (Change one : change.changes()) {
            if (one.type() == ChangeType.REMOVE_NODE) {
                // Forget a peer's no-vote period only when that peer is removed. Do not prune by
                // the member list, because a peer can report its period before it is added.
                fence.forgetPromise(one.nodeId());
            }
        }
        fence.onMembersChanged(members);
        handover.onMembersChanged(members);
    }
}
