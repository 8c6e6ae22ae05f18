package org.pdtoolkit.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.raft.invariant.Invariant;
import org.pdtoolkit.raft.tracker.Progress;
import org.pdtoolkit.raft.tracker.ProgressTracker;

/**
 * One member of a Raft group, like etcd's RawNode. No call blocks. {@link #ready} returns the work
 * for the application, and {@link #advance} confirms that it is done.
 *
 * <p>Not thread-safe. Rejected input throws {@link RaftException}. After an {@link
 * org.pdtoolkit.raft.invariant.InvariantViolation} the node must stop.
 */
public final class RaftNode {
    private final Raft raft;
    private final boolean async;
    private final boolean verify;

    /**
     * The soft state and hard state as of the last Ready. They are kept because a Ready includes a
     * state only if it has changed.
     */
    private SoftState lastSoftState;

    private HardState lastHardState;

    /**
     * True between a call to {@code ready} and the matching {@code advance}. Not used with
     * asynchronous storage writes.
     */
    private boolean readyAccepted;

    /**
     * Messages that {@link #advance} delivers to this node: the acknowledgements that the node sent
     * to itself, and the responses that mark entries as persisted or applied.
     */
    private List<Message> onAdvance = new ArrayList<>();

    /**
     * Starts a node from its storage. Until something changes, a Ready contains only the committed
     * entries after {@code applied}.
     */
    public RaftNode(RaftConfig config) {
        raft = new Raft(config);
        async = config.asyncStorageWrites();
        verify = config.verify();
        lastSoftState = raft.softState();
        lastHardState = raft.hardState();
        verifyState();
    }

    /**
     * Bootstraps a new group with {@code peers} as its members. Every member must use the same
     * list. The first Ready contains one committed entry per peer, which the application applies
     * like any other change.
     *
     * @throws IllegalArgumentException if there are no peers
     * @throws IllegalStateException if the storage is not empty
     */
    public void bootstrap(List<Peer> peers) {
        if (peers.isEmpty()) {
            throw new IllegalArgumentException(
                    "cannot bootstrap a Raft group with an empty peer list");
        }
        if (raft.log().lastIndex() != 0) {
            throw new IllegalStateException(
                    "cannot bootstrap: the log is not empty, its last index is "
                            + raft.log().lastIndex());
        }
        // Make the first Ready include the hard state.
        lastHardState = HardState.EMPTY;
        raft.becomeFollower(1, Raft.NONE);
        List<Entry> entries = new ArrayList<>(peers.size());
        for (Peer peer : peers) {
            ConfChange change = ConfChange.of(ChangeType.ADD_NODE, peer.id(), peer.context());
            entries.add(
                    new Entry(1, entries.size() + 1L, EntryType.CONF_CHANGE, change.encodeV1()));
        }
        raft.log().append(entries);
        raft.log().commitTo(entries.size());
        // Apply the changes now, so that the node can campaign before the application applies them.
        for (Peer peer : peers) {
            raft.membership().apply(ConfChange.of(ChangeType.ADD_NODE, peer.id(), new byte[0]));
        }
        verifyState();
    }

    /** Advances the logical clock by one tick. */
    public void tick() {
        raft.tick();
        verifyState();
    }

    /**
     * Advances only a leader's heartbeat timer. Calling this instead of {@link #tick} postpones the
     * election timeout, the quorum check and the timeout of a transfer by one tick.
     */
    public void tickHeartbeatOnly() {
        raft.tickHeartbeatOnly();
        verifyState();
    }

    /**
     * Processes a message from another node or from a storage thread.
     *
     * @throws RaftException STEP_LOCAL_MESSAGE, STEP_PEER_NOT_FOUND, PROPOSAL_DROPPED
     */
    public void step(Message message) {
        boolean fromStorage = Message.isStorageThread(message.from());
        if (message.type().isLocal() && !fromStorage) {
            throw new RaftException(RaftException.Kind.STEP_LOCAL_MESSAGE);
        }
        if (message.type().isResponse()
                && !fromStorage
                && raft.tracker().get(message.from()) == null) {
            throw new RaftException(RaftException.Kind.STEP_PEER_NOT_FOUND);
        }
        String defect = MessageCheck.validate(message);
        if (defect != null) {
            raft.note(
                    RaftEvent.Level.ERROR,
                    "%x dropped a malformed %s from %x: %s",
                    raft.id(),
                    message.type(),
                    message.from(),
                    defect);
            return;
        }
        stepUnchecked(message);
    }

    private void stepUnchecked(Message message) {
        try {
            raft.step(message);
        } finally {
            verifyState();
        }
    }

    /** Campaigns as if the election timeout had passed. */
    public void campaign() {
        stepUnchecked(Message.builder(MessageType.HUP).build());
    }

    /**
     * Proposes an entry. A proposal can be lost without notice, so the caller needs a timeout.
     *
     * @param data not copied
     * @throws RaftException PROPOSAL_DROPPED if the proposal was certainly not appended
     */
    public void propose(byte[] data) {
        proposeEntries(List.of(Entry.proposal(data)));
    }

