package org.pdtoolkit.raft;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.raft.invariant.Invariant;
import org.pdtoolkit.raft.invariant.InvariantViolation;
import org.pdtoolkit.raft.tracker.Progress;
import org.pdtoolkit.raft.tracker.ProgressState;
import org.pdtoolkit.raft.tracker.ProgressTracker;

/**
 * The leader's logic: replication, commit, heartbeats and leader transfer (§5.3, §5.4, thesis
 * 3.10).
 */
final class LeaderRole {
    private final Raft raft;

    /**
     * Payload bytes of the entries that this leader has appended but not applied yet. The count may
     * be too low, but never too high.
     */
    private long uncommittedBytes;

    LeaderRole(Raft raft) {
        this.raft = raft;
    }

    void reset() {
        uncommittedBytes = 0;
    }

    long uncommittedBytes() {
        return uncommittedBytes;
    }

    /**
     * Handles a message as the leader.
     *
     * @throws RaftException PROPOSAL_DROPPED
     */
    void step(Message message) {
        switch (message.type()) {
            case BEAT -> broadcastHeartbeat();
            case CHECK_QUORUM -> checkQuorum();
            case PROP -> propose(message);
            case READ_INDEX -> raft.reads().request(message);
            case APP_RESP, HEARTBEAT_RESP, SNAP_STATUS, UNREACHABLE, TRANSFER_LEADER -> {
                Progress progress = raft.tracker().get(message.from());
                if (progress == null) {
                    raft.note(
                            RaftEvent.Level.DEBUG,
                            "%x no progress available for %x",
                            raft.id(),
                            message.from());
                } else {
                    stepPeer(message, progress);
                }
            }
            default -> {
                // Ignore the message. No other leader can exist in this term, and the remaining
                // types are for other roles.
            }
        }
    }

    private void stepPeer(Message message, Progress progress) {
        switch (message.type()) {
            case APP_RESP -> {
                progress.setRecentActive(true);
                if (message.reject()) {
                    appendRejected(message, progress);
                } else {
                    appendAccepted(message.from(), message.index(), progress);
                }
            }
            case HEARTBEAT_RESP -> handleHeartbeatResponse(message, progress);
            case SNAP_STATUS -> snapshotReported(message, progress);
            case UNREACHABLE -> unreachable(message.from(), progress);
            case TRANSFER_LEADER -> transfer(message.from(), progress);
            default ->
                    throw new IllegalArgumentException(
                            "unexpected peer message type: " + message.type());
        }
    }

    // ---- proposals

    private void propose(Message message) {
        Invariant.check(!message.entries().isEmpty(), "stepped an empty MsgProp");
        if (raft.tracker().get(raft.id()) == null) {
            throw new RaftException(RaftException.Kind.PROPOSAL_DROPPED);
        }
        if (raft.transferee() != Raft.NONE) {
            drop(
                    Formats.format(
                            "[term %d] transfer leadership to %x is in progress",
                            raft.term(), raft.transferee()));
        }
        long pendingBefore = raft.membership().pendingIndex();
        if (!append(raft.membership().validateProposals(message.entries()))) {
            raft.membership().assumePendingUpTo(pendingBefore);
            drop("appending new entries to log would exceed uncommitted entry size limit");
        }
        broadcastAppend();
    }

    private void drop(String reason) {
        raft.emit(new RaftEvent.ProposalDropped(raft.id(), reason));
        throw new RaftException(RaftException.Kind.PROPOSAL_DROPPED);
    }

    /**
     * Assigns term and index and appends the entries. Returns false if they would exceed the size
     * limit for uncommitted entries.
     */
    boolean append(List<Entry> proposals) {
        if (!increaseUncommitted(Entry.payloadSize(proposals))) {
            return false;
        }
        long index = raft.log().lastIndex();
        List<Entry> entries = new ArrayList<>(proposals.size());
        for (int i = 0; i < proposals.size(); i++) {
            entries.add(proposals.get(i).at(raft.term(), ++index));
        }
        raft.log().append(entries);
        // The leader replicates in parallel with its own disk write (thesis 10.2.1). It
        // acknowledges its own entries with this message to itself, which is delivered only after
        // the write.
        raft.send(Message.builder(MessageType.APP_RESP).to(raft.id()).index(index));
        return true;
    }

