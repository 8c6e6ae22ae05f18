package org.pdtoolkit.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.pdtoolkit.storage.support.Fuse;

/**
 * Appends checksummed {@link Frame}s to a file, with one write per frame. The caller decides when
 * to sync.
 *
 * <p>Not thread-safe. After an {@link IOException} other than {@link
 * FileSystemOps.NoSpaceException}, the state of the file is unknown and the caller must record the
 * failure in its {@link Fuse}.
 */
final class FrameFile implements AutoCloseable {
    private static final int BUFFER_START = 16 << 10;
    private static final int BUFFER_KEPT = 4 << 20;

    private final FileSystemOps.Handle handle;
    private final Path path;
    private final FileHeader header;
    private final int allocationUnit;
    private ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_START);
    private ByteBuffer zeros;
    private long tail;
    private long allocated;
    private long durable;
    private long sequence;
    private int chain;
    private boolean torn;

    private FrameFile(
            FileSystemOps.Handle handle, Path path, FileHeader header, int allocationUnit) {
        this.handle = handle;
        this.path = path;
        this.header = header;
        this.allocationUnit = allocationUnit;
    }

    /**
     * Creates a file and writes its header, without syncing.
     *
     * @param madeAs the temporary name of the file, which the caller later renames to {@code path}
     * @param allocationUnit number of zero bytes to preallocate at a time, so that appends do not
     *     change the file size and an fsync costs one disk write; 0 disables preallocation
     */
    static FrameFile create(
            FileSystemOps fs, Path madeAs, Path path, FileHeader header, int allocationUnit)
            throws IOException {
        FileSystemOps.Handle handle = fs.create(madeAs);
        FrameFile file = new FrameFile(handle, path, header, allocationUnit);
        try {
            handle.write(header.encode(), 0);
        } catch (IOException e) {
            file.closeAfter(e);
            throw e;
        }
        file.tail = FileHeader.BYTES;
        file.allocated = FileHeader.BYTES;
        file.sequence = header.firstSequence();
        file.chain = header.chainStart();
        return file;
    }

    /**
     * Continues a scanned file after its last valid frame. Call {@link #recover} before appending.
     */
    static FrameFile resume(
            FileSystemOps.Handle handle,
            Path path,
            FileHeader header,
            FrameScanner.Tail at,
            int allocationUnit)
            throws IOException {
        FrameFile file = new FrameFile(handle, path, header, allocationUnit);
        file.torn = at.torn();
        file.tail = at.offset();
        file.allocated = at.torn() ? at.offset() : Math.max(at.offset(), handle.size());
        file.durable = at.offset();
        file.sequence = at.sequence();
        file.chain = at.chain();
        return file;
    }

    /** Truncates a torn tail, and syncs the file. */
    void recover() throws IOException {
        if (torn) {
            handle.truncate(tail);
            torn = false;
        }
        // If the previous process was killed, the data just read may be only in the page cache.
        handle.force();
    }

    Path path() {
        return path;
    }

    FileHeader header() {
        return header;
    }

    FileSystemOps.Handle handle() {
        return handle;
    }

    /** Returns the offset of the next frame. */
    long tail() {
        return tail;
    }

    /** Returns the file size, including preallocated space. */
    long size() {
        return Math.max(tail, allocated);
    }

    long sequence() {
        return sequence;
    }

    int chain() {
        return chain;
    }

    /**
     * Returns the buffer for a frame body of {@code length} bytes, positioned at the start of the
     * body.
     */
    ByteBuffer body(long length) throws IOException {
        if (length > Frame.BODY_MAX) {
            throw new IOException(
                    "a single write of "
                            + length
                            + " bytes exceeds the limit of "
                            + Frame.BODY_MAX);
        }
        long needed = length + 8 + Frame.OVERHEAD;
        boolean tooLarge = buffer.capacity() > BUFFER_KEPT && needed <= BUFFER_KEPT;
        if (buffer.capacity() < needed || tooLarge) {
            long grown = Math.min(Math.max(needed, BUFFER_START), Integer.MAX_VALUE - 8);
            long rounded = grown < BUFFER_KEPT ? Long.highestOneBit(grown) * 2 : grown;
            buffer = ByteBuffer.allocateDirect((int) rounded);
        }
        return buffer.clear().position(Frame.HEADER);
    }

    /**
     * Appends the contents of the {@link #body} buffer as the next frame.
     *
     * @throws FileSystemOps.NoSpaceException if the disk is full; the file's frames are unchanged
     */
    void append() throws IOException {
        while (buffer.position() % 8 != 0) {
            buffer.put((byte) 0);
        }
        buffer.flip();
        int newChain = Frame.seal(buffer, header.salt(), tail, sequence, durable, chain);
        buffer.position(0);
        int bytes = buffer.limit();
        allocateFor(tail + bytes);
        try {
            handle.write(buffer, tail);
        } catch (FileSystemOps.NoSpaceException e) {
            truncateAndSync(tail);
            durable = tail;
            throw e;
        }
        tail += bytes;
        sequence++;
        chain = newChain;
    }

    private void allocateFor(long end) throws IOException {
        if (allocationUnit == 0 || end <= allocated) {
            return;
        }
        if (zeros == null) {
            zeros = ByteBuffer.allocateDirect(allocationUnit);
        }
        long before = allocated;
        try {
            writeZeros((end / allocationUnit + 1) * allocationUnit);
        } catch (FileSystemOps.NoSpaceException e) {
            truncateAndSync(before);
            try {
                writeZeros(end); // Disk nearly full: allocate only what this frame needs.
            } catch (FileSystemOps.NoSpaceException stillFull) {
                truncateAndSync(before);
                throw stillFull;
            }
        }
    }

    private void writeZeros(long end) throws IOException {
        while (allocated < end) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), end - allocated));
            int written = zeros.limit();
            handle.write(zeros, allocated);
            allocated += written;
        }
    }

    /**
     * Truncates and syncs the file, so that parts of a failed write cannot reappear inside a later
     * frame after a crash.
     */
    private void truncateAndSync(long size) throws IOException {
        handle.truncate(size);
        handle.force();
        allocated = size;
    }

    /** Blocks until all appended frames are on stable storage. */
    void force() throws IOException {
        handle.force();
        durable = tail;
    }

    void closeAfter(IOException first) {
        try {
            handle.close();
        } catch (IOException second) {
            first.addSuppressed(second);
        }
    }

    @Override
    public void close() throws IOException {
        handle.close();
    }
}
