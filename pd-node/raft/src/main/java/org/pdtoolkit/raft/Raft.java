package org.pdtoolkit.raft;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.raft.invariant.Invariant;
import org.pdtoolkit.raft.invariant.InvariantViolation;
import org.pdtoolkit.raft.quorum.IdSet;
import org.pdtoolkit.raft.tracker.Progress;
import org.pdtoolkit.raft.tracker.ProgressState;
import org.pdtoolkit.raft.tracker.ProgressTracker;

/**
 * The state of one node, with its term rules, role transitions and two timers. Message handling for
 * each role is in {@link Elections}, {@link LeaderRole}, {@link FollowerRole} and {@link
 * Membership}.
 *
 * <pre>
 * from           to             trigger
 * any            follower       higher term; message from the leader; election or quorum lost
 * not leader     pre-candidate  campaign with pre-vote
 * not leader     candidate      campaign, or pre-vote won
 * candidates     leader         election won
 * </pre>
 */
final class Raft {
    static final long NONE = 0;

    /** Prevents the election tick counter from overflowing on a node that cannot campaign. */
    private static final int ELAPSED_TICKS_MAX = 1 << 30;

    private final RaftConfig config;
    private final RaftLog log;
    private final Elections elections = new Elections(this);
    private final LeaderRole leaderRole = new LeaderRole(this);
    private final FollowerRole followerRole = new FollowerRole(this);
    private final Membership membership = new Membership(this);
    private final ReadIndexes reads = new ReadIndexes(this);

    private ProgressTracker tracker = ProgressTracker.empty();
    private long term;
    private long vote;
    private Role role = Role.FOLLOWER;
    private long leader;
    private boolean learner;

    /** The target of the leader transfer in progress. Only set on a leader. */
    private long transferee;

    /** Entries that a candidate appends after its initial empty entry if it wins this term. */
    private List<Entry> electedProposals = List.of();

    private int electionElapsed;
    private int heartbeatElapsed;
    private int randomizedElectionTicks;

    /** Messages that may be sent immediately. */
    private List<Message> messages = new ArrayList<>();

    /** Messages that may be sent only after all current unstable state is durable. */
    private List<Message> messagesAfterAppend = new ArrayList<>();

    private List<RaftEvent> events = new ArrayList<>();

    Raft(RaftConfig config) {
        this.config = config;
        log = new RaftLog(config.storage(), config.committedBytesMax(), this::emit);
        RaftStorage.InitialState initial = config.storage().initialState();
        membership.restore(initial.confState());
        HardState hardState = initial.hardState();
        if (!hardState.isEmpty()) {
            loadState(hardState);
        }
        if (config.applied() > 0) {
            log.appliedTo(config.applied(), 0);
        }
        becomeFollower(term, NONE);
        emit(
                new RaftEvent.Started(
                        config.id(),
                        tracker.configuration().voters().all().toList(),
                        term,
                        log.committed(),
                        log.applied(),
                        log.lastIndex(),
                        log.lastTerm()));
    }

    private void loadState(HardState hardState) {
        Invariant.check(
                hardState.commit() >= log.committed() && hardState.commit() <= log.lastIndex(),
                "the stored commit index %d is outside of the log's range [%d, %d]",
                hardState.commit(),
                log.committed(),
                log.lastIndex());
        log.commitTo(hardState.commit());
        term = hardState.term();
        vote = hardState.vote();
    }

    // ---- timers

    void tick() {
        if (role == Role.LEADER) {
            tickHeartbeat();
        } else {
            tickElection();
        }
    }

    void tickHeartbeatOnly() {
        if (role == Role.LEADER) {
            heartbeatElapsed++;
            heartbeatIfDue();
        }
    }

    private void tickElection() {
        electionElapsed = Math.min(electionElapsed + 1, ELAPSED_TICKS_MAX);
        if (isPromotable() && electionElapsed >= electionTimeoutTicks()) {
            electionElapsed = 0;
            step(Message.builder(MessageType.HUP).from(id()).build());
        }
    }

    /** Returns the number of ticks without leader contact after which this node campaigns. */
    private int electionTimeoutTicks() {
        if (config.turnTicks() == 0 || leader == NONE) {
            return randomizedElectionTicks;
        }
        long turn = config.electionTicks() + (long) campaignRank() * config.turnTicks();
        return (int) Math.min(turn, 2L * config.electionTicks() - 1);
    }