    private boolean increaseUncommitted(long bytes) {
        long limit = raft.config().maxUncommittedBytes();
        // Accept any size if nothing is uncommitted, or a large entry could never be appended.
        // Always accept empty entries, which are needed for a new term and to leave a joint
        // configuration.
        if (limit > 0 && uncommittedBytes > 0 && bytes > 0 && bytes > limit - uncommittedBytes) {
            return false;
        }
        uncommittedBytes += bytes;
        return true;
    }

    void reduceUncommitted(long bytes) {
        uncommittedBytes = Math.max(0, uncommittedBytes - bytes);
    }

    // ---- sending

    /** Sends each peer its missing entries, or an empty append if it has them all. */
    void broadcastAppend() {
        ProgressTracker tracker = raft.tracker();
        for (int i = 0; i < tracker.size(); i++) {
            if (tracker.idAt(i) != raft.id()) {
                sendAppend(tracker.idAt(i), tracker.progressAt(i), true);
            }
        }
    }

    /**
     * Sends the next append, or a snapshot if the entries were compacted. Returns whether it sent
     * one.
     */
    private boolean sendAppend(long to, Progress progress, boolean emptyAllowed) {
        if (progress.isPaused()) {
            return false;
        }
        RaftLog log = raft.log();
        long previous = progress.next() - 1;
        long previousTerm = log.term(previous);
        if (previousTerm == RaftLog.UNKNOWN_TERM) {
            return sendSnapshot(to, progress);
        }
        boolean windowFull =
                progress.state() == ProgressState.REPLICATE && progress.inflights().isFull();
        List<Entry> entries =
                windowFull
                        ? List.of()
                        : log.entries(progress.next(), raft.config().maxBytesPerMessage());
        if (entries == null) {
            return sendSnapshot(to, progress);
        }
        if (entries.isEmpty() && !emptyAllowed) {
            return false;
        }
        raft.send(
                Message.builder(MessageType.APP)
                        .to(to)
                        .index(previous)
                        .logTerm(previousTerm)
                        .entries(entries)
                        .commit(log.committed()));
        progress.sentEntries(entries.size(), Entry.payloadSize(entries));
        progress.sentCommit(log.committed());
        return true;
    }

    private boolean sendSnapshot(long to, Progress progress) {
        if (!progress.isRecentActive()) {
            raft.note(
                    RaftEvent.Level.DEBUG,
                    "ignore sending snapshot to %x since it is not recently active",
                    to);
            return false;
        }
        Snapshot snapshot;
        try {
            snapshot = raft.log().snapshot();
        } catch (RaftStorageException e) {
            if (e.kind() == RaftStorageException.Kind.SNAPSHOT_TEMPORARILY_UNAVAILABLE) {
                raft.note(
                        RaftEvent.Level.DEBUG,
                        "%x failed to send snapshot to %x because snapshot is temporarily"
                                + " unavailable",
                        raft.id(),
                        to);
                return false;
            }
            throw new InvariantViolation("cannot get a snapshot from the Raft storage", e);
        }
        Invariant.check(
                !snapshot.isEmpty(), "storage compacted its log but returned an empty snapshot");
        raft.note(
                RaftEvent.Level.DEBUG,
                "%x [firstindex: %d, commit: %d] sent snapshot[index: %d, term: %d] to %x [%s]",
                raft.id(),
                raft.log().firstIndex(),
                raft.log().committed(),
                snapshot.index(),
                snapshot.term(),
                to,
                progress);
        progress.becomeSnapshot(snapshot.index());
        raft.note(
                RaftEvent.Level.DEBUG,
                "%x paused sending replication messages to %x [%s]",
                raft.id(),
                to,
                progress);
        raft.send(Message.builder(MessageType.SNAP).to(to).snapshot(snapshot));
        return true;
    }

    void broadcastHeartbeat() {
        byte[] context = raft.reads().heartbeatContext();
        ProgressTracker tracker = raft.tracker();
        for (int i = 0; i < tracker.size(); i++) {
            if (tracker.idAt(i) == raft.id()) {
                continue;
            }
            Progress progress = tracker.progressAt(i);
            // Do not advance a follower's commit index past the entries that it is known to have.
            long commit = Math.min(progress.match(), raft.log().committed());
            raft.send(
                    Message.builder(MessageType.HEARTBEAT)
                            .to(tracker.idAt(i))
                            .commit(commit)
                            .context(context));
            progress.sentCommit(commit);
        }
    }

