package org.pdtoolkit.cluster.events;

import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.cluster.history.HistoryStream;
import org.pdtoolkit.wire.Redaction;

/**
 * Writes events to the log on another thread, because a slow disk or an unread pipe blocks the
 * logger. Lines that do not fit the queue are counted, and the count is logged.
 *
 * <p>Thread-safe.
 */
public final class EventLog {
    /** The number of tasks that the executor must be able to queue. */
    public static final int QUEUED_MAX = 24_000;

    /** Frequent events leave the rest of the queue to store and quorum events and to summaries. */
    static final int FREQUENT_QUEUED_MAX = 20_000;

    private static final long FLUSH_SECONDS = 2;
    private static final Logger LOG = LogManager.getLogger(EventLog.class);

    private final Executor executor;
    private final BiConsumer<Level, String> output;
    private final AtomicInteger queued = new AtomicInteger();
    private final AtomicLong skipped = new AtomicLong();

    /** Creates a log whose lines are written by {@code executor}, which must keep their order. */
    public EventLog(Executor executor) {
        this(executor, (level, line) -> LOG.log(level, "{}", line));
    }

    EventLog(Executor executor, BiConsumer<Level, String> output) {
        this.executor = executor;
        this.output = output;
    }

    void write(Level level, String title, HistoryEvent event) {
        boolean frequent =
                event.kind().stream() == HistoryStream.REGION_EVENTS && event.count() == 0;
        boolean fits = queued.get() < (frequent ? FREQUENT_QUEUED_MAX : QUEUED_MAX);
        if (!fits || !submit(() -> output.accept(level, line(title, event)))) {
            skipped.incrementAndGet();
        }
    }

    /** Logs the number of skipped lines, once the log has caught up. */
    void reportSkipped() {
        if (skipped.get() > 0 && queued.get() < FREQUENT_QUEUED_MAX / 2) {
            submit(this::logSkipped);
        }
    }

    private void logSkipped() {
        long count = skipped.getAndSet(0);
        if (count > 0) {
            output.accept(
                    Level.WARN,
                    count
                            + " events were not logged because the log is too slow; see pdctl"
                            + " events --since 1h, and check the log's disk or reader");
        }
    }

    private boolean submit(Runnable task) {
        queued.incrementAndGet();
        try {
            executor.execute(
                    () -> {
                        queued.decrementAndGet();
                        task.run();
                    });
            return true;
        } catch (RejectedExecutionException full) {
            queued.decrementAndGet();
            return false;
        }
    }

    /** Waits up to two seconds for {@code lastEvent} and then for the queued lines. */
    public void flush(CompletableFuture<?> lastEvent) {
        try {
            lastEvent.thenRunAsync(this::logSkipped, executor).get(FLUSH_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The log is blocked, so a warning would block the exit too.

        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Formats an event. Each region gets a {@code region-id=}, which is what PD's users grep. */
    private static String line(String title, HistoryEvent event) {
        StringBuilder line = new StringBuilder(title).append(": ").append(event.text()).append(';');
        if (event.kind() == EventKind.SPLIT || event.kind() == EventKind.MERGE) {
            for (HistoryEvent.Range range : event.ranges()) {
                line.append(" region-id=").append(Long.toUnsignedString(range.regionId()));
                line.append(" start_key=").append(key(range.startKey()));
                line.append(" end_key=").append(key(range.endKey()));
            }
        } else {
            event.regionIds()
                    .forEach(id -> line.append(" region-id=").append(Long.toUnsignedString(id)));
        }
        event.storeIds().forEach(id -> line.append(" store-id=").append(Long.toUnsignedString(id)));
        event.fields()
                .forEach(
                        (name, value) ->
                                line.append(' ')
                                        .append(name)
                                        .append('=')
                                        .append(value.contains(" ") ? "[" + value + "]" : value));
        return line.toString();
    }

    private static String key(Bytes key) {
        return Redaction.redact(key.toHex().toUpperCase(Locale.ROOT));
    }
}
