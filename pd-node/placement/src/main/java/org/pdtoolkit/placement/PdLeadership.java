package org.pdtoolkit.placement;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.group.Member;

/**
 * The members, which of them is PD leader, and how that changes.
 *
 * <p>Thread: any; never blocks. Futures fail with {@link PlacementException}.
 */
public interface PdLeadership {
    /** Whether this node is PD leader, promoted, and inside every fence right now. */
    boolean serving();

    /**
     * The same, and also while a fence is closed for a moment: after a pause or a slow write this
     * node often goes on leading. For what does no harm should another lead already, such as taking
     * in reports.
     */
    default boolean promoted() {
        return serving();
    }

    /** The member that this node knows as PD leader; itself only once it serves. */
    Optional<Member> leader();

    /** The Raft leader as this node knows it. */
    Optional<Member> raftLeader();

    /** Members in id order. */
    List<Member> members();

    /** What a member wrote about itself and what operators wrote about it. */
    record MemberDetails(
            int leaderPriority, String deployPath, String binaryVersion, String gitHash) {}

    /** Details of a member from its keys; missing keys give 0 and empty texts. */
    CompletableFuture<MemberDetails> memberDetails(long memberId);

    /**
     * One election of a PD leader, as the winner saw it.
     *
     * @param atMillis unix time at which it served, by its clock
     * @param term of Raft
     * @param previous the leader before; empty if none was known
     * @param cause what became of that one
     * @param leaderlessMillis from its loss until the winner led the Raft group
     * @param claimMillis until the leader key was won
     * @param prepareMillis until it served
     */
    record Election(
            long atMillis,
            long term,
            String leader,
            String previous,
            String cause,
            long leaderlessMillis,
            long claimMillis,
            long prepareMillis) {

        /** The same with another cause. */
        public Election because(String other) {
            return new Election(
                    atMillis,
                    term,
                    leader,
                    previous,
                    other,
                    leaderlessMillis,
                    claimMillis,
                    prepareMillis);
        }
    }

    /** The last elections, newest first, as this member knows them. Fails with STORE. */
    CompletableFuture<List<Election>> elections();

    /**
     * Writes the leader priority of the member of that name. Fails with NOT_LEADER,
     * MEMBER_NOT_FOUND, TXN_CONFLICT or STORE.
     */
    CompletableFuture<Void> setLeaderPriority(String memberName, int priority);

    /**
     * Removes the leader priority of a member, which then counts as 0; nothing when there is none.
     * Fails with NOT_LEADER, TXN_CONFLICT or STORE.
     */
    CompletableFuture<Void> deleteLeaderPriority(long memberId);

    /**
     * Stops serving, then hands Raft leadership to the member of that name; to itself: nothing.
     * Fails with MEMBER_NOT_FOUND, NOT_LEADER, or STORE when the member cannot lead or did not take
     * over; this member then is a candidate again.
     */
    CompletableFuture<Void> transferLeader(String memberName);

    /**
     * Stops serving, then hands Raft leadership to any other member; alone: nothing. Fails with
     * NOT_LEADER or STORE, as above.
     */
    CompletableFuture<Void> resignLeader();
}
