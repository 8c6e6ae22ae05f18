package org.pdtoolkit.member.loop;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.start.RuntimeOptions;

/**
 * Detects that a thread which a leader needs, other than the consensus thread, makes no progress
 * (ADR 0013).
 *
 * <p>Time is counted in ticks of the timer thread, so a pause of the whole process does not count.
 * A member is <em>slow</em> after half the time that makes it <em>stuck</em>. If one entry blocks
 * all members, the followers have therefore reported it before the leader looks for a successor.
 *
 * <p>Thread-safe. Only the timer thread calls {@link #tick}.
 */
public final class StallDetector {
    /** The step count of a thread from which no progress is expected at present. */
    static final long EXEMPT = -1;

    private static final Logger LOG = LogManager.getLogger(StallDetector.class);

    /** Keeps the limits far above the interval of a watched thread's periodic task. */
    private static final long STUCK_MILLIS_MIN = 2_000;

    private static final class Watched {
        final String name;
        final LongSupplier steps;
        long lastSteps = EXEMPT;
        long stalledMillis;

        Watched(String name, LongSupplier steps) {
            this.name = name;
            this.steps = steps;
        }
    }

    /** Learns that this leader will hand over at the next tick, because a thread is stuck. */
    public interface TransferListener {
        /** Runs on the consensus thread, and must not block. It may propose a write. */
        void beforeTransfer(long heir, String thread, long stalledMillis);
    }

    private final List<Watched> threads = new CopyOnWriteArrayList<>();
    private final int tickMillis;
    private final long stuckMillis;

    /** The longest current stall of a watched thread. */
    private volatile long stalledMillis;

    private volatile String longestStalled = "";
    private volatile TransferListener listener = (heir, thread, millis) -> {};

    /** The heir that the listener got at the last tick. Used only by the consensus thread. */
    private long announcedHeir;

    StallDetector(RuntimeOptions options) {
        tickMillis = options.tickMillis();
        stuckMillis =
                Math.max(STUCK_MILLIS_MIN, TimeUnit.NANOSECONDS.toMillis(options.diskFenceNanos()));
    }

    /**
     * Watches a thread.
     *
     * @param steps counts the thread's finished tasks, which include a frequent periodic one; must
     *     not block
     */
    public void watch(String name, LongSupplier steps) {
        threads.add(new Watched(name, steps));
    }

    public void onTransfer(TransferListener listener) {
        this.listener = listener;
    }

    void tick() {
        long longest = 0;
        for (Watched thread : threads) {
            long steps = thread.steps.getAsLong();
            long before = thread.stalledMillis;
            boolean stalled = steps != EXEMPT && steps == thread.lastSteps;
            thread.stalledMillis = stalled ? before + tickMillis : 0;
            thread.lastSteps = steps;
            if (before < stuckMillis && thread.stalledMillis >= stuckMillis) {
                LOG.warn(
                        "a thread is stuck, so this member avoids the leadership; pdctl debug"
                                + " bundle has its stack: thread={} stalled={}ms",
                        thread.name,
                        thread.stalledMillis);
            } else if (before >= stuckMillis && !stalled) {
                LOG.info("a stuck thread runs again: thread={} stalled={}ms", thread.name, before);
            }
            if (thread.stalledMillis > longest) {
                longest = thread.stalledMillis;
                longestStalled = thread.name;
            }
        }
        stalledMillis = longest;
    }

    /** Returns whether this member should not become leader. */
    boolean isSlow() {
        return stalledMillis >= stuckMillis / 2;
    }

    /** Returns whether this member should give up the leadership. */
    boolean isStuck() {
        return stalledMillis >= stuckMillis;
    }

    /**
     * Returns whether to transfer the leadership to {@code heir} now. The listener gets one tick
     * before that, because a transfer blocks proposals.
     *
     * @param heir 0 if no transfer is wanted
     */
    boolean isTransferDue(long heir) {
        boolean due = heir != 0 && heir == announcedHeir;
        announcedHeir = due ? 0 : heir;
        if (announcedHeir != 0) {
            listener.beforeTransfer(heir, longestStalled, stalledMillis);
        }
        return due;
    }

    boolean hasProgressedWithin(long nanos) {
        return TimeUnit.MILLISECONDS.toNanos(stalledMillis) <= nanos;
    }
}
