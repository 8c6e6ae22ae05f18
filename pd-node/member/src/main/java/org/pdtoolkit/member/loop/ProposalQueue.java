package org.pdtoolkit.member.loop;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.member.group.MembershipRules;
import org.pdtoolkit.raft.RaftException;
import org.pdtoolkit.raft.RaftNode;

/**
 * What this member's callers propose, on its way into the core: all that wait at one turn become
 * one append (group commit), and those that wait for a leader wait on while no member can take
 * them.
 *
 * <p>Thread: consensus.
 */
final class ProposalQueue {
    private static final int BATCH_BYTES_MAX = 4 << 20;

    private final RaftNode raft;
    private final MembershipRules rules;
    private final int parkedMax;
    private final List<Proposal> proposals = new ArrayList<>();

    /** Patient ones, in order, while there is no leader to take them or a change is under way. */
    private final List<Proposal> parked = new ArrayList<>();

    /** For the term in which this member asks for votes. */
    private final List<Proposal> ifElected = new ArrayList<>();

    /**
     * @param parkedMax proposals that may wait for a leader; more are refused
     */
    ProposalQueue(RaftNode raft, MembershipRules rules, int parkedMax) {
        this.raft = raft;
        this.rules = rules;
        this.parkedMax = parkedMax;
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

    /** The core has appended what was given for the case that this member wins, or dropped it. */
    private void endElection() {
        if (ifElected.isEmpty() || ifElected.get(0).waitsForVotes(raft)) {
            return;
        }
        for (Proposal proposal : ifElected) {
            proposal.markProposed();
            if (!proposal.fits(raft)) {
                // It may have won, and lost again before anybody looked.
                proposal.completeExceptionally(new KvException(KvError.LEADER_CHANGED));
            }
        }
        ifElected.clear();
    }

    /** Gives the core what it may take now. */
    void flush() {
        endElection();
        unpark();
        proposals.removeIf(this::isOverdue);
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
        // Before they leave: what was proposed may be committed, whatever is heard of it.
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
     * Whether there is a leader that takes proposals. One that was removed hands over, and would
     * lose what still comes.
     */
    boolean acceptsProposals() {
        return raft.leader() != 0 && raft.transferee() == 0 && !rules.isRemoved(raft.leader());
    }

    private boolean isOverdue(Proposal proposal) {
        if (proposal.fits(raft)) {
            return false;
        }
        proposal.completeExceptionally(new KvException(KvError.NOT_LEADER));
        return true;
    }
}
