package org.pdtoolkit.server.observe;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.Marker;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.appender.AsyncAppender;
import org.apache.logging.log4j.core.config.AppenderRef;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.pdtoolkit.cluster.events.EventLog;
import org.pdtoolkit.net.work.LogHealth;
import org.pdtoolkit.pdapi.access.AuditLog;

/**
 * Passes lines to one destination through Log4j's {@link AsyncAppender}, so that the logging thread
 * never waits for a write.
 *
 * <p>The AsyncAppender limits only the number of entries, and reports an overflow on standard
 * error. This class therefore formats each entry first, admits it by size and importance, and
 * counts the rest. The AsyncAppender's queue never fills.
 *
 * <p>Thread-safe. The lock is never held during a write.
 */
final class LogQueue extends AbstractAppender {
    /** The queue's size in characters. Only the lines about the exit may use all of it. */
    static final int SIZE_MAX = 16 << 20;

    private static final int AUDIT_SIZE_MAX = 15 << 20;
    private static final int WARNING_SIZE_MAX = 13 << 20;
    private static final int INFO_SIZE_MAX = 12 << 20;
    private static final int FREQUENT_SIZE_MAX = 10 << 20;

    /** The memory of a queued line beside its text. */
    private static final int OVERHEAD = 256;

    /** The size of the newest lines, which an exit writes even if it skips the older ones. */
    private static final int TAIL_SIZE = 16 << 10;

    /** How much longer than other lines an exit writes the queued audit records. */
    private static final long AUDIT_EXTRA_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long STOP_MILLIS = 1_000;
    private static final long NEVER = Long.MAX_VALUE;

    /** Writes one line, and may block. The line is the event's message. */
    interface Destination {
        void write(LogEvent line) throws IOException;
    }

    private final LineLayout layout;
    private final Destination destination;
    private final AsyncAppender async;

    private long queuedSize;
    private long admitted;
    private long finished;
    private long dropped;
    private long droppedAudit;
    private long lastDropMillis;

    /** The counts as of the last warning. Only the writing thread uses them. */
    private LogHealth reported = LogHealth.GOOD;

    private volatile long writingSinceNanos = NEVER;
    private volatile long skipFromNanos = NEVER;

    /** Creates a queue and adds its parts to {@code configuration}, which starts and stops them. */
    LogQueue(String name, LineLayout layout, Destination destination, Configuration configuration) {
        super(name + "-queue", null, layout, true, null);
        this.layout = layout;
        this.destination = destination;
        AbstractAppender writer =
                new AbstractAppender(name + "-writer", null, null, true, null) {
                    @Override
                    public void append(LogEvent line) {
                        onDequeued(line);
                    }
                };
        AppenderRef[] target = {AppenderRef.createAppenderRef(writer.getName(), null, null)};
        async =
                AsyncAppender.newBuilder()
                        .setName(name)
                        .setAppenderRefs(target)
                        .setBlocking(false)
                        .setBufferSize(SIZE_MAX / OVERHEAD)
                        .setShutdownTimeout(STOP_MILLIS)
                        .setConfiguration(configuration)
                        .build();
        configuration.addAppender(writer);
        configuration.addAppender(async);
    }

    @Override
    public void append(LogEvent event) {
        offer(layout.toSerializable(event), event.getMarker(), sizeMax(event));
    }

    /** Returns a stream that queues each write as it is, like a warning. */
    OutputStream stream() {
        return new OutputStream() {
            @Override
            public void write(int b) {
                write(new byte[] {(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                String text = new String(bytes, from, length, StandardCharsets.UTF_8);
                offer(text, null, WARNING_SIZE_MAX);
            }
        };
    }

    private static int sizeMax(LogEvent event) {
        Marker marker = event.getMarker();
        Level level = event.getLevel();
        if (Logging.EXIT.equals(marker)) {
            return SIZE_MAX;
        }
        if (AuditLog.RECORD.equals(marker)) {
            return AUDIT_SIZE_MAX;
        }
        if (level.isLessSpecificThan(Level.DEBUG) || EventLog.FREQUENT.equals(marker)) {
            return FREQUENT_SIZE_MAX;
        }
        return level.isMoreSpecificThan(Level.WARN) ? WARNING_SIZE_MAX : INFO_SIZE_MAX;
    }

    private synchronized void offer(String text, Marker marker, int sizeMax) {
        if (!async.isStarted() || queuedSize + size(text) > sizeMax) {
            countDrop(marker);
            return;
        }
        async.append(entry(text).setMarker(marker).build());
        queuedSize += size(text);
        admitted++;
    }

    private static long size(String text) {
        return (long) text.length() + OVERHEAD;
    }

    private static Log4jLogEvent.Builder entry(String message) {
        return Log4jLogEvent.newBuilder()
                .setLoggerName(LogQueue.class.getName())
                .setLevel(Level.WARN)
                .setMessage(new SimpleMessage(message));
    }

    private synchronized void countDrop(Marker marker) {
        dropped++;
        droppedAudit += AuditLog.RECORD.equals(marker) ? 1 : 0;
        lastDropMillis = System.currentTimeMillis();
    }

    private void onDequeued(LogEvent line) {
        long size = size(line.getMessage().getFormattedMessage());
        boolean written = false;
        try {
            long behind = queuedSize() - size;
            if (behind <= TAIL_SIZE || !isSkipped(line.getMarker())) {
                if (behind < FREQUENT_SIZE_MAX / 2) {
                    reportDrops();
                }
                written = write(line);
            }
        } finally {
            finish(line.getMarker(), size, written);
        }
    }

    private boolean isSkipped(Marker marker) {
        long extra = AuditLog.RECORD.equals(marker) ? AUDIT_EXTRA_NANOS : 0;
        return System.nanoTime() - extra >= skipFromNanos && !Logging.EXIT.equals(marker);
    }

    private synchronized long queuedSize() {
        return queuedSize;
    }

    private synchronized void finish(Marker marker, long size, boolean written) {
        if (!written) {
            countDrop(marker);
        }
        queuedSize -= size;
        finished++;
        notifyAll();
    }

    private boolean write(LogEvent line) {
        writingSinceNanos = System.nanoTime();
        try {
            destination.write(line);
            return true;
        } catch (IOException | RuntimeException e) {
            return false;
        } finally {
            writingSinceNanos = NEVER;
        }
    }

    private void reportDrops() {
        LogHealth now = health();
        if (now.droppedLines() == reported.droppedLines()) {
            return;
        }
        String warning =
                "log lines were dropped because the log was too slow or could not be written;"
                        + " check its disk or reader, and see pdctl events and pdctl audit: lines="
                        + (now.droppedLines() - reported.droppedLines())
                        + " audit-records="
                        + (now.droppedAuditRecords() - reported.droppedAuditRecords());
        if (write(entry(layout.toSerializable(entry(warning).build())).build())) {
            reported = now;
        }
    }

    synchronized LogHealth health() {
        long since = writingSinceNanos;
        long blocked = since == NEVER ? 0 : System.nanoTime() - since;
        return new LogHealth(
                dropped, droppedAudit, lastDropMillis, TimeUnit.NANOSECONDS.toMillis(blocked));
    }

    /** Drops all but the newest lines from the given time on, so that an exit can write those. */
    void skipBacklogFrom(long nanos) {
        skipFromNanos = nanos;
    }

    /** Waits, without a time limit, until the lines queued so far are written or dropped. */
    synchronized void flush() throws InterruptedException {
        long target = admitted;
        while (finished < target) {
            wait();
        }
    }
}
