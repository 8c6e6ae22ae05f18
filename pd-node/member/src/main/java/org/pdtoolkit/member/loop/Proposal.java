package org.pdtoolkit.member.loop;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.machine.Outcome;
import org.pdtoolkit.raft.ConfChange;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.Role;

/** A proposed log entry and the future of its outcome. */
final class Proposal extends CompletableFuture<Outcome> {
    /** The term value of a proposal that may be appended by any leader, in any term. */
    static final long ANY_TERM = 0;

    private final byte[] data;
    private final ConfChange change;
    private final long term;
    private final boolean waitsForLeader;
    private final long startNanos;
    private volatile boolean proposed;

    /**
     * @param term the Raft term in which this member must be the leader for the entry to be
     *     appended, or {@link #ANY_TERM}
     * @param waitsForLeader whether to wait for a leader instead of failing at once
     */
    Proposal(byte[] data, long term, boolean waitsForLeader, long startNanos) {
        this.data = data;
        this.change = null;
        this.term = term;
        this.waitsForLeader = waitsForLeader;
        this.startNanos = startNanos;
    }

    /** Creates a membership change proposal, which always waits for a leader. */
    Proposal(ConfChange change, long startNanos) {
        this.data = new byte[0];
        this.change = change;
        this.term = ANY_TERM;
        this.waitsForLeader = true;
        this.startNanos = startNanos;
    }

    /** Returns the membership change, or {@code null} for a normal entry. */
    ConfChange change() {
        return change;
    }

    byte[] data() {
        return data;
    }

    boolean waitsForLeader() {
        return waitsForLeader;
    }

    /** Returns when the proposal was created. */
    long startNanos() {
        return startNanos;
    }

    /** Returns whether the current role and term allow this proposal to be appended. */
    boolean matchesTerm(RaftNode raft) {
        return term == ANY_TERM || (raft.role() == Role.LEADER && raft.term() == term);
    }

    /**
     * Returns whether this proposal must wait for the election result: it is bound to the Raft term
     * in which this member is currently a candidate.
     */
    boolean waitsForVotes(RaftNode raft) {
        return term != ANY_TERM && raft.role() == Role.CANDIDATE && raft.term() == term;
    }

    /**
     * Records that the proposal was passed to Raft and may be committed. Called on the consensus
     * thread.
     */
    void markProposed() {
        proposed = true;
    }

    boolean proposed() {
        return proposed;
    }
}
