package org.pdtoolkit.ctl.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that an HTTP/1.1 response is read or refused in the same way however its bytes arrive, and
 * that a body survives both framings.
 */
@Tag("long")
class HttpResponseFuzzer {
    static Stream<byte[]> seeds() {
        return Stream.of(
                        "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nDate: now\r\n\r\n{}",
                        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.0 500 \r\n"
                                + "PD-Error-Code: PD-1001\r\n\r\nx",
                        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
                                + "1;a\r\nx\r\n0\r\nA: b\r\n\r\n")
                .map(text -> text.getBytes(StandardCharsets.ISO_8859_1));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        String text = new String(input, StandardCharsets.ISO_8859_1);
        assertEquals(read(text, Integer.MAX_VALUE), read(text, 1));
        String ok = "HTTP/1.1 200 OK\r\n";
        String sized = ok + "Content-Length: " + input.length + "\r\n\r\n" + text;
        String chunked =
                ok
                        + "Transfer-Encoding: chunked\r\n\r\n"
                        + Integer.toHexString(input.length)
                        + "\r\n"
                        + text
                        + "\r\n0\r\n\r\n";
        assertEquals("200 " + text, read(sized + "more", 7));
        assertEquals("200 " + text, read(chunked, 7));
        assertEquals("refused", read(sized.substring(0, sized.length() - 1), 7));
    }

    /** Returns the status and the body, or "refused". */
    static String read(String response, int readBytesMax) {
        try (Socket socket =
                new ScriptedSocket(response.getBytes(StandardCharsets.ISO_8859_1), readBytesMax)) {
            HttpResponseStream in = new HttpResponseStream(socket, ScriptedSocket.deadline());
            assertNotNull(in.error());
            return in.status() + " " + new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException refused) {
            return "refused";
        }
    }
}
