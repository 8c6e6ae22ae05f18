package org.pdtoolkit.member.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.RaftElection;
import org.pdtoolkit.kv.group.VoteRound;
import org.pdtoolkit.kv.group.VoteRound.Kind;
import org.pdtoolkit.kv.group.VoteRound.Result;
import org.pdtoolkit.kv.group.VoteRound.Vote;
import org.pdtoolkit.member.disk.RaftLog;
import org.pdtoolkit.member.fence.VoterPromise;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.RaftNode;

/**
 * Records and logs the vote requests and responses that this member has sent or received since it
 * last heard from a leader. A refusal carries its reason in {@code rejectHint}, which the Raft core
 * and earlier releases ignore.
 *
 * <p>Thread-safe. The consensus thread writes, and any thread reads.
 */
public final class ElectionTrace {
    private static final Logger LOG = LogManager.getLogger(ElectionTrace.class);

    /** Without a quorum the rounds never end. Later ones replace earlier ones, at debug level. */
    static final int ROUNDS_MAX = 16;

    /** The reasons by their number in {@code rejectHint}. Only append to this list. */
    private static final List<Result> REFUSALS =
            List.of(
                    Result.REFUSED,
                    Result.NEWER_LOG,
                    Result.HIGHER_TERM,
                    Result.VOTED_FOR_ANOTHER,
                    Result.HAS_LEADER);

    private final long self;
    private final LongSupplier clock;
    private final VoterPromise promise;
    private final LongFunction<String> names;
    private final List<VoteRound> rounds = new ArrayList<>();
    private long omitted;

    /** When this member last heard from a leader before the first of {@link #rounds}. */
    private OptionalLong contactNanos = OptionalLong.empty();

    private boolean knewLeader;

    ElectionTrace(long self, LongSupplier clock, VoterPromise promise, LongFunction<String> names) {
        this.self = self;
        this.clock = clock;
        this.promise = promise;
        this.names = names;
    }

    /** Returns the election that is running, or that this member has won. */
    public synchronized RaftElection latest() {
        OptionalLong contact = lastContactNanos();
        return contact.equals(contactNanos)
                ? new RaftElection(contact, rounds, omitted)
                : new RaftElection(contact, List.of(), 0);
    }

    /** Returns when this member last heard from a leader, or stopped leading. */
    public synchronized OptionalLong lastContactNanos() {
        return knewLeader ? OptionalLong.of(promise.heardNanos()) : OptionalLong.empty();
    }

    synchronized void onLeader(long leader) {
        knewLeader |= leader != 0;
    }

    /** Records a vote request that has to wait for the end of the {@link VoterPromise}. */
    synchronized void onWithheld(Message request) {
        record(requestFrom(request), self, Result.WITHHELD);
    }

    /** Records a message that the Raft core is about to process. */
    void onReceived(Message message, RaftNode raft, RaftLog log) {
        if (isRequest(message)) {
            onRequest(message, refusalOf(message, raft, log.last().term()));
        } else if (isResponse(message)) {
            onResponse(message);
        }
    }

    private synchronized void onRequest(Message request, Result refusal) {
        // The result is provisional: it keeps the reason until the core's response is sent.
        set(requestFrom(request), self, refusal);
    }

    /** Returns the reason that the core has if it refuses the request. */
    private static Result refusalOf(Message request, RaftNode raft, long lastTerm) {
        if (request.logTerm() < lastTerm
                || (request.logTerm() == lastTerm && request.index() < raft.lastIndex())) {
            return Result.NEWER_LOG;
        }
        if (request.term() < raft.term()) {
            return Result.HIGHER_TERM;
        }
        return raft.leader() == 0 ? Result.VOTED_FOR_ANOTHER : Result.HAS_LEADER;
    }

    private synchronized void onResponse(Message response) {
        int round = latestOf(self, response.type() == MessageType.PRE_VOTE_RESP);
        // A grant echoes the requested term, so another term belongs to an earlier round.
        if (round >= 0 && (response.reject() || response.term() == rounds.get(round).term())) {
            long hint = response.rejectHint();
            Result refusal = REFUSALS.get(hint > 0 && hint < REFUSALS.size() ? (int) hint : 0);
            record(round, response.from(), response.reject() ? refusal : Result.GRANTED);
        }
    }