    /**
     * Proposes several entries, which are appended consecutively or not at all.
     *
     * @param batch not empty; the data is not copied
     * @throws RaftException PROPOSAL_DROPPED if the proposal was certainly not appended
     */
    public void propose(List<byte[]> batch) {
        if (batch.isEmpty()) {
            throw new IllegalArgumentException(
                    "cannot propose an empty batch: at least one entry is required");
        }
        proposeEntries(entries(batch));
    }

    /**
     * Sets the entries that this candidate appends if it wins the current term. They directly
     * follow the new leader's empty entry and are replicated with it. Each call replaces the
     * previous entries, and the next campaign discards them.
     *
     * @param batch the data is not copied
     */
    public void proposeIfElected(List<byte[]> batch) {
        raft.electedProposals(entries(batch));
    }

    private static List<Entry> entries(List<byte[]> batch) {
        List<Entry> entries = new ArrayList<>(batch.size());
        for (int i = 0; i < batch.size(); i++) {
            entries.add(Entry.proposal(batch.get(i)));
        }
        return entries;
    }

    private void proposeEntries(List<Entry> entries) {
        stepUnchecked(Message.builder(MessageType.PROP).from(raft.id()).entries(entries).build());
    }

    /**
     * Proposes a membership change. A leader that cannot accept it appends an empty entry instead,
     * and reports this only as {@link RaftEvent.ConfChangeIgnored}.
     *
     * @throws RaftException PROPOSAL_DROPPED
     */
    public void proposeConfChange(ConfChange change) {
        Entry entry = new Entry(0, 0, EntryType.CONF_CHANGE_V2, change.encode());
        stepUnchecked(Message.builder(MessageType.PROP).entries(List.of(entry)).build());
    }

    /**
     * Returns whether this node is the leader and would ignore a new membership change because
     * another may still be pending.
     */
    public boolean changePending() {
        return raft.role() == Role.LEADER
                && raft.membership().pendingIndex() > raft.log().applied();
    }

    /**
     * Applies a committed membership change. Call for every change that the application does not
     * reject.
     *
     * @return the new configuration, which must be stored with the applied state
     */
    public ConfState applyConfChange(ConfChange change) {
        ConfState confState = raft.membership().apply(change);
        verifyState();
        return confState;
    }

    /**
     * Requests the index at which a read is linearizable. The result is a {@link ReadState} with
     * the same context. A request can be lost, so retry after a timeout.
     */
    public void readIndex(byte[] context) {
        stepUnchecked(
                Message.builder(MessageType.READ_INDEX)
                        .entries(List.of(Entry.proposal(context)))
                        .build());
    }

    /** Asks the leader to transfer leadership to {@code target}. May fail silently. */
    public void transferLeader(long target) {
        stepUnchecked(Message.builder(MessageType.TRANSFER_LEADER).from(target).build());
    }

    /**
     * Returns this node's position in the order in which voters campaign if the current leader
     * fails; 0 is first.
     *
     * @see RaftConfig#turnTicks
     */
    public int campaignRank() {
        return raft.campaignRank();
    }

    /** Returns whether this node may become leader. */
    public boolean isPromotable() {
        return raft.isPromotable();
    }

    /** Makes a follower forget its leader until it next receives a message from a leader. */
    public void forgetLeader() {
        stepUnchecked(Message.builder(MessageType.FORGET_LEADER).build());
    }

    /** Reports that the last message to {@code id} could not be delivered. */
    public void reportUnreachable(long id) {
        stepUnchecked(Message.builder(MessageType.UNREACHABLE).from(id).build());
    }

    /** Reports the result of sending a snapshot to {@code id}. Failures must be reported. */
    public void reportSnapshot(long id, boolean success) {
        stepUnchecked(Message.builder(MessageType.SNAP_STATUS).from(id).reject(!success).build());
    }

    /** Returns whether {@link #ready} would return any work. */
    public boolean hasReady() {
        RaftLog log = raft.log();
        return !raft.messages().isEmpty()
                || !raft.messagesAfterAppend().isEmpty()
                || log.unstable().hasNextEntries()
                || log.hasNextCommitted(!async)
                || !log.unstable().nextSnapshot().isEmpty()
                || raft.reads().hasReadStates()
                || raft.hasEvents()
                || softStateChanged()
                || hardStateChanged();
    }

    private boolean softStateChanged() {
        return lastSoftState.leader() != raft.leader() || lastSoftState.role() != raft.role();
    }

    private boolean hardStateChanged() {
        return lastHardState.commit() != raft.log().committed() || voteOrTermChanged();
    }

    private boolean voteOrTermChanged() {
        return lastHardState.term() != raft.term() || lastHardState.vote() != raft.vote();
    }

