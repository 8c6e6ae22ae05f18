package org.pdtoolkit.kv.group;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A client's view of the Raft group. Getters read immutable snapshots, so they may be called from
 * any thread and never block.
 */
public interface Consensus {
    /** The next step for a running member with {@link #storageDamage}. */
    String STORAGE_DAMAGE_ADVICE =
            "If files were only moved, move them back. Otherwise this member's memory may hold the"
                    + " only copy: before any restart, run 'pdctl snapshot save --allow-stale"
                    + " FILE' with only its URL. Then run 'pdctl recover' with all URLs; if the"
                    + " others have this cluster's quorum, 'pd-node storage repair' suffices";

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
     * Returns the Raft term in which this member is a candidate, or has won the election but is not
     * yet {@link #leading}. Returns 0 in all other states, or if the implementation does not track
     * this.
     */
    default long candidacy() {
        return 0;
    }

    /** Returns until when this member is certainly the only Raft leader. */
    Fence fence();

    /**
     * Returns the {@link System#nanoTime} deadline until which the disk counts as healthy. Each
     * completed fsync extends the deadline, so it passes when the disk stalls.
     */
    long diskDeadlineNanos();

    /**
     * Keeps a lease from expiring while this member is Raft leader, however late its renewals are.
     * The lease can still be revoked. Replaces the previously retained lease; 0 retains none.
     */
    default void retainLease(long id) {}

    /**
     * Returns the history of this member's data. It is read from disk and needs no quorum. Its id
     * is 0 until the first leader has begun it.
     */
    default History history() {
        return History.NONE;
    }

    /**
     * Returns the file and the damage that have made this member leave the cluster, if any. Until
     * it exits, it then has no leader and serves only local reads.
     */
    default Optional<String> storageDamage() {
        return Optional.empty();
    }

    /** Returns the cause and the next step while this member is {@link MemberState#CONTESTED}. */
    default Optional<String> rival() {
        return Optional.empty();
    }

    default MemberState memberState() {
        return storageDamage().isPresent() ? MemberState.DAMAGED : MemberState.SERVING;
    }

    /** Returns the members in id order. */
    List<Member> members();

    /** Returns whether this member is a learner, as far as it knows. */
    default boolean isLearner() {
        for (Member member : members()) {
            if (member.id() == memberId()) {
                return member.learner();
            }
        }
        return false;
    }

    /** Returns whether this member has restarted, and has not caught up with a leader since. */
    default boolean isCatchingUp() {
        return false;
    }

    /**
     * Returns false if a follower has reported to this leader that it has connections to too few
     * voters to win an election, or that it {@link #isSlow is slow}. A follower notices a silent
     * link only after some seconds.
     */
    default boolean reachesQuorum(long memberId) {
        return true;
    }

    /**
     * Returns whether this member's "apply" or "cluster" thread has made no progress for seconds,
     * so that the state which they maintain may be outdated.
     */
    default boolean isSlow() {
        return false;
    }

    /**
     * Returns whether a member responded to this leader within the last election timeout. Used to
     * choose the target of a leader transfer. Always true if activity is not tracked.
     */
    default boolean recentlyActive(long memberId) {
        return true;
    }

    /** Returns whether a follower has the entries that this leader committed a moment ago. */
    default boolean isCaughtUp(long memberId) {
        return true;
    }

    /** Returns false unless a follower's latest report said that it has the leader's regions. */
    default boolean holdsRegions(long memberId) {
        return true;
    }

    /**
     * Sets the order in which members are offered the leadership when this member stops, is removed
     * or is stuck. The supplier must be thread-safe and must not block.
     */
    default void rankSuccessorsWith(Supplier<List<Member>> ranking) {}

    /** Returns the Raft election that this member has won, or that is running. */
    default RaftElection latestElection() {
        return RaftElection.NONE;
    }

    /**
     * Transfers Raft leadership to {@code target} and completes when this member has become its
     * follower. Fails with NOT_LEADER, BAD_TRANSFEREE, or TIMEOUT after one election timeout. The
     * caller must stop serving as PD leader first.
     */
    CompletableFuture<Void> transferLeader(long target);
}
