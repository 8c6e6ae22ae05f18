package org.pdtoolkit.kv.group;

/**
 * The time until which no other member can become Raft leader, except by a leader transfer (ADR
 * 0002). It is the send time of the last heartbeat that a quorum acknowledged, plus the voters'
 * no-vote period, minus the margin for clock drift.
 *
 * @param deadlineNanos a value of {@link System#nanoTime}, which wraps only after 292 years
 */
public record Fence(long deadlineNanos) {
    /** This member does not lead, or is handing over. No heartbeat opens the fence again. */
    public static final Fence CLOSED = new Fence(Long.MIN_VALUE);

    /** This member leads as the only voter, so that no other can replace it. */
    public static final Fence ONLY_VOTER = new Fence(Long.MAX_VALUE);

    public boolean isClosed() {
        return deadlineNanos == CLOSED.deadlineNanos;
    }

    public boolean isOnlyVoter() {
        return deadlineNanos == ONLY_VOTER.deadlineNanos;
    }

    public boolean holdsAt(long nowNanos) {
        return nowNanos <= deadlineNanos;
    }

    /** Returns the later of two fences, unless this one is closed. */
    public Fence extendedTo(Fence other) {
        return isClosed() || other.deadlineNanos <= deadlineNanos ? this : other;
    }
}
