package org.pdtoolkit.storage.h2;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Fuse;

/**
 * Reads a {@link Journal} and classifies an incomplete batch as a torn write or as corruption.
 *
 * <p>A <em>round</em> is the batches written between two checkpoints; each round overwrites the
 * previous one. After a crash, each sector of an unsynced batch is either written or unchanged
 * (zeros, missing, or from an earlier round). Each batch is synced before the next is written. An
 * incomplete batch is therefore <em>torn</em> only if (1) one of its sectors is unchanged, and (2)
 * no later batch of its round exists. A torn batch was never acknowledged and is skipped. Anything
 * else is reported as corruption. Data after the end of the newest round is ignored.
 */
final class JournalScan {
    /**
     * The result of a scan.
     *
     * @param batches the last checkpoint record followed by the later batches, in order; empty in a
     *     new journal or if that record is torn
     * @param round the batch number of the last checkpoint record, 0 in a new journal
     * @param lastNumber highest batch number, including torn batches
     * @param tail file offset for the next batch
     * @param torn whether there is a torn batch at {@code tail}
     * @param broken the sectors with a wrong checksum
     */
    record Result(
            List<ByteBuffer> batches,
            long round,
            long lastNumber,
            long tail,
            boolean torn,
            BitSet broken) {}

    private enum Kind {
        /** The sector is all zeros or beyond the end of the file. */
        EMPTY,
        VALID,
        BROKEN
    }

    private final Path path;
    private final long salt;
    private final byte[] bytes;
    private final int sectors;
    private final Kind[] kinds;
    private final List<ByteBuffer> batches = new ArrayList<>();
    private long round;
    private long lastNumber;

    private JournalScan(Path path, long salt, byte[] bytes) {
        this.path = path;
        this.salt = salt;
        this.bytes = bytes;
        this.sectors = bytes.length / Journal.SECTOR;
        this.kinds = new Kind[sectors];
    }

    static Result scan(Path path, FileChannel channel, long salt) throws IOException {
        return read(path, channel, salt).run();
    }

    /**
     * Like {@link #scan}, but returns the batches before any corruption. Nothing may be appended.
     */
    static Result scanUntilDamage(Path path, FileChannel channel, long salt) throws IOException {
        JournalScan scan = read(path, channel, salt);
        try {
            return scan.run();
        } catch (StorageException.Corrupt e) {
            return scan.result(0, true);
        }
    }

    private static JournalScan read(Path path, FileChannel channel, long salt) throws IOException {
        byte[] bytes = new byte[Math.toIntExact(channel.size())];
        BlockFile.readFully(channel, ByteBuffer.wrap(bytes), 0);
        return new JournalScan(path, salt, bytes);
    }

    private Result run() {
        for (int i = 0; i < sectors; i++) {
            kinds[i] = classify(i);
            if (kinds[i] == Kind.VALID) {
                round = Math.max(round, roundOf(i));
                lastNumber = Math.max(lastNumber, numberOf(i));
            }
        }
        int at = 0;
        for (long expected = round; ; expected++) {
            int next = firstOfRound(at);
            if (next < 0) {
                return end(at);
            }
            if (next - indexOf(next) != at || numberOf(next) != expected) {
                throw Fuse.corrupt(
                        path,
                        at * (long) Journal.SECTOR,
                        "batch " + numberOf(next) + " out of sequence",
                        "batch " + expected);
            }
            int count = countOf(next);
            if (!isComplete(at, count, expected)) {
                return result(at, true);
            }
            batches.add(payload(at, count));
            at += count;
        }
    }

    private Kind classify(int sector) {
        int at = sector * Journal.SECTOR;
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        int crc = buffer.getInt(at);
        if (crc == Journal.crc(salt, sector, bytes, at)
                && indexOf(sector) >= 0
                && indexOf(sector) < countOf(sector)) {
            return Kind.VALID;
        }
        for (int i = at; i < at + Journal.SECTOR; i++) {
            if (bytes[i] != 0) {
                return Kind.BROKEN;
            }
        }
        return Kind.EMPTY;
    }

    private int indexOf(int sector) {
        return ByteBuffer.wrap(bytes).getInt(sector * Journal.SECTOR + 4);
    }

    private int countOf(int sector) {
        return ByteBuffer.wrap(bytes).getInt(sector * Journal.SECTOR + 8);
    }

    private long roundOf(int sector) {
        return ByteBuffer.wrap(bytes).getLong(sector * Journal.SECTOR + 12);
    }

    private long numberOf(int sector) {
        return ByteBuffer.wrap(bytes).getLong(sector * Journal.SECTOR + 20);
    }

    private boolean isOfRound(int sector) {
        return sector < sectors && kinds[sector] == Kind.VALID && roundOf(sector) == round;
    }

    /** Returns whether this sector has not been written since the last checkpoint. */
    private boolean isOld(int sector) {
        return sector >= sectors
                || kinds[sector] == Kind.EMPTY
                || kinds[sector] == Kind.VALID && roundOf(sector) < round;
    }

    /**
     * Returns the first sector at or after {@code from} that was written since the last checkpoint,
     * or -1 if there is none.
     */
    private int firstOfRound(int from) {
        for (int i = from; i < sectors; i++) {
            if (isOfRound(i)) {
                return i;
            }
        }
        return -1;
    }

    private boolean isComplete(int at, int count, long number) {
        int broken = -1;
        // The count comes from the file, and every sector beyond the file's end is unwritten.
        int present = Math.min(count, sectors - at);
        boolean old = present < count;
        for (int i = 0; i < present; i++) {
            int sector = at + i;
            if (isOld(sector)) {
                old = true;
            } else if (!isOfRound(sector)
                    || numberOf(sector) != number
                    || indexOf(sector) != i
                    || countOf(sector) != count) {
                broken = sector;
            }
        }
        int later = firstOfRound(at + present);
        if (broken < 0 && !old) {
            return true;
        }
        if (!old || later >= 0) {
            int where = broken < 0 ? at : broken;
            throw Fuse.corrupt(
                    path,
                    where * (long) Journal.SECTOR,
                    "a sector with a wrong checksum",
                    "a valid sector of batch " + number + ", which was completely written");
        }
        return false;
    }

    /**
     * Ends the scan at sector {@code at}, where no valid batch starts. Checks the next two sectors:
     * one bad checksum is treated as a torn write, and two are reported as corruption.
     */
    private Result end(int at) {
        boolean first = at < sectors && kinds[at] == Kind.BROKEN;
        boolean second = at + 1 < sectors && kinds[at + 1] == Kind.BROKEN;
        if (first && second) {
            throw Fuse.corrupt(
                    path,
                    at * (long) Journal.SECTOR,
                    "sectors with wrong checksums",
                    "a valid batch, zeros, or sectors written before the last checkpoint");
        }
        return result(at, first || second);
    }

    private Result result(int tail, boolean torn) {
        BitSet broken = new BitSet();
        for (int i = 0; i < sectors; i++) {
            broken.set(i, kinds[i] == Kind.BROKEN);
        }
        return new Result(batches, round, lastNumber, tail * (long) Journal.SECTOR, torn, broken);
    }

    private ByteBuffer payload(int at, int count) {
        ByteBuffer payload = ByteBuffer.allocate(count * Journal.PAYLOAD);
        for (int i = at; i < at + count; i++) {
            payload.put(bytes, i * Journal.SECTOR + Journal.HEADER, Journal.PAYLOAD);
        }
        return payload.flip();
    }
}
