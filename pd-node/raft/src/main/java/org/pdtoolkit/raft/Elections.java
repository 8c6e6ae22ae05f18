package org.pdtoolkit.raft;

import java.util.List;
import org.pdtoolkit.raft.quorum.IdSet;
import org.pdtoolkit.raft.quorum.Vote;

/**
 * Leader election: campaigning, voting and counting votes (§5.2, §5.4.1; pre-vote: thesis 9.6).
 *
 * <pre>
 * timeout --> guards --> ask for pre-votes --> raise the term, ask for votes --> leader
 *                              |                             |
 *                       quorum rejects                quorum rejects
 *                              +---> follower, same term <---+
 * </pre>
 *
 * The pre-vote phase is skipped if it is disabled, and during a leader transfer. {@link Raft#step}
 * handles higher and lower terms before a message reaches this class.
 */
final class Elections {
    /** The type of a campaign. */
    private enum Campaign {
        /** The pre-vote phase, which checks whether the node could win without raising its term. */
        PRE_ELECTION,
        ELECTION,
        /** A leader transfer, which skips the pre-vote and overrides leader leases. */
        TRANSFER
    }

    private final Raft raft;

    Elections(Raft raft) {
        this.raft = raft;
    }

    /** Campaigns after an election timeout or on an explicit request. */
    void campaignOnTimeout() {
        campaignIfAllowed(raft.config().preVote() ? Campaign.PRE_ELECTION : Campaign.ELECTION);
    }

    /** Campaigns because the leader is transferring leadership to this node. */
    void campaignForTransfer() {
        campaignIfAllowed(Campaign.TRANSFER);
    }

    private void campaignIfAllowed(Campaign kind) {
        if (raft.role() == Role.LEADER) {
            raft.note(
                    RaftEvent.Level.DEBUG, "%x ignoring MsgHup because already leader", raft.id());
        } else if (!raft.isPromotable()) {
            raft.emit(
                    new RaftEvent.CampaignRefused(
                            raft.id(), "is unpromotable and can not campaign"));
        } else if (hasUnappliedConfChange()) {
            // Refuse to campaign until the committed membership change is applied. Otherwise this
            // node could win an election under an obsolete configuration.
            raft.emit(
                    new RaftEvent.CampaignRefused(
                            raft.id(),
                            "cannot campaign at term "
                                    + raft.term()
                                    + " since there are still pending configuration changes to"
                                    + " apply"));
        } else {
            raft.emit(new RaftEvent.CampaignStarted(raft.id(), raft.term()));
            campaign(kind);
        }
    }

    private boolean hasUnappliedConfChange() {
        RaftLog log = raft.log();
        long next = log.applied() + 1;
        while (next <= log.committed()) {
            List<Entry> page = log.slice(next, log.committed() + 1, log.applyingBytesMax());
            if (page == null) {
                // Skip the compacted entries. They have been applied, even if the application has
                // not reported that yet.
                next = Math.max(next + 1, log.firstIndex());
                continue;
            }
            for (int i = 0; i < page.size(); i++) {
                if (page.get(i).type() != EntryType.NORMAL) {
                    return true;
                }
            }
            next += page.size();
        }
        return false;
    }

    private void campaign(Campaign kind) {
        MessageType request;
        long requestTerm;
        if (kind == Campaign.PRE_ELECTION) {
            raft.becomePreCandidate();
            request = MessageType.PRE_VOTE;
            requestTerm = raft.term() + 1;
        } else {
            raft.becomeCandidate();
            request = MessageType.VOTE;
            requestTerm = raft.term();
        }
        long lastIndex = raft.log().lastIndex();
        long lastTerm = raft.log().lastTerm();
        IdSet voters = raft.tracker().configuration().voters().all();
        for (int i = 0; i < voters.size(); i++) {
            long to = voters.get(i);
            if (to == raft.id()) {
                // The node's own vote is also sent as a message, so that it counts only once it is
                // durable.
                raft.sendVote(Message.builder(answerTo(request)).to(to).term(requestTerm));
                continue;
            }
            raft.emit(
                    new RaftEvent.VoteRequested(
                            raft.id(), lastTerm, lastIndex, request, to, raft.term()));
            Message.Builder message =
                    Message.builder(request)
                            .to(to)
                            .term(requestTerm)
                            .index(lastIndex)
                            .logTerm(lastTerm);
            if (kind == Campaign.TRANSFER) {
                message.context(Message.transferMark());
            }
            raft.sendVote(message);
        }
    }

    private static MessageType answerTo(MessageType request) {
        return request == MessageType.VOTE ? MessageType.VOTE_RESP : MessageType.PRE_VOTE_RESP;
    }

