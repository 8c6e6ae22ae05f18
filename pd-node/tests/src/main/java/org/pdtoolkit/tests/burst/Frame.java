package org.pdtoolkit.tests.burst;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** One HTTP/2 frame (RFC 9113, section 4.1). */
record Frame(int type, int flags, int stream, ByteBuf payload) {
    static final int HEADER_BYTES = 9;

    /** Returns a frame whose payload is a sequence of 32-bit numbers. */
    static Frame ofInts(int type, int flags, int stream, int... values) {
        return new Frame(type, flags, stream, Unpooled.copyInt(values));
    }

    /** Consumes a complete frame. The payload is a slice of {@code in}. */
    static Frame read(ByteBuf in) {
        int length = in.readUnsignedMedium();
        return new Frame(
                in.readUnsignedByte(), in.readUnsignedByte(), in.readInt(), in.readSlice(length));
    }

    void writeTo(ByteBuf out) {
        out.writeMedium(length()).writeByte(type).writeByte(flags).writeInt(stream);
        out.writeBytes(payload, payload.readerIndex(), length());
    }

    int length() {
        return payload.readableBytes();
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    @Override
    public String toString() {
        return "(type %d, flags 0x%x, stream %d, %d bytes)"
                .formatted(type, flags, stream, length());
    }
}
