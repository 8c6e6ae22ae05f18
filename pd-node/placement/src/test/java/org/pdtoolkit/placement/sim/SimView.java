package org.pdtoolkit.placement.sim;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Fence;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;

/**
 * The Raft state last published by a member's consensus thread; stale while the process is paused.
 */
public final class SimView implements Consensus {
    public History history = History.NONE;

    private final SimRaft raft;
    private final SimNode node;
    private long term;
    private long leaderId;
    private boolean leading;
    private long retainedLease;
    private long quorumDeadlineNanos = Long.MIN_VALUE;

    /**
     * Whether the leader must not serve because a leader transfer was requested. Cleared in the
     * next Raft term.
     */
    private boolean fencedOff;

    SimView(SimRaft raft, SimNode node) {
        this.raft = raft;
        this.node = node;
    }

    @Override
    public History history() {
        return history;
    }

    public void follow(long newTerm, long newLeaderId) {
        if (newTerm < term) {
            return;
        }
        if (newTerm > term) {
            leading = false;
            quorumDeadlineNanos = Long.MIN_VALUE;
            fencedOff = false;
        }
        term = newTerm;
        leaderId = newLeaderId;
    }

    void established(long ofTerm) {
        if (ofTerm == term && leaderId == node.id) {
            leading = true;
        }
    }

    void acknowledged(long ofTerm, long deadlineNanos) {
        if (ofTerm == term && leaderId == node.id && !fencedOff) {
            quorumDeadlineNanos = Math.max(quorumDeadlineNanos, deadlineNanos);
        }
    }

    /**
     * Stops this leader from serving until the next Raft term, by invalidating its quorum deadline.
     * Called when a leader transfer is requested.
     */
    void fenceOff() {
        quorumDeadlineNanos = Long.MIN_VALUE;
        fencedOff = true;
    }

    public void stepDown() {
        leading = false;
        leaderId = 0;
        quorumDeadlineNanos = Long.MIN_VALUE;
    }

    /** CheckQuorum: a leader without responses for an election timeout becomes a follower. */
    void stepDownIfAlone() {
        if (leading
                && !fencedOff
                && !node.paused()
                && quorumDeadlineNanos != Long.MIN_VALUE
                && node.monotonic() > quorumDeadlineNanos + SimRaft.QUORUM_CHECK_NANOS) {
            stepDown();
            raft.gone(node);
        }
    }

    void restarted(long knownTerm) {
        term = knownTerm;
        retainedLease = 0;
        fencedOff = false;
        stepDown();
    }

    @Override
    public long memberId() {
        return node.id;
    }

    @Override
    public long leaderId() {
        return leaderId;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public boolean leading() {
        return leading;
    }

    /**
     * Reports this member as a candidate from its election until its first entry commits. In this
     * model voting is instant, and only that commit takes time.
     */
    @Override
    public long candidacy() {
        return leaderId == node.id && !leading ? term : 0;
    }

    @Override
    public Fence fence() {
        return new Fence(quorumDeadlineNanos);
    }

    @Override
    public long diskDeadlineNanos() {
        return node.diskDeadline();
    }

    @Override
    public void retainLease(long id) {
        retainedLease = id;
    }

    long retainedLease() {
        return retainedLease;
    }

    @Override
    public List<Member> members() {
        return raft.nodes().stream().map(SimNode::member).toList();
    }

    @Override
    public boolean recentlyActive(long memberId) {
        return raft.nodes().stream().anyMatch(each -> each.id == memberId && !each.down);
    }

    @Override
    public boolean isCaughtUp(long memberId) {
        return raft.nodes().stream().noneMatch(each -> each.id == memberId && each.behind);
    }

    @Override
    public boolean holdsRegions(long memberId) {
        return raft.nodes().stream().noneMatch(each -> each.id == memberId && each.lacksRegions);
    }

    @Override
    public CompletableFuture<Void> transferLeader(long target) {
        return raft.transfer(node, target);
    }
}
