package org.pdtoolkit.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.member.group.EntryProof;
import org.pdtoolkit.member.group.HistoryStamp;
import org.pdtoolkit.member.group.Lineage;
import org.pdtoolkit.member.loop.EntryCheck;
import org.pdtoolkit.member.loop.Envelope;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.raft.MessageType;

/**
 * Checks that a peer frame is refused with the documented exception, or survives a round trip. An
 * input is a frame's type and payload, to which the test adds a valid header.
 */
@Tag("long")
class PeerFrameFuzzer {
    static Stream<byte[]> seeds() {
        SplittableRandom random = new SplittableRandom(1);
        List<ByteBuf> seeds = new ArrayList<>();
        for (MessageType type : MessageType.values()) {
            MessageCodec.encode(
                    MessageCodecTest.random(type, random), add(seeds, PeerFrame.Type.MESSAGE));
        }
        for (Envelope.Kind kind : Envelope.Kind.values()) {
            Bytes put = new Command.Write(Op.Put.of(Bytes.utf8("k"), Bytes.utf8("v"))).encode();
            add(seeds, PeerFrame.Type.CHUNK)
                    .writeByte(0)
                    .writeBytes(new Envelope(kind, 1, put).encode());
        }
        new Hello(PeerFrame.Stream.CONTROL, 1, 2, 3, 4, 750, List.of("http://a:1"))
                .encode(add(seeds, PeerFrame.Type.HELLO));
        HistoryStamp stamp = HistoryStamp.of(Lineage.NONE, 7);
        HandshakeCodec.writeStamp(add(seeds, PeerFrame.Type.HISTORY), stamp);
        HandshakeCodec.writeRefusal(add(seeds, PeerFrame.Type.REFUSED), Refusal.REMOVED, stamp);
        HandshakeCodec.writeWelcome(
                add(seeds, PeerFrame.Type.WELCOME),
                new Handshake.Reply(null, true, stamp, true, EntryProof.NONE),
                750);
        return seeds.stream().map(ByteBufUtil::getBytes);
    }

    private static ByteBuf add(List<ByteBuf> seeds, PeerFrame.Type type) {
        ByteBuf seed = Unpooled.buffer().writeByte(type.ordinal());
        seeds.add(seed);
        return seed;
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        read(input);
        if (input.length == 0) {
            return;
        }
        ByteBuf payload = Unpooled.wrappedBuffer(input).skipBytes(1).slice();
        ByteBuf sealed = Unpooled.buffer().writeInt(input.length - 1).writeByte(input[0]);
        sealed.writeInt(PeerFrame.checksum(payload, 0, input.length - 1))
                .writeBytes(payload.slice());
        PeerFrame frame = read(ByteBufUtil.getBytes(sealed));
        assertEquals(PeerFrame.Type.of(Byte.toUnsignedInt(input[0])) != null, frame != null);
        if (frame != null) {
            assertEquals(payload, frame.payload());
            decode(frame);
        }
    }

    /**
     * Passes the bytes to a decoder in two parts, and returns a copy of the first frame, or null.
     */
    private static PeerFrame read(byte[] bytes) {
        EmbeddedChannel channel = new EmbeddedChannel(new PeerFrameDecoder());
        try {
            int half = bytes.length / 2;
            channel.writeInbound(Unpooled.copiedBuffer(bytes, 0, half));
            channel.writeInbound(Unpooled.copiedBuffer(bytes, half, bytes.length - half));
            PeerFrame frame = channel.readInbound();
            if (frame == null) {
                return null;
            }
            ByteBuf copy = Unpooled.copiedBuffer(frame.payload());
            frame.payload().release();
            return new PeerFrame(frame.type(), copy);
        } catch (CorruptedFrameException refused) {
            return null;
        } finally {
            release(channel);
        }
    }

    /** Frees the decoder's pooled buffers, which would fill the heap after a million inputs. */
    private static void release(EmbeddedChannel channel) {
        channel.pipeline()
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext context, Object frame) {
                                ((PeerFrame) frame).payload().release();
                            }

                            @Override
                            public void exceptionCaught(
                                    ChannelHandlerContext context, Throwable refused) {
                                // Closing decodes the remaining bytes once more.
                                if (!(refused instanceof CorruptedFrameException)) {
                                    context.fireExceptionCaught(refused);
                                }
                            }
                        });
        channel.inboundMessages().forEach(frame -> ((PeerFrame) frame).payload().release());
        channel.finish();
    }

    private static void decode(PeerFrame frame) {
        ByteBuf in = frame.payload();
        switch (frame.type()) {
            case MESSAGE -> roundTrip(in, MessageCodec::decode, MessageCodec::encode);
            case HELLO -> roundTrip(in, Hello::decode, null);
            case HISTORY ->
                    roundTrip(
                            in,
                            HandshakeCodec::readStamp,
                            (stamp, out) -> HandshakeCodec.writeStamp(out, stamp));
            case CHUNK -> {
                // A chunk is opaque, so its payload stands for the type and data of a log entry.
                if (in.isReadable()) {
                    EntryType type =
                            EntryType.values()[in.readUnsignedByte() % EntryType.values().length];
                    EntryCheck.isReadable(new Entry(1, 1, type, ByteBufUtil.getBytes(in)));
                }
            }
            default -> roundTrip(in, payload -> HandshakeCodec.read(frame), null);
        }
    }

    /** The encoder is null if the encoding may drop a part of the value. */
    private static <T> void roundTrip(
            ByteBuf in, Function<ByteBuf, T> decoder, BiConsumer<T, ByteBuf> encoder) {
        T value;
        try {
            value = decoder.apply(in);
        } catch (IllegalArgumentException refused) {
            assertNotNull(refused.getMessage());
            return;
        }
        if (encoder != null) {
            ByteBuf first = Unpooled.buffer();
            ByteBuf second = Unpooled.buffer();
            encoder.accept(value, first);
            encoder.accept(decoder.apply(first.slice()), second);
            assertEquals(first, second);
        }
    }
}
