package org.pdtoolkit.pdapi.grpc;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.PdLeadership;

/**
 * Holds client requests during a leader change. A client that receives "no leader" backs off for at
 * least 100 ms, while a leader change takes a fraction of that.
 *
 * <p>When the leader's process exits, the other members still name it until they may elect another
 * one. Requests are held during that time too, because a dead leader's address costs clients more
 * than waiting: PD's Go client asks again only after 500 ms, and TiKV first redials it five times.
 *
 * <p>The longer wait also applies after a restart, during a transfer, and while a new Raft leader
 * is taking over.
 *
 * <p>Requests are held for only one waiting period each time the leader is lost. If that period
 * ends without a new leader, for example without a quorum, clients get an immediate response so
 * that they can try another member.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class LeaderChange implements LeaderWait {
    /** The request timeout of PD's Go client. TiDB's retry budget counts only its pauses. */
    private static final Duration WAIT_FOR_REGIONS = Duration.ofSeconds(3);

    private static final Duration WAIT = Duration.ofMillis(150);
    private static final CompletableFuture<Void> NONE = CompletableFuture.completedFuture(null);

    private final PdLeadership leadership;
    private final ScheduledExecutorService timer;
    private final LongPredicate disconnected;
    private final Duration wait;
    private final Duration waitAfterExit;
    private final Set<CompletableFuture<Void>> lookups = ConcurrentHashMap.newKeySet();

    /**
     * Whether a PD leader has been known since the last wait for a leader began. A new wait may
     * begin only if this is true, so requests are held at most once per loss of the leader.
     */
    private boolean hadLeader;

    private CompletableFuture<Void> pending = NONE;

    /** Whether a leader is due soon, after a restart or a transfer. */
    private boolean expected;

    /** Whether this member has been the PD leader since it last saw another one. */
    private boolean led;

    private boolean stopping;

    private Runnable onSuccessor = () -> {};

    /**
     * @param timer times out the wait and completes the waiting requests
     * @param disconnected tests whether this member's connection to the member with an id is down
     */
    public LeaderChange(
            PdLeadership leadership,
            ScheduledExecutorService timer,
            LongPredicate disconnected,
            Duration electionTimeout) {
        // The first candidate campaigns after 3/4 of the timeout, and the second has its turn if
        // the first cannot win.
        this(leadership, timer, disconnected, WAIT, electionTimeout.multipliedBy(3).dividedBy(2));
    }

    LeaderChange(
            PdLeadership leadership,
            ScheduledExecutorService timer,
            LongPredicate disconnected,
            Duration wait,
            Duration waitAfterExit) {
        this.leadership = leadership;
        this.timer = timer;
        this.disconnected = disconnected;
        this.wait = wait;
        this.waitAfterExit = waitAfterExit;
    }

    /** Allows the longer wait for the next leader. Call at a restart and when a transfer starts. */
    public synchronized void expectLeader() {
        hadLeader = true;
        expected = true;
    }

    /** Allows only the short wait from now on: a stopping member learns of no further leader. */
    public synchronized void stop() {
        stopping = true;
    }

    /** Sets the task that runs on the timer when another member has succeeded this one. */
    public synchronized void onSuccessor(Runnable task) {
        onSuccessor = task;
    }

    /** Returns the PD leader, if it is another member and can be called. */
    public Optional<Member> otherLeader() {
        return leadership
                .leader()
                .filter(leader ->
                        !leadership.promoted() && !leader.clientUrls().isEmpty() && hasLeader());
    }

    /** Returns a future that completes when this member knows a leader or the wait times out. */
    @Override
    public synchronized CompletableFuture<Void> awaitLeader() {
        if (hasLeader()) {
            found();
        } else if (hadLeader) {
            hadLeader = false;
            // Requests may already wait: a leader stops serving before its transfer is announced.
            if (pending.isDone()) {
                pending = new CompletableFuture<>();
            }
            CompletableFuture<Void> waiting = pending;
            if (!stopping && (expected || isRaftLeaderDisconnected())) {
                end(waiting, waitAfterExit);
            } else {
                schedule(() -> endUnlessTakingOver(waiting), wait);
            }
        }
        return pending;
    }

    @Override
    public synchronized CompletableFuture<Void> awaitRegions() {
        CompletableFuture<Void> held = new CompletableFuture<>();
        lookups.add(held);
        end(held, WAIT_FOR_REGIONS);
        return held.thenRun(() -> lookups.remove(held));
    }

    /** Releases the waiting requests if a leader is now known. */
    public synchronized void poll() {
        if (!lookups.isEmpty() && leadership.endOfLoad().isDone()) {
            schedule(() -> lookups.forEach(held -> held.complete(null)), Duration.ZERO);
        }
        if (hasLeader()) {
            found();
        }
        if (leadership.promoted()) {
            led = true;
        } else if (led && otherLeader().isPresent()) {
            led = false;
            schedule(onSuccessor, Duration.ZERO);
        }
    }

    /** Extends the wait if there is a Raft leader, which is about to become the PD leader. */
    private synchronized void endUnlessTakingOver(CompletableFuture<Void> waiting) {
        boolean takingOver =
                !stopping
                        && !leadership.promoted()
                        && (expected || leadership.raftLeader().isPresent());
        end(waiting, takingOver ? waitAfterExit : Duration.ZERO);
    }

    /**
     * Returns whether a PD leader is known, is also the Raft leader and is connected. A PD leader
     * that has lost Raft leadership no longer serves requests.
     */
    private boolean hasLeader() {
        if (leadership.loadingLeader().isPresent()) {
            return true;
        }
        Member leader = leadership.leader().orElse(null);
        Member ofRaft = leadership.raftLeader().orElse(null);
        return leader != null
                && ofRaft != null
                && leader.id() == ofRaft.id()
                && !disconnected.test(leader.id());
    }

    private boolean isRaftLeaderDisconnected() {
        return leadership.raftLeader().filter(leader -> disconnected.test(leader.id())).isPresent();
    }

    private void found() {
        hadLeader = true;
        expected = false;
        if (!pending.isDone()) {
            end(pending, Duration.ZERO);
            pending = NONE;
        }
    }

    /**
     * Releases the held requests after {@code delay}. They are released on the timer thread,
     * because the caller may be the thread that renews the leader lease and must not be delayed.
     */
    private void end(CompletableFuture<Void> waiting, Duration delay) {
        schedule(() -> waiting.complete(null), delay);
    }

    private void schedule(Runnable task, Duration delay) {
        try {
            timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopping) {
            // The timer rejected the task because the node is shutting down. No held request needs
            // releasing: the client port closes its calls before the timer stops.
            pending = NONE;
        }
    }
}