    /** Records an outgoing message, and returns the message to send instead. */
    Message onSending(Message message) {
        if (isRequest(message)) {
            onOwnRequest(message);
        }
        return isResponse(message) ? onOwnResponse(message) : message;
    }

    private synchronized void onOwnRequest(Message request) {
        int round = latestOf(self, request.type() == MessageType.PRE_VOTE);
        if (round < 0
                || round < rounds.size() - 1
                || rounds.get(round).term() != request.term()
                || resultOf(round, request.to()) != null) {
            round = begin(self, request);
        }
        set(round, request.to(), Result.NO_RESPONSE);
    }

    private synchronized Message onOwnResponse(Message response) {
        int round = latestOf(response.to(), response.type() == MessageType.PRE_VOTE_RESP);
        if (round < 0) {
            return response;
        }
        Result result = response.reject() ? resultOf(round, self) : Result.GRANTED;
        record(round, self, result);
        return REFUSALS.contains(result)
                ? response.toBuilder().rejectHint(REFUSALS.indexOf(result)).build()
                : response;
    }

    /** Returns the round of another member's request, which is new unless it was withheld. */
    private int requestFrom(Message request) {
        int round = latestOf(request.from(), request.type() == MessageType.PRE_VOTE);
        boolean withheld =
                round >= 0
                        && rounds.get(round).term() == request.term()
                        && resultOf(round, self) == Result.WITHHELD;
        return withheld ? round : begin(request.from(), request);
    }

    private int begin(long candidate, Message request) {
        OptionalLong contact = lastContactNanos();
        if (!contact.equals(contactNanos)) {
            contactNanos = contact;
            rounds.clear();
            omitted = 0;
        }
        if (rounds.size() == ROUNDS_MAX) {
            rounds.remove(0);
            omitted++;
        }
        Kind kind =
                request.type() == MessageType.PRE_VOTE
                        ? Kind.PRE_VOTE
                        : request.isTransferCampaign() ? Kind.TRANSFER : Kind.VOTE;
        long now = clock.getAsLong();
        rounds.add(new VoteRound(candidate, kind, request.term(), now, List.of()));
        if (candidate == self) {
            LOG.log(level(), "election: campaigning: kind={} term={}", kind.text(), request.term());
        }
        return rounds.size() - 1;
    }

    private int latestOf(long candidate, boolean preVote) {
        for (int i = rounds.size() - 1; i >= 0; i--) {
            VoteRound round = rounds.get(i);
            if (round.candidate() == candidate && (round.kind() == Kind.PRE_VOTE) == preVote) {
                return i;
            }
        }
        return -1;
    }

    private Result resultOf(int round, long voter) {
        for (Vote vote : rounds.get(round).votes()) {
            if (vote.voter() == voter) {
                return vote.result();
            }
        }
        return null;
    }

    private void set(int index, long voter, Result result) {
        VoteRound round = rounds.get(index);
        List<Vote> votes = new ArrayList<>(round.votes());
        votes.removeIf(vote -> vote.voter() == voter);
        long nanos = result == Result.NO_RESPONSE ? round.startNanos() : clock.getAsLong();
        votes.add(new Vote(voter, result, nanos));
        rounds.set(
                index,
                new VoteRound(
                        round.candidate(), round.kind(), round.term(), round.startNanos(), votes));
    }

    private void record(int index, long voter, Result result) {
        set(index, voter, result);
        VoteRound round = rounds.get(index);
        // A member that cannot reach the leader asks again and again, while the leader stays.
        LOG.log(
                result == Result.WITHHELD ? Level.DEBUG : level(),
                "election: {} {}: candidate={} voter={} term={}{}",
                round.kind().text(),
                result.text(),
                names.apply(round.candidate()),
                names.apply(voter),
                round.term(),
                result.reason().isEmpty() ? "" : " reason=\"" + result.reason() + "\"");
    }

    private Level level() {
        return omitted == 0 ? Level.INFO : Level.DEBUG;
    }

    private static boolean isRequest(Message message) {
        return message.type() == MessageType.VOTE || message.type() == MessageType.PRE_VOTE;
    }

    private static boolean isResponse(Message message) {
        return message.type() == MessageType.VOTE_RESP
                || message.type() == MessageType.PRE_VOTE_RESP;
    }
}
