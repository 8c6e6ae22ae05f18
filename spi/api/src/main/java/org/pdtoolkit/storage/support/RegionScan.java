package org.pdtoolkit.storage.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.pdtoolkit.bytes.Bytes;

/**
 * Reads a whole region file into memory and finds its valid records.
 *
 * <p>In the newest file, an invalid record with no sync marker after it is a torn tail left by a
 * crash, and the file ends there. Any other invalid record is corruption; the scan skips it and
 * keeps the records after it.
 *
 * <p>Not thread-safe. An instance reuses its buffers from one file to the next.
 */
final class RegionScan {
    private static final int SLICE = 1 << 20;

    private ByteBuffer content = ByteBuffer.allocate(0);
    private int[] starts = new int[1 << 10];
    private int count;
    private int file;
    private int end;
    private boolean torn;
    private boolean unreadable;
    private int corruptRanges;
    private int firstBad;

    /**
     * @param newest whether this is the newest file, which a crash may have left with a torn tail
     */
    void read(Path path, int number, boolean newest) throws IOException {
        file = number;
        count = 0;
        torn = false;
        unreadable = false;
        corruptRanges = 0;
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            int size = (int) Math.min(channel.size(), Integer.MAX_VALUE - SLICE);
            if (content.capacity() < size) {
                content = ByteBuffer.allocate(size);
            }
            content.clear().limit(size);
            fill(channel, size);
        }
        find(newest);
    }

    private void fill(FileChannel channel, int size) throws IOException {
        for (int at = 0; at < size; at += SLICE) {
            ByteBuffer slice = content.duplicate().limit(Math.min(size, at + SLICE)).position(at);
            try {
                while (slice.hasRemaining() && channel.read(slice, slice.position()) >= 0) {
                    continue;
                }
            } catch (ClosedChannelException interrupted) {
                throw interrupted;
            } catch (IOException badSectors) {
                unreadable = true;
            }
            Arrays.fill(content.array(), slice.position(), slice.limit(), (byte) 0);
        }
    }

    private void find(boolean newest) {
        int limit = content.limit();
        int forced = 0;
        int at = 0;
        while (at < limit) {
            if (RegionRecord.isValid(content, at, file)) {
                add(at);
                at += RegionRecord.size(RegionRecord.length(content, at));
                continue;
            }
            if (newest && !unreadable && at >= forced) {
                forced = nextForced(at);
                if (forced == limit) {
                    torn = true;
                    break;
                }
            }
            if (corruptRanges++ == 0) {
                firstBad = at;
            }
            do {
                at += RegionRecord.UNIT;
            } while (at < limit && !RegionRecord.isValid(content, at, file));
        }
        end = Math.min(at, limit);
    }

    private void add(int at) {
        if (RegionRecord.length(content, at) == RegionRecord.FORCED) {
            return;
        }
        if (count == starts.length) {
            starts = Arrays.copyOf(starts, count * 2);
        }
        starts[count++] = at;
    }

    /**
     * Returns the offset of the first sync marker after the invalid record at offset {@code bad},
     * or the end of the file if there is none.
     */
    private int nextForced(int bad) {
        int limit = content.limit();
        for (int at = bad + RegionRecord.UNIT; at < limit; at += RegionRecord.UNIT) {
            if (limit - at >= RegionRecord.HEADER
                    && RegionRecord.length(content, at) == RegionRecord.FORCED
                    && RegionRecord.isValid(content, at, file)) {
                return at;
            }
        }
        return limit;
    }

    /** Returns the number of valid records, including tombstones. */
    int count() {
        return count;
    }

    /** Returns the file offset of a record. */
    int start(int record) {
        return starts[record];
    }

    long id(int record) {
        return RegionRecord.id(content, starts[record]);
    }

    boolean isTombstone(int record) {
        return RegionRecord.length(content, starts[record]) == RegionRecord.DELETED;
    }

    Bytes value(int record) {
        return isTombstone(record) ? null : RegionRecord.value(content, starts[record]);
    }

    /** Returns the size of a record in bytes. */
    int size(int record) {
        return RegionRecord.size(RegionRecord.length(content, starts[record]));
    }

    /** Returns the offset at which the next record can be written. */
    int end() {
        return end;
    }

    /**
     * Returns whether the file has an incomplete write after offset {@link #end}, which the caller
     * must truncate.
     */
    boolean torn() {
        return torn;
    }

    /** Returns the number of corrupt ranges. */
    int corruptRanges() {
        return corruptRanges;
    }

    /** Returns the offset of the first corrupt range. */
    int firstBad() {
        return firstBad;
    }
}
