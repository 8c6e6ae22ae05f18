package org.pdtoolkit.ctl.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http2.hpack.HPackDecoder;
import org.apache.hc.core5.http2.hpack.HPackException;
import org.apache.hc.core5.util.ByteArrayBuffer;

/**
 * Collects the headers, data and trailers of one gRPC response. Headers and trailers are merged,
 * because a server that fails before it responds sends the status in its only header block.
 */
final class GrpcResponse {
    /** HTTP/2's default SETTINGS_HEADER_TABLE_SIZE, which the client does not change. */
    private static final int HPACK_TABLE_BYTES = 4096;

    private static final int HEADER_BLOCK_BYTES_MAX = 1 << 20;
    private static final int DATA_BYTES_MAX = 256 << 20;

    /** A gRPC message starts with a compression flag and a four-byte length. */
    private static final int MESSAGE_PREFIX_BYTES = 5;

    /**
     * One decoder for both headers and trailers, because the trailers may refer to HPACK table
     * entries that the headers added.
     */
    private final HPackDecoder hpack = new HPackDecoder(HPACK_TABLE_BYTES, StandardCharsets.UTF_8);

    private final ByteArrayOutputStream headerBlock = new ByteArrayOutputStream();
    private final Map<String, String> headers = new HashMap<>();
    private final ByteArrayBuffer data = new ByteArrayBuffer(256);

    /** Adds a fragment of a header block, and decodes the block after its last fragment. */
    void addHeaders(byte[] fragment, boolean last) throws IOException {
        headerBlock.writeBytes(fragment);
        if (headerBlock.size() > HEADER_BLOCK_BYTES_MAX) {
            throw new IOException("the response headers are larger than 1 MiB");
        }
        if (!last) {
            return;
        }
        try {
            for (Header header : hpack.decodeHeaders(ByteBuffer.wrap(headerBlock.toByteArray()))) {
                headers.put(header.getName(), header.getValue());
            }
        } catch (HPackException | IllegalArgumentException | IllegalStateException e) {
            throw new IOException("the response headers are not valid HPACK", e);
        }
        headerBlock.reset();
    }

    void addData(byte[] bytes) throws IOException {
        data.append(bytes, 0, bytes.length);
        if (data.length() > DATA_BYTES_MAX) {
            throw new IOException("the response is larger than 256 MiB");
        }
    }

    /**
     * Returns the {@code grpc-status}. Unrecognized values are {@link GrpcStatus#UNKNOWN}.
     *
     * @throws IOException if the response has none, as when a proxy sends an HTTP error
     */
    GrpcStatus status() throws IOException {
        String code = headers.get("grpc-status");
        if (code == null) {
            throw new IOException(
                    "no grpc-status was sent (HTTP status "
                            + headers.getOrDefault(":status", "missing")
                            + ")");
        }
        return GrpcStatus.parse(code);
    }

    /** Returns the percent-decoded {@code grpc-message}, or an empty string if there is none. */
    String statusMessage() {
        String encoded = headers.getOrDefault("grpc-message", "");
        try {
            // Escape plus signs first: URLDecoder would turn them into spaces, but in gRPC they are
            // literal.
            return URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            // Return the message undecoded. The gRPC protocol forbids discarding a status message
            // because its percent-encoding is invalid.
            return encoded;
        }
    }

    /** Returns the code and hint in the trailers. */
    ErrorDetails error() {
        return ErrorDetails.parse(
                headers.getOrDefault(ErrorDetails.CODE_HEADER, ""),
                headers.getOrDefault(ErrorDetails.HINT_HEADER, ""));
    }

    /** Removes and returns the next complete message, without its prefix, or {@code null}. */
    byte[] nextMessage() throws IOException {
        if (data.length() < MESSAGE_PREFIX_BYTES) {
            return null;
        }
        byte[] bytes = data.array();
        int length = ByteBuffer.wrap(bytes).getInt(1);
        if (bytes[0] != 0 || length < 0) {
            throw notOneMessage();
        }
        if (data.length() - MESSAGE_PREFIX_BYTES < length) {
            return null;
        }
        int end = MESSAGE_PREFIX_BYTES + length;
        byte[] message = Arrays.copyOfRange(bytes, MESSAGE_PREFIX_BYTES, end);
        System.arraycopy(bytes, end, bytes, 0, data.length() - end);
        data.setLength(data.length() - end);
        return message;
    }

    /** Returns the message of a unary call, without its prefix. */
    byte[] message() throws IOException {
        byte[] message = nextMessage();
        if (message == null || !data.isEmpty()) {
            throw notOneMessage();
        }
        return message;
    }

    /** Returns whether the data ends in the middle of a message. */
    boolean hasPartialMessage() {
        return !data.isEmpty();
    }

    private static IOException notOneMessage() {
        return new IOException("expected exactly one uncompressed gRPC message");
    }
}
