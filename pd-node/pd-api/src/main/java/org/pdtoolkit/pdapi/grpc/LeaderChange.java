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
 * <p>Requests are held for only one waiting period each time the leader is lost. If that period
 * ends without a new leader, for example without a quorum, clients get an immediate response so
 * that they can try another member.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class LeaderChange {
    private static final Duration WAIT = Duration.ofMillis(150);
    private static final CompletableFuture<Void> NONE = CompletableFuture.completedFuture(null);

    private final PdLeadership leadership;
    private final ScheduledExecutorService timer;
    private final Duration wait;

    /**
     * Whether a PD leader has been known since the last wait for a leader began. A new wait may
     * begin only if this is true, so requests are held at most once per loss of the leader.
     */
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

    /**
     * Returns whether a PD leader is known and is also the Raft leader. A PD leader that has lost
     * Raft leadership no longer serves requests.
     */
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
     * Releases the held requests after {@code delay}. They are released on the timer thread,
     * because the caller may be the thread that renews the leader lease and must not be delayed.
     */
    private void end(Duration delay) {
        CompletableFuture<Void> waiting = pending;
        try {
            timer.schedule(() -> waiting.complete(null), delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopping) {
            // The timer rejected the task because the node is shutting down. No held request needs
            // releasing: the client port closes its calls before the timer stops.
            pending = NONE;
        }
    }
}
