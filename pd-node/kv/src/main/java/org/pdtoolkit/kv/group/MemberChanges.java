package org.pdtoolkit.kv.group;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.KvException;

/**
 * Lists and changes the cluster membership, like etcd's Cluster service.
 *
 * <p>Thread-safe and non-blocking. Futures fail with {@link KvException}. A change completes once
 * this member has applied it.
 */
public interface MemberChanges {
    /**
     * Result of a membership change.
     *
     * @param member the affected member after the change, or its last state if it was removed
     * @param members all members after the change, in id order
     */
    record Changed(Member member, List<Member> members) {
        public Changed {
            members = List.copyOf(members);
        }
    }

    /** The planned handover of a layer that leads together with Raft's leader (ADR 0030). */
    interface Handover {
        /** Hands over to a voter. A failure of the Raft transfer is the failure's cause. */
        CompletableFuture<Void> moveTo(Member target);

        /** Hands over to the best member, so that the next leader can remove this one. */
        CompletableFuture<Void> beforeRemoval();
    }

    /** Returns whether a leader that is to be removed must get the request, to hand over first. */
    default boolean plansHandovers() {
        return false;
    }

    /**
     * Hands over the leadership if {@code id} is this member, it leads and it may be removed. Never
     * fails: a leader that cannot hand over removes itself, if the others have a quorum without it.
     *
     * @return whether this member no longer leads, so that the next leader should remove it
     */
    default CompletableFuture<Boolean> handOverBeforeRemoval(long id) {
        return CompletableFuture.completedFuture(false);
    }

    /** Like {@link Consensus#transferLeader}, but with the planned handover, if there is one. */
    CompletableFuture<Void> moveLeader(long target);

    /** Returns the members in id order. A linearizable read first waits for ReadIndex. */
    CompletableFuture<List<Member>> list(boolean linearizable);

    /**
     * Adds a member to the cluster. The new member's process is started after this call.
     *
     * @param peerUrls the member's peer URLs; its id is derived from them and the current time
     */
    CompletableFuture<Changed> add(List<String> peerUrls, boolean learner);

    /**
     * Adds a learner that promotes itself once it has caught up. Reuses or replaces the learner
     * that an earlier attempt left behind, so the call can be repeated.
     */
    CompletableFuture<Changed> join(JoinRequest request);

    /** Removes a member permanently. Its id is never reused. */
    CompletableFuture<Changed> remove(long id);

    /** Replaces a member's peer URLs. */
    CompletableFuture<Changed> update(long id, List<String> peerUrls);

    /** Promotes a learner that has caught up to a voter. */
    CompletableFuture<Changed> promote(long id);

    /** Returns the local member list with the state of the connections. Needs no quorum. */
    List<PeerStatus> peers();

    /**
     * Dials members at other URLs than the stored ones, so that members that have moved can form a
     * quorum and {@link #update} their entries. Affects only this process, and each member only
     * until its stored URLs change. Ignores unknown members and those that are connected.
     *
     * @param peerUrls the URLs by member id
     * @throws KvException if a URL is invalid
     */
    void redirect(Map<Long, List<String>> peerUrls);
}
