package org.pdtoolkit.storage.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.RegionStore;

/**
 * Manages the region metadata files and the index of each region's live record.
 *
 * <p>A file is synced before the next one is created, so a crash can tear only the newest file.
 * Writes take effect when {@link #flush} returns.
 *
 * <p>Not thread-safe. After an {@link IOException} other than {@link NoSpaceException}, the state
 * of the files is unknown.
 */
final class RegionLog implements AutoCloseable {
    /** The disk is full. All writes since the last {@link #flush} were discarded. */
    static final class NoSpaceException extends IOException {
        private static final long serialVersionUID = 1L;

        NoSpaceException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    private static final Pattern NAME = Pattern.compile("[0-9a-f]{7}\\.regions");
    private static final int NUMBER_MAX = 0xfff_ffff;
    private static final int BUFFER_BYTES = 256 << 10;

    // A record's location packs the file number (28 bits), offset (21) and size (15). Offset and
    // size are in multiples of {@link RegionRecord#UNIT}.
    private static final int OFFSET_BITS = 21;
    private static final int SIZE_BITS = 15;
    private static final int SIZE_MAX = (1 << SIZE_BITS) - 1;

    /** The total size of one region file and the size of its obsolete records, in bytes. */
    private static final class Part {
        private long bytes;
        private long garbage;
    }

    private final Path directory;
    private final int partBytes;
    private final TreeMap<Integer, Part> parts = new TreeMap<>();
    private final RegionIndex index = new RegionIndex();
    private long totalBytes;
    private long garbage;
    private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private FileChannel channel;
    private int tail;
    private boolean dirty;
    private int badPlaces;
    private String firstBad;

    /**
     * @param partBytes file size at which a new file is started
     */
    private RegionLog(Path directory, int partBytes) {
        this.directory = directory;
        this.partBytes = partBytes;
    }

    /** Reads all files, newest first, and passes the latest value of each region to the visitor. */
    static RegionLog open(
            Path directory, int partBytes, boolean repairs, RegionStore.Visitor visitor)
            throws IOException {
        RegionLog log = new RegionLog(directory, partBytes);
        List<Integer> numbers = numbers(directory);
        RegionIndex deleted = new RegionIndex();
        RegionScan scan = new RegionScan();
        TreeSet<Integer> damaged = new TreeSet<>();
        int end = 0;
        boolean torn = false;
        for (int number : numbers) {
            boolean newest = log.parts.isEmpty();
            scan.read(log.path(number), number, newest);
            log.indexFile(number, scan, deleted, visitor);
            if (newest) {
                end = scan.end();
                torn = scan.torn();
            }
            if (scan.corruptRanges() > 0) {
                damaged.add(number);
            }
        }
        if (!repairs) {
            return log;
        }
        boolean ready = false;
        try {
            if (!numbers.isEmpty() && !damaged.contains(numbers.get(0))) {
                log.resume(numbers.get(0), end, torn);
            }
            log.replaceDamaged(damaged, scan);
            ready = true;
            return log;
        } finally {
            if (!ready) {
                log.close();
            }
        }
    }

