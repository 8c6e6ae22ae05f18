package org.pdtoolkit.member.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import org.pdtoolkit.member.group.HistoryStamp;

/**
 * Encodes the payloads of WELCOME, REFUSED and HISTORY frames. Release 0.3.0 ignores the stamp at
 * the end of the first two, and is never sent the third.
 */
final class HandshakeCodec {
    /**
     * A decoded WELCOME or REFUSED frame.
     *
     * @param keepsAlive whether the peer supports ALIVE frames
     * @param comparesHistory whether the peer supports HISTORY frames
     */
    record Response(
            Handshake.Reply reply,
            int promiseMillis,
            boolean keepsAlive,
            boolean comparesHistory) {}

    private HandshakeCodec() {}

    static void writeWelcome(ByteBuf out, Handshake.Reply reply, int promiseMillis) {
        out.writeByte(reply.published() ? 1 : 0).writeInt(promiseMillis).writeByte(1);
        writeStamp(out, reply.stamp());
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
        if (in.readableBytes() < (welcome ? 1 + Integer.BYTES : 1)) {
            throw new IllegalArgumentException("the peer's " + frame.type() + " is truncated");
        }
        int first = in.readUnsignedByte();
        int promiseMillis = welcome ? in.readInt() : 0;
        boolean keepsAlive = welcome && in.isReadable();
        in.skipBytes(keepsAlive ? 1 : 0);
        boolean stamped = in.isReadable();
        Handshake.Reply reply =
                new Handshake.Reply(
                        welcome ? null : Refusal.of(first),
                        welcome && (first & 1) != 0,
                        stamped ? readStamp(in) : HistoryStamp.ofOldRelease(0));
        return new Response(reply, promiseMillis, keepsAlive, stamped);
    }
}
