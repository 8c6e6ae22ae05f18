package org.pdtoolkit.storage.support;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;

/**
 * The format of a record in a region file. Records are big endian and aligned to 16 bytes.
 *
 * <pre>
 * 0        4        8        12          20
 * +--------+--------+--------+-----------+---------------+-------------+
 * | "PDRG" | crc32c | length | region id | value: length | zeros to 16 |
 * +--------+--------+--------+-----------+---------------+-------------+
 * length -1: tombstone of a deleted region
 *        -2: sync marker; all earlier records in this file had been synced
 * crc32c of bytes 8 to the end of the value, xor the upper half of
 *        (file number * 2^32 + offset) * 0x9E3779B97F4A7C15
 * </pre>
 *
 * <p>The checksum includes the location, so a record is valid only where it was written.
 */
final class RegionRecord {
    static final int HEADER = 20;
    static final int UNIT = 16;
    static final int DELETED = -1;
    static final int FORCED = -2;

    private static final int MAGIC = 0x5044_5247; // "PDRG"
    private static final int SUMMED_FROM = 8;
    private static final int LENGTH_MAX = Integer.MAX_VALUE - (1 << 20);

    private RegionRecord() {}

    /** Returns the padded size of a record whose length field is {@code length}. */
    static int size(int length) {
        return (HEADER + Math.max(length, 0) + UNIT - 1) & -UNIT;
    }

    /**
     * Appends a record to {@code out}. {@code base} is the file offset at which the buffer will be
     * written.
     */
    static void put(ByteBuffer out, int file, int base, long id, int length, Bytes value) {
        int at = out.position();
        out.putInt(MAGIC).putInt(0).putInt(length).putLong(id);
        if (value != null) {
            value.copyTo(out);
        }
        int end = at + size(length);
        while (out.position() < end) {
            out.put((byte) 0);
        }
        out.putInt(at + 4, checksum(out, at, length, file, base + at));
    }

    static int length(ByteBuffer in, int at) {
        return in.getInt(at + 8);
    }

    static long id(ByteBuffer in, int at) {
        return in.getLong(at + 12);
    }

    /** Returns the value of the record at {@code at}, which must not be a tombstone. */
    static Bytes value(ByteBuffer in, int at) {
        return Bytes.copyOf(in.array(), at + HEADER, at + HEADER + length(in, at));
    }

    /**
     * Returns whether the record at file offset {@code at} is valid. The checksum covers the file
     * number and offset, so a misplaced record is invalid.
     */
    static boolean isValid(ByteBuffer in, int at, int file) {
        if (in.limit() - at < HEADER || in.getInt(at) != MAGIC) {
            return false;
        }
        int length = length(in, at);
        return length >= FORCED
                && length <= LENGTH_MAX
                && size(length) <= in.limit() - at
                && in.getInt(at + 4) == checksum(in, at, length, file, at);
    }

    private static int checksum(ByteBuffer in, int at, int length, int file, int offset) {
        CRC32C crc = new CRC32C();
        crc.update(in.array(), at + SUMMED_FROM, HEADER - SUMMED_FROM + Math.max(length, 0));
        long place = ((long) file << 32 | offset) * 0x9E3779B97F4A7C15L;
        return (int) crc.getValue() ^ (int) (place >>> 32);
    }
}
