package org.pdtoolkit.tests.burst;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Gives the checker invalid frames. Each is written as type, flags, stream and payload in hex. */
class FrameCheckerTest implements FrameChecker.Listener {
    private final FrameChecker checker = new FrameChecker(this);
    private final List<String> passed = new ArrayList<>();

    /** Opens streams 1 and 3 with a window of 4 bytes, and receives the frames byte by byte. */
    private void receive(String frames) {
        checker.sentSettings(new FrameChecker.Settings(4, 4_096, 16_384));
        checker.sentHeaders(1);
        checker.sentHeaders(3);
        ByteBuf all = Unpooled.buffer();
        for (String frame : ("4 0 0; 4 1 0; " + frames).split("; ")) {
            String[] words = frame.split(" ");
            new Frame(
                            Integer.parseInt(words[0]),
                            Integer.parseInt(words[1]),
                            Integer.parseInt(words[2]),
                            Unpooled.wrappedBuffer(
                                    ByteBufUtil.decodeHexDump(words.length > 3 ? words[3] : "")))
                    .writeTo(all);
        }
        ByteBuf in = Unpooled.buffer();
        while (all.isReadable()) {
            checker.receive(in.writeBytes(all, 1));
        }
    }

    @Test
    void validFramesReachTheListener() {
        receive("1 0 1; 9 4 1 88; 0 8 1 01abcd00; 1 5 1; 3 0 1 00000000");
        assertEquals(
                List.of("type 4", "type 4", "status 200", "data abcd", "status null", "type 3"),
                passed);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 0 1 88; 0 0 3 00                    | not contiguous
                    1 0 1 88; 9 4 3                       | not contiguous
                    9 4 1 88                              | not contiguous
                    1 4 1 ff00                            | illegal index
                    1 4 1                                 | without :status
                    1 4 1 88; 1 4 1                       | trailers without END_STREAM
                    1 4 1 88; 1 5 1 88                    | trailers with a pseudo-header
                    1 4 5 88                              | has not opened
                    0 0 1 00                              | before the response headers
                    1 4 1 88; 0 0 1 000000; 0 0 1 0000    | exceeds the stream's window
                    1 4 1 88; 0 8 1 05                    | too much padding
                    1 4 1 88; 0 2 1 00                    | undefined flags
                    1 5 1 88; 0 0 1 00                    | after END_STREAM
                    1 4 1 88; 3 0 1 00000008; 0 0 1 00    | after the server's RST_STREAM
                    3 0 1 00000008; 1 4 1 88              | after the server's RST_STREAM
                    3 0 1 00000000                        | before the response is complete
                    8 0 0 00000000                        | 6.9
                    6 1 0 0000000000000001                | PING that was not sent
                    4 1 0                                 | 6.5.3
                    5 4 1 0000000288                      | unexpected frame
                    """)
    void anInvalidFrameIsReported(String frames, String expected) {
        String message = assertThrows(ProtocolViolation.class, () -> receive(frames)).getMessage();
        assertTrue(message.contains(expected), message);
    }

    @Test
    void theConnectionsWindowLimitsAllStreamsTogether() {
        receive("1 4 1 88");
        checker.sentWindowUpdate(1, 1 << 20);
        ByteBuf in = Unpooled.buffer();
        for (int i = 0; i < 4; i++) {
            new Frame(0, 0, 1, Unpooled.wrappedBuffer(new byte[16_384])).writeTo(in);
        }
        String message =
                assertThrows(ProtocolViolation.class, () -> checker.receive(in)).getMessage();
        assertTrue(message.contains("exceeds the connection's window"), message);
    }

    @Override
    public void onHeaders(int stream, Http2Headers headers, boolean last) {
        passed.add("status " + headers.status());
    }

    @Override
    public void onData(int stream, ByteBuf data, int charged) {
        passed.add("data " + ByteBufUtil.hexDump(data));
    }

    @Override
    public void onControl(Frame frame) {
        passed.add("type " + frame.type());
    }
}
