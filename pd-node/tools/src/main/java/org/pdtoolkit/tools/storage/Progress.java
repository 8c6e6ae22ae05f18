package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.units.ByteSize;

/**
 * A {@link ContentSink} that counts the data streamed to it and prints progress once per second.
 * Not thread-safe.
 */
public final class Progress implements ContentSink {
    private static final Path STANDARD_ERROR = Path.of("/proc/self/fd/2");
    private static final long INTERVAL_NANOS = 1_000_000_000;

    private final PrintStream err;
    private final String verb;
    private final boolean shown;
    private final long started = System.nanoTime();
    private long nextNanos = started + INTERVAL_NANOS;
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
        this.err = err;
        this.verb = verb;
        this.shown = wanted || isTerminal();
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
    public String counts() {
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

    private void advance(long size) {
        bytes += size;
        show(null);
    }

    /** Reports a step that follows the stream, at most once per second. */
    void step(String name) {
        show(name);
    }

    private void show(String step) {
        if (!shown) {
            return;
        }
        long now = System.nanoTime();
        if (now - nextNanos >= 0) {
            nextNanos = now + INTERVAL_NANOS;
            String state = step == null ? counts() : step;
            err.println(verb + ": " + state + ", " + (now - started) / INTERVAL_NANOS + " s");
        }
    }

    @Override
    public void log(LogHead head) {
        // Nothing to count here: log entries are counted in entry().
    }

    @Override
    public void entry(LogRecord entry) {
        entries++;
        advance(entry.data().size());
    }

    @Override
    public void state(AppliedState applied) {
        // Nothing to count here: key-value pairs are counted in pair().
    }

    @Override
    public void pair(Space space, Pair pair) {
        pairs++;
        advance((long) pair.key().size() + pair.value().size());
    }

    @Override
    public void snapshot(long index, long term) {
        snapshots++;
    }

    @Override
    public void snapshotBytes(byte[] piece, int length) {
        advance(length);
    }

    @Override
    public void region(long id, Bytes value) {
        regions++;
        advance(value.size());
    }

    @Override
    public void end() {
        // Nothing to do: the command prints the final result.
    }
}
