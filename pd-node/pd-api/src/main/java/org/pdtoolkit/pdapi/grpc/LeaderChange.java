package org.pdtoolkit.pdapi.grpc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.PdLeadership;

/**
 * Lets clients wait here for the next leader. One that is told "no leader" backs off for 100 ms and
 * more, and a change of leaders takes a fraction of that.
 *
 * <p>There is one wait for each leader lost. When it has run out, as it does without a quorum,
 * clients are answered at once, so that they can turn to another member.
 *
 * <p>Thread: any; never blocks.
 */
public final class LeaderChange {
    private static final Duration WAIT = Duration.ofMillis(150);
    private static final CompletableFuture<Void> NONE = CompletableFuture.completedFuture(null);

    private final PdLeadership leadership;
    private final ScheduledExecutorService timer;
    private final Duration wait;

    /** Whether a leader was known since the last wait began. */
    private boolean led;

    private CompletableFuture<Void> over = NONE;

    /**
     * @param timer ends the wait, and answers the clients that waited
     */
    public LeaderChange(PdLeadership leadership, ScheduledExecutorService timer) {
        this(leadership, timer, WAIT);
    }

    LeaderChange(PdLeadership leadership, ScheduledExecutorService timer, Duration wait) {
        this.leadership = leadership;
        this.timer = timer;
        this.wait = wait;
    }

    /** Done when this member knows a leader, or has waited long enough for one. */
    public synchronized CompletableFuture<Void> over() {
        if (hasLeader()) {
            found();
        } else if (led) {
            led = false;
            over = new CompletableFuture<>();
            end(wait);
        }
        return over;
    }

    /** To be called when a leader may have become known. */
    public synchronized void poll() {
        if (!led && hasLeader()) {
            found();
        }
    }

    /** A PD leader that does not lead the Raft group has stopped serving. */
    private boolean hasLeader() {
        Member leader = leadership.leader().orElse(null);
        Member ofRaft = leadership.raftLeader().orElse(null);
        return leader != null && ofRaft != null && leader.id() == ofRaft.id();
    }

    private void found() {
        led = true;
        if (!over.isDone()) {
            end(Duration.ZERO);
            over = NONE;
        }
    }

    /** On the timer: the caller may be the thread that renews the lease. */
    private void end(Duration delay) {
        CompletableFuture<Void> waiting = over;
        try {
            timer.schedule(() -> waiting.complete(null), delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopping) {
            // The port is closed before the timer, and with it every call that waited.
            over = NONE;
        }
    }
}
