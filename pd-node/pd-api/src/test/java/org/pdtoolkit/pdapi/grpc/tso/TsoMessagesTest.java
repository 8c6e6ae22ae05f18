package org.pdtoolkit.pdapi.grpc.tso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/** Compares the hand-written codec with protobuf, in both directions. */
class TsoMessagesTest {
    private static final int MESSAGES = 20_000;

    private final Random random = new Random(7);
    private final TsoMessages messages = new TsoMessages();

    /**
     * Returns a random number. The results cover every varint length, including 0 and the maximum
     * value.
     */
    private long number() {
        return random.nextLong() >>> random.nextInt(Long.SIZE);
    }

    TsoRequest request() {
        RequestHeader.Builder header = RequestHeader.newBuilder().setClusterId(number());
        if (random.nextBoolean()) {
            header.setSenderId(number()).setCallerId("tidb").setCallerComponent("é");
        }
        // PD's Go client 6.5 to 8.5.2 names the global allocator. TiKV and 8.5.7 name none.
        return TsoRequest.newBuilder()
                .setHeader(header)
                .setCount((int) number())
                .setDcLocation(random.nextBoolean() ? "global" : "")
                .build();
    }

    private boolean read(byte[] bytes) {
        // Surround the message with unrelated bytes, to check that the decoder stays within the
        // given offsets.
        ByteBuf data = Unpooled.buffer().writeByte(1).writeBytes(bytes).writeInt(-1);
        return messages.read(data, 1, 1 + bytes.length);
    }

    @Test
    void requestsAreReadAndAnswersWrittenAsProtocolBuffersDo() throws Exception {
        for (int i = 0; i < MESSAGES; i++) {
            TsoRequest request = request();
            assertTrue(read(request.toByteArray()), request::toString);
            assertEquals(request.getHeader().getClusterId(), messages.clusterId());
            assertEquals(Integer.toUnsignedLong(request.getCount()), messages.count());

            long timestamp = number();
            ByteBuf out = Unpooled.buffer();
            messages.write(out, timestamp);
            assertTrue(out.readableBytes() <= TsoMessages.ANSWER_BYTES_MAX);
            TsoResponse answer = TsoResponse.parseFrom(out.nioBuffer());
            assertEquals(request.getHeader().getClusterId(), answer.getHeader().getClusterId());
            assertEquals(request.getCount(), answer.getCount());
            assertEquals(timestamp, TimestampMessages.of(answer.getTimestamp()));
        }
    }

    @Test
    void otherMessagesAreLeftToOthers() {
        for (String other : List.of("dc-1", "globa", "global2", "Global", "globaL")) {
            assertFalse(read(request().toBuilder().setDcLocation(other).build().toByteArray()));
        }
        for (int i = 0; i < MESSAGES; i++) {
            byte[] bytes = request().toByteArray();
            byte[] broken = new byte[random.nextInt(bytes.length + 1)];
            System.arraycopy(bytes, 0, broken, 0, broken.length);
            if (broken.length > 0) {
                broken[random.nextInt(broken.length)] = (byte) random.nextInt();
            }
            boolean valid = parses(broken);
            // The codec may reject a message that protobuf accepts, but must never accept one that
            // protobuf rejects.
            assertTrue(!read(broken) || valid);
        }
    }

    private static boolean parses(byte[] bytes) {
        try {
            TsoRequest.parseFrom(bytes);
            return true;
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            // Count invalid UTF-8 in a string field as valid, because it does not affect a
            // timestamp request.
            return e.getMessage().contains("UTF-8");
        }
    }
}
