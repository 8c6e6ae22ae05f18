package org.pdtoolkit.cluster.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.history.AppendQueue.Entry;
import org.pdtoolkit.cluster.history.Coverage.Cause;
import org.pdtoolkit.cluster.history.Coverage.Gap;
import org.pdtoolkit.storage.encryption.RecordCipher;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.FileAccess;

/**
 * The history files of one cluster. Appends to segments, enforces the limits, and turns every
 * failure into a gap.
 *
 * <p>No file is synced, so that the history does not delay Raft's fsyncs. The index is written
 * after the segments. If a power loss keeps the index but not the records, they are found missing;
 * if it keeps only the records, their period ends early.
 *
 * <p>Not thread-safe, except for {@link #read}. All methods may block.
 */
final class SegmentDirectory {
    /** Records are dropped while the file system has less free space than this. */
    static final long FREE_BYTES_TO_WRITE = 512L << 20;

    /** Segments are deleted while the file system has less free space than this. */
    static final long FREE_BYTES_TO_KEEP = 256L << 20;

    private static final Logger LOG = LogManager.getLogger(SegmentDirectory.class);
    private static final int SEGMENT_BYTES_MAX = 4 << 20;
    private static final int FRAME_BYTES_MAX =
            SegmentFormat.OVERHEAD_BYTES_MAX + History.RECORD_BYTES_MAX;

    /** Segments are deleted whole, so each holds at most this fraction of a limit. */
    private static final int SEGMENTS_PER_LIMIT = 16;

    /** The longest time between the records of a segment, which only a clock jump can exceed. */
    private static final long SEGMENT_SPAN_MILLIS = 86_400_000;

    private static final long DROP_DISTANCE_MILLIS = 5_000;
    private static final long SAVE_MILLIS = 1_000;
    private static final long IDLE_SAVE_MILLIS = 60_000;
    private static final long WARN_MILLIS = 60_000;

    private final Path path;
    private final long clusterId;
    private final RecordCipher cipher;
    private final long sizeBytes;
    private final ToLongFunction<HistoryStream> retentionMillis;
    private final LongSupplier freeBytes;
    private final HistoryStats stats;
    private final IndexFiles indexFiles;
    private final HistoryIndex index;
    private final Map<Cause, Long> warnedAt = new EnumMap<>(Cause.class);
    private long lastNumber;
    private long savedAt;
    private boolean unsaved;

    SegmentDirectory(
            Path path,
            long clusterId,
            RecordCipher cipher,
            long sizeBytes,
            ToLongFunction<HistoryStream> retentionMillis,
            LongSupplier freeBytes,
            HistoryStats stats) {
        this.path = path;
        this.clusterId = clusterId;
        this.cipher = cipher;
        this.sizeBytes = sizeBytes;
        this.retentionMillis = retentionMillis;
        this.freeBytes = freeBytes;
        this.stats = stats;
        indexFiles = new IndexFiles(path, clusterId);
        index = indexFiles.load();
        savedAt = index.runningMillis();
        lastNumber = index.lastNumber();
        reconcile();
    }

