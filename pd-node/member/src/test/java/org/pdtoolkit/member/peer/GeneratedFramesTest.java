package org.pdtoolkit.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.raft.MessageType;

/** Tests that corrupt frames are either decoded or rejected, and never cause large allocations. */
class GeneratedFramesTest {
    private static final int TRIALS = 10_000;

    /**
     * The most memory that one fuzz trial may allocate. Includes room for class loading in the
     * first trial.
     */
    private static final long ALLOCATED_BYTES_MAX = 32 << 20;

    @Test
    void messages() {
        ParserFuzz.run(
                TRIALS,
                ALLOCATED_BYTES_MAX,
                random -> decodeDamaged(message(random), random, MessageCodec::decode));
    }

    @Test
    void hellos() {
        ByteBuf hello = Unpooled.buffer();
        new Hello(PeerFrame.Stream.values()[0], 1, 2, 3, 4, 750, List.of("first", "second"))
                .encode(hello);
        ParserFuzz.run(
                TRIALS, ALLOCATED_BYTES_MAX, random -> decodeDamaged(hello, random, Hello::decode));
    }

    @Test
    void frames() {
        ParserFuzz.run(TRIALS / 5, ALLOCATED_BYTES_MAX, GeneratedFramesTest::readDamagedFrame);
    }

    private static ByteBuf message(SplittableRandom random) {
        MessageType type = MessageType.values()[random.nextInt(MessageType.values().length)];
        ByteBuf out = Unpooled.buffer();
        MessageCodec.encode(MessageCodecTest.random(type, random), out);
        return out;
    }

    private static ByteBuf damaged(ByteBuf input, SplittableRandom random) {
        return Unpooled.wrappedBuffer(ParserFuzz.damage(ByteBufUtil.getBytes(input), random));
    }

    private static void decodeDamaged(
            ByteBuf input, SplittableRandom random, Consumer<ByteBuf> decoder) {
        try {
            decoder.accept(damaged(input, random));
        } catch (IllegalArgumentException refused) {
            assertNotNull(refused.getMessage());
        }
    }

    private static void readDamagedFrame(SplittableRandom random) {
        ByteBuf payload = message(random);
        int length = payload.readableBytes();
        ByteBuf frame =
                Unpooled.buffer()
                        .writeInt(length)
                        .writeByte(1 + random.nextInt(4))
                        .writeInt(PeerFrame.checksum(payload, 0, length))
                        .writeBytes(payload, 0, length);
        EmbeddedChannel channel = new EmbeddedChannel(new PeerFrameDecoder());
        try {
            channel.writeInbound(damaged(frame, random));
        } catch (CorruptedFrameException refused) {
            assertNotNull(refused.getMessage());
        }
        PeerFrame read = channel.readInbound();
        if (read != null && read.payload().isReadable()) {
            assertEquals(payload, read.payload(), "a damaged payload passed the checksum");
        }
    }
}
