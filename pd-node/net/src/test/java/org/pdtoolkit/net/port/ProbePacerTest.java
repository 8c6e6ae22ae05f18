package org.pdtoolkit.net.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Behind Netty's own HTTP/2 handler, whose order of steps the pacer relies on. */
class ProbePacerTest {
    private static final String SETTINGS = "000000040000000000";
    private static final String PING = "000008060000000000";
    private static final String ACK = "000008060100000000";
    private static final String PROBE = "02041010090e0707";
    private static final String KEEPALIVE = "0000000000000000";

    private final Http2ConnectionHandler http2 =
            new Http2ConnectionHandlerBuilder().frameListener(new Http2FrameAdapter()).build();
    private final ProbePacer pacer =
            WireStreams.before(http2, new ByteCount(size -> {}, size -> {}), 1).probes();
    private final EmbeddedChannel channel = new EmbeddedChannel(pacer, http2);

    @BeforeEach
    void greet() {
        channel.freezeTime();
        channel.writeInbound(Http2CodecUtil.connectionPrefaceBuf(), bytes(SETTINGS));
        sent();
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    private static ByteBuf bytes(String hex) {
        return Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex));
    }

    private String sent() {
        StringBuilder hex = new StringBuilder();
        for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
            hex.append(ByteBufUtil.hexDump(out));
            out.release();
        }
        return hex.toString();
    }

    private String ping(String data) {
        channel.writeInbound(bytes(PING + data));
        return sent();
    }

    private String afterTheDelay() {
        channel.advanceTimeBy(ProbePacer.DELAY_MILLIS, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        return sent();
    }

    @Test
    void onlyTheNextProbeIsAnsweredLate() {
        assertEquals(ACK + PROBE, ping(PROBE));

        pacer.delayNext();

        assertEquals(ACK + KEEPALIVE, ping(KEEPALIVE));
        assertEquals("", ping(PROBE));
        assertEquals(ACK + KEEPALIVE, ping(KEEPALIVE));
        assertEquals(ACK + PROBE, afterTheDelay());
        assertEquals(ACK + PROBE, ping(PROBE));
    }

    @Test
    void dataThatLookLikeAnAcknowledgementKeepTheirPlace() {
        pacer.delayNext();

        channel.writeOutbound(bytes(ACK + PROBE), bytes("ff"), bytes(ACK + PROBE));

        assertEquals(ACK + PROBE + "ff" + ACK + PROBE, sent());
        assertEquals("", afterTheDelay());
    }
}
