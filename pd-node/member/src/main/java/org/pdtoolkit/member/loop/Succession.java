package org.pdtoolkit.member.loop;

import java.util.List;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.Role;

/**
 * Lets this voter replace a leader whose process is gone as soon as the fence allows it (ADR 0002),
 * without waiting for a whole election timeout.
 *
 * <p>What tells is that the stream to the leader has ended and it takes no new one. That is a hint,
 * not a proof: a firewall can do the same to a leader that is well. So it shortens the patience of
 * this voter only. No member votes before the promise to the leader is over, and a leader that a
 * quorum hears keeps its place.
 *
 * <p>Thread: consensus.
 */
public final class Succession {
    private static final Logger LOG = LogManager.getLogger(Succession.class);

    /** Between one voter's turn and the next one's: enough to win, if it can win. */
    public static final int TURN_TICKS = 3;

    private static final long NONE = -1;
    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final NodeContext context;
    private final RaftNode raft;
    private final PeerNetwork transport;
    private final VoterPromise promise;
    private final Runnable wake;
    private final long tickNanos;

    /** When it is this voter's turn, if {@link #turnTerm} is still the term. */
    private long turnNanos;

    private long turnTerm = NONE;

    /**
     * @param wake has {@link ConsensusLoop} call {@link #poll} soon. Thread: any
     */
    Succession(
            NodeContext context,
            RaftNode raft,
            PeerNetwork transport,
            VoterPromise promise,
            Runnable wake) {
        this.context = context;
        this.raft = raft;
        this.transport = transport;
        this.promise = promise;
        this.wake = wake;
        this.tickNanos = context.options().tickMillis() * NANOS_PER_MILLI;
    }

    /** A request for a vote gets its answer, whatever the core still thinks of its leader. */
    void prepare(Message message) {
        boolean asksForVote =
                message.type() == MessageType.VOTE || message.type() == MessageType.PRE_VOTE;
        if (asksForVote
                && !message.isTransferCampaign()
                && raft.role() == Role.FOLLOWER
                && raft.leader() != 0) {
            // The core would keep to its leader for another while; the promise is what counts. A
            // member that asks may not win, with an older log for example: then this voter has its
            // turn.
            takeTurn();
            raft.forgetLeader();
        }
    }

    private void takeTurn() {
        turnNanos = promise.endNanos() + raft.turn() * TURN_TICKS * tickNanos;
        turnTerm = raft.term();
    }

    /**
     * Campaigns if it is this voter's turn. Called at each tick, and in between when something is
     * due there.
     *
     * @return requests for votes that may be answered now
     */
    List<Message> poll() {
        long now = context.now();
        List<Message> due = promise.due(now);
        if (due.isEmpty() && isCalled()) {
            if (now >= turnNanos && promise.isOver(now)) {
                turnTerm = NONE;
                LOG.info("campaigns, the leader is gone: silent={}ms", promise.silentMillis(now));
                raft.forgetLeader();
                raft.campaign();
            } else {
                wakeAt(turnNanos, now);
            }
        }
        if (promise.withholds()) {
            wakeAt(promise.endNanos(), now);
        }
        return due;
    }

    /** Whether this voter has a turn. It has none any more once there is another term. */
    private boolean isCalled() {
        if (raft.role() != Role.FOLLOWER || !raft.isPromotable()) {
            return false;
        }
        if (raft.leader() != 0) {
            takeTurn();
            return transport.connectedMillis(raft.leader()) < 0;
        }
        return turnTerm == raft.term();
    }

    /** Later than the next tick, that one will see to it. */
    private void wakeAt(long nanos, long now) {
        long pause = nanos - now;
        if (pause > 0 && pause < tickNanos) {
            long millis = (pause + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
            context.environment().workers().after((int) millis, wake);
        }
    }
}