    // ---- responses

    private void appendAccepted(long from, long index, Progress progress) {
        if (index > raft.log().lastIndex()) {
            // Ignore an acknowledgement beyond the end of this log, which means that one of the two
            // nodes lost its log. Counting it could commit a missing entry.
            raft.note(
                    RaftEvent.Level.ERROR,
                    "%x ignored MsgAppResp from %x: the acknowledged index %d is beyond"
                            + " the last log index %d",
                    raft.id(),
                    from,
                    index,
                    raft.log().lastIndex());
            return;
        }
        boolean probedInVain = index == progress.match() && progress.state() == ProgressState.PROBE;
        if (!progress.maybeUpdate(index) && !probedInVain) {
            return;
        }
        switch (progress.state()) {
            case PROBE -> progress.becomeReplicate();
            case REPLICATE -> progress.inflights().freeUpTo(index);
            case SNAPSHOT -> {
                // Resume replication if the log still has the entries that the follower needs next,
                // even if the follower restored another snapshot than the pending one.
                if (progress.match() + 1 >= raft.log().firstIndex()) {
                    raft.note(
                            RaftEvent.Level.DEBUG,
                            "%x recovered from needing snapshot, resumed sending replication"
                                    + " messages to %x [%s]",
                            raft.id(),
                            from,
                            progress);
                    progress.becomeProbe();
                    progress.becomeReplicate();
                }
            }
        }
        boolean self = from == raft.id();
        if (commit()) {
            broadcastAppend();
        } else if (!self && progress.canBumpCommit(raft.log().committed())) {
            sendAppend(from, progress, true);
        }
        if (self) {
            return;
        }
        boolean more = true;
        while (more) {
            more = sendAppend(from, progress, false);
        }
        if (from == raft.transferee() && progress.match() == raft.log().lastIndex()) {
            raft.note(
                    RaftEvent.Level.INFO,
                    "%x sent MsgTimeoutNow to %x after received MsgAppResp",
                    raft.id(),
                    from);
            sendTimeoutNow(from);
        }
    }

    private void appendRejected(Message message, Progress progress) {
        long from = message.from();
        raft.note(
                RaftEvent.Level.DEBUG,
                "%x received %s(rejected, hint: (index %d, term %d)) from %x for index %d",
                raft.id(),
                message.type(),
                message.rejectHint(),
                message.logTerm(),
                from,
                message.index());
        long candidate = message.rejectHint();
        if (message.logTerm() > 0) {
            // Skip back over whole terms, so that finding the follower's last matching entry takes
            // one probe per conflicting term instead of one per entry.
            candidate = raft.log().findConflictByTerm(candidate, message.logTerm());
        }
        if (!progress.maybeDecrement(message.index(), candidate)) {
            return;
        }
        raft.note(
                RaftEvent.Level.DEBUG,
                "%x decreased progress of %x to [%s]",
                raft.id(),
                from,
                progress);
        if (progress.state() == ProgressState.REPLICATE) {
            progress.becomeProbe();
        }
        sendAppend(from, progress, true);
    }

    /**
     * Advances the commit index to the index replicated on a quorum. Only entries of the current
     * term are committed by counting replicas; earlier entries are committed with them (§5.4.2).
     */
    private boolean commit() {
        if (!raft.log().maybeCommit(raft.term(), raft.tracker().committed())) {
            return false;
        }
        raft.reads().releaseParked();
        return true;
    }

    private void handleHeartbeatResponse(Message message, Progress progress) {
        progress.setRecentActive(true);
        if (!repeatProbe(message.from(), progress)) {
            progress.resumeAppends();
            // Send an append to a follower that is behind, in case earlier appends were lost. If
            // the inflight window is full, an empty append is sent.
            if (progress.match() < raft.log().lastIndex()
                    || progress.state() == ProgressState.PROBE) {
                sendAppend(message.from(), progress, true);
            }
        }
        raft.reads().acknowledged(message, progress);
    }

