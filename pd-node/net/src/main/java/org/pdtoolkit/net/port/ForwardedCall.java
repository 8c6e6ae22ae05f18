package org.pdtoolkit.net.port;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * Proxies a gRPC call: forwards requests to an upstream call and responses back to the client.
 *
 * <p>The next message is requested from one side only when the other side is ready, so nothing is
 * buffered here. Each direction runs on the event loop of one of the two connections. The shared
 * flags are guarded by this object.
 */
public final class ForwardedCall<Q, A> extends ClientCall.Listener<A> {
    private final ServerCall<Q, A> call;
    private final ClientCall<Q, A> upstream;
    private boolean requestWanted;
    private boolean responseWanted;

    private ForwardedCall(ServerCall<Q, A> call, ClientCall<Q, A> upstream) {
        this.call = call;
        this.upstream = upstream;
    }

    /**
     * Starts the upstream call.
     *
     * @param call the client's call; no message may have been requested from it yet
     * @param metadata headers to send upstream
     * @return the listener for the client's call
     */
    public static <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, ClientCall<Q, A> upstream, Metadata metadata) {
        ForwardedCall<Q, A> forwarded = new ForwardedCall<>(call, upstream);
        upstream.start(forwarded, metadata);
        upstream.request(1);
        call.request(1);
        return forwarded.new FromClient();
    }

    private final class FromClient extends ServerCall.Listener<Q> {
        @Override
        public void onMessage(Q message) {
            upstream.sendMessage(message);
            synchronized (ForwardedCall.this) {
                if (upstream.isReady()) {
                    call.request(1);
                } else {
                    requestWanted = true;
                }
            }
        }

        @Override
        public void onHalfClose() {
            upstream.halfClose();
        }

        @Override
        public void onCancel() {
            upstream.cancel("the client cancelled the forwarded call", null);
        }

        @Override
        public void onReady() {
            synchronized (ForwardedCall.this) {
                if (responseWanted) {
                    responseWanted = false;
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
        call.sendMessage(message);
        synchronized (this) {
            if (call.isReady()) {
                upstream.request(1);
            } else {
                responseWanted = true;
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
        if (!call.isCancelled()) {
            call.close(status, trailers);
        }
    }
}
