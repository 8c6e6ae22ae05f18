package org.pdtoolkit.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Fuse;

/**
 * The consecutively numbered segment files of a log. The last one is active and the others are
 * read-only.
 *
 * <p>Not thread-safe; used only by the thread that writes the log.
 */
final class LogSegments {
    static final String SUFFIX = ".log";
    private static final int NAME_DIGITS = 16;
    private static final int READ_CHUNK = 64 << 10;

    private final FileSystemOps fs;
    private final Path directory;
    private final FileOptions options;
    private final SecureRandom random = new SecureRandom();

    /** The random checksum salt of each existing segment, by segment number. */
    private final TreeMap<Integer, Long> salts = new TreeMap<>();

    /** The segments before the last gap in the numbering. */
    private final List<Integer> beforeGap = new ArrayList<>();

    private FrameFile active;

    LogSegments(FileSystemOps fs, Path directory, FileOptions options) {
        this.fs = fs;
        this.directory = directory;
        this.options = options;
    }

    /** Replays the segments, and changes no file. */
    static LogSegments open(FileSystemOps fs, Path directory, FileOptions options, LogReplay replay)
            throws IOException {
        LogSegments segments = new LogSegments(fs, directory, options);
        List<Integer> run = segments.lastRun();
        int chain = 0;
        long sequence = 0;
        for (int i = 0; i < run.size(); i++) {
            int number = run.get(i);
            Path path = segments.path(number);
            FileSystemOps.Handle handle = fs.open(path);
            FrameScanner.Tail tail = null;
            boolean last = i == run.size() - 1;
            try {
                FileHeader header = FileHeader.read(handle, path, FileHeader.Kind.LOG, number);
                if (i > 0 && (header.chain() != chain || header.firstSequence() != sequence)) {
                    throw Fuse.corrupt(
                            path,
                            32,
                            "a segment that starts at frame " + header.firstSequence(),
                            "frame " + sequence + ", where " + segments.path(number - 1) + " ends");
                }
                replay.segment(path, header);
                tail = new FrameScanner(handle, path, header).scan(replay::frame);
                if (tail.torn() && !last || tail.offset() == FileHeader.BYTES) {
                    throw Fuse.corrupt(
                            path,
                            tail.offset(),
                            "an unreadable frame",
                            "a valid frame, because this segment was complete and synced to disk");
                }
                chain = tail.chain();
                sequence = tail.sequence();
                segments.salts.put(number, header.salt());
                if (last) {
                    segments.active =
                            FrameFile.resume(handle, path, header, tail, options.allocationUnit());
                }
            } finally {
                if (segments.active == null) {
                    handle.close();
                }
            }
        }
        if (!run.isEmpty()) {
            try {
                replay.finish(segments.path(run.get(0) - 1));
            } catch (RuntimeException e) {
                segments.close();
                throw e;
            }
        }
        return segments;
    }

    /**
     * Replays a corrupt log up to its first damage after {@code applied}, and changes no file.
     * Earlier damage only skips the rest of its segment. No segment becomes active.
     */
    LogReplay replayUntilDamage(long applied) throws IOException {
        LogReplay replay = new LogReplay(0);
        long previous = 0;
        boolean damaged = false;
        for (long number : FileNames.numbers(fs, directory, SUFFIX, NAME_DIGITS)) {
            if (number < 1 || number > Integer.MAX_VALUE) {
                continue;
            }
            if (damaged || number != previous + 1) {
                if (replay.index().last() > applied) {
                    break;
                }
                replay = new LogReplay(0);
            }
            damaged = !replaysWhole((int) number, replay);
            previous = number;
        }
        replay.finishEarly();
        return replay;
    }

    private boolean replaysWhole(int number, LogReplay replay) throws IOException {
        Path path = path(number);
        try (FileSystemOps.Handle handle = fs.openForRead(path)) {
            FileHeader header = FileHeader.read(handle, path, FileHeader.Kind.LOG, number);
            salts.put(number, header.salt());
            replay.segment(path, header);
            return !new FrameScanner(handle, path, header).scan(replay::frame).torn();
        } catch (StorageException.Corrupt e) {
            return false;
        }
    }

    /** Removes the leftovers of a crash, and makes the replayed frames durable. */
    void recover() throws IOException {
        FileNames.prepareDirectory(fs, directory);
        if (active != null) {
            active.recover();
            fs.syncDirectory(directory);
        }
        for (int number : beforeGap) {
            fs.delete(path(number));
        }
    }

