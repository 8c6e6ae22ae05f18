package org.pdtoolkit.member.fence;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;

/**
 * A voter's promise not to vote for another member for a fixed time after it last heard from its
 * leader. The PD leader relies on this promise to know how long it can safely keep serving (ADR
 * 0002).
 *
 * <p>The Raft core's own leader lease is not enough: it counts ticks instead of time, and it ends
 * after a restart or any message with a higher term.
 *
 * <p>A vote request that arrives early is deferred until the promise expires. If it were dropped, a
 * slightly early candidate would have to wait for another election timeout.
 *
 * <p>Thread-safe. A network thread calls {@link #extend}, and the consensus thread all other
 * methods. Once the consensus thread has seen the promise expired, it may vote, so only that thread
 * can start the next one.
 */
public final class VoterPromise {
    private final long timeoutNanos;
    private final int timeoutTicks;

    /** The latest deferred vote request of each member, in arrival order. */
    private final Map<Long, Message> withheld = new LinkedHashMap<>();

    private long heardNanos;
    private long ticks;
    private boolean renew;

    /** When the promise of the previous process ends. */
    private long inheritedNanos = Long.MIN_VALUE;

    /** The leader whose heartbeats may {@link #extend} the promise, or 0, and its term. */
    private long leader;

    private long leaderTerm;

    /**
     * Creates the no-vote timer of one voter.
     *
     * @param timeoutNanos how long the voter refuses to vote after hearing from its leader
     * @param timeoutTicks the number of ticks that must also pass. Time alone is not enough,
     *     because a stalled voter could not have received heartbeats during the stall
     */
    public VoterPromise(long timeoutNanos, int timeoutTicks) {
        this.timeoutNanos = timeoutNanos;
        this.timeoutTicks = timeoutTicks;
    }

    /**
     * Starts or renews the period in which this voter refuses to vote. Also called after a restart,
     * because the previous process may have acknowledged a heartbeat just before it exited.
     */
    public synchronized void renew(long nowNanos) {
        heardNanos = renew ? Math.max(heardNanos, nowNanos) : nowNanos;
        renew = true;
        ticks = 0;
        withheld.clear();
    }

    /** Sets the end of the previous process's promise. May be called on any thread. */
    public synchronized void inherit(long endNanos) {
        inheritedNanos = endNanos;
    }

    public synchronized boolean isInherited(long nowNanos) {
        return nowNanos < inheritedNanos;
    }

    /** Renews the promise after the Raft core has accepted a message from its leader. */
    public synchronized void follow(long newLeader, long term, long nowNanos) {
        renew(nowNanos);
        leader = newLeader;
        leaderTerm = term;
    }

    /**
     * Renews the promise for a heartbeat that the Raft core has not seen.
     *
     * @return false if the sender is not the followed leader, or this voter may have voted since
     */
    public synchronized boolean extend(long from, long term, long nowNanos) {
        if (leader == 0 || from != leader || term != leaderTerm) {
            return false;
        }
        renew(nowNanos);
        return true;
    }

    /** Makes {@link #extend} fail if the Raft core no longer follows the same leader. */
    public synchronized void stopExtendingUnless(long currentLeader, long term) {
        if (currentLeader != leader || term != leaderTerm) {
            leader = 0;
        }
    }

    public synchronized long silentTicks() {
        return ticks;
    }

    /**
     * Counts a tick. Call after ticking the Raft core.
     *
     * @return the deferred vote requests that may be processed now, as from {@link #due}
     */
    public synchronized List<Message> tick(long nowNanos) {
        ticks++;
        return due(nowNanos);
    }

    /** Removes and returns the deferred vote requests if this voter is allowed to vote again. */
    public synchronized List<Message> due(long nowNanos) {
        if (withheld.isEmpty() || !isExpired(nowNanos)) {
            return List.of();
        }
        List<Message> due = List.copyOf(withheld.values());
        withheld.clear();
        return due;
    }

    public synchronized boolean hasDeferredRequests() {
        return !withheld.isEmpty();
    }

    /**
     * Returns the earliest time at which this voter may vote again. Voting may resume later than
     * that, because a minimum number of ticks must also pass.
     */
    public synchronized long endNanos() {
        return Math.max(heardNanos + timeoutNanos, inheritedNanos);
    }

    public synchronized long heardNanos() {
        return heardNanos;
    }

    public synchronized long silentMillis(long nowNanos) {
        return (nowNanos - heardNanos) / 1_000_000L;
    }

    /** Returns whether this voter may vote. If so, {@link #extend} fails from now on. */
    public synchronized boolean isExpired(long nowNanos) {
        if (isInherited(nowNanos)) {
            return false;
        }
        boolean expired =
                !renew || (nowNanos - heardNanos >= timeoutNanos && ticks >= timeoutTicks);
        if (expired) {
            leader = 0;
        }
        return expired;
    }

    /** Returns whether the message comes from the leader of this voter's current term. */
    public static boolean fromLeader(Message message, long leader, long term) {
        return message.from() == leader
                && message.term() == term
                && (message.type() == MessageType.HEARTBEAT
                        || message.type() == MessageType.APP
                        || message.type() == MessageType.SNAP);
    }

    /**
     * Returns whether {@code message} may be passed to the core now. Otherwise the message is a
     * vote request, and is deferred until {@link #due} returns it.
     */
    public synchronized boolean admits(Message message, long nowNanos) {
        boolean asksForVote =
                message.type() == MessageType.VOTE || message.type() == MessageType.PRE_VOTE;
        if (!asksForVote || message.isTransferCampaign() || isExpired(nowNanos)) {
            return true;
        }
        withheld.remove(message.from());
        withheld.put(message.from(), message);
        return false;
    }
}
