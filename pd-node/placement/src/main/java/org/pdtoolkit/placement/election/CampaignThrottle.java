package org.pdtoolkit.placement.election;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Detects that this member repeatedly acquires the leader key but fails to start serving, so that
 * leadership can be transferred to another member.
 *
 * <p>PD counts every campaign, so a cluster that loses its leader three times in five minutes
 * transfers leadership needlessly. This class counts only campaigns that won and then failed.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
final class CampaignThrottle {
    static final int FAILURES_MAX = 3;
    static final long WINDOW_NANOS = 300_000_000_000L;

    private final Deque<Long> failuresNanos = new ArrayDeque<>();

    /** Records a failure. Returns true and resets the count if the limit is reached. */
    boolean recordFailure(long nowNanos) {
        failuresNanos.addLast(nowNanos);
        while (nowNanos - failuresNanos.getFirst() > WINDOW_NANOS) {
            failuresNanos.removeFirst();
        }
        if (failuresNanos.size() < FAILURES_MAX) {
            return false;
        }
        failuresNanos.clear();
        return true;
    }
}
