package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.units.ByteSize;

/**
 * A {@link ContentSink} that counts the data streamed to it. Until it is closed, its own thread
 * prints the counts or the current step once per second, so that no phase of a command is silent.
 *
 * <p>Thread-safe.
 */
public final class Progress implements ContentSink, AutoCloseable {
    private static final Path STANDARD_ERROR = Path.of("/proc/self/fd/2");

    private final CountDownLatch closed = new CountDownLatch(1);

    /** The current step, or null while data is streamed. */
    private String step = "reading";

    private long entries;
    private long pairs;
    private long snapshots;
    private long regions;
    private long bytes;

    /**
     * Creates a progress reporter.
     *
     * @param wanted whether to print progress even if standard error is not a terminal
     */
    Progress(PrintStream err, String verb, boolean wanted) {
        if (wanted || isTerminal()) {
            Thread.ofPlatform().name("progress").daemon().start(() -> show(err, verb));
        }
    }

    private void show(PrintStream err, String verb) {
        try {
            for (long seconds = 1; !closed.await(1, TimeUnit.SECONDS); seconds++) {
                err.println(verb + ": " + state() + ", " + seconds + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized String state() {
        return step == null ? counts() : step;
    }

    /**
     * Returns whether standard error is a terminal. Java has no API for this, so the method reads
     * /proc and returns false if that fails.
     */
    private static boolean isTerminal() {
        try {
            String target = Files.readSymbolicLink(STANDARD_ERROR).toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Returns a summary of how much data has been processed so far. */
    public synchronized String counts() {
        return String.format(
                Locale.ROOT,
                "%,d log %s, %,d %s, %s, %s%s",
                entries,
                entries == 1 ? "entry" : "entries",
                pairs,
                pairs == 1 ? "pair" : "pairs",
                snapshots == 0 ? "no snapshot" : "a snapshot",
                regions == 0 ? "" : String.format(Locale.ROOT, "%,d regions, ", regions),
                ByteSize.formatRounded(bytes));
    }

    /** Names the step that follows the stream. */
    synchronized void step(String name) {
        step = name;
    }

    @Override
    public synchronized void log(LogHead head) {
        // A command may read its input more than once.
        step = null;
        entries = 0;
        pairs = 0;
        snapshots = 0;
        regions = 0;
        bytes = 0;
    }

    @Override
    public synchronized void entry(LogRecord entry) {
        entries++;
        bytes += entry.data().size();
    }

    @Override
    public void state(AppliedState applied) {
        // Nothing to count here: key-value pairs are counted in pair().
    }

    @Override
    public synchronized void pair(Space space, Pair pair) {
        pairs++;
        bytes += (long) pair.key().size() + pair.value().size();
    }

    @Override
    public synchronized void snapshot(long index, long term) {
        snapshots++;
    }

    @Override
    public synchronized void snapshotBytes(byte[] piece, int length) {
        bytes += length;
    }

    @Override
    public synchronized void region(long id, Bytes value) {
        regions++;
        bytes += value.size();
    }

    @Override
    public synchronized void end() {
        step = "finishing";
    }

    /** Stops the output. The counts remain available. */
    @Override
    public void close() {
        closed.countDown();
    }
}
