package org.pdtoolkit.kv.codec;

import java.nio.ByteBuffer;
import org.pdtoolkit.bytes.Bytes;

/**
 * Decodes the output of {@link ByteWriter}. Malformed input always causes an {@link
 * IllegalArgumentException}. Lengths are validated against the remaining input before any
 * allocation.
 *
 * <p>Not thread-safe.
 */
public final class ByteReader {
    private final ByteBuffer input;

    public ByteReader(Bytes source) {
        input = source.asByteBuffer();
    }

    public int readByte() {
        if (!input.hasRemaining()) {
            throw new IllegalArgumentException("input is truncated at byte " + input.position());
        }
        return input.get() & 0xff;
    }

    /** Reads an unsigned 64-bit varint. */
    public long readVarint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = readByte();
            if (shift == 63 && next > 1) {
                break;
            }
            value |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new IllegalArgumentException(
                "varint is longer than 64 bits; decoding stopped at byte " + input.position());
    }

    public long readSigned() {
        long coded = readVarint();
        return (coded >>> 1) ^ -(coded & 1);
    }

    /**
     * Reads an element count and validates it against the remaining input.
     *
     * @param elementBytesMin minimum encoded size of an element
     */
    public int readCount(int elementBytesMin) {
        long count = readVarint();
        if (count < 0 || count > input.remaining() / elementBytesMin) {
            throw new IllegalArgumentException(
                    "element count "
                            + Long.toUnsignedString(count)
                            + " is too large for the "
                            + input.remaining()
                            + " remaining bytes");
        }
        return (int) count;
    }

    /** Reads a length-prefixed byte string. */
    public Bytes readBytes() {
        byte[] content = new byte[readCount(1)];
        input.get(content);
        return Bytes.wrap(content);
    }

    /** Reads all remaining bytes. */
    public Bytes readRest() {
        byte[] content = new byte[input.remaining()];
        input.get(content);
        return Bytes.wrap(content);
    }

    /** Throws if any input remains. */
    public void expectEnd() {
        if (input.hasRemaining()) {
            throw new IllegalArgumentException(
                    input.remaining()
                            + " unexpected trailing bytes after byte "
                            + input.position());
        }
    }
}
