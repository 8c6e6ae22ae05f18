package org.pdtoolkit.kv.codec;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.pdtoolkit.bytes.Bytes;

/**
 * A growable byte buffer. Integers are LEB128 varints, zigzag-encoded if signed. Byte strings are
 * length-prefixed.
 *
 * <p>Not thread-safe.
 */
public final class ByteWriter {
    private byte[] buffer;
    private int size;

    /**
     * Creates an empty buffer.
     *
     * @param capacity the initial capacity in bytes
     */
    public ByteWriter(int capacity) {
        buffer = new byte[Math.max(16, capacity)];
    }

    public ByteWriter writeByte(int value) {
        ensure(1);
        buffer[size++] = (byte) value;
        return this;
    }

    /** Writes {@code value} as an unsigned varint of 1 to 10 bytes. */
    public ByteWriter writeVarint(long value) {
        ensure(10);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            buffer[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        buffer[size++] = (byte) rest;
        return this;
    }

    /** Writes {@code value} as a zigzag-encoded varint. */
    public ByteWriter writeSigned(long value) {
        return writeVarint((value << 1) ^ (value >> 63));
    }

    /** Writes a length-prefixed byte string. */
    public ByteWriter writeBytes(Bytes value) {
        return writeVarint(value.size()).writeRaw(value);
    }

    /** Writes the bytes without a length prefix. */
    public ByteWriter writeRaw(Bytes value) {
        ensure(value.size());
        value.copyTo(ByteBuffer.wrap(buffer, size, value.size()));
        size += value.size();
        return this;
    }

    /** Returns the written bytes. The writer must not be used afterwards. */
    public Bytes toBytes() {
        return Bytes.wrap(size == buffer.length ? buffer : Arrays.copyOf(buffer, size));
    }

    private void ensure(int more) {
        if (buffer.length - size < more) {
            int wanted = Math.addExact(size, more);
            buffer = Arrays.copyOf(buffer, Math.max(wanted, wanted + (wanted >> 1)));
        }
    }
}
