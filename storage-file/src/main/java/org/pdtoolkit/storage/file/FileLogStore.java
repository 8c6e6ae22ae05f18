package org.pdtoolkit.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.support.Contract;
import org.pdtoolkit.storage.support.Fuse;

/**
 * Stores the Raft log in segment files named {@code log/<number, 16 hex digits>.log}.
 *
 * <pre>
 * 000…001.log   | header 48 | state frame | append frame | append frame | … | zeros |
 * 000…002.log   | header 48 | state frame | append frame | compact frame | zeros …  |
 * </pre>
 *
 * <p>See {@link FileHeader}, {@link Frame} and {@link LogBody} for the format. Each append is one
 * write into preallocated, zero-filled space, followed by one fsync. A new segment is written under
 * a temporary name, synced and renamed, and then its directory is synced, so every segment except
 * the last is complete. Compaction appends a compact frame and deletes whole segments. A reset
 * creates a new segment whose state frame discards the earlier log.
 *
 * <p>Not thread-safe: all calls must come from the same thread.
 */
final class FileLogStore implements LogStore {
    /** A compaction ends a segment of this size, so that the next one can delete it. */
    private static final long EARLY_ROLL_BYTES = 4 << 20;

    private final LogSegments segments;
    private final Fuse fuse;
    private final EntryIndex index;

    private HardState hard;
    private Bytes metadata;
    private long baseIndex;
    private long baseTerm;
    private boolean rollDue;

    private FileLogStore(LogSegments segments, LogReplay replay, Fuse fuse) {
        this.segments = segments;
        this.fuse = fuse;
        this.index = replay.index();
        this.hard = replay.hardState();
        this.metadata = replay.metadata();
        this.baseIndex = replay.baseIndex();
        this.baseTerm = replay.baseTerm();
    }

    static FileLogStore open(FileSystemOps fs, Path directory, FileOptions options, Fuse fuse)
            throws IOException {
        LogReplay replay = new LogReplay(options.logCacheBytes());
        LogSegments segments = LogSegments.open(fs, directory, options, replay);
        return new FileLogStore(segments, replay, fuse);
    }

    /** Returns the read-only part of a corrupt log that follows the state. It needs no closing. */
    static FileLogStore openUntilDamage(LogSegments segments, long applied, Fuse fuse)
            throws IOException {
        return new FileLogStore(segments, segments.replayUntilDamage(applied), fuse);
    }

    /** Removes the leftovers of a crash. Call before the first write. */
    void recover() throws IOException {
        segments.recover();
        segments.dropBefore(firstNeededSegment());
    }

    @Override
    public Optional<Bytes> metadata() {
        fuse.check();
        return Optional.ofNullable(metadata);
    }

    @Override
    public void initialize(Bytes newMetadata) {
        fuse.check();
        if (metadata != null) {
            throw new IllegalStateException("log is already initialized");
        }
        if (newMetadata == null) {
            throw new IllegalArgumentException("log metadata must not be null");
        }
        rollSegment(new LogBody.State(true, HardState.EMPTY, 0, 0, 0, newMetadata));
        metadata = newMetadata;
    }

    @Override
    public HardState hardState() {
        fuse.check();
        return hard;
    }

    @Override
    public long firstIndex() {
        fuse.check();
        return baseIndex + 1;
    }

    @Override
    public long lastIndex() {
        fuse.check();
        return index.last();
    }

    @Override
    public long term(long at) {
        fuse.check();
        return at == baseIndex ? baseTerm : index.term(at);
    }

    @Override
    public List<LogRecord> read(long from, long until, long bytesMax) {
        fuse.check();
        Contract.requireRange(from, until, firstIndex(), lastIndex());
        List<LogRecord> entries = new ArrayList<>();
        long bytes = 0;
        try (LogSegments.Reader reader = segments.reader()) {
            for (long i = from; i < until && bytes <= bytesMax; i++) {
                LogRecord entry = index.cached(i);
                if (entry == null) {
                    entry = reader.read(i, index.segment(i), index.offset(i), index.length(i));
                }
                entries.add(entry);
                bytes += entry.data().size();
            }
        } catch (IOException e) {
            throw fuse.fail("read", segments.directory(), e);
        }
        return entries;
    }

