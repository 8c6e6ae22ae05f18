package org.pdtoolkit.pdapi.grpc.tso;

import io.netty.buffer.ByteBuf;
import org.pdtoolkit.placement.tso.Timestamps;

/**
 * Decodes {@code TsoRequest} and encodes {@code TsoResponse} without allocating. Handles only the
 * fields that clients send in every request; other messages are left to protobuf.
 *
 * <p>Not thread-safe.
 */
final class TsoMessages {
    /**
     * Maximum size of an encoded response: six varints of at most ten bytes, five tags and two
     * lengths.
     */
    static final int ANSWER_BYTES_MAX = 64;

    /** The dc-location with which clients request global timestamps. */
    static final String GLOBAL = "global";

    /** Protobuf tags: the field number and the wire type. */
    private static final int HEADER = 0x0a;

    private static final int CLUSTER_ID = 0x08;
    private static final int SENDER_ID = 0x10;
    private static final int CALLER_ID = 0x1a;
    private static final int CALLER_COMPONENT = 0x22;
    private static final int COUNT = 0x10;
    private static final int DC_LOCATION = 0x1a;
    private static final int TIMESTAMP = 0x1a;
    private static final int PHYSICAL = 0x08;
    private static final int LOGICAL = 0x10;

    private static final int SEVEN_BITS = 0x7f;
    private static final int MORE = 0x80;

    private long clusterId;
    private long count;

    private ByteBuf in;
    private int at;
    private int end;
    private boolean failed;

    long clusterId() {
        return clusterId;
    }

    /** Returns the number of timestamps requested. */
    long count() {
        return count;
    }

    /**
     * Decodes a request. Returns false if it is malformed or has a field that this codec does not
     * handle.
     */
    boolean read(ByteBuf data, int from, int until) {
        in = data;
        at = from;
        end = until;
        failed = false;
        clusterId = 0;
        count = 0;
        while (at < end && !failed) {
            int field = in.getUnsignedByte(at++);
            if (field == HEADER) {
                readHeader();
            } else if (field == COUNT) {
                count = number() & 0xffff_ffffL;
            } else if (field == DC_LOCATION) {
                readLocation();
            } else {
                failed = true;
            }
        }
        in = null;
        return !failed;
    }

    private void readHeader() {
        int length = length();
        int last = at + length;
        while (at < last && !failed) {
            switch (in.getUnsignedByte(at++)) {
                case CLUSTER_ID -> clusterId = number();
                case SENDER_ID -> number();
                case CALLER_ID, CALLER_COMPONENT -> skip(length());
                default -> failed = true;
            }
        }
        failed |= at != last;
    }

    /** Accepts only the global allocator, which PD's Go client may name in every request. */
    private void readLocation() {
        int length = length();
        failed |= length != GLOBAL.length();
        for (int i = 0; i < GLOBAL.length() && !failed; i++) {
            failed = in.getByte(at++) != GLOBAL.charAt(i);
        }
    }

    private void skip(int bytes) {
        at += bytes;
    }

    private int length() {
        long length = number();
        if (length < 0 || length > end - at) {
            failed = true;
            return 0;
        }
        return (int) length;
    }

    private long number() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && at < end; shift += 7) {
            int part = in.getUnsignedByte(at++);
            value |= (long) (part & SEVEN_BITS) << shift;
            if (part < MORE) {
                return value;
            }
        }
        failed = true;
        return 0;
    }

    /**
     * Encodes the response to the last decoded request.
     *
     * @param timestamp the largest timestamp of the batch
     */
    void write(ByteBuf out, long timestamp) {
        out.writeByte(HEADER).writeByte(1 + size(clusterId)).writeByte(CLUSTER_ID);
        put(out, clusterId);
        out.writeByte(COUNT);
        put(out, count);
        long physical = Timestamps.physicalMillis(timestamp);
        long logical = Timestamps.logical(timestamp);
        out.writeByte(TIMESTAMP).writeByte(2 + size(physical) + size(logical)).writeByte(PHYSICAL);
        put(out, physical);
        out.writeByte(LOGICAL);
        put(out, logical);
    }

    private static int size(long value) {
        return Math.max(1, (Long.SIZE - Long.numberOfLeadingZeros(value) + 6) / 7);
    }

    private static void put(ByteBuf out, long value) {
        long rest = value;
        while ((rest & ~SEVEN_BITS) != 0) {
            out.writeByte((int) rest & SEVEN_BITS | MORE);
            rest >>>= 7;
        }
        out.writeByte((int) rest);
    }
}