    /** Handles a vote request of the current term, or a pre-vote request of a later term. */
    void handleVoteRequest(Message request) {
        boolean preVote = request.type() == MessageType.PRE_VOTE;
        boolean canVote =
                raft.vote() == request.from()
                        || (raft.vote() == Raft.NONE && raft.leader() == Raft.NONE)
                        || (preVote && request.term() > raft.term());
        // Learners vote too: a learner may have been promoted without knowing it yet.
        if (!canVote || !raft.log().isUpToDate(request.logTerm(), request.index())) {
            reject(request);
            return;
        }
        raft.emit(new RaftEvent.VoteCast(ballot(), RaftEvent.Candidate.of(request), raft.term()));
        raft.sendVote(
                Message.builder(answerTo(request.type())).to(request.from()).term(request.term()));
        if (!preVote) {
            raft.grantVote(request.from());
        }
    }

    void reject(Message request) {
        raft.emit(
                new RaftEvent.VoteRejected(ballot(), RaftEvent.Candidate.of(request), raft.term()));
        Message.Builder answer =
                Message.builder(answerTo(request.type()))
                        .to(request.from())
                        .term(raft.term())
                        .reject(true);
        if (raft.config().commitByVote()) {
            long committed = raft.log().committed();
            answer.commit(committed).logTerm(raft.log().term(committed));
        }
        raft.sendVote(answer);
    }

    void ignoreInLease(Message request) {
        raft.emit(
                new RaftEvent.VoteIgnored(
                        ballot(),
                        RaftEvent.Candidate.of(request),
                        raft.term(),
                        raft.config().electionTicks() - raft.electionElapsed()));
    }

    private RaftEvent.Ballot ballot() {
        return new RaftEvent.Ballot(
                raft.id(), raft.log().lastTerm(), raft.log().lastIndex(), raft.vote());
    }

    /** Handles a message as a candidate or pre-candidate. */
    void stepCandidate(Message message) {
        MessageType awaited =
                raft.role() == Role.PRE_CANDIDATE
                        ? MessageType.PRE_VOTE_RESP
                        : MessageType.VOTE_RESP;
        switch (message.type()) {
            case PROP -> {
                raft.followerRole().dropProposalWithoutLeader();
                throw new RaftException(RaftException.Kind.PROPOSAL_DROPPED);
            }
            case APP, HEARTBEAT, SNAP -> {
                // Another node has won this term.
                raft.becomeFollower(raft.term(), message.from());
                raft.followerRole().step(message);
            }
            case VOTE_RESP, PRE_VOTE_RESP -> {
                // A late pre-vote response must not count as a vote.
                if (message.type() == awaited) {
                    count(message);
                    learnCommit(message);
                }
            }
            case TIMEOUT_NOW ->
                    raft.note(
                            RaftEvent.Level.DEBUG,
                            "%x [term %d, %s] ignored MsgTimeoutNow from %x",
                            raft.id(),
                            raft.term(),
                            raft.role(),
                            message.from());
            default -> {
                // Client requests are dropped while there is no leader. Clients retry.
            }
        }
    }

    /**
     * Advances the commit index to the one carried by a vote rejection, and becomes a follower. The
     * newly committed entries may change the configuration, so the node campaigns again only after
     * it has applied them.
     */
    private void learnCommit(Message answer) {
        if (raft.config().commitByVote()
                && answer.reject()
                && answer.commit() <= raft.log().lastIndex()
                && raft.log().maybeCommit(answer.logTerm(), answer.commit())) {
            raft.note(
                    RaftEvent.Level.DEBUG,
                    "%x [term %d] learned from the vote rejection of %x that index %d is committed",
                    raft.id(),
                    raft.term(),
                    answer.from(),
                    answer.commit());
            raft.becomeFollower(raft.term(), Raft.NONE);
        }
    }

    private void count(Message answer) {
        boolean granted = !answer.reject();
        raft.emit(
                new RaftEvent.VoteReceived(
                        raft.id(), answer.type(), granted, answer.from(), raft.term()));
        raft.tracker().recordVote(answer.from(), granted);
        raft.emit(
                new RaftEvent.VotesCounted(
                        raft.id(),
                        answer.type(),
                        raft.tracker().countVotes(Vote.GRANTED),
                        raft.tracker().countVotes(Vote.REJECTED)));
        switch (raft.tracker().voteResult()) {
            case WON -> {
                if (raft.role() == Role.PRE_CANDIDATE) {
                    campaign(Campaign.ELECTION);
                } else {
                    raft.becomeLeader();
                    raft.leaderRole().broadcastAppend();
                }
            }
            // Keep the current term. A pre-vote response may carry a future term.
            case LOST -> raft.becomeFollower(raft.term(), Raft.NONE);
            case PENDING -> {
                // Wait for more responses or for the timeout.
            }
        }
    }
}