    /**
     * Returns this node's position in the order in which voters campaign if the current leader
     * fails; 0 is first.
     */
    int campaignRank() {
        IdSet voters = tracker.configuration().voters().all();
        int before = 0;
        for (int i = 0; i < voters.size() && voters.get(i) != id(); i++) {
            before += voters.get(i) == leader ? 0 : 1;
        }
        return before;
    }

    private void tickHeartbeat() {
        heartbeatElapsed++;
        electionElapsed++;
        if (electionElapsed >= config.electionTicks()) {
            electionElapsed = 0;
            if (config.checkQuorum()) {
                leaderRole.checkQuorum();
            }
            if (role == Role.LEADER && transferee != NONE) {
                abortTransfer("timed out");
            }
        }
        heartbeatIfDue();
    }

    private void heartbeatIfDue() {
        if (role == Role.LEADER && heartbeatElapsed >= config.heartbeatTicks()) {
            heartbeatElapsed = 0;
            leaderRole.broadcastHeartbeat();
        }
    }

    // ---- messages

    /**
     * Processes a message whose sender has been validated.
     *
     * @throws RaftException PROPOSAL_DROPPED
     */
    void step(Message message) {
        if (message.term() > term) {
            if (!acceptHigherTerm(message)) {
                return;
            }
        } else if (message.term() != 0 && message.term() < term) {
            onLowerTerm(message);
            return;
        }
        switch (message.type()) {
            case HUP -> elections.campaignOnTimeout();
            case STORAGE_APPEND_RESP -> {
                if (message.index() != 0) {
                    log.unstable().stableTo(message.logTerm(), message.index());
                }
                snapshotStored(message.snapshot());
            }
            case STORAGE_APPLY_RESP -> {
                List<Entry> entries = message.entries();
                if (!entries.isEmpty()) {
                    long last = entries.getLast().index();
                    appliedTo(last, Entry.encodedSize(entries));
                    leaderRole.reduceUncommitted(Entry.payloadSize(entries));
                }
            }
            case VOTE, PRE_VOTE -> elections.handleVoteRequest(message);
            default -> stepRole(message);
        }
    }

    private void stepRole(Message message) {
        switch (role) {
            case LEADER -> leaderRole.step(message);
            case FOLLOWER -> followerRole.step(message);
            case CANDIDATE, PRE_CANDIDATE -> elections.stepCandidate(message);
        }
    }

    /**
     * Handles a message with a higher term. Returns false if it is a vote request that must be
     * dropped because the leader lease has not expired.
     */
    private boolean acceptHigherTerm(Message message) {
        MessageType type = message.type();
        if (type == MessageType.VOTE || type == MessageType.PRE_VOTE) {
            // Ignoring vote requests while the leader is alive stops partitioned or removed nodes
            // from disrupting the group (thesis 4.2.3). A leader transfer is exempt.
            boolean inLease =
                    config.checkQuorum()
                            && leader != NONE
                            && electionElapsed < config.electionTicks();
            if (inLease && !message.isTransferCampaign()) {
                elections.ignoreInLease(message);
                return false;
            }
        }
        if (type == MessageType.PRE_VOTE
                || (type == MessageType.PRE_VOTE_RESP && !message.reject())) {
            // Pre-vote messages carry a future term, so do not change the term.
            return true;
        }
        emit(new RaftEvent.HigherTermReceived(id(), term, type, message.from(), message.term()));
        boolean fromLeader =
                type == MessageType.APP
                        || type == MessageType.HEARTBEAT
                        || type == MessageType.SNAP;
        becomeFollower(message.term(), fromLeader ? message.from() : NONE);
        return true;
    }

