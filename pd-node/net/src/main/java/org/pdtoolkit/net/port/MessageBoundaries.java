package org.pdtoolkit.net.port;

import io.netty.buffer.ByteBuf;

/** Tracks where gRPC messages start and end in the DATA frames of one stream. */
final class MessageBoundaries {
    static final int PREFIX_BYTES = 5;

    private long begun;
    private int prefixSeen;
    private int length;
    private long missing;

    /** Advances over the readable bytes of {@code data} without consuming them. */
    void advance(ByteBuf data) {
        int at = data.readerIndex();
        while (at < data.writerIndex()) {
            if (missing > 0) {
                long step = Math.min(missing, data.writerIndex() - at);
                missing -= step;
                at += (int) step;
                continue;
            }
            length = length << Byte.SIZE | data.getUnsignedByte(at++);
            if (++prefixSeen == PREFIX_BYTES) {
                prefixSeen = 0;
                missing = Integer.toUnsignedLong(length);
                begun++;
            }
        }
    }

    /**
     * Returns whether the data seen so far consists of exactly this many complete messages, with no
     * partial message after them.
     */
    boolean isAfter(long messages) {
        return begun == messages && prefixSeen == 0 && missing == 0;
    }

    /** Returns the bytes received of an incomplete message, or 0 between messages. */
    long incompleteBytes() {
        return missing == 0 ? 0 : Integer.toUnsignedLong(length) - missing;
    }

    /** Returns the length of the latest message, or 0 while its prefix is incomplete. */
    long latestBytes() {
        return prefixSeen == 0 ? Integer.toUnsignedLong(length) : 0;
    }
}
