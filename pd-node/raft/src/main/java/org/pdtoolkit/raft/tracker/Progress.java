package org.pdtoolkit.raft.tracker;

import org.pdtoolkit.raft.invariant.Invariant;
import org.pdtoolkit.raft.quorum.Vote;

/**
 * The leader's replication progress for one node, which may be the leader itself.
 *
 * <p>Invariant: {@code match < next}. {@code match} is the highest index known to be replicated on
 * the node, and {@code next} is the index of the next entry to send. Not thread-safe.
 */
public final class Progress {
    private final Inflights inflights;
    private ProgressState state = ProgressState.PROBE;
    private long match;
    private long next;

    /** The highest commit index sent to the node. Lowered if that message may have been lost. */
    private long sentCommit;

    /** Index of the snapshot being sent; 0 outside of the snapshot state. */
    private long pendingSnapshot;

    private boolean recentActive;

    /**
     * Set after a probe is sent or when the inflight window is full. Cleared when the follower
     * responds.
     */
    private boolean appendsPaused;

    private boolean learner;
    private Vote vote = Vote.MISSING;

    /**
     * The sequence number of the latest read-index request that the node has acknowledged. See
     * {@code ReadIndexes}.
     */
    private long readPosition;

    public Progress(long next, int inflightCountMax, long inflightBytesMax) {
        this.next = next;
        this.inflights = new Inflights(inflightCountMax, inflightBytesMax);
    }

    private Progress(Progress other) {
        inflights = other.inflights;
        state = other.state;
        match = other.match;
        next = other.next;
        sentCommit = other.sentCommit;
        pendingSnapshot = other.pendingSnapshot;
        recentActive = other.recentActive;
        appendsPaused = other.appendsPaused;
        learner = other.learner;
        vote = other.vote;
        readPosition = other.readPosition;
    }

    /**
     * Returns a copy for use in a configuration change. The copy replaces this object if the change
     * is accepted.
     */
    Progress copy() {
        return new Progress(this);
    }

    /** Resets the progress for a new term. Only the learner flag is kept. */
    public void reset(long newMatch, long newNext) {
        enter(ProgressState.PROBE);
        match = newMatch;
        next = newNext;
        sentCommit = 0;
        recentActive = false;
        vote = Vote.MISSING;
        readPosition = 0;
    }

    /** Switches to a new state, and clears the inflight window and the fields of the old state. */
    private void enter(ProgressState newState) {
        state = newState;
        appendsPaused = false;
        pendingSnapshot = 0;
        inflights.reset();
    }

    /**
     * Starts probing at the index after the pending snapshot or the match index, whichever is
     * higher.
     */
    public void becomeProbe() {
        long snapshotIndex = state == ProgressState.SNAPSHOT ? pendingSnapshot : 0;
        enter(ProgressState.PROBE);
        next = Math.max(match, snapshotIndex) + 1;
        sentCommit = Math.min(sentCommit, next - 1);
    }

    /** Starts pipelined replication at the index after the match index. */
    public void becomeReplicate() {
        enter(ProgressState.REPLICATE);
        next = match + 1;
    }

    /** Stops sending until the snapshot at {@code index} has arrived. */
    public void becomeSnapshot(long index) {
        enter(ProgressState.SNAPSHOT);
        pendingSnapshot = index;
        next = index + 1;
        sentCommit = index;
    }

    /**
     * Clears the pending snapshot after a failed delivery, so that probing starts from the match
     * index.
     */
    public void forgetPendingSnapshot() {
        pendingSnapshot = 0;
    }

    /**
     * Records a sent append.
     *
     * @param entries the number of entries, which may be 0
     * @param bytes their payload size
     */
    public void sentEntries(int entries, long bytes) {
        if (state == ProgressState.REPLICATE) {
            if (entries > 0) {
                next += entries;
                inflights.add(next - 1, bytes);
            }
            appendsPaused = inflights.isFull();
        } else {
            Invariant.check(
                    state == ProgressState.PROBE,
                    "an append was sent to a follower that is waiting for a snapshot");
            if (entries > 0) {
                appendsPaused = true;
            }
        }
    }

    /** Returns whether sending {@code commit} could advance the follower's commit index. */
    public boolean canBumpCommit(long commit) {
        return commit > sentCommit && sentCommit < next - 1;
    }

    public void sentCommit(long commit) {
        sentCommit = commit;
    }

    /** Records an acknowledgement up to {@code index}. Returns false if it is stale. */
    public boolean maybeUpdate(long index) {
        if (index <= match) {
            return false;
        }
        match = index;
        next = Math.max(next, index + 1);
        appendsPaused = false;
        return true;
    }

    /**
     * Handles a rejection of the append that followed index {@code rejected}.
     *
     * @param candidate the last index at which the logs may match
     * @return false if the rejection is stale
     */
    public boolean maybeDecrement(long rejected, long candidate) {
        if (state == ProgressState.REPLICATE) {
            if (rejected <= match) {
                return false;
            }
            next = match + 1;
        } else {
            if (next - 1 != rejected) {
                return false;
            }
            next = Math.max(Math.min(rejected, candidate + 1), match + 1);
            appendsPaused = false;
        }
        sentCommit = Math.min(sentCommit, next - 1);
        return true;
    }

    /** Returns whether sending appends to the node is paused. */
    public boolean isPaused() {
        return state == ProgressState.SNAPSHOT || appendsPaused;
    }

    public void pauseAppends() {
        appendsPaused = true;
    }

    public void resumeAppends() {
        appendsPaused = false;
    }

    public ProgressState state() {
        return state;
    }

    public long match() {
        return match;
    }

    public long next() {
        return next;
    }

    public long sentCommit() {
        return sentCommit;
    }

    public long pendingSnapshot() {
        return pendingSnapshot;
    }

    public boolean isRecentActive() {
        return recentActive;
    }

    public void setRecentActive(boolean active) {
        recentActive = active;
    }

    public boolean isLearner() {
        return learner;
    }

    void setLearner(boolean isLearner) {
        learner = isLearner;
    }

    public Inflights inflights() {
        return inflights;
    }

    public Vote vote() {
        return vote;
    }

    void setVote(Vote newVote) {
        vote = newVote;
    }

    public long readPosition() {
        return readPosition;
    }

    public void confirmReads(long position) {
        readPosition = Math.max(readPosition, position);
    }

    /** Returns the state, the indexes and any condition that throttles replication. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(64);
        text.append(state).append(" match=").append(match).append(" next=").append(next);
        if (learner) {
            text.append(" learner");
        }
        if (isPaused()) {
            text.append(" paused");
        }
        if (pendingSnapshot > 0) {
            text.append(" pendingSnap=").append(pendingSnapshot);
        }
        if (!recentActive) {
            text.append(" inactive");
        }
        if (inflights.count() > 0) {
            text.append(" inflight=").append(inflights.count());
            if (inflights.isFull()) {
                text.append("[full]");
            }
        }
        return text.toString();
    }
}
