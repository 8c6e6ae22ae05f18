package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which responses are batched, and when they are sent. */
class FrameBatchTest {
    private final Http2ConnectionHandler http2 =
            new Http2ConnectionHandlerBuilder()
                    .server(true)
                    .frameListener(new Http2FrameAdapter())
                    .gracefulShutdownTimeoutMillis(0)
                    .build();
    private final FrameBatch frames = new FrameBatch(http2);
    private final EmbeddedChannel channel = new EmbeddedChannel(frames, http2);
    private int nextStream = 1;

    @BeforeEach
    void discardSettings() {
        channel.flush();
        channel.releaseOutbound();
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private boolean respond(boolean unary, int size) throws Http2Exception {
        Http2Stream stream = http2.connection().remote().createStream(nextStream, unary);
        nextStream += 2;
        ByteBuf message = Unpooled.wrappedBuffer(new byte[size]);
        return unary ? frames.respond(stream, message) : frames.send(stream, message);
    }

    /** Go clients ping after each response, to measure the bandwidth. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void batchingResumesAfterACountedPing(boolean unary) throws Http2Exception {
        assertTrue(frames.countsPing());
        assertFalse(respond(unary, 10), "only a response of the encoder resets gRPC's count");
        for (int i = 0; i < 10; i++) {
            assertFalse(frames.countsPing());
            assertTrue(respond(unary, 10));
        }
    }

    @Test
    void eachResponseExcusesOnlyOnePing() throws Http2Exception {
        for (int i = 0; i < 3; i++) {
            assertEquals(i == 0, respond(true, 10));
            assertFalse(frames.countsPing());
            assertTrue(frames.countsPing());
            assertTrue(frames.countsPing());
        }
    }

    @Test
    void onlyALargeBatchIsSentBeforeTheNextFlush() throws Http2Exception {
        assertTrue(respond(true, 20_000));
        assertTrue(channel.outboundMessages().isEmpty());
        assertTrue(respond(true, 20_000));
        assertEquals(1, channel.outboundMessages().size());
    }
}
