package org.pdtoolkit.net.port;

import io.grpc.Attributes;
import io.grpc.Drainable;
import io.grpc.InternalMetadata;
import io.grpc.InternalStatus;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.pdtoolkit.net.work.FailureLog;

/**
 * A unary call that is served from its HTTP/2 frames, without gRPC's stream, executors, deframer
 * and write queue. The method's interceptors and handler see an ordinary {@link ServerCall}. The
 * response is written as a whole when the call is closed.
 *
 * <p>The listener runs on the connection's event loop; the service may respond from any thread.
 */
final class DirectCall<Q, A> extends ServerCall<Q, A> {
    private static final int PREFIX_BYTES = MessageBoundaries.PREFIX_BYTES;

    /** The parts of a connection that its calls use. */
    record Transport(
            ChannelHandlerContext context,
            Http2ConnectionEncoder encoder,
            FrameBatch frames,
            Attributes attributes) {}

    private final Transport transport;
    private final Http2Stream stream;
    private final ServerMethodDefinition<Q, A> method;
    private final List<ServerStreamTracer> tracers;

    // These three are used only on the event loop.
    private Listener<Q> listener = new Listener<>() {};
    private boolean starting;
    private boolean ended;

    private volatile boolean cancelled;

    // The response. Guarded by this until the call is closed, and unchanged afterwards.
    private Metadata headers;
    private ByteBuf message;
    private Status status;
    private Metadata trailers;

    DirectCall(
            Transport transport,
            Http2Stream stream,
            ServerMethodDefinition<Q, A> method,
            List<ServerStreamTracer> tracers) {
        this.transport = transport;
        this.stream = stream;
        this.method = method;
        this.tracers = tracers;
    }

    /** Passes the complete request to the service, and writes the response if it is ready. */
    void start(Metadata metadata, byte[] request) {
        for (ServerStreamTracer tracer : tracers) {
            tracer.inboundMessage(0);
            tracer.inboundWireSize(request.length);
        }
        starting = true;
        try {
            listener = method.getServerCallHandler().startCall(this, metadata);
            if (!isClosed()) {
                listener.onMessage(getMethodDescriptor().parseRequest(new RequestBytes(request)));
                listener.onHalfClose();
            }
        } catch (RuntimeException e) {
            FailureLog.record("grpc", e);
            close(LimitedCall.INTERNAL_ERROR, new Metadata());
        } finally {
            starting = false;
        }
        if (isClosed()) {
            finish();
        }
    }

    private static final class RequestBytes extends ByteArrayInputStream implements KnownLength {
        RequestBytes(byte[] bytes) {
            super(bytes);
        }
    }

    private synchronized boolean isClosed() {
        return status != null;
    }

    /** Cancels the call unless it has responded. Called when its HTTP/2 stream closes. */
    void onStreamClosed() {
        if (!ended) {
            ended = true;
            cancelled = true;
            tracers.forEach(tracer -> tracer.streamClosed(Status.CANCELLED));
            listener.onCancel();
            release();
        }
    }

    /** Does nothing: the only request message is delivered when the call starts. */
    @Override
    public void request(int messages) {}

    @Override
    public synchronized void sendHeaders(Metadata metadata) {
        headers = status == null ? metadata : headers;
    }

    @Override
    public void sendMessage(A response) {
        ByteBuf encoded = encode(response);
        synchronized (this) {
            if (status == null && message == null && !cancelled) {
                message = encoded;
                return;
            }
        }
        encoded.release();
    }

    /** Returns the message with gRPC's prefix. A large message stays outside the heap. */
    private ByteBuf encode(A response) {
        try (InputStream source = getMethodDescriptor().streamResponse(response)) {
            int size = source.available();
            if (size > FrameBatch.BYTES_MAX && source instanceof Drainable large) {
                ByteBuf buffer = transport.context().alloc().directBuffer(PREFIX_BYTES + size);
                large.drainTo(new ByteBufOutputStream(buffer.writeByte(0).writeInt(size)));
                return buffer;
            }
            byte[] bytes = new byte[PREFIX_BYTES + size];
            if (source.readNBytes(bytes, PREFIX_BYTES, size) < size || source.read() >= 0) {
                throw new IOException("the marshaller does not know the size of its message");
            }
            return Unpooled.wrappedBuffer(bytes).setInt(1, size);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close(Status outcome, Metadata metadata) {
        synchronized (this) {
            if (status != null) {
                return;
            }
            status = outcome;
            trailers = metadata;
        }
        ChannelHandlerContext context = transport.context();
        if (context.executor().inEventLoop() && starting) {
            return;
        }
        try {
            context.executor()
                    .execute(() -> {
                        finish();
                        context.channel().flush();
                    });
        } catch (RejectedExecutionException portClosed) {
            release();
        }
    }

    private void finish() {
        if (ended) {
            return;
        }
        ended = true;
        for (ServerStreamTracer tracer : tracers) {
            if (message != null) {
                tracer.outboundWireSize(message.readableBytes() - PREFIX_BYTES);
            }
            tracer.streamClosed(status);
        }
        boolean plain =
                status.isOk()
                        && message != null
                        && (headers == null || InternalMetadata.headerCount(headers) == 0)
                        && InternalMetadata.headerCount(trailers) == 0;
        if (!plain || !transport.frames().respond(stream, message)) {
            writeWithEncoder();
        }
        release();
        listener.onComplete();
    }

    private void writeWithEncoder() {
        ChannelHandlerContext context = transport.context();
        Http2ConnectionEncoder encoder = transport.encoder();
        Http2Headers fields =
                new DefaultHttp2Headers().status("200").set("content-type", "application/grpc");
        if (headers != null || message != null) {
            add(fields, headers == null ? new Metadata() : headers);
            encoder.writeHeaders(context, stream.id(), fields, 0, false, context.newPromise());
            fields = new DefaultHttp2Headers();
        }
        if (message != null) {
            encoder.writeData(
                    context, stream.id(), message.retain(), 0, false, context.newPromise());
        }
        trailers.discardAll(InternalStatus.CODE_KEY);
        trailers.discardAll(InternalStatus.MESSAGE_KEY);
        trailers.put(InternalStatus.CODE_KEY, status);
        if (status.getDescription() != null) {
            trailers.put(InternalStatus.MESSAGE_KEY, status.getDescription());
        }
        add(fields, trailers);
        encoder.writeHeaders(context, stream.id(), fields, 0, true, context.newPromise());
    }

    private static void add(Http2Headers fields, Metadata metadata) {
        byte[][] parts = InternalMetadata.serialize(metadata);
        for (int i = 0; i < parts.length; i += 2) {
            AsciiString name = new AsciiString(parts[i]);
            byte[] value =
                    name.endsWith(Metadata.BINARY_HEADER_SUFFIX)
                            ? Base64.getEncoder().withoutPadding().encode(parts[i + 1])
                            : parts[i + 1];
            fields.add(name, new AsciiString(value));
        }
    }

    private synchronized void release() {
        if (message != null) {
            message.release();
            message = null;
        }
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public Attributes getAttributes() {
        return transport.attributes();
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }
}
