package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ConnectionClosedException;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.MalformedChunkCodingException;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.impl.io.SocketHolder;
import org.apache.hc.core5.http.message.MessageSupport;

/** One HTTP/1.1 request on a socket that the caller opens and closes. */
final class HttpCall extends DefaultBHttpClientConnection {
    private static final Http1Config LIMITS =
            Http1Config.custom().setMaxLineLength(64 << 10).setMaxHeaderCount(1_000).build();

    private static final int BYTES_PER_TIMEOUT = 32 << 20;

    private final ClassicHttpResponse response;
    private boolean ended;

    /**
     * Sends the request, and reads the head of the response.
     *
     * @param deadline the {@link System#nanoTime} by which the response must arrive. Unlike a
     *     timeout per read, a deadline also stops a body that trickles in slowly. It is renewed
     *     after each {@link #BYTES_PER_TIMEOUT}, so that it does not limit the size of a list.
     */
    HttpCall(Socket socket, ClassicHttpRequest request, long deadline) throws IOException {
        super(LIMITS, null, StandardCharsets.UTF_8.newEncoder());
        bind(
                new SocketHolder(socket) {
                    @Override
                    protected InputStream getInputStream(Socket from) throws IOException {
                        return until(from, deadline);
                    }
                });
        try {
            sendRequestHeader(request);
            sendRequestEntity(request);
            flush();
            ClassicHttpResponse head = receiveResponseHeader();
            while (head.getCode() < 200) {
                head = receiveResponseHeader();
            }
            if (ended) {
                // The parser takes the end of the stream for the end of the headers.
                throw malformed(null);
            }
            if (MessageSupport.canResponseHaveBody(request.getMethod(), head)) {
                receiveResponseEntity(head);
            }
            response = head;
        } catch (NoHttpResponseException e) {
            throw new IOException("connection closed without a response", e);
        } catch (HttpException | MessageConstraintException | IllegalArgumentException e) {
            throw malformed(e);
        }
    }

    private InputStream until(Socket socket, long deadline) throws IOException {
        long timeout = deadline - System.nanoTime();
        return new BlockInput(socket.getInputStream()) {
            private long due = deadline;
            private long received;

            @Override
            public int read(byte[] bytes, int from, int length) throws IOException {
                socket.setSoTimeout(Dialer.millisTo(due));
                int count = in.read(bytes, from, length);
                received += count;
                if (received >= BYTES_PER_TIMEOUT) {
                    received = 0;
                    due = System.nanoTime() + timeout;
                }
                ended |= count < 0;
                return count;
            }
        };
    }

    private IOException malformed(Exception cause) {
        return new IOException(
                ended ? "the response is truncated" : "the response is not HTTP", cause);
    }

    int status() {
        return response.getCode();
    }

    /** Returns the value of a header, or an empty string. */
    String header(String name) {
        Header header = response.getLastHeader(name);
        return header == null ? "" : header.getValue();
    }

    ErrorDetails error() {
        return ErrorDetails.parse(
                header(ErrorDetails.CODE_HEADER), header(ErrorDetails.HINT_HEADER));
    }

    /** Returns the body. Closing it has no effect, so that the rest is not downloaded. */
    InputStream body() throws IOException {
        if (response.getEntity() == null) {
            return InputStream.nullInputStream();
        }
        return new BlockInput(response.getEntity().getContent()) {
            @Override
            public int read(byte[] bytes, int from, int length) throws IOException {
                int count;
                try {
                    count = in.read(bytes, from, length);
                } catch (ConnectionClosedException | MalformedChunkCodingException e) {
                    throw malformed(e);
                }
                // The parser accepts a last chunk size that the end of the stream has cut.
                if (count < 0 && ended && response.getEntity().isChunked()) {
                    throw malformed(null);
                }
                return count;
            }
        };
    }

    /**
     * A filter that gets all reads as blocks, and closes nothing. Commons IO's ProxyInputStream
     * would generate a class at every start (ADR 0012).
     */
    private abstract static class BlockInput extends InputStream {
        final InputStream in;

        BlockInput(InputStream in) {
            this.in = in;
        }

        @Override
        public abstract int read(byte[] bytes, int from, int length) throws IOException;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }
    }
}
