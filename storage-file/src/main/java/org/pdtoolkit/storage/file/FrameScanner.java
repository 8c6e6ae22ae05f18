package org.pdtoolkit.storage.file;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.pdtoolkit.storage.support.Fuse;

/**
 * Reads the frames of a file in order and classifies the first invalid frame as a torn tail or as
 * corruption.
 *
 * <p>After a crash, each 512-byte block of an unsynced write is either written or unchanged (zeros,
 * or beyond the end of the file). An invalid frame is therefore a <em>torn tail</em>, which may be
 * truncated, only if (1) one of its blocks or its end is zero or missing, and (2) no later frame
 * records that this offset had been synced. Anything else is reported as corruption. Corruption
 * that zeroes blocks of the last write cannot be distinguished from a torn tail.
 */
final class FrameScanner {
    private static final int BLOCK = 512;
    private static final int CHUNK = 1 << 20;

    /** Receives the frame bodies in order. */
    interface Visitor {
        /**
         * @param bodyOffset file offset of the body
         * @param body the body, positioned at its start; valid only during the call
         */
        void frame(long bodyOffset, ByteBuffer body) throws IOException;
    }

    /**
     * The position at which the valid frames of a file end.
     *
     * @param offset end offset of the last valid frame
     * @param sequence sequence number of the next frame
     * @param chain checksum of the last valid frame, which the next frame must store
     * @param torn whether an incomplete write follows and must be truncated
     */
    record Tail(long offset, long sequence, int chain, boolean torn) {}

    private final Path file;
    private final FileHeader header;
    private final long size;
    private final FileWindow window;

    FrameScanner(FileSystemOps.Handle handle, Path file, FileHeader header) throws IOException {
        this.file = file;
        this.header = header;
        this.size = handle.size();
        this.window = new FileWindow(handle, (int) Math.min(CHUNK, size));
    }

    Tail scan(Visitor visitor) throws IOException {
        long offset = FileHeader.BYTES;
        long sequence = header.firstSequence();
        int chain = header.chainStart();
        while (true) {
            ByteBuffer head = window.at(offset, Frame.HEADER);
            Frame.Header frame =
                    head.remaining() < Frame.HEADER
                            ? null
                            : Frame.header(head, 0, header.salt(), offset);
            if (frame == null) {
                boolean tearExplains = looksTorn(head); // The next read overwrites this buffer.
                if (onlyZerosFrom(offset)) {
                    return new Tail(offset, sequence, chain, false);
                }
                if (!tearExplains) {
                    throw Fuse.corrupt(
                            file,
                            offset,
                            "a frame header with a wrong checksum",
                            "a valid frame, or zeros left by a torn write");
                }
                failIfSynced(offset + 8, offset);
                return new Tail(offset, sequence, chain, true);
            }
            if (frame.sequence() != sequence || frame.chain() != chain) {
                throw Fuse.corrupt(
                        file,
                        offset,
                        "frame "
                                + frame.sequence()
                                + " with previous-frame checksum "
                                + FileHeader.hex(frame.chain()),
                        "frame "
                                + sequence
                                + " with previous-frame checksum "
                                + FileHeader.hex(chain));
            }
            long total = (long) frame.length() + Frame.OVERHEAD;
            ByteBuffer whole =
                    offset + total > size ? null : window.at(offset, Math.toIntExact(total));
            if (whole == null || !intact(whole, frame)) {
                if (whole != null) {
                    failUnlessTornBody(whole, offset, frame);
                }
                failIfSynced(offset + 8, offset);
                return new Tail(offset, sequence, chain, true);
            }
            try {
                visitor.frame(
                        offset + Frame.HEADER, Frame.slice(whole, Frame.HEADER, frame.length()));
            } catch (BufferUnderflowException | IllegalArgumentException e) {
                throw Fuse.corrupt(file, offset, "a malformed frame body", "complete records");
            }
            offset += total;
            sequence++;
            chain = frame.crc();
        }
    }

    private static boolean intact(ByteBuffer whole, Frame.Header frame) {
        return whole.getLong(Frame.HEADER + frame.length()) == Frame.END_MARK
                && Frame.bodyCrc(whole, Frame.HEADER, frame.length()) == frame.bodyCrc();
    }

    private static boolean looksTorn(ByteBuffer head) {
        return head.remaining() < Frame.HEADER
                || head.getLong(0) == 0
                || head.get(Frame.HEADER - 1) == 0;
    }

    private void failUnlessTornBody(ByteBuffer whole, long offset, Frame.Header frame) {
        int end = whole.limit();
        if (whole.get(end - 1) == 0) {
            return;
        }
        // Look for an all-zero (unwritten) disk block in the body. Skip the block that holds the
        // end of the header: the header is valid, so that block was written.
        int at = (int) (BLOCK - (offset + Frame.HEADER - 1) % BLOCK) + Frame.HEADER - 1;
        for (; at + BLOCK <= end; at += BLOCK) {
            if (zeros(Frame.slice(whole, at, BLOCK))) {
                return;
            }
        }
        throw Fuse.corrupt(
                file,
                offset,
                "a frame body of "
                        + frame.length()
                        + " bytes with checksum "
                        + FileHeader.hex(Frame.bodyCrc(whole, Frame.HEADER, frame.length())),
                FileHeader.hex(frame.bodyCrc()));
    }

    /**
     * Reports corruption if a later frame shows that the invalid frame at offset {@code bad} had
     * already been synced, and so cannot be a torn write.
     */
    private void failIfSynced(long from, long bad) throws IOException {
        long offset = from;
        while (offset + Frame.HEADER <= size) {
            int want = (int) Math.min(CHUNK / 2, size - offset);
            ByteBuffer block = window.at(offset, want);
            int at = 0;
            for (; at + Frame.HEADER <= block.limit(); at += 8) {
                if (block.getInt(at) != Frame.MAGIC) {
                    continue;
                }
                Frame.Header later = Frame.header(block, at, header.salt(), offset + at);
                if (later != null && later.durable() > bad) {
                    throw Fuse.corrupt(
                            file,
                            bad,
                            "an unreadable frame before the valid frame at offset " + (offset + at),
                            "a valid frame, because this offset had been synced to disk");
                }
            }
            offset += at;
        }
    }

    private boolean onlyZerosFrom(long offset) throws IOException {
        for (long at = offset; at < size; ) {
            ByteBuffer block = window.at(at, (int) Math.min(CHUNK / 2, size - at));
            if (!zeros(block)) {
                return false;
            }
            at += block.limit();
        }
        return true;
    }

    private static boolean zeros(ByteBuffer block) {
        int at = block.position();
        for (; at + 8 <= block.limit(); at += 8) {
            if (block.getLong(at) != 0) {
                return false;
            }
        }
        for (; at < block.limit(); at++) {
            if (block.get(at) != 0) {
                return false;
            }
        }
        return true;
    }
}
