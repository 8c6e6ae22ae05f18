package org.pdtoolkit.storage.file;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;

/**
 * The format of a frame, the unit of writing in log segments and state files. After a crash, a
 * frame is recovered completely or not at all. Frames are big endian and aligned to 8 bytes.
 *
 * <pre>
 *   0        4        8          16        24      28         32           36       40
 *   +--------+--------+----------+---------+-------+----------+------------+--------+
 *   | "PDFR" | length | sequence | durable | chain | body crc | header crc | "HEAD" |
 *   +--------+--------+----------+---------+-------+----------+------------+--------+
 *   | body: length bytes, a multiple of 8                                           |
 *   +---------------------+---------------------------------------------------------+
 *   | "PDFRAME.", 8 bytes |
 *   +---------------------+
 * </pre>
 *
 * <ul>
 *   <li>sequence: increases by one with each frame, across all segments of a log.
 *   <li>durable: the file offset up to which data had been synced when the frame was written.
 *   <li>chain: the header CRC of the previous frame, which detects misplaced frames.
 *   <li>header crc: CRC32C of the salt, the frame's offset and bytes 0..31, which include the body
 *       CRC.
 *   <li>"HEAD" and "PDFRAME.": non-zero end markers. They reveal a torn write, because unwritten
 *       bytes read as zeros.
 * </ul>
 */
final class Frame {
    static final int HEADER = 40;
    static final int TRAILER = 8;
    static final int OVERHEAD = HEADER + TRAILER;
    static final int BODY_MAX = Integer.MAX_VALUE - 1024;

    static final int MAGIC = 0x5044_4652; // "PDFR"
    static final int HEAD_MARK = 0x4845_4144; // "HEAD"
    static final long END_MARK = 0x5044_4652_414d_452eL; // "PDFRAME."

    private Frame() {}

    /** A frame header with a valid checksum. */
    record Header(int length, long sequence, long durable, int chain, int bodyCrc, int crc) {}

    /**
     * Writes the header and trailer of a frame. The padded body must already be in {@code out},
     * from {@link #HEADER} to the buffer's limit.
     *
     * @return the header CRC, which the next frame stores to link itself to this one
     */
    static int seal(
            ByteBuffer out, long salt, long offset, long sequence, long durable, int chain) {
        int length = out.limit() - HEADER;
        int bodyCrc = bodyCrc(out, HEADER, length);
        out.putInt(0, MAGIC).putInt(4, length).putLong(8, sequence).putLong(16, durable);
        out.putInt(24, chain).putInt(28, bodyCrc);
        int crc = headerCrc(out, 0, salt, offset);
        out.putInt(32, crc).putInt(36, HEAD_MARK);
        out.limit(HEADER + length + TRAILER);
        out.putLong(HEADER + length, END_MARK);
        return crc;
    }

    /**
     * Parses the frame header at buffer position {@code at}. Returns {@code null} if it is invalid.
     * Its checksum also covers the file's salt and the frame's file offset.
     */
    static Header header(ByteBuffer in, int at, long salt, long offset) {
        if (in.getInt(at) != MAGIC || in.getInt(at + 36) != HEAD_MARK) {
            return null;
        }
        int crc = in.getInt(at + 32);
        int length = in.getInt(at + 4);
        if (crc != headerCrc(in, at, salt, offset) || length < 0 || length % 8 != 0) {
            return null;
        }
        return new Header(
                length,
                in.getLong(at + 8),
                in.getLong(at + 16),
                in.getInt(at + 24),
                in.getInt(at + 28),
                crc);
    }

    static int bodyCrc(ByteBuffer in, int at, int length) {
        CRC32C crc = new CRC32C();
        crc.update(slice(in, at, length));
        return (int) crc.getValue();
    }

    private static int headerCrc(ByteBuffer in, int at, long salt, long offset) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(16).putLong(salt).putLong(offset).flip());
        crc.update(slice(in, at, 32));
        return (int) crc.getValue();
    }

    static ByteBuffer slice(ByteBuffer in, int at, int length) {
        return in.duplicate().limit(at + length).position(at);
    }

    /** Reads {@code length} bytes from a frame body, validating the length before allocating. */
    static Bytes getBytes(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] copy = new byte[length];
        in.get(copy);
        return Bytes.wrap(copy);
    }
}