    /** Describes a wrong owner or mode of the directory or its files, if there is one. */
    static Optional<String> deniedAccess(Path path) {
        try (Stream<Path> files = Files.list(path)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.startsWith(IndexFiles.PREFIX) || Segment.named(name, 0) != null) {
                    FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)
                            .close();
                }
            }
            return Optional.empty();
        } catch (AccessDeniedException e) {
            return Optional.of(FileAccess.explain(e).orElse(e.toString()));
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty(); // Other errors become gaps when the files are used.
        }
    }

    HistoryIndex index() {
        return index;
    }

    /** Updates the index for files that a crash, a failed write or a person has changed. */
    private void reconcile() {
        List<Path> files = List.of();
        if (Files.isDirectory(path)) {
            try (Stream<Path> listed = Files.list(path)) {
                files = listed.toList();
            } catch (IOException | UncheckedIOException e) {
                warn(Cause.DISK_ERROR, "cannot list the directory: " + e);
                return;
            }
        }
        Set<Long> present = new HashSet<>();
        for (Path file : files) {
            Segment named = Segment.named(file.getFileName().toString(), index.runningMillis());
            if (named == null) {
                continue;
            }
            Segment known = index.segment(named.number());
            if (known == null || known.stream() == named.stream()) {
                present.add(named.number());
                lastNumber = Math.max(lastNumber, named.number());
                adoptTail(known == null ? named : known);
            }
        }
        for (Segment segment : List.copyOf(index.segments())) {
            if (!present.contains(segment.number())) {
                reportDamage(segment, List.of(segment.asGap(Cause.DAMAGED)));
                index.remove(segment);
            }
        }
    }

    /** Indexes the records that were written after the index, and removes a torn one. */
    private void adoptTail(Segment known) {
        Path file = path.resolve(known.fileName());
        try {
            long length = Files.size(file);
            if (length > known.bytes()) {
                ByteBuffer content =
                        ByteBuffer.allocate((int) Math.min(length, SegmentFormat.FILE_BYTES_MAX));
                fill(file, content);
                Segment found = withRecordsOf(known, content.flip());
                if (found.bytes() > 0) {
                    index.put(found);
                }
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    channel.truncate(found.bytes());
                }
            }
            if (index.segment(known.number()) == null) {
                Files.delete(file);
            }
        } catch (IOException e) {
            warn(Cause.DISK_ERROR, "cannot recover " + known.fileName() + ": " + e);
        }
    }

    private Segment withRecordsOf(Segment known, ByteBuffer content) {
        Segment[] found = {known};
        new SegmentFormat(clusterId, cipher)
                .read(
                        known,
                        content,
                        (time, offset, end, payload) -> {
                            if (offset >= known.bytes()) {
                                found[0] = found[0].with(time, end, index.runningMillis());
                            }
                        });
        return found[0];
    }

    private static void fill(Path file, ByteBuffer content) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            int read = 0;
            while (read >= 0 && content.hasRemaining()) {
                read = channel.read(content);
            }
        }
    }

    /**
     * Reads a segment, as far as the disk allows. Thread-safe.
     *
     * @param buffer a heap buffer of at least the segment's size
     * @return the gaps, for {@link #reportDamage}
     */
    List<Gap> read(Segment segment, ByteBuffer buffer, SegmentFormat.Reader reader) {
        buffer.clear().limit((int) segment.bytes());
        try {
            fill(path.resolve(segment.fileName()), buffer);
        } catch (IOException e) {
            LOG.debug("cannot read the history file {}: {}", segment.fileName(), e.toString());
        }
        return new SegmentFormat(clusterId, cipher).read(segment, buffer.flip(), reader);
    }

    /**
     * Logs and counts the damage of a segment, and remembers it for scans that skip the segment.
     * Ignores a segment that was deleted during the scan, which already has a gap.
     */
    void reportDamage(Segment segment, List<Gap> gaps) {
        for (Gap gap : gaps) {
            if (index.segment(segment.number()) != null && index.add(gap, 0)) {
                unsaved = true;
                stats.addDamaged();
                warn(
                        Cause.DAMAGED,
                        segment.fileName() + " is missing, unreadable or damaged; check the disk");
            }
        }
    }

    /** Stores a batch, and then applies the limits. */
    void write(AppendQueue.Batch batch, long elapsedMillis) {
        index.advance(elapsedMillis);
        if (index.segments().isEmpty() && batch.entries().isEmpty() && batch.periods().isEmpty()) {
            return;
        }
        long free = freeBytes.getAsLong();
        for (Gap gap : batch.gaps()) {
            index.add(gap, DROP_DISTANCE_MILLIS);
            warn(
                    gap.cause(),
                    gap.cause() == Cause.QUEUE_FULL
                            ? "records arrive faster than the disk accepts them"
                            : "a record exceeds " + History.RECORD_BYTES_MAX + " bytes");
        }
        batch.entries().forEach((stream, entries) -> append(stream, entries, free));
        batch.periods().forEach(index::add);
        unsaved |= !batch.entries().isEmpty() || !batch.periods().isEmpty();
        for (HistoryStream stream : HistoryStream.values()) {
            expire(stream);
            evict(stream, 0);
        }
        releaseSpace(free);
        for (HistoryStream stream : HistoryStream.values()) {
            stats.setBytes(stream, index.bytes(stream));
        }
        if (index.runningMillis() - savedAt >= (unsaved ? SAVE_MILLIS : IDLE_SAVE_MILLIS)) {
            saveIndex();
        }
    }

    private void append(HistoryStream stream, List<Entry> entries, long free) {
        int written = 0;
        if (free < FREE_BYTES_TO_WRITE) {
            warn(Cause.DISK_FULL, "less than 512 MiB are free on the disk; free some space");
            drop(stream, entries, Cause.DISK_FULL);
            return;
        }
        try {
            while (written < entries.size()) {
                written += appendToOneSegment(stream, entries.subList(written, entries.size()));
            }
        } catch (IOException e) {
            warn(Cause.DISK_ERROR, "cannot write: " + e + "; check the disk");
            drop(stream, entries.subList(written, entries.size()), Cause.DISK_ERROR);
            reconcile();
        }
    }

    private void drop(HistoryStream stream, List<Entry> entries, Cause cause) {
        entries.stream()
                .map(entry -> new Gap(stream, entry.timeMillis(), entry.timeMillis(), cause, 1))
                .reduce(Gap::union)
                .ifPresent(gap -> index.add(gap, DROP_DISTANCE_MILLIS));
        stats.addDropped(stream, cause, entries.size());
    }

    /** Writes as many entries as fit into one segment, at least one, and returns their number. */
    private int appendToOneSegment(HistoryStream stream, List<Entry> entries) throws IOException {
        Segment before = appendTarget(stream, entries.get(0));
        long wanted = 0;
        for (Entry entry : entries) {
            wanted += SegmentFormat.OVERHEAD_BYTES_MAX + entry.payload().size();
        }
        ByteBuffer out =
                ByteBuffer.allocate((int) Math.min(wanted, segmentBytes(stream) + FRAME_BYTES_MAX));
        SegmentFormat format = new SegmentFormat(clusterId, cipher);
        Segment after = before;
        int count = 0;
        while (count < entries.size() && accepts(after, entries.get(count))) {
            Entry entry = entries.get(count++);
            format.write(out, after, entry.timeMillis(), entry.payload());
            after =
                    after.with(
                            entry.timeMillis(),
                            before.bytes() + out.position(),
                            index.runningMillis());
        }
        if (!evict(stream, out.position())) {
            throw new IOException("the size limit is reached and old files cannot be deleted");
        }
        createDirectory();
        try (FileChannel channel =
                DurableFiles.open(
                        path.resolve(after.fileName()),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            out.flip();
            while (out.hasRemaining()) {
                channel.write(out, before.bytes() + out.position());
            }
        }
        index.put(after);
        return count;
    }

    /** Returns the stream's newest segment if it is intact and has room, or else a new one. */
    private Segment appendTarget(HistoryStream stream, Entry entry) {
        List<Segment> segments = index.segments(stream);
        if (!segments.isEmpty()) {
            Segment newest = segments.getLast();
            if (path.resolve(newest.fileName()).toFile().length() != newest.bytes()) {
                reconcile();
            } else if (accepts(newest, entry)) {
                return newest;
            }
        }
        return Segment.empty(stream, ++lastNumber, index.runningMillis());
    }

    private long segmentBytes(HistoryStream stream) {
        return Math.min(SEGMENT_BYTES_MAX, stream.share(sizeBytes) / SEGMENTS_PER_LIMIT);
    }

    private boolean accepts(Segment segment, Entry entry) {
        long age = index.runningMillis() - segment.createdAt();
        long time = entry.timeMillis();
        return segment.bytes() == 0
                || (segment.bytes() < segmentBytes(segment.stream())
                        && age <= retentionMillis.applyAsLong(segment.stream()) / SEGMENTS_PER_LIMIT
                        && Math.max(time, segment.until()) - Math.min(time, segment.since())
                                <= SEGMENT_SPAN_MILLIS);
    }

    private void createDirectory() throws IOException {
        if (!Files.isDirectory(path)) {
            Path dataDir = path.toAbsolutePath().getParent().getParent();
            if (!Files.isDirectory(dataDir)) {
                // A new one would be in the way when the real one is moved back.
                throw new NoSuchFileException(dataDir.toString());
            }
            DurableFiles.createDirectories(path);
        }
    }

    private void expire(HistoryStream stream) {
        for (Segment segment : index.segments(stream)) {
            if (index.runningMillis() - segment.writtenAt() > retentionMillis.applyAsLong(stream)) {
                delete(segment, Cause.EXPIRED);
            }
        }
    }

    /** Deletes a stream's oldest segments until more bytes fit. Returns false if they do not. */
    private boolean evict(HistoryStream stream, long moreBytes) {
        long excess = index.bytes(stream) + moreBytes - stream.share(sizeBytes);
        for (Segment segment : index.segments(stream)) {
            if (excess > 0 && delete(segment, Cause.SIZE_LIMIT)) {
                excess -= segment.bytes();
            }
        }
        return excess <= 0;
    }

    /** Gives space back to Raft, oldest first. The rare events are small and stay. */
    private void releaseSpace(long free) {
        long needed = FREE_BYTES_TO_KEEP - free;
        if (needed <= 0) {
            return;
        }
        for (Segment segment :
                index.segments().stream()
                        .filter(segment -> segment.stream() != HistoryStream.EVENTS)
                        .sorted(Comparator.comparingLong(Segment::writtenAt))
                        .toList()) {
            if (needed > 0 && delete(segment, Cause.DISK_FULL)) {
                needed -= segment.bytes();
                warn(Cause.DISK_FULL, "less than 256 MiB are free on the disk; deleting history");
            }
        }
    }

    private boolean delete(Segment segment, Cause cause) {
        try {
            Files.deleteIfExists(path.resolve(segment.fileName()));
        } catch (IOException e) {
            warn(Cause.DISK_ERROR, "cannot delete " + segment.fileName() + ": " + e);
            return false;
        }
        index.remove(segment);
        // The oldest segments go first, so no record remains between two such gaps.
        index.add(segment.asGap(cause), SEGMENT_SPAN_MILLIS);
        unsaved = true;
        return true;
    }

    /** Saves the index, unless this member has never recorded anything. */
    void saveIndex() {
        if (index.segments().isEmpty() && index.periods().isEmpty()) {
            return;
        }
        savedAt = index.runningMillis();
        try {
            createDirectory();
            indexFiles.save(index);
            unsaved = false;
        } catch (IOException e) {
            warn(Cause.DISK_ERROR, "cannot write the index: " + e + "; check the disk");
        }
    }

    private void warn(Cause cause, String problem) {
        Long last = warnedAt.get(cause);
        if (last == null || index.runningMillis() - last >= WARN_MILLIS) {
            warnedAt.put(cause, index.runningMillis());
            LOG.warn("the history in {} is incomplete: {}", path, problem);
        }
    }
}
