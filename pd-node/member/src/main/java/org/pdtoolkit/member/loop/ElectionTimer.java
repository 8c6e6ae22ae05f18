package org.pdtoolkit.member.loop;

import java.util.List;
import org.pdtoolkit.kv.group.Fence;
import org.pdtoolkit.member.fence.FastFailover;
import org.pdtoolkit.member.fence.VoterPromise;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.peer.PeerNetwork;
import org.pdtoolkit.raft.RaftNode;
import org.pdtoolkit.raft.Role;

/**
 * Ticks the Raft core, and suspends its election timeout while a silent peer is still connected
 * (ADR 0002). An open connection means that the peer's process has not exited. It is probably
 * paused or starved, and waiting for it costs less than a leader change.
 *
 * <p>Silence is counted in ticks, so the time during which this member was itself stalled does not
 * count.
 *
 * <p>Not thread-safe; use only on the consensus thread.
 */
final class ElectionTimer {
    /** The election timeouts that a silent but connected peer gets in addition to the usual one. */
    private static final int GRACE_TIMEOUTS = 2;

    /** A healthy quorum extends the leader's deadline on about every tick, give or take one. */
    private static final int JITTER_TICKS = 2;

    private final NodeContext context;
    private final RaftNode raft;
    private final GroupState state;
    private final PeerNetwork transport;
    private final VoterPromise promise;
    private final FastFailover failover;
    private final int graceTicks;

    /** The quorum deadline at the previous tick, and for how many ticks it has not changed. */
    private long deadlineNanos;

    private long unconfirmedTicks;

    ElectionTimer(
            NodeContext context,
            RaftNode raft,
            GroupState state,
            PeerNetwork transport,
            VoterPromise promise,
            FastFailover failover) {
        this.context = context;
        this.raft = raft;
        this.state = state;
        this.transport = transport;
        this.promise = promise;
        this.failover = failover;
        this.graceTicks = GRACE_TIMEOUTS * context.options().electionTicks();
    }

    void tick() {
        promise.stopExtendingUnless(raft.leader(), raft.term());
        failover.tick();
        state.cutOff(raft.role() == Role.FOLLOWER && raft.isPromotable() && !isQuorumConnected());
        if (raft.role() == Role.LEADER ? waitsForQuorum() : waitsForLeader()) {
            raft.tickHeartbeatOnly();
        } else {
            raft.tick();
        }
    }

    /**
     * The core does not see every heartbeat that extends the promise, so its timeout must not run
     * until the promise has expired. {@link FastFailover} campaigns then if the leader is gone.
     */
    private boolean waitsForLeader() {
        if (promise.isInherited(context.now())) {
            return true; // A candidate votes for itself.
        }
        if (failover.defersToOthers()) {
            return true;
        }
        return raft.leader() != 0
                && ((promise.silentTicks() < graceTicks && !failover.isLeaderGone())
                        || !promise.isExpired(context.now()));
    }

    private boolean waitsForQuorum() {
        Fence current = state.fence();
        unconfirmedTicks = current.deadlineNanos() == deadlineNanos ? unconfirmedTicks + 1 : 0;
        deadlineNanos = current.deadlineNanos();
        return !current.isOnlyVoter()
                && raft.transferee() == 0
                && unconfirmedTicks > JITTER_TICKS
                && unconfirmedTicks <= JITTER_TICKS + graceTicks
                && isQuorumConnected();
    }

    private boolean isQuorumConnected() {
        List<Long> voters = raft.status().confState().voters();
        return voters.stream()
                        .filter(id ->
                                id == raft.id()
                                        || id == raft.leader()
                                        || transport.connectedMillis(id) >= 0)
                        .count()
                > voters.size() / 2;
    }
}
