package org.pdtoolkit.ctl.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.junit.jupiter.api.Test;

class HttpCallTest {
    private static final int MIB = 1 << 20;

    /** The time at which each read of the socket would have timed out. */
    private final List<Long> timeouts = new ArrayList<>();

    private Socket responding(int bodyBytes) {
        byte[] head =
                ("HTTP/1.1 200 OK\r\nContent-Length: " + bodyBytes + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII);
        InputStream in =
                new ScriptedSocket(Arrays.copyOf(head, head.length + bodyBytes), MIB)
                        .getInputStream();
        return new Socket() {
            @Override
            public InputStream getInputStream() {
                return in;
            }

            @Override
            public OutputStream getOutputStream() {
                return OutputStream.nullOutputStream();
            }

            @Override
            public void setSoTimeout(int millis) {
                timeouts.add(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
            }
        };
    }

    @Test
    void theDeadlineDoesNotLimitTheSizeOfAResponse() throws IOException {
        Socket socket = responding(33 * MIB);
        long before = System.nanoTime();
        long deadline = before + TimeUnit.HOURS.toNanos(1);
        try (HttpCall call =
                new HttpCall(socket, new BasicClassicHttpRequest("GET", "/"), deadline)) {
            long delay = TimeUnit.MILLISECONDS.toNanos(50);
            long resume = System.nanoTime() + (System.nanoTime() - before) + delay;
            while (System.nanoTime() < resume) {
                LockSupport.parkNanos(delay);
            }
            assertEquals(33 * MIB, call.body().transferTo(OutputStream.nullOutputStream()));
            assertTrue(timeouts.getLast() - deadline > delay / 2, "the deadline was not renewed");
        }
    }
}
