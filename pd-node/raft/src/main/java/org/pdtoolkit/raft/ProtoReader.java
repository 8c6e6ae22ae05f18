package org.pdtoolkit.raft;

import java.util.Arrays;

/**
 * Reads protobuf fields sequentially and can skip unknown ones. Throws {@link
 * IllegalArgumentException} on malformed input.
 */
final class ProtoReader {
    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED32 = 5;

    private final byte[] data;
    private int position;
    private int field;
    private int wireType;

    ProtoReader(byte[] data) {
        this.data = data;
    }

    /** Moves to the next field. Returns false at the end of the input. */
    boolean next() {
        if (position == data.length) {
            return false;
        }
        long tag = varint();
        wireType = (int) (tag & 7);
        long number = tag >>> 3;
        if (number == 0 || number > (1 << 29) - 1) {
            throw new IllegalArgumentException("invalid protobuf field number " + number);
        }
        field = (int) number;
        return true;
    }

    int field() {
        return field;
    }

    long number() {
        require(VARINT);
        return varint();
    }

    byte[] bytes() {
        require(LENGTH_DELIMITED);
        int length = length();
        position += length;
        return Arrays.copyOfRange(data, position - length, position);
    }

    /** Skips the current field. */
    void skip() {
        switch (wireType) {
            case VARINT -> varint();
            case FIXED64 -> advance(8);
            case LENGTH_DELIMITED -> advance(length());
            case FIXED32 -> advance(4);
            default ->
                    throw new IllegalArgumentException(
                            "unsupported protobuf wire type " + wireType);
        }
    }

    private void require(int expected) {
        if (wireType != expected) {
            throw new IllegalArgumentException(
                    "protobuf field "
                            + field
                            + " has wire type "
                            + wireType
                            + ", expected "
                            + expected);
        }
    }

    private int length() {
        long length = varint();
        if (length < 0 || length > data.length - position) {
            throw new IllegalArgumentException(
                    "protobuf field length " + length + " exceeds the remaining input");
        }
        return (int) length;
    }

    private void advance(int bytes) {
        if (bytes > data.length - position) {
            throw new IllegalArgumentException("protobuf field " + field + " is truncated");
        }
        position += bytes;
    }

    private long varint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            if (position == data.length) {
                throw new IllegalArgumentException("protobuf varint is truncated");
            }
            byte next = data[position++];
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("protobuf varint is longer than ten bytes");
    }
}
