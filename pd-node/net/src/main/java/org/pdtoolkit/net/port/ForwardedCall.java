package org.pdtoolkit.net.port;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * Proxies a gRPC call: forwards requests to an upstream call and responses back to the client.
 *
 * <p>The next message is requested from one side only when the other side is ready, so nothing is
 * buffered here. Each direction runs on the event loop of one of the two connections. The shared
 * flags are guarded by this object.
 */
public final class ForwardedCall<Q, A> extends ClientCall.Listener<A> {
    /**
     * The flow-control window that the upstream channel must have. It fills if the client stalls.
     */
    public static final int WINDOW_BYTES = 256 << 10;

    private final ClientMemory.Reservation window;
    private final ServerCall<Q, A> call;
    private final ClientCall<Q, A> upstream;
    private boolean requestWanted;
    private boolean responseWanted;
    private volatile boolean refused;

    private ForwardedCall(ServerCall<Q, A> call, ClientCall<Q, A> upstream) {
        this.call = call;
        this.upstream = upstream;
        this.window = ClientAccounts.of(call).buffers().reservation();
    }

    /**
     * Starts the upstream call, with the deadline of the current context.
     *
     * @param call the client's call; no message may have been requested from it yet
     * @param metadata headers to send upstream
     * @param received the client's headers, whose {@link ForwardedChain} is continued
     * @return the listener for the client's call
     */
    public static <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, Channel target, Metadata metadata, Metadata received) {
        ForwardedChain.of(call, received).writeTo(metadata);
        ClientCall<Q, A> upstream =
                target.newCall(
                        call.getMethodDescriptor(),
                        CallOptions.DEFAULT.withDeadline(Context.current().getDeadline()));
        ForwardedCall<Q, A> forwarded = new ForwardedCall<>(call, upstream);
        upstream.start(forwarded, metadata);
        upstream.request(1);
        call.request(1);
        return forwarded.new FromClient();
    }

    /** Starts the upstream call with all of the client's headers. */
    public static <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, Channel target, Metadata headers) {
        return start(call, target, headers, headers);
    }

    /**
     * Copies an unparsed message, as etcd's services have them. gRPC frees its buffer after the
     * delivery, but a call that is still connecting, or is in-process, reads it later.
     */
    @SuppressWarnings("unchecked")
    private static <Q> Q detached(Q message) {
        try {
            return message instanceof InputStream raw
                    ? (Q) new ByteArrayInputStream(raw.readAllBytes())
                    : message;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class FromClient extends ServerCall.Listener<Q> {
        @Override
        public void onMessage(Q message) {
            synchronized (ForwardedCall.this) {
                if (refused) {
                    return;
                }
                upstream.sendMessage(detached(message));
                if (upstream.isReady()) {
                    call.request(1);
                } else {
                    requestWanted = true;
                }
            }
        }

        @Override
        public void onHalfClose() {
            synchronized (ForwardedCall.this) {
                if (!refused) {
                    upstream.halfClose();
                }
            }
        }

        @Override
        public void onCancel() {
            window.close();
            upstream.cancel("the client cancelled the forwarded call", null);
        }

        @Override
        public void onReady() {
            synchronized (ForwardedCall.this) {
                if (responseWanted) {
                    responseWanted = false;
                    window.resize(0);
                    upstream.request(1);
                }
            }
        }
    }

    @Override
    public void onHeaders(Metadata headers) {
        call.sendHeaders(headers);
    }

    @Override
    public void onMessage(A message) {
        call.sendMessage(detached(message));
        synchronized (this) {
            if (call.isReady()) {
                upstream.request(1);
            } else if (window.resize(WINDOW_BYTES)) {
                responseWanted = true;
            } else {
                refused = true;
                upstream.cancel("the client does not read its responses", null);
            }
        }
    }

    @Override
    public void onReady() {
        synchronized (this) {
            if (requestWanted) {
                requestWanted = false;
                call.request(1);
            }
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        window.close();
        // Also close a cancelled call: gRPC keeps the buffer of a unary response until then.
        call.close(refused ? ClientMemory.BUFFERS.refusal() : status, trailers);
    }
}
