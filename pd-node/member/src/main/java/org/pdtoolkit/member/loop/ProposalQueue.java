package org.pdtoolkit.member.loop;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.MembershipRules;
import org.pdtoolkit.raft.RaftException;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.Role;

/**
 * Queues local proposals for the Raft core. All proposals of one loop iteration become one append
 * (group commit). Proposals that wait for a leader stay queued until a leader accepts them.
 *
 * <p>Not thread-safe; use only on the consensus thread.
 */
final class ProposalQueue {
    private static final int BATCH_BYTES_MAX = 4 << 20;

    private final RaftNode raft;
    private final MembershipRules rules;
    private final int parkedMax;
    private final GroupState state;
    private final ApplyLoop apply;

    /** The last term in which this member proposed to begin the history. */
    private long begunTerm;

    private final List<Proposal> proposals = new ArrayList<>();

    /** Proposals that wait for a leader or for a pending membership change, in order. */
    private final List<Proposal> parked = new ArrayList<>();

    /** Proposals to append if this member wins the current election. */
    private final List<Proposal> ifElected = new ArrayList<>();

    /**
     * @param parkedMax maximum number of proposals that wait for a leader; further ones are
     *     rejected
     */
    ProposalQueue(
            RaftNode raft,
            MembershipRules rules,
            int parkedMax,
            GroupState state,
            ApplyLoop apply) {
        this.state = state;
        this.apply = apply;
        this.raft = raft;
        this.rules = rules;
        this.parkedMax = parkedMax;
    }

    /**
     * Proposes to begin a pending history if this member has become leader. Call before any other
     * proposal is passed to the core.
     */
    void beginHistory() {
        if (raft.role() == Role.LEADER && begunTerm != raft.term() && state.stamp().isPending()) {
            begunTerm = raft.term();
            raft.propose(apply.history().firstEntries(begunTerm));
        }
    }

    void add(Proposal proposal) {
        if (proposal.waitsForVotes(raft) && ifElected.size() < parkedMax) {
            endElection();
            ifElected.add(proposal);
            raft.proposeIfElected(ifElected.stream().map(Proposal::data).toList());
        } else {
            proposals.add(proposal);
        }
    }

    /**
     * Clears {@link #ifElected} after the election, when the core has appended or dropped the
     * entries.
     */
    private void endElection() {
        if (ifElected.isEmpty() || ifElected.get(0).waitsForVotes(raft)) {
            return;
        }
        for (Proposal proposal : ifElected) {
            proposal.markProposed();
            if (!proposal.matchesTerm(raft)) {
                // Fail the request with LEADER_CHANGED. This member may have won the election and
                // lost leadership again since the last check, so the entry may or may not be
                // committed.
                proposal.completeExceptionally(new KvException(KvError.LEADER_CHANGED));
            }
        }
        ifElected.clear();
    }

    /** Passes the queued proposals to the core, except those that must wait. */
    void flush() {
        endElection();
        unpark();
        proposals.removeIf(this::failIfTermEnded);
        int from = 0;
        while (from < proposals.size()) {
            List<byte[]> batch = new ArrayList<>();
            int bytes = 0;
            int until = from;
            while (until < proposals.size()
                    && proposals.get(until).change() == null
                    && bytes < BATCH_BYTES_MAX) {
                byte[] data = proposals.get(until++).data();
                batch.add(data);
                bytes += data.length;
            }
            if (until > from) {
                propose(() -> raft.propose(batch), proposals.subList(from, until));
            } else {
                Proposal change = proposals.get(until++);
                if (raft.changePending()) {
                    park(change, KvError.TOO_MANY_REQUESTS);
                } else {
                    propose(() -> raft.proposeConfChange(change.change()), List.of(change));
                }
            }
            from = until;
        }
        proposals.clear();
    }

    private void propose(Runnable proposing, List<Proposal> from) {
        if (!acceptsProposals()) {
            from.forEach(waiting -> park(waiting, KvError.NO_LEADER));
            return;
        }
        // Mark the requests as proposed before calling Raft. From then on an entry may be committed
        // even if its request fails.
        from.forEach(Proposal::markProposed);
        try {
            proposing.run();
        } catch (RaftException e) {
            for (Proposal dropped : from) {
                dropped.completeExceptionally(new KvException(KvError.TOO_MANY_REQUESTS));
            }
        }
    }

    private void park(Proposal proposal, KvError otherwise) {
        if (proposal.waitsForLeader() && parked.size() < parkedMax) {
            parked.add(proposal);
        } else {
            proposal.completeExceptionally(new KvException(otherwise));
        }
    }

    private void unpark() {
        parked.removeIf(Proposal::isDone);
        if (acceptsProposals()) {
            proposals.addAll(0, parked);
            parked.clear();
        }
    }

    /**
     * Returns whether there is a leader that accepts proposals. A removed leader does not, because
     * it is transferring leadership and would drop them.
     */
    boolean acceptsProposals() {
        return raft.leader() != 0 && raft.transferee() == 0 && !rules.isRemoved(raft.leader());
    }

    private boolean failIfTermEnded(Proposal proposal) {
        if (proposal.matchesTerm(raft)) {
            return false;
        }
        proposal.completeExceptionally(new KvException(KvError.NOT_LEADER));
        return true;
    }
}
