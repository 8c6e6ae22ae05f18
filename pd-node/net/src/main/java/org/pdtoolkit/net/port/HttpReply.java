package org.pdtoolkit.net.port;

import io.grpc.Status;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow;
import org.pdtoolkit.wire.ErrorDetails;
import org.pdtoolkit.wire.ErrorRow;

/**
 * An HTTP response. The port sets {@code Content-Length}, {@code Transfer-Encoding}, {@code Date}
 * and {@code Connection}.
 *
 * @param body the whole body, or empty if {@code stream} is present; must not be modified
 * @param stream a chunked body. The port subscribes once, requests a chunk whenever the connection
 *     is writable, and cancels if the client disconnects. An error closes the connection without
 *     the final chunk, so the client sees a truncated body
 * @param attachment a value for the filters around the endpoint, which is not sent
 */
public record HttpReply(
        int status,
        List<HttpField> fields,
        byte[] body,
        Optional<Flow.Publisher<List<ByteBuffer>>> stream,
        Optional<Object> attachment) {
    private static final byte[] NOTHING = {};

    public HttpReply {
        fields = List.copyOf(fields);
    }

    public HttpReply(
            int status,
            List<HttpField> fields,
            byte[] body,
            Optional<Flow.Publisher<List<ByteBuffer>>> stream) {
        this(status, fields, body, stream, Optional.empty());
    }

    public HttpReply(int status, List<HttpField> fields, byte[] body) {
        this(status, fields, body, Optional.empty());
    }

    /** Returns a response without a body or content type. */
    public static HttpReply empty(int status) {
        return new HttpReply(status, List.of(), NOTHING);
    }

    public static HttpReply of(int status, String contentType, byte[] body) {
        return new HttpReply(status, List.of(new HttpField("Content-Type", contentType)), body);
    }

    public static HttpReply of(int status, String contentType, String body) {
        return of(status, contentType, body.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a response with a chunked body. */
    public static HttpReply streamed(
            int status, List<HttpField> fields, Flow.Publisher<List<ByteBuffer>> stream) {
        return new HttpReply(status, fields, NOTHING, Optional.of(stream));
    }

    /** Accepts a request for which {@link HttpCall#wantsWebSocket} is true. */
    public static HttpReply upgrade(WebSocketSession session) {
        return streamed(101, List.of(), session);
    }

    /** Returns a copy with an additional header. */
    public HttpReply with(String name, String value) {
        List<HttpField> more = new ArrayList<>(fields);
        more.add(new HttpField(name, value));
        return new HttpReply(status, more, body, stream, attachment);
    }

    public HttpReply withAttachment(Object value) {
        return new HttpReply(status, fields, body, stream, Optional.of(value));
    }

    /** Returns a copy with the code and hint of a catalogue error in its headers. */
    public HttpReply withError(ErrorRow row) {
        return with(ErrorDetails.of(row));
    }

    /** Returns a copy with the code and hint of a gRPC status, if it is a catalogue error. */
    public HttpReply withErrorOf(Status outcome) {
        return ErrorDetails.find(outcome).map(this::with).orElse(this);
    }

    /** Returns a copy with the code and hint of another response, if it has them. */
    public HttpReply withErrorOf(HttpReply other) {
        HttpReply copy = this;
        for (HttpField field : other.fields) {
            if (field.name().equals(ErrorDetails.CODE_HEADER)
                    || field.name().equals(ErrorDetails.HINT_HEADER)) {
                copy = copy.with(field.name(), field.value());
            }
        }
        return copy;
    }

    private HttpReply with(ErrorDetails details) {
        return with(ErrorDetails.CODE_HEADER, details.code())
                .with(ErrorDetails.HINT_HEADER, details.hint());
    }
}
