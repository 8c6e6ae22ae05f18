package org.pdtoolkit.kv.group;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A client's view of the Raft group. Getters read immutable snapshots, so they may be called from
 * any thread and never block.
 */
public interface Consensus {
    /** Returns the id of this member. */
    long memberId();

    /** Returns the id of the Raft leader, which may be this member, or 0 if unknown. */
    long leaderId();

    long term();

    /** Returns the number of leader changes seen since this member started, or 0 if not tracked. */
    default long leaderChanges() {
        return 0;
    }

    /**
     * Returns whether this member is Raft leader and has applied the first entry of its term, so
     * that local reads include all earlier commits.
     */
    boolean leading();

    /**
     * Returns the term in which this member is a candidate, or has won but is not {@link #leading}
     * yet. Returns 0 otherwise, or if not tracked.
     */
    default long candidacy() {
        return 0;
    }

    /**
     * Returns the {@link System#nanoTime} deadline before which no other member can become Raft
     * leader, except by a leader transfer. This is the send time of the last heartbeat that a
     * quorum acknowledged, plus the election timeout, minus the clock drift margin. Returns {@link
     * Long#MIN_VALUE} if this member is not leader.
     */
    long quorumDeadlineNanos();

    /** Returns the monotonic deadline until which the last completed fsync counts as recent. */
    long diskDeadlineNanos();

    /** Returns the members in id order. */
    List<Member> members();

    /**
     * Returns whether a member responded to this leader within the last election timeout. Used to
     * choose the target of a leader transfer. Always true if activity is not tracked.
     */
    default boolean recentlyActive(long memberId) {
        return true;
    }

    /**
     * Transfers Raft leadership to {@code target} and completes when this member follows it. Fails
     * with NOT_LEADER, BAD_TRANSFEREE, or TIMEOUT after one election timeout. The caller must stop
     * serving first.
     */
    CompletableFuture<Void> transferLeader(long target);
}
