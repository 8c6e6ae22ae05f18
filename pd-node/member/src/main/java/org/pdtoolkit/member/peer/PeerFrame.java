package org.pdtoolkit.member.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * A frame of the peer protocol. A connection starts with the eight bytes of {@link #PREFACE}, then
 * frames follow, HELLO first.
 *
 * <pre>
 *  0        4      5        9
 *  +--------+------+--------+----------
 *  | length | type | crc32c | payload …      big endian; length and checksum are the payload's
 *  +--------+------+--------+----------
 *  HELLO     stream (1) cluster (8) PD cluster (8) from (8) to (8) promise in ms (4)
 *            count (1) of URLs, each length (2) text (UTF-8)
 *  WELCOME   flags (1): bit 0, the dialler has published its attributes; bit 1, the sender
 *            supports PROVEN; bit 2, it has a live leader; promise in ms (4); one more byte if the
 *            sender supports ALIVE; its history, if it supports HISTORY; with bit 1, the proof
 *            of its last committed entry
 *  REFUSED   reason (1) history
 *  HISTORY   the dialler's history. Follows WELCOME or REFUSED, and is repeated when it changes
 *  MESSAGE   a Raft message, {@link MessageCodec}
 *  PROVEN    a Raft message and a proof: index (8) term (8) checksum (4) term of the commit (8)
 *            whether the sender overrules the receiver (1)
 *  CHUNK     part of a snapshot's content           END   empty; the content is complete
 *  ACCEPTED  empty; the receiver has persisted the snapshot
 *  ALIVE     empty; keep-alive on a message stream, {@link KeepAlive}. The dialler sends the
 *            first one if WELCOME announced support
 * </pre>
 *
 * @param payload must be released by the consumer of the frame
 */
record PeerFrame(Type type, ByteBuf payload) {
    /** Identifies the protocol. The last byte is the version. */
    static final byte[] PREFACE = "PDRAFT\0\3".getBytes(StandardCharsets.ISO_8859_1);

    static final int HEADER_BYTES = 4 + 1 + 4;

    /** Maximum payload size. Fits an append with the largest configurable request (150 MiB). */
    static final int PAYLOAD_BYTES_MAX = 160 << 20;

    enum Type {
        HELLO,
        WELCOME,
        REFUSED,
        MESSAGE,
        CHUNK,
        END,
        ACCEPTED,
        ALIVE,
        HISTORY,
        PROVEN;

        private static final Type[] ALL = values();

        /** Returns the type with the given number, or {@code null}. */
        static Type of(int number) {
            return number < ALL.length ? ALL[number] : null;
        }
    }

    /** The purpose of a connection. */
    enum Stream {
        CONTROL,
        BULK,
        SNAPSHOT,
        /**
         * A connection that only asks for the WELCOME frame, before a start that cannot be undone.
         */
        PROBE;

        private static final Stream[] ALL = values();

        static Stream of(int number) {
            if (number >= ALL.length) {
                throw new IllegalArgumentException("unknown stream kind " + number);
            }
            return ALL[number];
        }
    }

    /** Encodes a frame whose payload is written by {@code body}. */
    static ByteBuf encode(ByteBufAllocator allocator, Type type, Consumer<ByteBuf> body) {
        ByteBuf out = allocator.buffer(256);
        boolean done = false;
        try {
            out.writeZero(HEADER_BYTES);
            body.accept(out);
            int length = out.writerIndex() - HEADER_BYTES;
            out.setInt(0, length);
            out.setByte(4, type.ordinal());
            out.setInt(5, checksum(out, HEADER_BYTES, length));
            done = true;
            return out;
        } finally {
            if (!done) {
                out.release();
            }
        }
    }

    static ByteBuf empty(ByteBufAllocator allocator, Type type) {
        return encode(allocator, type, out -> {});
    }

    static int checksum(ByteBuf buffer, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.nioBuffer(offset, length));
        return (int) crc.getValue();
    }
}
