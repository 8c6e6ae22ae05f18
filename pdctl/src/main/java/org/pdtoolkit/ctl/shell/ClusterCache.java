package org.pdtoolkit.ctl.shell;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * Caches the member list for the shell's prompt and completion. The cached list expires after two
 * seconds. A caller waits only briefly for the refresh, and gets the stale list if the refresh
 * takes longer.
 *
 * <p>Thread-safe. At most one daemon thread queries PD at a time.
 */
final class ClusterCache {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);
    static final Duration BUDGET = Duration.ofMillis(150);

    /**
     * The result of the last refresh.
     *
     * @param members the last member list that was read; {@code null} until a refresh has succeeded
     * @param reachable whether the last refresh succeeded
     */
    record Snapshot(Members members, boolean reachable) {}

    private final PdClient client;
    private final Duration budget;
    private Snapshot current = new Snapshot(null, false);
    private boolean looked;
    private boolean asking;
    private long lookedAtNanos;

    private Runnable onLateRefresh = () -> {};
    private boolean leftWithoutAnswer;

    ClusterCache(Connection connection) {
        this(connection, BUDGET);
    }

    /**
     * Creates a cache.
     *
     * @param budget the longest time that a caller waits for a refresh
     */
    ClusterCache(Connection connection, Duration budget) {
        this.client = new PdClient(connection);
        this.budget = budget;
    }

    Connection connection() {
        return client.connection();
    }

    /**
     * Sets a callback for a refresh that finishes after its caller has stopped waiting. The
     * callback runs on the refresh thread.
     */
    synchronized void onLateRefresh(Runnable action) {
        onLateRefresh = action;
    }

    /** Starts a background refresh unless one is running. */
    synchronized void prefetch() {
        if (!asking) {
            asking = true;
            Thread thread = new Thread(this::refresh, "pdctl-cluster-look");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Returns the cached state without refreshing it. */
    synchronized Snapshot last() {
        return current;
    }

    /** Refreshes the state if it has expired, and waits for that up to the wait limit. */
    synchronized void awaitRefresh() {
        long end = System.nanoTime() + budget.toNanos();
        if (looked && System.nanoTime() - lookedAtNanos < FRESH_NANOS) {
            return;
        }
        prefetch();
        try {
            for (long left = end - System.nanoTime();
                    asking && left > 0;
                    left = end - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        leftWithoutAnswer |= asking;
    }

    /** Expires the cached state, because a command may have changed the cluster. */
    synchronized void expire() {
        looked = false;
    }

    private void refresh() {
        Members members = null;
        try {
            members = client.members();
        } catch (CtlException e) {
            // Ignore the error. The prompt shows that PD is unreachable, and the next command
            // reports the cause.
        }
        Runnable late;
        synchronized (this) {
            late = leftWithoutAnswer ? onLateRefresh : () -> {};
            leftWithoutAnswer = false;
            current = new Snapshot(members == null ? current.members() : members, members != null);
            looked = true;
            lookedAtNanos = System.nanoTime();
            asking = false;
            notifyAll();
        }
        late.run();
    }
}
