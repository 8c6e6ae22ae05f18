package org.pdtoolkit.member.peer;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The first frame of a connection, which identifies both members and the stream type.
 *
 * @param pdClusterId the stored PD cluster id, or 0; only release 0.10.0 reads it
 * @param promiseMillis how long the connecting member refuses to vote after hearing from a leader;
 *     see {@link PeerHandler#promiseMillis}
 * @param urls the connecting member's peer URLs, in case the receiver does not know that member yet
 */
record Hello(
        PeerFrame.Stream stream,
        long clusterId,
        long pdClusterId,
        long from,
        long to,
        int promiseMillis,
        List<String> urls) {
    private static final int FIXED_BYTES = 1 + 4 * Long.BYTES + Integer.BYTES + 1;
    static final int BYTES_MAX = 4_096;

    Hello {
        urls = List.copyOf(urls);
    }

    static Hello of(PeerFrame.Stream stream, PeerIdentity self, PeerHandler handler, long to) {
        return new Hello(
                stream,
                self.clusterId(),
                handler.stamp().pdClusterId(),
                self.memberId(),
                to,
                handler.promiseMillis(),
                handler.ownUrls());
    }

    void encode(ByteBuf out) {
        out.writeByte(stream.ordinal());
        out.writeLong(clusterId).writeLong(pdClusterId).writeLong(from).writeLong(to);
        out.writeInt(promiseMillis);
        int room = BYTES_MAX - FIXED_BYTES;
        int countAt = out.writerIndex();
        int count = 0;
        out.writeByte(count);
        for (String url : urls) {
            byte[] text = url.getBytes(StandardCharsets.UTF_8);
            room -= Short.BYTES + text.length;
            if (room < 0) {
                break;
            }
            out.writeShort(text.length).writeBytes(text);
            out.setByte(countAt, ++count);
        }
    }

    static Hello decode(ByteBuf in) {
        if (in.readableBytes() < FIXED_BYTES) {
            throw new IllegalArgumentException(
                    "the peer's HELLO frame is truncated: it has only "
                            + in.readableBytes()
                            + " bytes");
        }
        PeerFrame.Stream stream = PeerFrame.Stream.of(in.readUnsignedByte());
        Hello hello =
                new Hello(
                        stream,
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readInt(),
                        urls(in));
        if (hello.promiseMillis() < 0) {
            throw new IllegalArgumentException(
                    "invalid peer HELLO: the vote-withholding period is "
                            + hello.promiseMillis()
                            + " ms, expected 0 or more");
        }
        if (in.isReadable()) {
            throw new IllegalArgumentException("the peer's HELLO frame has trailing bytes");
        }
        return hello;
    }

    private static List<String> urls(ByteBuf in) {
        int count = in.readUnsignedByte();
        List<String> urls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (in.readableBytes() < Short.BYTES
                    || in.readableBytes() < Short.BYTES + in.getUnsignedShort(in.readerIndex())) {
                throw new IllegalArgumentException(
                        "the peer's HELLO frame has a truncated URL list");
            }
            urls.add(
                    in.readCharSequence(in.readUnsignedShort(), StandardCharsets.UTF_8).toString());
        }
        return urls;
    }
}
