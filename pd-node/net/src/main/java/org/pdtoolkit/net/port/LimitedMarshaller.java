package org.pdtoolkit.net.port;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import io.grpc.Detachable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * Parses small gRPC requests and defers large ones. {@link #parse} returns the request, a {@link
 * Deferred} request, or the {@link Status} with which {@link LimitedCall} rejects it.
 *
 * <p>Thread-safe.
 */
final class LimitedMarshaller<Q> implements MethodDescriptor.Marshaller<Object> {
    /**
     * Maximum decompressed size of a message. Bounds the time that the event loop spends
     * decompressing.
     */
    private static final int INFLATED_BYTES_MAX = 16 << 20;

    private final MethodDescriptor.Marshaller<Q> parser;
    private final RequestBudget budget;

    /** The request's protobuf type; null if the message is only forwarded. */
    private final Descriptor type;

    LimitedMarshaller(MethodDescriptor<Q, ?> method, RequestBudget budget) {
        this.parser = method.getRequestMarshaller();
        this.budget = budget;
        this.type =
                method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                        ? schema.getMethodDescriptor().getInputType()
                        : null;
    }

    /** Serializes a request that is forwarded to the leader. */
    @Override
    @SuppressWarnings("unchecked") // Only requests of the parser's type are forwarded.
    public InputStream stream(Object request) {
        return parser.stream((Q) request);
    }

    @Override
    public Object parse(InputStream message) {
        try {
            if (message instanceof KnownLength) {
                int size = message.available();
                if (size <= RequestBudget.UNCOUNTED_BYTES) {
                    return parseNow(message);
                }
                if (size > RequestBudget.SMALL_BYTES && message instanceof Detachable buffers) {
                    return defer(buffers.detach(), size);
                }
            }
            return parseCopy(message.readNBytes(INFLATED_BYTES_MAX + 1));
        } catch (IOException e) {
            return malformed(e);
        } catch (StatusRuntimeException inflatedTooFar) {
            return inflatedTooFar.getStatus();
        }
    }

    private Object parseCopy(byte[] message) throws IOException {
        if (message.length > INFLATED_BYTES_MAX) {
            return status(
                    RequestRefusedException.tooLarge(
                            "the decompressed message exceeds the limit of %d bytes"
                                    .formatted(INFLATED_BYTES_MAX)));
        }
        InputStream copy = new ByteArrayInputStream(message);
        boolean small =
                message.length <= RequestBudget.SMALL_BYTES
                        && count(CodedInputStream.newInstance(message))
                                <= RequestBudget.SMALL_VALUES;
        return small ? parseNow(copy) : defer(copy, message.length);
    }

    private Object parseNow(InputStream message) {
        try {
            return parser.parse(message);
        } catch (StatusRuntimeException e) {
            return malformed(e.getCause() == null ? e : e.getCause());
        }
    }

    private Object defer(InputStream message, int size) throws IOException {
        RequestBudget.Buffer buffer = budget.buffer();
        if (buffer.resize(size)) {
            return new Deferred(this, message, size, buffer);
        }
        message.close();
        return status(RequestRefusedException.busy());
    }

    private long count(CodedInputStream message) {
        return type == null ? 0 : ValueCounter.protobuf(message, type);
    }

    private static Status malformed(Throwable cause) {
        return Status.INVALID_ARGUMENT.withDescription(
                "cannot parse the request: " + cause.getMessage());
    }

    static Status status(RequestRefusedException refusal) {
        return Status.RESOURCE_EXHAUSTED.withDescription(refusal.getMessage());
    }

    /** A large request that has not been parsed yet. Must be closed. Not thread-safe. */
    record Deferred(
            LimitedMarshaller<?> marshaller,
            InputStream message,
            int size,
            RequestBudget.Buffer buffer) {
        long countValues() {
            try {
                message.mark(size);
                long values = marshaller.count(CodedInputStream.newInstance(message));
                message.reset();
                return values;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Returns the request, or the {@link Status} of a malformed one. */
        Object parse() {
            return marshaller.parseNow(message);
        }

        void close() {
            buffer.release();
            try {
                message.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
