package org.pdtoolkit.member.fence;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.Role;

/**
 * Starts an election before the full election timeout when the leader's process has exited or its
 * machine is lost ({@link LeaderProbe}). This voter waits only for the end of its no-vote period
 * after the last heartbeat ({@link VoterPromise}, ADR 0002).
 *
 * <p>The exit is detected when the connection to the leader closes and no message follows. A
 * firewall can cause the same with a healthy leader, so detection only shortens this voter's own
 * timeout. No member votes during its no-vote period, so a leader that reaches a quorum stays in
 * place. A restarted voter that hears from no leader campaigns early in the same way.
 *
 * <p>Not thread-safe; use only on the consensus thread.
 */
public final class FastFailover {
    private static final Logger LOG = LogManager.getLogger(FastFailover.class);

    /**
     * Voters that lose their leader campaign one after another, this many ticks apart. The gap is
     * long enough for one election to finish.
     */
    public static final int TURN_TICKS = 3;

    /**
     * The election timeouts without a leader after which a slow member campaigns all the same. Its
     * log may be the only one that can win, and it hands over once another voter has caught up.
     */
    private static final int SLOW_MEMBER_TIMEOUTS = 10;

    private static final long NONE = -1;
    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final FenceContext context;
    private final RaftNode raft;
    private final PeerNetwork transport;
    private final VoterPromise promise;
    private final LeaderProbe probe;
    private final BooleanSupplier slow;
    private final Runnable wake;
    private final long tickNanos;

    /**
     * The time at which this voter may start its scheduled campaign. Valid only while the Raft term
     * is still {@link #turnTerm}.
     */
    private long turnNanos;

    private long turnTerm = NONE;

    /** Whether the campaign after a restart is still to be scheduled. */
    private boolean restarted;

    /**
     * @param wake asks {@code ConsensusLoop} to call {@link #poll} soon; may run on any thread
     */
    public FastFailover(
            FenceContext context,
            RaftNode raft,
            PeerNetwork transport,
            VoterPromise promise,
            BooleanSupplier slow,
            Runnable wake) {
        this.context = context;
        this.raft = raft;
        this.transport = transport;
        this.promise = promise;
        this.probe = new LeaderProbe(context, raft, transport, promise);
        this.slow = slow;
        this.wake = wake;
        // Without pre-vote, a campaign would depose a leader that has not connected yet.
        this.restarted =
                context.options().earlyCampaign() && context.options().preVote() && raft.term() > 0;
        this.tickNanos = context.options().tickMillis() * NANOS_PER_MILLI;
    }

    public void tick() {
        probe.tick();
        if (restarted && !promise.isInherited(context.now())) {
            // If all members have restarted, no leader will come. A working leader has half an
            // election timeout to connect.
            restarted = false;
            long connectedNanos =
                    context.now() + context.options().electionTimeoutMillis() / 2 * NANOS_PER_MILLI;
            scheduleCampaign();
            turnNanos += Math.max(0, connectedNanos - promise.endNanos());
        }
    }

    /**
     * Makes the Raft core forget its leader before it processes a vote request. Otherwise the core
     * would ignore the request because of its leader lease.
     */
    public void prepare(Message message) {
        boolean asksForVote =
                message.type() == MessageType.VOTE || message.type() == MessageType.PRE_VOTE;
        if (asksForVote
                && !message.isTransferCampaign()
                && raft.role() == Role.FOLLOWER
                && raft.leader() != 0) {
            // This voter's no-vote period (VoterPromise) has expired, so override the Raft core's
            // longer leader lease. Also schedule this voter's own campaign in case the candidate
            // cannot win, for example because its log is stale.
            scheduleCampaign();
            raft.forgetLeader();
        }
    }

    private void scheduleCampaign() {
        turnNanos = promise.endNanos() + raft.campaignRank() * TURN_TICKS * tickNanos;
        turnTerm = raft.term();
    }

    /**
     * Starts this voter's campaign if its scheduled time has come. Called on every tick, and also
     * between ticks if a deadline expires before the next one.
     *
     * @return the deferred vote requests that may be processed now
     */
    public List<Message> poll() {
        long now = context.now();
        List<Message> due = promise.due(now);
        if (due.isEmpty() && isCampaignScheduled()) {
            if (now >= turnNanos && promise.isExpired(now)) {
                turnTerm = NONE;
                LOG.info(
                        "starting an election because the leader is unreachable: silent={}ms",
                        promise.silentMillis(now));
                raft.forgetLeader();
                raft.campaign();
            } else {
                wakeAt(turnNanos, now);
            }
        }
        if (promise.hasDeferredRequests()) {
            wakeAt(promise.endNanos(), now);
        }
        return due;
    }

    /** Returns whether this voter has a campaign scheduled. A new term cancels the campaign. */
    private boolean isCampaignScheduled() {
        if (raft.role() != Role.FOLLOWER || !raft.isPromotable() || defersToOthers()) {
            return false;
        }
        if (raft.leader() != 0) {
            scheduleCampaign();
            return isLeaderGone();
        }
        return turnTerm == raft.term();
    }

    /** Returns whether this member is slow, and so leaves the election to the other voters. */
    public boolean defersToOthers() {
        return slow.getAsBoolean()
                && promise.silentTicks()
                        < (long) SLOW_MEMBER_TIMEOUTS * context.options().electionTicks()
                && raft.status().confState().voters().size() > 1;
    }

    public boolean isLeaderGone() {
        return hasLeaderExited() || probe.isMachineLost();
    }

    /**
     * Returns whether the connection to the known leader has been down since its last message. A
     * new connection without a new message leads to a restarted process, which no longer leads.
     */
    private boolean hasLeaderExited() {
        return transport.connectedMillis(raft.leader()) < promise.silentMillis(context.now());
    }

    /** Schedules a wake-up at {@code nanos}, unless the next tick comes first. */
    private void wakeAt(long nanos, long now) {
        long pause = nanos - now;
        if (pause > 0 && pause < tickNanos) {
            long millis = (pause + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
            context.after((int) millis, wake);
        }
    }
}
