package org.pdtoolkit.etcdapi.gateway;

import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;

/**
 * Streams the messages of a gRPC call as the lines of an HTTP response. The response starts with
 * the first message, or when the call closes.
 *
 * <p>The next gRPC message is requested only when the HTTP connection asks for another line, so at
 * most one is buffered. Listener methods run one at a time and subscription methods run on the
 * event loop. Shared state is guarded by this object.
 */
final class StreamingResponseListener<A extends Message> extends ClientCall.Listener<A>
        implements Flow.Publisher<List<ByteBuffer>>, Flow.Subscription {
    private static final List<HttpField> FIELDS =
            List.of(new HttpField("Content-Type", JsonGateway.JSON));

    private final ClientCall<?, A> call;
    private final CompletableFuture<HttpReply> reply;

    /** Whether responses and errors are wrapped in the fields {@code result} and {@code error}. */
    private final boolean wrapped;

    private final String lineEnd;

    /**
     * Lines that the HTTP connection has not asked for yet: at most one message, followed by the
     * error if the call failed.
     */
    private final Queue<String> lines = new ArrayDeque<>();

    private Flow.Subscriber<? super List<ByteBuffer>> subscriber;
    private long wanted;
    private boolean begun;
    private boolean ended;

    StreamingResponseListener(ClientCall<?, A> call, CompletableFuture<HttpReply> reply) {
        this(call, reply, true, "\n");
    }

    private StreamingResponseListener(
            ClientCall<?, A> call,
            CompletableFuture<HttpReply> reply,
            boolean wrapped,
            String lineEnd) {
        this.call = call;
        this.reply = reply;
        this.wrapped = wrapped;
        this.lineEnd = lineEnd;
    }

    /** Returns a listener that publishes the messages of a WebSocket. */
    static <A extends Message> StreamingResponseListener<A> ofMessages(
            ClientCall<?, A> call, boolean wrapped) {
        return new StreamingResponseListener<>(call, new CompletableFuture<>(), wrapped, "");
    }

    private void addLine(String field, String json) {
        lines.add((wrapped ? "{\"" + field + "\":" + json + "}" : json) + lineEnd);
    }

    @Override
    public synchronized void onMessage(A message) {
        addLine("result", JsonMessages.print(message));
        begin(Status.OK);
        drain();
    }

    @Override
    public synchronized void onClose(Status status, Metadata trailers) {
        ended = true;
        if (!status.isOk()) {
            addLine("error", JsonMessages.print(status));
        }
        begin(status);
        drain();
    }

    private void begin(Status status) {
        if (!begun) {
            begun = true;
            reply.complete(
                    HttpReply.streamed(HttpStatus.of(status.getCode()), FIELDS, this)
                            .withErrorOf(status));
        }
    }

    @Override
    public synchronized void subscribe(Flow.Subscriber<? super List<ByteBuffer>> only) {
        subscriber = only;
        only.onSubscribe(this);
        drain();
    }

    @Override
    public synchronized void request(long count) {
        wanted += count;
        if (lines.isEmpty() && !ended) {
            call.request(1);
        } else {
            drain();
        }
    }

    @Override
    public void cancel() {
        call.cancel("context canceled", null);
    }

    /**
     * Emits the requested lines. Must be reentrant, because {@code onNext} may call {@link
     * #request}.
     */
    private void drain() {
        while (subscriber != null && wanted > 0 && !lines.isEmpty()) {
            wanted--;
            byte[] line = lines.remove().getBytes(StandardCharsets.UTF_8);
            subscriber.onNext(List.of(ByteBuffer.wrap(line)));
        }
        if (subscriber != null && ended && lines.isEmpty()) {
            Flow.Subscriber<?> done = subscriber;
            subscriber = null;
            done.onComplete();
        }
    }
}
