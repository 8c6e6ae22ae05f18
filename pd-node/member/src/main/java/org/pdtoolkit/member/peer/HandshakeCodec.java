package org.pdtoolkit.member.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.HistoryStamp;

/** Encodes the payloads of WELCOME, REFUSED and HISTORY frames. */
final class HandshakeCodec {
    /**
     * A decoded WELCOME or REFUSED frame.
     *
     * @param comparesLogs whether the peer supports PROVEN frames
     */
    record Response(Handshake.Reply reply, int promiseMillis, boolean comparesLogs) {}

    private static final int PUBLISHED = 1;
    private static final int COMPARES_LOGS = 2;
    private static final int LED = 4;

    private HandshakeCodec() {}

    static void writeWelcome(ByteBuf out, Handshake.Reply reply, int promiseMillis) {
        out.writeByte(
                COMPARES_LOGS | (reply.published() ? PUBLISHED : 0) | (reply.led() ? LED : 0));
        writeStamp(out.writeInt(promiseMillis).writeByte(1), reply.stamp());
        out.writeBytes(reply.committed().encode());
    }

    /** Removes the proof from the end of a payload, and returns it. */
    static EntryProof takeProof(ByteBuf in) {
        if (in.readableBytes() < EntryProof.BYTES) {
            throw new IllegalArgumentException("the peer's log entry proof is truncated");
        }
        int from = in.writerIndex() - EntryProof.BYTES;
        EntryProof proof = EntryProof.decode(in.nioBuffer(from, EntryProof.BYTES));
        in.writerIndex(from);
        return proof;
    }

    static void writeRefusal(ByteBuf out, Refusal refusal, HistoryStamp stamp) {
        writeStamp(out.writeByte(refusal.ordinal()), stamp);
    }

    static void writeStamp(ByteBuf out, HistoryStamp stamp) {
        out.writeBytes(stamp.encode().toArray());
    }

    static HistoryStamp readStamp(ByteBuf in) {
        return HistoryStamp.decode(ByteBufUtil.getBytes(in));
    }

    /**
     * @throws IllegalArgumentException if the frame is malformed or of another type
     */
    static Response read(PeerFrame frame) {
        ByteBuf in = frame.payload();
        boolean welcome = frame.type() == PeerFrame.Type.WELCOME;
        if (!welcome && frame.type() != PeerFrame.Type.REFUSED) {
            throw new IllegalArgumentException("unexpected frame type " + frame.type());
        }
        if (in.readableBytes() < (welcome ? 2 + Integer.BYTES : 1)) {
            throw new IllegalArgumentException("the peer's " + frame.type() + " is truncated");
        }
        int first = in.readUnsignedByte();
        int promiseMillis = welcome ? in.readInt() : 0;
        // The next byte is always 1.
        in.skipBytes(welcome ? 1 : 0);
        boolean comparesLogs = welcome && (first & COMPARES_LOGS) != 0;
        EntryProof committed = comparesLogs ? takeProof(in) : EntryProof.NONE;
        Handshake.Reply reply =
                new Handshake.Reply(
                        welcome ? null : Refusal.of(first),
                        welcome && (first & PUBLISHED) != 0,
                        readStamp(in),
                        welcome && (first & LED) != 0,
                        committed);
        return new Response(reply, promiseMillis, comparesLogs);
    }
}