    /** Returns the file numbers, newest first. */
    private static List<Integer> numbers(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> NAME.matcher(name).matches())
                    .map(name -> Integer.valueOf(name.substring(0, 7), 16))
                    .sorted(Collections.reverseOrder())
                    .toList();
        }
    }

    private Path path(int number) {
        return directory.resolve(String.format("%07x.regions", number));
    }

    private void indexFile(
            int number, RegionScan scan, RegionIndex deleted, RegionStore.Visitor visitor) {
        Part part = new Part();
        part.bytes = scan.end();
        long live = 0;
        for (int i = scan.count() - 1; i >= 0; i--) {
            long id = scan.id(i);
            if (index.get(id) != RegionIndex.NONE || deleted.get(id) != RegionIndex.NONE) {
                continue;
            }
            long place = place(number, scan.start(i), scan.size(i));
            if (scan.isTombstone(i)) {
                deleted.put(id, place);
            } else {
                index.put(id, place);
                live += scan.size(i);
                visitor.region(id, scan.value(i));
            }
        }
        part.garbage = part.bytes - live;
        parts.put(number, part);
        totalBytes += part.bytes;
        garbage += part.garbage;
        if (scan.corruptRanges() > 0) {
            badPlaces += scan.corruptRanges();
            firstBad = path(number) + " at offset " + scan.firstBad();
        }
    }

    private static long place(int number, int offset, int size) {
        long units = (long) number << OFFSET_BITS | offset / RegionRecord.UNIT;
        return units << SIZE_BITS | Math.min(size / RegionRecord.UNIT, SIZE_MAX);
    }

    /** Reopens the newest file for appending and truncates a torn tail. */
    private void resume(int number, int end, boolean torn) throws IOException {
        // The previous process may have been killed before it synced the directory or the data.
        DurableFiles.createDirectories(directory);
        DurableFiles.syncDirectory(directory);
        channel = DurableFiles.open(path(number), StandardOpenOption.WRITE);
        if (torn) {
            channel.truncate(end);
            channel.force(true);
        }
        tail = end;
        dirty = end > 0;
    }

    /** Returns a log message that describes the corruption found, or empty if there was none. */
    Optional<String> damage() {
        return badPlaces == 0
                ? Optional.empty()
                : Optional.of(
                        "region metadata was damaged in "
                                + badPlaces
                                + (badPlaces == 1 ? " place, " : " places, the first in ")
                                + firstBad
                                + "; the affected records were dropped and will be restored by"
                                + " region heartbeats. Check the disk and the kernel log");
    }

    int regions() {
        return index.size();
    }

    long totalBytes() {
        return totalBytes;
    }

    /** Returns the bytes on disk that do not belong to a live record. */
    long garbage() {
        return garbage;
    }

    /** Writes a region, or deletes it if {@code value} is {@code null}. */
    void write(long id, Bytes value) throws IOException {
        if (value == null && index.get(id) == RegionIndex.NONE && buffer.position() == 0) {
            return;
        }
        append(id, value == null ? RegionRecord.DELETED : value.size(), value);
    }

    private void append(long id, int length, Bytes value) throws IOException {
        int size = RegionRecord.size(length);
        if (buffer.remaining() < size) {
            flush();
        }
        if (channel == null || tail + buffer.position() >= partBytes) {
            flush();
            startPart();
        }
        if (buffer.capacity() < size) {
            buffer = ByteBuffer.allocate(size);
        }
        RegionRecord.put(buffer, parts.lastKey(), tail, id, length, value);
    }

    private void startPart() throws IOException {
        int number = parts.isEmpty() ? 1 : parts.lastKey() + 1;
        if (number > NUMBER_MAX) {
            throw new IOException("cannot create another region file: file numbers are exhausted");
        }
        force();
        Path path = path(number);
        FileChannel made;
        try {
            // A data directory that was moved away must not be replaced by a new one.
            if (parts.isEmpty() || Files.isDirectory(directory.toAbsolutePath().getParent())) {
                DurableFiles.createDirectories(directory);
            }
            made =
                    DurableFiles.open(
                            path,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.TRUNCATE_EXISTING,
                            StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw classify(path, 0, e);
        }
        try {
            DurableFiles.syncDirectory(directory);
            if (channel != null) {
                channel.close();
            }
        } finally {
            channel = made;
        }
        tail = 0;
        parts.put(number, new Part());
    }

    private static IOException classify(Path path, int bytes, IOException e) {
        return DurableFiles.isOutOfSpace(path, bytes, e) ? new NoSpaceException(e) : e;
    }

    /** Writes the buffered records to the file, without fsync, and updates the index. */
    void flush() throws IOException {
        int bytes = buffer.flip().limit();
        try {
            for (int at = tail; buffer.hasRemaining(); ) {
                at += channel.write(buffer, at);
            }
            buffer.flip();
            indexBufferedRecords();
            dirty |= bytes > 0;
        } catch (IOException e) {
            IOException sorted = classify(path(parts.lastKey()), bytes, e);
            if (sorted instanceof NoSpaceException) {
                channel.truncate(tail);
                channel.force(true); // Sync, so that a crash cannot restore the partial write.
            }
            throw sorted;
        } finally {
            buffer.clear();
            if (buffer.capacity() > BUFFER_BYTES) {
                buffer = ByteBuffer.allocate(BUFFER_BYTES);
            }
        }
    }

    /** Updates the index and the byte counts for the buffered records just written at the tail. */
    private void indexBufferedRecords() {
        int number = parts.isEmpty() ? 0 : parts.lastKey();
        for (int at = 0; at < buffer.limit(); ) {
            int length = RegionRecord.length(buffer, at);
            int size = RegionRecord.size(length);
            Part part = parts.get(number);
            part.bytes += size;
            totalBytes += size;
            long id = RegionRecord.id(buffer, at);
            if (length >= 0) {
                discard(index.put(id, place(number, tail, size)));
            } else {
                part.garbage += size;
                garbage += size;
                if (length == RegionRecord.DELETED) {
                    discard(index.remove(id));
                }
            }
            at += size;
            tail += size;
        }
    }

    private void discard(long place) {
        if (place != RegionIndex.NONE) {
            long bytes = (place & SIZE_MAX) * RegionRecord.UNIT;
            parts.get((int) (place >>> OFFSET_BITS + SIZE_BITS)).garbage += bytes;
            garbage += bytes;
        }
    }

    /** Blocks until all flushed records are on stable storage. */
    void force() throws IOException {
        if (!dirty) {
            return;
        }
        channel.force(false);
        dirty = false;
        if (tail < partBytes) {
            try {
                append(0, RegionRecord.FORCED, null);
                flush();
            } catch (NoSpaceException full) {
                return; // Skip the sync marker; it is only a hint for crash recovery.
            } finally {
                dirty = false;
            }
        }
    }

    /** Returns the number of the oldest file, or -1 if there are fewer than two files. */
    int oldest() {
        return parts.size() < 2 ? -1 : parts.firstKey();
    }

    /** Reads a file that is no longer appended to. */
    void read(int number, RegionScan scan) throws IOException {
        scan.read(path(number), number, false);
    }

    /** Copies a record from an older file to the newest file if the record is still needed. */
    void copy(int number, RegionScan scan, int record) throws IOException {
        long id = scan.id(record);
        long place = index.get(id);
        if (scan.isTombstone(record)) {
            if (place == RegionIndex.NONE && number != parts.firstKey()) {
                append(id, RegionRecord.DELETED, null); // An older file may still hold the region.
            }
        } else if (place == place(number, scan.start(record), scan.size(record))) {
            Bytes value = scan.value(record);
            append(id, value.size(), value);
        }
    }

    /** Deletes a file whose live records have all been copied and flushed. */
    void delete(int number) throws IOException {
        force();
        Files.deleteIfExists(path(number));
        // Make this deletion durable before deleting another file. The next file may hold the
        // tombstone of a region in this file, and a crash must not bring that region back.
        DurableFiles.syncDirectory(directory);
        Part part = parts.remove(number);
        totalBytes -= part.bytes;
        garbage -= part.garbage;
    }

    /**
     * Copies the readable records out of corrupt files and deletes those files, so that the
     * corruption is reported only once.
     */
    private void replaceDamaged(TreeSet<Integer> damaged, RegionScan scan) throws IOException {
        try {
            for (int number : damaged) {
                if (channel == null) {
                    startPart();
                }
                read(number, scan);
                for (int i = 0; i < scan.count(); i++) {
                    copy(number, scan, i);
                }
                flush();
                delete(number);
            }
        } catch (NoSpaceException later) {
            return; // The next load finds the corrupt files again and retries.
        }
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }
}