    /**
     * Returns the segment numbers after the last gap in the numbering. A gap is normal after a
     * crash, which can bring back deleted segments because deletions are not synced. If a needed
     * segment is missing instead, {@link LogReplay#finish} reports it.
     */
    private List<Integer> lastRun() throws IOException {
        List<Integer> run = new ArrayList<>();
        for (long number : FileNames.numbers(fs, directory, SUFFIX, NAME_DIGITS)) {
            if (number < 1 || number > Integer.MAX_VALUE) {
                throw Fuse.corrupt(
                        directory.resolve(FileNames.name(number, NAME_DIGITS) + SUFFIX),
                        0,
                        "a segment number that is out of range",
                        "1 to " + Integer.MAX_VALUE);
            }
            if (!run.isEmpty() && run.getLast() + 1 != number) {
                beforeGap.addAll(run);
                run.clear();
            }
            run.add(Math.toIntExact(number));
        }
        return run;
    }

    Path directory() {
        return directory;
    }

    FrameFile active() {
        return active;
    }

    private Path path(int number) {
        return directory.resolve(FileNames.name(number, NAME_DIGITS) + SUFFIX);
    }

    /** Returns whether a new segment should be started before appending a body of {@code bytes}. */
    boolean shouldRoll(long bytes) {
        return active.tail() + bytes + Frame.OVERHEAD > options.segmentBytes()
                && active.sequence() > active.header().firstSequence() + 1;
    }

    /**
     * Creates a new active segment that starts with {@code state}.
     *
     * @throws FileSystemOps.NoSpaceException if the disk is full; the log is unchanged
     */
    void roll(LogBody.State state) throws IOException {
        int number = active == null ? 1 : Math.toIntExact(active.header().number() + 1);
        long sequence = active == null ? 1 : active.sequence();
        int chain = active == null ? 0 : active.chain();
        FileHeader header =
                new FileHeader(FileHeader.Kind.LOG, number, random.nextLong(), sequence, chain);
        Path path = path(number);
        Path temporary = FileNames.temporary(path);
        FrameFile next;
        try {
            next = FrameFile.create(fs, temporary, path, header, options.allocationUnit());
            try {
                LogBody.putState(next.body(LogBody.STATE_BYTES + state.metadata().size()), state);
                next.append();
                next.force();
            } catch (IOException e) {
                next.closeAfter(e);
                throw e;
            }
        } catch (FileSystemOps.NoSpaceException e) {
            fs.delete(temporary);
            throw e;
        }
        fs.rename(temporary, path);
        fs.syncDirectory(directory);
        if (active != null) {
            active.close();
        }
        active = next;
        salts.put(number, header.salt());
    }

    /** Deletes the segments numbered below {@code number}, except the active segment. */
    void dropBefore(int number) throws IOException {
        while (salts.size() > 1 && salts.firstKey() < number) {
            fs.delete(path(salts.firstKey()));
            salts.pollFirstEntry();
        }
    }

    Reader reader() {
        return new Reader();
    }

    void close() throws IOException {
        if (active != null) {
            active.close();
        }
    }

    /** Reads entries by file position, keeping the current segment open between reads. */
    final class Reader implements AutoCloseable {
        private int segment;
        private FileSystemOps.Handle handle;
        private FileWindow window;

        LogRecord read(long index, int number, long offset, int length) throws IOException {
            if (window == null || segment != number) {
                close();
                boolean isActive = active != null && number == active.header().number();
                handle = isActive ? null : fs.openForRead(path(number));
                FileSystemOps.Handle file = handle == null ? active.handle() : handle;
                window = new FileWindow(file, (int) Math.min(READ_CHUNK, file.size()));
                segment = number;
            }
            int bytes = LogBody.RECORD_BYTES + length;
            ByteBuffer in = window.at(offset, bytes);
            LogRecord entry =
                    in.remaining() < bytes ? null : LogBody.getRecord(in, index, salts.get(number));
            if (entry == null) {
                throw Fuse.corrupt(
                        path(number), offset, "a record with a wrong checksum", "entry " + index);
            }
            return entry;
        }

        @Override
        public void close() throws IOException {
            if (handle != null) {
                handle.close();
                handle = null;
            }
        }
    }
}
