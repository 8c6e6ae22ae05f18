package org.pdtoolkit.pdapi.grpc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.PdLeadership;

/**
 * Holds client requests briefly during a leader change. A client that receives "no leader" backs
 * off for at least 100 ms, while a leader change takes a fraction of that.
 *
 * <p>Each loss of a leader starts one wait. Once it has timed out, for example without a quorum,
 * clients get an immediate response so that they can try another member.
 *
 * <p>Thread: any; never blocks.
 */
public final class LeaderChange {
    private static final Duration WAIT = Duration.ofMillis(150);
    private static final CompletableFuture<Void> NONE = CompletableFuture.completedFuture(null);

    private final PdLeadership leadership;
    private final ScheduledExecutorService timer;
    private final Duration wait;

    /** Whether a leader has been known since the last wait began. */
    private boolean hadLeader;

    private CompletableFuture<Void> pending = NONE;

    /**
     * Creates an instance with the default wait.
     *
     * @param timer times out the wait and completes the waiting requests
     */
    public LeaderChange(PdLeadership leadership, ScheduledExecutorService timer) {
        this(leadership, timer, WAIT);
    }

    LeaderChange(PdLeadership leadership, ScheduledExecutorService timer, Duration wait) {
        this.leadership = leadership;
        this.timer = timer;
        this.wait = wait;
    }

    /** Returns a future that completes when this member knows a leader or the wait times out. */
    public synchronized CompletableFuture<Void> awaitLeader() {
        if (hasLeader()) {
            found();
        } else if (hadLeader) {
            hadLeader = false;
            pending = new CompletableFuture<>();
            end(wait);
        }
        return pending;
    }

    /** Releases the waiting requests if a leader is now known. */
    public synchronized void poll() {
        if (!hadLeader && hasLeader()) {
            found();
        }
    }

    /** Returns whether the PD leader is also the Raft leader; otherwise it has stopped serving. */
    private boolean hasLeader() {
        Member leader = leadership.leader().orElse(null);
        Member ofRaft = leadership.raftLeader().orElse(null);
        return leader != null && ofRaft != null && leader.id() == ofRaft.id();
    }

    private void found() {
        hadLeader = true;
        if (!pending.isDone()) {
            end(Duration.ZERO);
            pending = NONE;
        }
    }

    /**
     * Completes the wait on the timer thread, because the caller may be the thread that renews the
     * lease.
     */
    private void end(Duration delay) {
        CompletableFuture<Void> waiting = pending;
        try {
            timer.schedule(() -> waiting.complete(null), delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopping) {
            // The client port is closed before the timer, so the waiting calls are already closed.
            pending = NONE;
        }
    }
}
