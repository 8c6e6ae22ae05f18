package org.pdtoolkit.storage.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * A channel that knows what its file must look like: the inode, the minimum size, and the checksums
 * of its start and of two recent writes. The checksums reveal an older copy that was written over
 * the file, which keeps the inode and may keep the size. Thread-safe.
 */
final class WatchedChannel extends FileChannel {
    private static final int SAMPLE_BYTES = 512;
    private static final int SCAN_BYTES = 64 << 10;
    private static final String TRUNCATED = "truncated";
    private static final String OVERWRITTEN = "overwritten or truncated";

    /** The checksum of the start of one write. */
    private record Sample(long position, int bytes, int crc) {
        static final Sample NONE = new Sample(0, 0, 0);

        static Sample of(long position, ByteBuffer content) {
            int bytes = content.remaining();
            CRC32C crc = new CRC32C();
            crc.update(content);
            return new Sample(position, bytes, (int) crc.getValue());
        }

        static Sample read(FileChannel channel, long position, int bytes) throws IOException {
            return of(position, readAt(channel, position, bytes));
        }

        boolean isIn(FileChannel channel) throws IOException {
            return bytes == 0 || equals(read(channel, position, bytes));
        }

        Sample unlessIn(long from, long until) {
            return from < position + bytes && position < until ? NONE : this;
        }
    }

    private final FileChannel channel;
    private final Object fileKey;

    // Written under this object's lock.
    private volatile long sizeMin;
    private volatile Sample head;
    private volatile Sample latest;

    /** The latest write at the last check. The next write would hide the loss of a later one. */
    private volatile Sample checked = Sample.NONE;

    /** A confirmed change of the content. It is final: samples cannot show that it was undone. */
    private volatile String spoiled;

    WatchedChannel(Path file, FileChannel channel) throws IOException {
        this.channel = channel;
        fileKey = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        sizeMin = channel.size();
        head = Sample.read(channel, 0, (int) Math.min(sizeMin, SAMPLE_BYTES));
        latest = lastContent();
    }

    /** Returns the last bytes before any preallocated zeros, which stand for the latest write. */
    private Sample lastContent() throws IOException {
        for (long until = sizeMin; until > 0; until -= SCAN_BYTES) {
            long from = Math.max(0, until - SCAN_BYTES);
            ByteBuffer content = readAt(channel, from, (int) (until - from));
            for (int end = content.limit(); end > 0; end--) {
                if (content.get(end - 1) != 0) {
                    int start = Math.max(0, end - SAMPLE_BYTES);
                    return Sample.of(from + start, content.slice(start, end - start));
                }
            }
        }
        return Sample.NONE;
    }

    private static ByteBuffer readAt(FileChannel channel, long position, int bytes)
            throws IOException {
        ByteBuffer content = ByteBuffer.allocate(bytes);
        int read = 0;
        while (content.hasRemaining() && read >= 0) {
            read = channel.read(content, position + content.position());
        }
        return content.flip();
    }

    /**
     * Returns what has happened to the file, if anything. Does not block the writer, so a
     * concurrent write may cause a wrong finding.
     *
     * @param strict whether a file that cannot be checked counts as lost
     */
    Optional<String> fate(Path file, boolean strict) {
        if (spoiled != null) {
            return Optional.of(spoiled);
        }
        Sample newest = latest;
        try {
            Optional<BasicFileAttributes> found = WatchedFiles.attributes(file);
            if (found.isEmpty()) {
                return Optional.of("deleted or moved");
            }
            // A closed file may be replaced by an equal copy, because no write can miss it.
            if (isOpen() && !Objects.equals(fileKey, found.get().fileKey())) {
                return Optional.of("replaced");
            }
            if (found.get().size() < sizeMin) {
                return Optional.of(TRUNCATED);
            }
            try (FileChannel reader = FileChannel.open(file, StandardOpenOption.READ)) {
                if (!head.isIn(reader) || !checked.isIn(reader) || !newest.isIn(reader)) {
                    return Optional.of(OVERWRITTEN);
                }
            }
        } catch (IOException e) {
            // No evidence of a loss: the process may lack descriptors.
            return strict ? Optional.of("made unreadable") : Optional.empty();
        }
        advance();
        return Optional.empty();
    }

    private synchronized void advance() {
        checked = latest;
    }

    /** Like {@link #fate}, but exact. */
    synchronized Optional<String> fateWithoutWrites(Path file, boolean strict) {
        Optional<String> fate = fate(file, strict);
        spoiled = fate.filter(Set.of(TRUNCATED, OVERWRITTEN)::contains).orElse(null);
        return fate;
    }

    @Override
    public synchronized int write(ByteBuffer source, long position) throws IOException {
        forget(position, position + source.remaining());
        int start = source.position();
        int written = channel.write(source, position);
        if (written > 0) {
            latest = Sample.of(position, source.slice(start, Math.min(written, SAMPLE_BYTES)));
            sizeMin = Math.max(sizeMin, position + written);
        }
        return written;
    }

    @Override
    public synchronized FileChannel truncate(long size) throws IOException {
        forget(size, Long.MAX_VALUE);
        sizeMin = Math.min(sizeMin, size);
        channel.truncate(size);
        return this;
    }

    private void forget(long from, long until) {
        head = head.unlessIn(from, until);
        latest = latest.unlessIn(from, until);
        checked = checked.unlessIn(from, until);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return channel.read(target, position);
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public void force(boolean metadata) throws IOException {
        channel.force(metadata);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        channel.close();
    }

    @Override
    public int read(ByteBuffer target) {
        throw unsupported();
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        throw unsupported();
    }

    @Override
    public int write(ByteBuffer source) {
        throw unsupported();
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        throw unsupported();
    }

    @Override
    public long position() {
        throw unsupported();
    }

    @Override
    public FileChannel position(long position) {
        throw unsupported();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
        throw unsupported();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
        throw unsupported();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw unsupported();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) {
        throw unsupported();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("a watched file supports only positional I/O");
    }
}
