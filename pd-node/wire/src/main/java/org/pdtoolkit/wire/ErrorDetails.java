package org.pdtoolkit.wire;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;

/**
 * The code and hint of a catalogue error. They are sent in HTTP headers and gRPC trailers, because
 * bodies and status messages must stay identical to PD's and etcd's.
 *
 * <p>Inside the process, an instance is the cause of a {@link Status}. gRPC never sends a cause, so
 * the client port copies it to the trailers when it closes the call. An instance is never thrown.
 */
public final class ErrorDetails extends RuntimeException {
    public static final String CODE_HEADER = "PD-Error-Code";
    public static final String HINT_HEADER = "PD-Error-Hint";

    private static final long serialVersionUID = 1L;
    private static final int VALUE_CHARS_MAX = 300;
    private static final Metadata.Key<String> CODE =
            Metadata.Key.of(CODE_HEADER, Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> HINT =
            Metadata.Key.of(HINT_HEADER, Metadata.ASCII_STRING_MARSHALLER);

    private final String code;
    private final String hint;

    private ErrorDetails(String code, String hint) {
        super(code, null, false, false);
        this.code = headerValue(code);
        this.hint = headerValue(hint);
    }

    public static ErrorDetails of(ErrorRow row) {
        return new ErrorDetails(row.code(), row.hint());
    }

    /** Returns the details of a status, or nothing if the status is not a catalogue error. */
    public static Optional<ErrorDetails> find(Status status) {
        return status.getCause() instanceof ErrorDetails details
                ? Optional.of(details)
                : Optional.empty();
    }

    /** Returns the status of a failed call, with the details that another member sent for it. */
    public static Status statusOf(StatusRuntimeException failure) {
        Metadata trailers = failure.getTrailers();
        if (trailers == null || !trailers.containsKey(CODE) || !trailers.containsKey(HINT)) {
            return failure.getStatus();
        }
        return failure.getStatus()
                .withCause(new ErrorDetails(trailers.get(CODE), trailers.get(HINT)));
    }

    public String code() {
        return code;
    }

    public String hint() {
        return hint;
    }

    /** Sets the two trailers, replacing earlier values. */
    public void writeTo(Metadata trailers) {
        trailers.discardAll(CODE);
        trailers.discardAll(HINT);
        trailers.put(CODE, code);
        trailers.put(HINT, hint);
    }

    /** Truncates a value and replaces all but printable ASCII, which both protocols accept. */
    private static String headerValue(String value) {
        char[] chars = value.substring(0, Math.min(value.length(), VALUE_CHARS_MAX)).toCharArray();
        for (int i = 0; i < chars.length; i++) {
            if (chars[i] < ' ' || chars[i] > '~') {
                chars[i] = '?';
            }
        }
        return new String(chars).strip();
    }
}