    private void onLowerTerm(Message message) {
        MessageType type = message.type();
        if ((config.checkQuorum() || config.preVote())
                && (type == MessageType.HEARTBEAT || type == MessageType.APP)) {
            // The sender is a leader of an older term, and this node raised its own term while it
            // was partitioned. Respond so that the leader learns the higher term. This node's vote
            // requests cannot do that, because they are ignored during the leader lease.
            send(Message.builder(MessageType.APP_RESP).to(message.from()));
        } else if (type == MessageType.PRE_VOTE) {
            // Reject a lower-term pre-vote instead of ignoring it. The sender must learn the
            // current term, or it may never win a pre-vote.
            elections.reject(message);
        } else if (type == MessageType.STORAGE_APPEND_RESP) {
            // Do not mark the entries of this stale disk write as durable. A newer leader may have
            // replaced them, and the replacing write may still be queued.
            if (message.index() != 0) {
                note(
                        RaftEvent.Level.INFO,
                        "%x [term: %d] ignored entry appends from a %s message with lower term"
                                + " [term: %d]",
                        id(),
                        term,
                        type,
                        message.term());
            }
            snapshotStored(message.snapshot());
        } else {
            emit(new RaftEvent.LowerTermIgnored(id(), term, type, message.from(), message.term()));
        }
    }

    private void snapshotStored(Snapshot snapshot) {
        if (!snapshot.isEmpty()) {
            log.unstable().stableSnapshotTo(snapshot.index());
            appliedTo(snapshot.index(), 0);
        }
    }

    private void appliedTo(long index, long bytes) {
        log.appliedTo(Math.max(index, log.applied()), bytes);
        membership.leaveJointIfDue();
        followerRole.resumeSnapshot();
    }

    // ---- roles

    private void reset(long newTerm) {
        if (term != newTerm) {
            term = newTerm;
            vote = NONE;
        }
        leader = NONE;
        electionElapsed = 0;
        heartbeatElapsed = 0;
        drawElectionTimeout();
        transferee = NONE;
        long lastIndex = log.lastIndex();
        for (int i = 0; i < tracker.size(); i++) {
            boolean self = tracker.idAt(i) == id();
            tracker.progressAt(i).reset(self ? lastIndex : 0, lastIndex + 1);
        }
        membership.reset();
        leaderRole.reset();
        reads.reset();
    }

    private void drawElectionTimeout() {
        randomizedElectionTicks =
                config.electionTicks() + config.random().nextInt(config.electionTicks());
    }

    void becomeFollower(long newTerm, long newLeader) {
        reset(newTerm);
        role = Role.FOLLOWER;
        leader = newLeader;
        emit(new RaftEvent.RoleTaken(id(), role, term));
    }

    void becomePreCandidate() {
        Invariant.check(role != Role.LEADER, "leader cannot become pre-candidate");
        // Do not change the term or the vote, so that a lost pre-vote does not disrupt the group.
        tracker.clearVotes();
        role = Role.PRE_CANDIDATE;
        leader = NONE;
        emit(new RaftEvent.RoleTaken(id(), role, term));
    }

    void becomeCandidate() {
        Invariant.check(role != Role.LEADER, "leader cannot become candidate");
        reset(term + 1);
        electedProposals = List.of();
        vote = id();
        role = Role.CANDIDATE;
        emit(new RaftEvent.RoleTaken(id(), role, term));
    }

    void becomeLeader() {
        Invariant.check(role != Role.FOLLOWER, "follower cannot become leader");
        reset(term);
        role = Role.LEADER;
        leader = id();
        Progress own = tracker.get(id());
        own.becomeReplicate();
        own.setRecentActive(true);
        // Conservatively assume that the unapplied entries include a membership change, so that no
        // new change is accepted until they are applied.
        membership.assumePendingUpTo(log.lastIndex());
        if (!leaderRole.append(List.of(Entry.emptyProposal()))) {
            throw new InvariantViolation("a new leader failed to append its initial empty entry");
        }
        if (!electedProposals.isEmpty()) {
            // This cannot fail: the size limit does not apply while no payload is uncommitted.
            leaderRole.append(electedProposals);
            electedProposals = List.of();
        }
        emit(new RaftEvent.RoleTaken(id(), role, term));
    }

    /**
     * Sets the entries to append if this candidate wins the current term. See {@link
     * RaftNode#proposeIfElected}.
     */
    void electedProposals(List<Entry> entries) {
        Invariant.check(role == Role.CANDIDATE, "proposeIfElected requires the candidate role");
        electedProposals = entries;
    }

    /**
     * Clears the id of the known leader, without changing the term, the role or the election timer.
     */
    void forgetLeader() {
        leader = NONE;
    }