    /**
     * Repeats an unanswered probe without entries, and leaves appends paused. The response to
     * either probe resumes them. Returns false if an ordinary append or a snapshot is due instead.
     */
    private boolean repeatProbe(long to, Progress progress) {
        if (!raft.config().emptyRepeatedProbes()
                || progress.state() != ProgressState.PROBE
                || !progress.isPaused()) {
            return false;
        }
        long previous = progress.next() - 1;
        long previousTerm = raft.log().term(previous);
        if (previousTerm == RaftLog.UNKNOWN_TERM) {
            return false;
        }
        raft.send(
                Message.builder(MessageType.APP)
                        .to(to)
                        .index(previous)
                        .logTerm(previousTerm)
                        .commit(raft.log().committed()));
        return true;
    }

    private void snapshotReported(Message message, Progress progress) {
        if (progress.state() != ProgressState.SNAPSHOT) {
            return;
        }
        if (message.reject()) {
            progress.forgetPendingSnapshot();
        }
        progress.becomeProbe();
        raft.note(
                RaftEvent.Level.DEBUG,
                "%x snapshot %s, resumed sending replication messages to %x [%s]",
                raft.id(),
                message.reject() ? "failed" : "succeeded",
                message.from(),
                progress);
        // Pause appends. If the snapshot was delivered, wait for the follower's MsgAppResp. If it
        // failed, wait one heartbeat before retrying.
        progress.pauseAppends();
    }

    private void unreachable(long from, Progress progress) {
        if (from == raft.id()) {
            return;
        }
        // Stop pipelining, because further appends would probably be lost too.
        if (progress.state() == ProgressState.REPLICATE) {
            progress.becomeProbe();
        }
        raft.note(
                RaftEvent.Level.DEBUG,
                "%x failed to send message to %x because it is unreachable [%s]",
                raft.id(),
                from,
                progress);
    }

    void checkQuorum() {
        if (!raft.tracker().isQuorumActive()) {
            raft.emit(new RaftEvent.QuorumLost(raft.id()));
            raft.becomeFollower(raft.term(), Raft.NONE);
        }
        ProgressTracker tracker = raft.tracker();
        for (int i = 0; i < tracker.size(); i++) {
            if (tracker.idAt(i) != raft.id()) {
                tracker.progressAt(i).setRecentActive(false);
            }
        }
    }

    // ---- transfer

    private void transfer(long to, Progress progress) {
        if (progress.isLearner()) {
            raft.note(RaftEvent.Level.DEBUG, "%x is learner. Ignored transferring leadership", to);
            return;
        }
        if (raft.transferee() == to) {
            raft.note(
                    RaftEvent.Level.INFO,
                    "%x [term %d] transfer leadership to %x is in progress, ignores request to"
                            + " same node %x",
                    raft.id(),
                    raft.term(),
                    to,
                    to);
            return;
        }
        if (raft.transferee() != Raft.NONE) {
            raft.abortTransfer("another target was requested");
        }
        if (to == raft.id()) {
            raft.note(
                    RaftEvent.Level.DEBUG,
                    "%x is already leader. Ignored transferring leadership to self",
                    to);
            return;
        }
        raft.emit(new RaftEvent.TransferStarted(raft.id(), raft.term(), to));
        raft.startTransfer(to);
        if (progress.match() == raft.log().lastIndex()) {
            sendTimeoutNow(to);
            raft.emit(new RaftEvent.TimeoutNowSent(raft.id(), to));
        } else {
            sendAppend(to, progress, true);
        }
    }

    private void sendTimeoutNow(long to) {
        raft.send(Message.builder(MessageType.TIMEOUT_NOW).to(to));
    }

    // ---- membership

    /** Reacts to a new configuration, which may have a smaller quorum or new peers to probe. */
    void configurationChanged() {
        if (commit()) {
            broadcastAppend();
        } else {
            ProgressTracker tracker = raft.tracker();
            for (int i = 0; i < tracker.size(); i++) {
                if (tracker.idAt(i) != raft.id()) {
                    sendAppend(tracker.idAt(i), tracker.progressAt(i), false);
                }
            }
        }
        raft.reads().advance();
    }
}
