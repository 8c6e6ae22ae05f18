package org.pdtoolkit.server.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.Marker;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.events.EventLog;
import org.pdtoolkit.pdapi.access.AuditLog;
import org.pdtoolkit.tests.support.Await;

class LogQueueTest {
    private static final String LARGE = "x".repeat(200_000);

    private final CompletableFuture<Void> reading = new CompletableFuture<>();
    private final Queue<String> written = new ConcurrentLinkedQueue<>();
    private volatile boolean failing;
    private LogConfiguration configuration;
    private LogQueue queue;

    private final class Reader extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            reading.join();
            if (failing) {
                throw new IOException("No space left on device");
            }
            written.add(new String(bytes, from, length, StandardCharsets.UTF_8));
        }
    }

    @BeforeEach
    void startWithABlockedLog() {
        LogSettings settings = new LogSettings(Level.INFO, false, false, null, 0, 0, 0);
        configuration = new LogConfiguration(settings, line -> {}, new Reader());
        configuration.start();
        queue = configuration.queues().get(0);
        log(Level.INFO, null, "first");
        Await.until("a blocked write", () -> queue.health().blockedMillis() > 0);
    }

    @AfterEach
    void stop() {
        reading.complete(null);
        configuration.stop();
    }

    private void log(Level level, Marker marker, String message) {
        queue.append(
                Log4jLogEvent.newBuilder()
                        .setLoggerName("Some")
                        .setLevel(level)
                        .setMarker(marker)
                        .setMessage(new SimpleMessage(message))
                        .build());
    }

    /** Logs until one line is dropped, and returns how many were queued. */
    private int fill(Level level, Marker marker, String message) {
        long before = queue.health().droppedLines();
        int queued = -1;
        while (queue.health().droppedLines() == before) {
            log(level, marker, message);
            queued++;
            assertTrue((long) queued * message.length() <= LogQueue.SIZE_MAX, "unbounded");
        }
        return queued;
    }

    private List<String> read() throws InterruptedException {
        reading.complete(null);
        queue.flush();
        return List.copyOf(written);
    }

    private static long count(List<String> lines, String text) {
        return lines.stream().filter(line -> line.contains(text)).count();
    }

    @Test
    void aBlockedLogDropsTheLeastImportantLinesFirstAndCountsThem() throws Exception {
        int queued = 1 + fill(Level.INFO, EventLog.FREQUENT, LARGE);
        assertEquals(0, fill(Level.DEBUG, null, LARGE));
        for (int more :
                List.of(
                        fill(Level.INFO, null, LARGE),
                        fill(Level.WARN, null, LARGE),
                        fill(Level.INFO, AuditLog.RECORD, LARGE),
                        fill(Level.INFO, Logging.EXIT, LARGE))) {
            assertTrue(more > 0);
            queued += more;
        }
        queue.stream().write(LARGE.getBytes(StandardCharsets.UTF_8));
        assertEquals(7, queue.health().droppedLines());
        assertEquals(1, queue.health().droppedAuditRecords());

        List<String> lines = read();

        assertEquals(queued + 1, lines.size());
        assertEquals(1, count(lines, " lines=7 audit-records=1"));
        assertEquals(0, queue.health().blockedMillis());
    }

    @Test
    void twentyThousandEventsFit() {
        assertTrue(fill(Level.INFO, EventLog.FREQUENT, "x".repeat(180)) >= 20_000);
    }

    @Test
    void linesThatCannotBeWrittenAreCountedAndReportedLater() throws Exception {
        failing = true;
        log(Level.INFO, AuditLog.RECORD, "record");
        assertEquals(List.of(), read());

        failing = false;
        log(Level.INFO, null, "again");

        List<String> lines = read();
        assertTrue(lines.get(0).contains(" lines=2 audit-records=1"), lines.get(0));
        assertTrue(lines.get(1).contains("again"), lines.get(1));
    }

    @Test
    void anExitSkipsTheBacklogToWriteTheLastLines() throws Exception {
        log(Level.FATAL, Logging.EXIT, "the cause");
        for (int i = 0; i < 1_000; i++) {
            log(Level.INFO, null, "line " + i);
        }
        queue.skipBacklogFrom(System.nanoTime());

        List<String> lines = read();

        assertEquals(1, count(lines, "the cause"));
        assertEquals(0, count(lines, "line 500"));
        assertEquals(1, count(lines, " lines=" + queue.health().droppedLines() + " "));
        assertTrue(lines.getLast().contains("line 999"));
    }
}
