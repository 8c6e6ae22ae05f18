package org.pdtoolkit.cluster.region;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.pdtoolkit.bytes.Bytes;

/**
 * Writes protobuf fields in one pass. Unlike {@link CodedOutputStream}, it does not need the size
 * of a nested message in advance. Field numbers must be below 16, so that a tag takes one byte.
 *
 * <p>Not thread-safe.
 */
final class ProtoWriter {
    private static final int VARINT_BYTES_MAX = 10;
    private static final int MORE = 0x80;

    private byte[] bytes;
    private ByteBuffer view;
    private int size;

    ProtoWriter(int expectedSize) {
        bytes = new byte[expectedSize];
        view = ByteBuffer.wrap(bytes);
    }

    /** Writes a varint field, unless it has the default value 0. */
    void number(int field, long value) {
        if (value != 0) {
            reserve(1 + VARINT_BYTES_MAX);
            bytes[size++] = (byte) (field << 3 | WireFormat.WIRETYPE_VARINT);
            size = varint(size, value);
        }
    }

    /** Writes an element of a packed field. */
    void element(long value) {
        reserve(VARINT_BYTES_MAX);
        size = varint(size, value);
    }

    /** Writes a length-delimited field, even if it is empty. */
    void bytes(int field, Bytes value) {
        int start = begin(field);
        raw(value);
        end(start);
    }

    /** Appends fields that are already encoded. */
    void raw(Bytes fields) {
        reserve(fields.size());
        fields.copyTo(view.position(size));
        size += fields.size();
    }

    /** Begins a nested message or packed field, and returns the position for {@link #end}. */
    int begin(int field) {
        reserve(2);
        bytes[size] = (byte) (field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
        size += 2;
        return size;
    }

    /** Fills in the length, and moves the content if the length needs more than one byte. */
    void end(int start) {
        int length = size - start;
        if (length >= MORE) {
            int extra = CodedOutputStream.computeUInt32SizeNoTag(length) - 1;
            reserve(extra);
            System.arraycopy(bytes, start, bytes, start + extra, length);
            size += extra;
        }
        varint(start - 1, length);
    }

    /** Writes the nested message in {@code [from, until)} again, under another field number. */
    void repeat(int field, int from, int until) {
        reserve(until - from);
        System.arraycopy(bytes, from, bytes, size, until - from);
        bytes[size] = (byte) (field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
        size += until - from;
    }

    int size() {
        return size;
    }

    byte[] toArray() {
        return Arrays.copyOf(bytes, size);
    }

    private int varint(int position, long value) {
        int at = position;
        long rest = value;
        for (; (rest & -MORE) != 0; rest >>>= 7) {
            bytes[at++] = (byte) (rest | MORE);
        }
        bytes[at] = (byte) rest;
        return at + 1;
    }

    private void reserve(int more) {
        if (more > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, more), size + size / 2));
            view = ByteBuffer.wrap(bytes);
        }
    }
}
