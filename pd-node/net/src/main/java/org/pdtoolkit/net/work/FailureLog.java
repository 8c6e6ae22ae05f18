package org.pdtoolkit.net.work;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Logs and counts unexpected exceptions that the process has caught. Each one indicates a bug.
 *
 * <p>The state is global to the process. Thread-safe.
 */
public final class FailureLog {
    private static final Logger LOG = LogManager.getLogger(FailureLog.class);

    /**
     * Minimum interval between log messages from the same component. Without it, a checker that
     * fails for every region would flood the log.
     */
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int ERROR_CHARS_MAX = 500;

    private static final Map<String, Entry> ENTRIES = new TreeMap<>();
    private static final Map<String, Long> LOGGED_AT_NANOS = new TreeMap<>();

    /**
     * The failures of one component ({@code source}) since the process started.
     *
     * @param lastMillis Unix time of the last failure
     */
    public record Entry(String source, long count, long lastMillis, String lastError) {}

    private FailureLog() {}

    /**
     * Records an unexpected exception that was caught.
     *
     * @param source the component that failed; used as a metric label, so it must not come from a
     *     client
     */
    public static void record(String source, Throwable cause) {
        String error = cause.toString();
        long now = System.nanoTime();
        long count;
        synchronized (ENTRIES) {
            Entry before = ENTRIES.get(source);
            count = before == null ? 1 : before.count() + 1;
            String brief = error.substring(0, Math.min(error.length(), ERROR_CHARS_MAX));
            ENTRIES.put(source, new Entry(source, count, System.currentTimeMillis(), brief));
            if (before != null && now - LOGGED_AT_NANOS.get(source) < LOG_INTERVAL_NANOS) {
                return;
            }
            LOGGED_AT_NANOS.put(source, now);
        }
        LOG.error(
                "caught an internal error; the node keeps running: source={} count={}",
                source,
                count,
                cause);
    }

    /** Returns one entry for each component that has failed, ordered by name. */
    public static List<Entry> entries() {
        synchronized (ENTRIES) {
            return List.copyOf(ENTRIES.values());
        }
    }
}
