package org.pdtoolkit.ctl.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * A streaming HTTP/1.1 response. The constructor reads the status and headers; the stream yields
 * the body.
 */
final class HttpResponseStream extends InputStream {
    private static final int LINE_BYTES_MAX = 64 << 10;
    private static final long UNTIL_CLOSED = Long.MAX_VALUE;

    private final Socket socket;
    private final InputStream in;
    private final long deadline;
    private final byte[] buffer = new byte[8192];
    private int next;
    private int end;
    private final int status;
    private boolean chunked;
    private String date = "";
    private String errorCode = "";
    private String errorHint = "";
    // The bytes remaining in the body, or in the current chunk.
    private long left = UNTIL_CLOSED;

    /**
     * Reads the status line and headers.
     *
     * @param deadline the {@link System#nanoTime} by which the whole response, including the body,
     *     must arrive. Unlike a timeout per read, a deadline also stops a body that trickles in
     *     slowly.
     */
    HttpResponseStream(Socket socket, long deadline) throws IOException {
        this.socket = socket;
        this.in = socket.getInputStream();
        this.deadline = deadline;
        int code = statusLine();
        while (code < 200) {
            // Skip interim responses such as 100 Continue.
            headers();
            code = statusLine();
        }
        this.status = code;
        headers();
        if (code == 204 || code == 304) {
            left = 0;
        } else if (chunked) {
            left = chunk();
        }
    }

    int status() {
        return status;
    }

    /** Returns the Date header, or an empty string. */
    String date() {
        return date;
    }

    ErrorDetails error() {
        return ErrorDetails.parse(errorCode, errorHint);
    }

    private int statusLine() throws IOException {
        if (!fill()) {
            throw new EOFException("connection closed without a response");
        }
        String line = line();
        if (!line.startsWith("HTTP/1.") || line.length() < 12) {
            throw new IOException("the response is not HTTP");
        }
        return (int) number(line.substring(9, 12), 10);
    }

    private void headers() throws IOException {
        for (String line = line(); !line.isEmpty(); line = line()) {
            int colon = line.indexOf(':');
            String value = line.substring(colon + 1).strip();
            switch (line.substring(0, Math.max(colon, 0)).toLowerCase(Locale.ROOT)) {
                case "content-length" -> left = number(value, 10);
                case "transfer-encoding" -> chunked = value.equalsIgnoreCase("chunked");
                case "date" -> date = value;
                case ErrorDetails.CODE_HEADER -> errorCode = value;
                case ErrorDetails.HINT_HEADER -> errorHint = value;
                default -> {
                    // No caller needs other headers.
                }
            }
        }
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        while (true) {
            if (!fill()) {
                throw ended();
            }
            int from = next;
            while (next < end && buffer[next] != '\n') {
                next++;
            }
            line.append(new String(buffer, from, next - from, StandardCharsets.ISO_8859_1));
            if (line.length() > LINE_BYTES_MAX) {
                throw new IOException("the response is not HTTP");
            }
            if (next < end) {
                next++;
                int length = line.length();
                boolean carriage = length > 0 && line.charAt(length - 1) == '\r';
                return line.substring(0, carriage ? length - 1 : length);
            }
        }
    }

    /**
     * Reads the size of the next chunk. After the final chunk of size 0, also consumes the
     * trailers.
     */
    private long chunk() throws IOException {
        String line = line();
        int semicolon = line.indexOf(';');
        long length = number((semicolon < 0 ? line : line.substring(0, semicolon)).strip(), 16);
        if (length == 0) {
            while (!line().isEmpty()) {
                // Discard the trailers.
            }
        }
        return length;
    }

    private static long number(String text, int radix) throws IOException {
        try {
            long number = Long.parseLong(text, radix);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Fall through to the exception below.
        }
        throw new IOException("the response is not HTTP");
    }

    private static IOException ended() {
        return new EOFException("the response is truncated");
    }

    /** Refills the buffer if it is empty, blocking for data. Returns false at end of stream. */
    private boolean fill() throws IOException {
        if (next == end) {
            socket.setSoTimeout(Dialer.millisTo(deadline));
            next = 0;
            end = Math.max(0, in.read(buffer, 0, buffer.length));
        }
        return next < end;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int from, int count) throws IOException {
        if (count == 0) {
            return 0;
        }
        if (left == 0) {
            return -1;
        }
        if (!fill()) {
            if (left == UNTIL_CLOSED) {
                return -1;
            }
            throw ended();
        }
        int n = (int) Math.min(Math.min(count, end - next), left);
        System.arraycopy(buffer, next, bytes, from, n);
        next += n;
        if (left != UNTIL_CLOSED) {
            left -= n;
            if (left == 0 && chunked) {
                line();
                left = chunk();
            }
        }
        return n;
    }
}