    @Override
    public void append(HardState state, List<LogRecord> entries) {
        requireInitialised();
        Contract.requireConsecutive(entries, firstIndex(), lastIndex());
        long bytes = LogBody.appendBytes(entries);
        if (rollDue || segments.shouldRoll(bytes)) {
            rollSegment(
                    new LogBody.State(false, hard, baseIndex, baseTerm, index.last(), metadata));
        }
        long first = entries.isEmpty() ? index.last() + 1 : entries.get(0).index();
        FrameFile active = segments.active();
        long[] offsets = new long[entries.size()];
        write(
                bytes,
                body -> {
                    body.putInt(LogBody.APPEND).putInt(entries.size());
                    LogBody.putHardState(body, state);
                    body.putLong(first);
                    for (int i = 0; i < offsets.length; i++) {
                        offsets[i] = active.tail() + body.position();
                        LogBody.putRecord(body, entries.get(i), active.header().salt());
                    }
                });
        hard = state;
        if (!entries.isEmpty()) {
            index.truncateFrom(first);
        }
        int segment = Math.toIntExact(active.header().number());
        for (int i = 0; i < offsets.length; i++) {
            index.add(entries.get(i), segment, offsets[i]);
        }
    }

    @Override
    public void compact(long until) {
        requireInitialised();
        Contract.requireIndex(until, baseIndex, index.last());
        if (until == baseIndex) {
            return;
        }
        long term = index.term(until);
        write(
                LogBody.COMPACT_BYTES,
                body -> body.putInt(LogBody.COMPACT).putInt(0).putLong(until).putLong(term));
        baseIndex = until;
        baseTerm = term;
        index.dropThrough(until);
        rollDue = segments.active().tail() >= EARLY_ROLL_BYTES;
        deleteUnusedSegments();
    }

    @Override
    public void reset(long newBase, long newBaseTerm, HardState state) {
        requireInitialised();
        if (newBase < 0) {
            throw new IllegalArgumentException(
                    "cannot reset the log to a negative index: " + newBase);
        }
        rollSegment(new LogBody.State(true, state, newBase, newBaseTerm, newBase, metadata));
        index.restart(newBase + 1);
        hard = state;
        baseIndex = newBase;
        baseTerm = newBaseTerm;
        deleteUnusedSegments();
    }

    private interface Filler {
        void fill(ByteBuffer body);
    }

    /** Appends one frame with one write and one fsync. */
    private void write(long bytes, Filler filler) {
        FrameFile active = segments.active();
        try {
            filler.fill(active.body(bytes));
            active.append();
            active.force();
        } catch (FileSystemOps.NoSpaceException e) {
            throw Fuse.full(active.path(), e);
        } catch (IOException e) {
            throw fuse.fail("append", active.path(), e);
        }
    }

    private void rollSegment(LogBody.State state) {
        try {
            segments.roll(state);
            rollDue = false;
        } catch (FileSystemOps.NoSpaceException e) {
            throw Fuse.full(segments.directory(), e);
        } catch (IOException e) {
            throw fuse.fail("starting a log segment", segments.directory(), e);
        }
    }

    private void deleteUnusedSegments() {
        try {
            segments.dropBefore(firstNeededSegment());
        } catch (IOException e) {
            throw fuse.fail("deleting a log segment", segments.directory(), e);
        }
    }

    /**
     * Returns the number of the first segment that holds an uncompacted entry. All later segments
     * must be kept too, because each stores a checksum of the previous one.
     */
    private int firstNeededSegment() {
        int needed = Integer.MAX_VALUE;
        if (index.last() > baseIndex) {
            needed = index.segment(baseIndex + 1);
        }
        return needed;
    }

    private void requireInitialised() {
        fuse.check();
        if (metadata == null) {
            throw new IllegalStateException("log is not initialized; call initialize first");
        }
    }

    /** Closes the files. No sync is needed, because every write has already been synced. */
    void close() throws IOException {
        segments.close();
    }
}
