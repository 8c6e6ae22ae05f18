package org.pdtoolkit.placement;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberState;

/**
 * PD membership, the current leader, and leader transfer.
 *
 * <p>Thread-safe and non-blocking. Futures fail with {@link PlacementException}.
 */
public interface PdLeadership {
    /**
     * Returns whether this node may serve as PD leader right now: it has finished initializing, its
     * lease is valid, a quorum acknowledges it, and its disk is responsive.
     */
    boolean serving();

    /**
     * Like {@link #serving}, but stays true while the lease, quorum or disk check fails briefly, as
     * after a process pause or a slow write. Use it for work that is harmless if another member is
     * already leader, such as accepting heartbeats.
     */
    default boolean promoted() {
        return serving();
    }

    /**
     * Returns this member while it leads, but still loads its regions. It then serves the calls
     * that need no region, although {@link #serving} is false and {@link #leader} is empty.
     */
    default Optional<Member> loadingLeader() {
        return Optional.empty();
    }

    /** Returns how often this process has stopped being the PD leader. */
    default long endedTerms() {
        return 0;
    }

    /** Returns a future that is incomplete while this member leads and loads its regions. */
    default CompletableFuture<Void> endOfLoad() {
        return CompletableFuture.completedFuture(null);
    }

    /** Returns whether this node may serve the calls that need no region. */
    default boolean servingWithoutRegions() {
        // In this order, because the load may end between the two checks.
        return loadingLeader().isPresent() || serving();
    }

    /** Like {@link #promoted}, but also true while the leader loads its regions. */
    default boolean promotedWithoutRegions() {
        return loadingLeader().isPresent() || promoted();
    }

    /**
     * Returns whether another member is Raft leader while this node's election loop is stalled, and
     * so can neither step down nor follow. {@link #leader} is then the Raft leader.
     */
    default boolean isBypassed() {
        return false;
    }

    /**
     * Returns whether this node is not the PD leader, but is about to be or was a moment ago.
     * Clients that reach it then must hear "not leader", whatever else is wrong.
     */
    default boolean isChangingLeader() {
        return false;
    }

    /** Returns the PD leader known to this node. Returns this node only while it is serving. */
    Optional<Member> leader();

    default MemberState memberState() {
        return MemberState.SERVING;
    }

    /** Returns the Raft leader known to this node. */
    Optional<Member> raftLeader();

    /** Returns the members in id order. */
    List<Member> members();

    /** A member's leader priority and the deployment details that it published. */
    record MemberDetails(
            int leaderPriority, String deployPath, String binaryVersion, String gitHash) {}

    /** Reads a member's details. Missing keys yield 0 or an empty string. */
    CompletableFuture<MemberDetails> memberDetails(long memberId);

    /**
     * A PD leader election, as recorded by the winner.
     *
     * @param atMillis Unix time at which the winner started serving, by its own clock
     * @param term the Raft term
     * @param previous name of the previous leader; empty if unknown
     * @param cause why the previous leader lost leadership
     * @param leaderlessMillis time from the loss of the previous leader until the winner led the
     *     Raft group
     * @param claimMillis time taken to acquire the leader key
     * @param prepareMillis time from acquiring the key until serving
     * @param voting the Raft election; {@link Voting#NONE} in the records of earlier releases
     */
    record Election(
            long atMillis,
            long term,
            String leader,
            String previous,
            String cause,
            long leaderlessMillis,
            long claimMillis,
            long prepareMillis,
            Voting voting) {
        /** Returns a copy with a different cause and voting. */
        public Election with(String otherCause, Voting otherVoting) {
            return new Election(
                    atMillis,
                    term,
                    leader,
                    previous,
                    otherCause,
                    leaderlessMillis,
                    claimMillis,
                    prepareMillis,
                    otherVoting);
        }
    }

    /** Returns the recent elections known to this member, newest first. Fails with STORE. */
    CompletableFuture<List<Election>> elections();

    /**
     * Sets the leader priority of the named member. Fails with NOT_LEADER, MEMBER_NOT_FOUND,
     * TXN_CONFLICT or STORE.
     */
    CompletableFuture<Void> setLeaderPriority(String memberName, int priority);

    /**
     * Deletes a member's leader priority, which resets it to the default of 0. Fails with
     * NOT_LEADER, TXN_CONFLICT or STORE.
     */
    CompletableFuture<Void> deleteLeaderPriority(long memberId);

    /**
     * Waits until the named member is ready, stops serving and transfers Raft leadership to it.
     * Does nothing if that is this member. Fails with MEMBER_NOT_FOUND or NOT_LEADER, or with STORE
     * if the target cannot lead, is not ready in time or did not take over.
     */
    CompletableFuture<Void> transferLeader(String memberName);

    /**
     * Like {@link #transferLeader}, to the member with the highest priority among those that are
     * ready. Does nothing in a single-member cluster.
     */
    CompletableFuture<Void> resignLeader();
}