    /**
     * Returns the pending work. In synchronous mode, call {@link #advance} before the next call.
     */
    public Ready ready() {
        Invariant.check(!readyAccepted, "ready() called twice without advance()");
        RaftLog log = raft.log();
        HardState hardState = hardStateChanged() ? raft.hardState() : HardState.EMPTY;
        List<Entry> entries = log.unstable().nextEntries();
        List<Entry> committed = log.nextCommitted(!async);
        Snapshot snapshot = log.unstable().nextSnapshot();
        boolean mustSync = !entries.isEmpty() || voteOrTermChanged();
        List<Message> messages = raft.messages();
        if (async) {
            StorageMessages.add(raft, messages, hardState, entries, snapshot, committed);
        } else {
            addPeerResponses(messages);
        }
        Ready ready =
                new Ready(
                        softStateChanged() ? raft.softState() : null,
                        hardState,
                        raft.reads().readStates(),
                        entries,
                        snapshot,
                        committed,
                        messages,
                        mustSync,
                        raft.takeEvents());
        accept(ready);
        verifyState();
        return ready;
    }

    private void addPeerResponses(List<Message> messages) {
        List<Message> afterAppend = raft.messagesAfterAppend();
        for (int i = 0; i < afterAppend.size(); i++) {
            if (afterAppend.get(i).to() != raft.id()) {
                messages.add(afterAppend.get(i));
            }
        }
    }

    private void accept(Ready ready) {
        if (ready.softState() != null) {
            lastSoftState = ready.softState();
        }
        if (!ready.hardState().isEmpty()) {
            lastHardState = ready.hardState();
        }
        List<Entry> committed = ready.committedEntries();
        if (!async) {
            collectForAdvance(ready.snapshot(), committed);
            readyAccepted = true;
        }
        raft.clearMessages();
        raft.reads().clearReadStates();
        raft.log().acceptUnstable();
        if (!committed.isEmpty()) {
            long last = committed.getLast().index();
            raft.log().acceptApplying(last, Entry.encodedSize(committed), !async);
        }
    }

    private void collectForAdvance(Snapshot snapshot, List<Entry> committed) {
        List<Message> afterAppend = raft.messagesAfterAppend();
        for (int i = 0; i < afterAppend.size(); i++) {
            if (afterAppend.get(i).to() == raft.id()) {
                onAdvance.add(afterAppend.get(i));
            }
        }
        if (StorageMessages.needsAppendResponse(raft, snapshot)) {
            onAdvance.add(StorageMessages.appendResponse(raft, snapshot));
        }
        if (!committed.isEmpty()) {
            onAdvance.add(StorageMessages.applyResponse(raft, committed));
        }
    }

    /** Confirms that the last Ready has been processed. Synchronous mode only. */
    public void advance() {
        Invariant.check(!async, "advance() called in asynchronous mode");
        Invariant.check(readyAccepted, "advance() called without ready()");
        readyAccepted = false;
        List<Message> due = onAdvance;
        onAdvance = new ArrayList<>();
        for (int i = 0; i < due.size(); i++) {
            raft.step(due.get(i));
        }
        verifyState();
    }

    private void verifyState() {
        if (verify) {
            StateCheck.check(raft);
        }
    }

    /** Returns a copy of the node's state. Not for hot paths. */
    public Status status() {
        List<Status.PeerProgress> peers = new ArrayList<>();
        ProgressTracker tracker = raft.tracker();
        for (int i = 0; i < tracker.size() && raft.role() == Role.LEADER; i++) {
            Progress progress = tracker.progressAt(i);
            peers.add(
                    new Status.PeerProgress(
                            tracker.idAt(i),
                            progress.state(),
                            progress.match(),
                            progress.next(),
                            progress.isLearner(),
                            progress.isPaused(),
                            progress.isRecentActive(),
                            progress.pendingSnapshot(),
                            progress.inflights().count()));
        }
        return new Status(
                raft.id(),
                raft.hardState(),
                raft.softState(),
                raft.log().applied(),
                raft.log().lastIndex(),
                raft.transferee(),
                ConfState.of(tracker.configuration()),
                peers);
    }

    public long id() {
        return raft.id();
    }

    public long term() {
        return raft.term();
    }

    /** Returns the id of the current leader, or 0 if it is unknown. */
    public long leader() {
        return raft.leader();
    }

    public Role role() {
        return raft.role();
    }

    /** Returns the last index known to be committed. */
    public long committed() {
        return raft.log().committed();
    }

    /** Returns the last index reported as applied. */
    public long applied() {
        return raft.log().applied();
    }

    public long lastIndex() {
        return raft.log().lastIndex();
    }

    /** Returns the term of a log entry, or 0 if it is compacted or beyond the end of the log. */
    public long termAt(long index) {
        return raft.log().termOrZero(index);
    }

    /** Returns a log entry, unless it is compacted or beyond the end of the log. */
    public Optional<Entry> entry(long index) {
        return Optional.ofNullable(
                        index > lastIndex() ? null : raft.log().slice(index, index + 1, 0))
                .map(entries -> entries.get(0));
    }

    /** Returns the target of the leader transfer in progress, or 0. */
    public long transferee() {
        return raft.transferee();
    }

    /** Returns the internal Raft state, for tests and invariant checks. */
    Raft raft() {
        return raft;
    }
}