    /** Records a message from the current leader and resets the election timer. */
    void heardFromLeader(long from) {
        electionElapsed = 0;
        leader = from;
    }

    void grantVote(long to) {
        electionElapsed = 0;
        vote = to;
    }

    /** Returns whether this node may become leader. */
    boolean isPromotable() {
        return tracker.get(id()) != null && !learner && !log.unstable().hasSnapshot();
    }

    // ---- leadership transfer

    void startTransfer(long to) {
        electionElapsed = 0;
        transferee = to;
    }

    void abortTransfer(String reason) {
        emit(new RaftEvent.TransferAborted(id(), term, transferee, reason));
        transferee = NONE;
    }

    // ---- sending

    /** Sends a message with this node's id and term. */
    void send(Message.Builder builder) {
        enqueue(builder.from(id()).term(term).build());
    }

    /** Sends a vote request or response, whose term the caller has set. */
    void sendVote(Message.Builder builder) {
        Message message = builder.from(id()).build();
        Invariant.check(message.term() != 0, "a vote message must have a term");
        enqueue(message);
    }

    /** Forwards a request to the leader, keeping its original sender. */
    void forward(Message message, long messageTerm) {
        long from = message.from() == NONE ? id() : message.from();
        enqueue(message.toBuilder().from(from).to(leader).term(messageTerm).build());
    }

    private void enqueue(Message message) {
        MessageType type = message.type();
        if (type == MessageType.APP_RESP
                || type == MessageType.VOTE_RESP
                || type == MessageType.PRE_VOTE_RESP) {
            // These responses acknowledge a vote or entries, which must be durable first (thesis
            // 3.8, 10.2.1). This includes the responses that a node sends to itself.
            messagesAfterAppend.add(message);
        } else {
            Invariant.check(
                    message.to() != id(),
                    "a message that a node sends to itself must not be delivered before"
                            + " the disk write");
            messages.add(message);
        }
    }

    void emit(RaftEvent event) {
        events.add(event);
    }

    void note(RaftEvent.Level level, String format, Object... arguments) {
        emit(new RaftEvent.Note(level, Formats.format(format, arguments)));
    }

    // ---- output for Ready

    List<Message> messages() {
        return messages;
    }

    List<Message> messagesAfterAppend() {
        return messagesAfterAppend;
    }

    void clearMessages() {
        messages = new ArrayList<>();
        messagesAfterAppend = new ArrayList<>();
    }

    boolean hasEvents() {
        return !events.isEmpty();
    }

    List<RaftEvent> takeEvents() {
        List<RaftEvent> taken = events;
        events = new ArrayList<>();
        return taken;
    }

    HardState hardState() {
        return new HardState(term, vote, log.committed());
    }

    SoftState softState() {
        return new SoftState(leader, role);
    }

    // ---- state

    RaftConfig config() {
        return config;
    }

    RaftLog log() {
        return log;
    }

    LeaderRole leaderRole() {
        return leaderRole;
    }

    FollowerRole followerRole() {
        return followerRole;
    }

    Elections elections() {
        return elections;
    }

    Membership membership() {
        return membership;
    }

    ReadIndexes reads() {
        return reads;
    }

    ProgressTracker tracker() {
        return tracker;
    }

    void setTracker(ProgressTracker newTracker) {
        tracker = newTracker;
        Progress own = newTracker.get(id());
        learner = own != null && own.isLearner();
        if (role == Role.LEADER && own != null && own.state() == ProgressState.PROBE) {
            // This leader was removed and added again while leading, so its own progress restarted
            // in the probe state. Switch it to replicate, because a leader never probes itself.
            own.becomeReplicate();
        }
    }

    long id() {
        return config.id();
    }

    long term() {
        return term;
    }

    long vote() {
        return vote;
    }

    Role role() {
        return role;
    }

    long leader() {
        return leader;
    }

    boolean isLearner() {
        return learner;
    }

    long transferee() {
        return transferee;
    }

    int electionElapsed() {
        return electionElapsed;
    }

    int randomizedElectionTicks() {
        return randomizedElectionTicks;
    }

    /** For tests: overrides the randomized election timeout until it is next reset. */
    void setRandomizedElectionTicks(int ticks) {
        randomizedElectionTicks = ticks;
    }
}
