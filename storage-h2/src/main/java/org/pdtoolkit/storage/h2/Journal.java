package org.pdtoolkit.storage.h2;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.zip.CRC32C;

/**
 * The write-ahead journal of a {@link BlockFile}. Stores batches of bytes, each atomically and
 * durably.
 *
 * <p>A batch is split into consecutive 512-byte sectors:
 *
 * <pre>
 *   0  crc32c 4    of the salt, the sector's number in the file, and bytes 4..512
 *   4  index 4     of the sector in its batch
 *   8  count 4     sectors in the batch, at least 2
 *  12  round 8     number of the first batch of this round
 *  20  number 8    of the batch; consecutive within a round
 *  28  payload 484 the batch's bytes, padded with zeros
 * </pre>
 *
 * <p>A <em>round</em> is the sequence of batches between two checkpoints. Each round overwrites the
 * previous one from the start of the file, and only the newest round is valid. Its first batch, the
 * checkpoint <em>mark</em>, records the length of the block file. Space is preallocated with zeros
 * up to the journal size, so a batch usually costs one write and one fsync. A larger batch extends
 * the file until the next round.
 *
 * <p>Not thread-safe: all calls must come from the same thread.
 */
final class Journal implements AutoCloseable {
    static final int SECTOR = 512;
    static final int HEADER = 28;
    static final int PAYLOAD = SECTOR - HEADER;

    /**
     * Minimum number of sectors per batch. If a crash tears the first sector, the unwritten second
     * sector shows that this was a torn write and not corruption.
     */
    private static final int SECTORS_MIN = 2;

    /** Maximum number of zero bytes to preallocate at a time. */
    private static final int ALLOCATION_UNIT_MAX = 256 << 10;

    private final Path path;
    private final FileChannel channel;
    private final long salt;
    private final long bytes;

    /** The sectors that an interrupted write may have left with a wrong checksum. */
    private final BitSet broken;

    private long allocated;
    private long tail;
    private long round;
    private long number;
    private boolean unusable;

    /**
     * @param found the result of scanning the file with {@link JournalScan}
     * @param bytes the journal size: how many bytes may be appended between two checkpoints
     */
    Journal(Path path, FileChannel channel, long salt, long bytes, JournalScan.Result found)
            throws IOException {
        this.path = path;
        this.channel = channel;
        this.salt = salt;
        this.bytes = bytes;
        this.allocated = channel.size() / SECTOR * SECTOR;
        this.broken = (BitSet) found.broken().clone();
        this.tail = found.tail();
        this.round = found.round();
        this.number = found.lastNumber();
        this.unusable = found.torn() || found.round() == 0;
    }

    Path path() {
        return path;
    }

    long allocated() {
        return allocated;
    }

    /** Returns whether a batch of this size fits in the journal without a checkpoint first. */
    boolean hasRoomFor(int payloadBytes) {
        return !unusable && tail + sectors(payloadBytes) * (long) SECTOR <= bytes;
    }

    /** Returns whether no batch has been appended since the last checkpoint. */
    boolean isFresh() {
        return !unusable && number == round;
    }

    private static int sectors(int payloadBytes) {
        return Math.max(SECTORS_MIN, (payloadBytes + PAYLOAD - 1) / PAYLOAD);
    }

    /**
     * Appends a batch and blocks until it is on stable storage.
     *
     * @throws IOException on an I/O error. If the disk is full, the batch has no effect. Before the
     *     next append, the caller must then check {@link #hasRoomFor}, and call {@link #startRound}
     *     if it returns false.
     */
    void append(ByteBuffer payload) throws IOException {
        if (unusable) {
            throw new IllegalStateException(
                    path + ": cannot append to the journal until a checkpoint has restarted it");
        }
        int sectors = sectors(payload.remaining());
        allocate(tail + sectors * (long) SECTOR);
        eraseBrokenSectors();
        unusable = true; // Stays set if the write fails and leaves a partial batch.
        write(payload, sectors, number + 1);
        channel.force(false);
        number++;
        tail += sectors * (long) SECTOR;
        unusable = false;
    }

    /**
     * Restarts the journal after a checkpoint: writes the checkpoint record {@code mark} at the
     * start of the file, which invalidates all earlier batches.
     */
    void startRound(ByteBuffer mark) throws IOException {
        int sectors = sectors(mark.remaining());
        allocate(sectors * (long) SECTOR);
        unusable = true;
        tail = 0;
        number++;
        round = number;
        write(mark, sectors, number);
        channel.force(false);
        tail = sectors * (long) SECTOR;
        unusable = false;
        if (allocated > bytes) {
            // Shrink the file only after the new checkpoint record is synced. Otherwise recovery
            // could mistake the truncated old batches for a complete journal.
            channel.truncate(bytes);
            allocated = bytes;
        }
    }

    private void allocate(long end) throws IOException {
        if (end <= allocated) {
            return;
        }
        long unit = Math.max(SECTOR, Math.min(bytes / 4, ALLOCATION_UNIT_MAX) / SECTOR * SECTOR);
        long wanted = Math.max(end, Math.min(bytes, allocated + unit)) / SECTOR * SECTOR;
        ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(ALLOCATION_UNIT_MAX, wanted));
        while (allocated < wanted) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), wanted - allocated));
            int step = zeros.limit();
            BlockFile.writeFully(channel, zeros, allocated);
            allocated += step;
        }
    }

    private void write(ByteBuffer payload, int sectors, long batch) throws IOException {
        ByteBuffer out = ByteBuffer.allocate(sectors * SECTOR);
        for (int i = 0; i < sectors; i++) {
            int at = i * SECTOR;
            out.putInt(at + 4, i).putInt(at + 8, sectors);
            out.putLong(at + 12, round).putLong(at + 20, batch);
            int part = Math.min(PAYLOAD, payload.remaining());
            payload.get(out.array(), at + HEADER, part);
            out.putInt(at, crc(salt, tail / SECTOR + i, out.array(), at));
        }
        int first = (int) (tail / SECTOR);
        broken.set(first, first + sectors);
        BlockFile.writeFully(channel, out, tail);
        broken.clear(first, first + sectors);
    }

    /**
     * Fills the broken sectors with zeros. If a crash left one unchanged within a later batch, that
     * batch would look completely written and then damaged.
     */
    private void eraseBrokenSectors() throws IOException {
        if (broken.isEmpty()) {
            return;
        }
        for (int sector : broken.stream().toArray()) {
            long at = sector * (long) SECTOR;
            if (at >= tail && at < allocated) {
                BlockFile.writeFully(channel, ByteBuffer.allocate(SECTOR), at);
            }
        }
        channel.force(false);
        broken.clear();
    }

    /** Returns the checksum of the sector at offset {@code at} in {@code bytes}. */
    static int crc(long salt, long sector, byte[] bytes, int at) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(16).putLong(salt).putLong(sector).flip());
        crc.update(bytes, at + 4, SECTOR - 4);
        return (int) crc.getValue();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
