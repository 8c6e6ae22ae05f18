package org.pdtoolkit.pdapi.grpc.tso;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/** Compares the timestamp codec with the generated protobuf classes. */
@Tag("long")
class TsoMessagesFuzzer {
    private static final TsoMessages MESSAGES = new TsoMessages();

    static Stream<byte[]> seeds() {
        return Stream.generate(new TsoMessagesTest()::request)
                .limit(20)
                .map(TsoRequest::toByteArray);
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws IOException {
        // A read beyond the message throws, because the buffer ends there.
        ByteBuf data = Unpooled.wrappedBuffer(new byte[1], input);
        if (!MESSAGES.read(data, 1, 1 + input.length)) {
            return;
        }
        TsoRequest request;
        try {
            request = TsoRequest.parseFrom(input);
        } catch (InvalidProtocolBufferException e) {
            // The codec skips the caller's names.
            assertTrue(e.getMessage().contains("UTF-8"), e::toString);
            return;
        }
        assertTrue(List.of("", TsoMessages.GLOBAL).contains(request.getDcLocation()));
        assertEquals(Integer.toUnsignedLong(request.getCount()), MESSAGES.count());
        long timestamp = MESSAGES.clusterId() >>> 1;
        ByteBuf out = Unpooled.buffer(0, TsoMessages.ANSWER_BYTES_MAX);
        MESSAGES.write(out, timestamp);
        TsoResponse response = TsoResponse.parseFrom(out.nioBuffer());
        assertEquals(request.getHeader().getClusterId(), response.getHeader().getClusterId());
        assertEquals(request.getCount(), response.getCount());
        assertEquals(timestamp, TimestampMessages.of(response.getTimestamp()));
    }
}
