package org.pdtoolkit.member.loop;

import java.nio.ByteBuffer;
import org.pdtoolkit.bytes.Bytes;

/**
 * The payload of a normal log entry.
 *
 * <pre>
 *  0       1      2             10
 *  +-------+------+-------------+---------
 *  | 1     | kind | request (8) | payload …     1 is the format's version
 *  +-------+------+-------------+---------
 * </pre>
 *
 * @param request id of the pending request on the proposing member
 */
public record Envelope(Kind kind, long request, Bytes payload) {
    public static final int HEADER_BYTES = 2 + Long.BYTES;
    private static final byte VERSION = 1;

    public enum Kind {
        /** A command for the key-value state machine. */
        KV,
        /** A member publishes its name and client URLs. */
        PUBLISH,
        /** Asks every member for the checksum of its key space as of this entry. */
        HASH_ASK,
        /** A member's checksum, {@link CorruptionCheck.Report}. */
        HASH_TELL;

        private static final Kind[] ALL = values();
    }

    public byte[] encode() {
        ByteBuffer buffer = ByteBuffer.allocate(HEADER_BYTES + payload.size());
        buffer.put(VERSION).put((byte) kind.ordinal()).putLong(request);
        payload.copyTo(buffer);
        return buffer.array();
    }

    /**
     * @throws IllegalArgumentException if the entry is truncated or has an unknown version or kind
     */
    public static Envelope decode(byte[] data) {
        if (data.length < HEADER_BYTES
                || data[0] != VERSION
                || Byte.toUnsignedInt(data[1]) >= Kind.ALL.length) {
            throw new IllegalArgumentException(
                    "log entry of "
                            + data.length
                            + " bytes has a format that this version cannot read");
        }
        ByteBuffer buffer = ByteBuffer.wrap(data);
        buffer.get();
        Kind kind = Kind.ALL[buffer.get()];
        return new Envelope(kind, buffer.getLong(), Bytes.copyOf(data, HEADER_BYTES, data.length));
    }
}
