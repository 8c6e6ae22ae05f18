package org.pdtoolkit.pdapi.grpc.tso;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.auth.Credentials;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * Asks the new leader for the timestamps of a request that a leader change has overtaken (ADR
 * 0025). The leader allocates them behind its own fence, and checks the original caller's roles.
 *
 * <p>One instance per stream. Thread-safe and non-blocking.
 */
final class TsoRelay {
    private static final long TIMEOUT_MILLIS = 1_500;

    /** Marks a relayed request, which is never relayed again. */
    private static final Metadata.Key<String> RELAYED =
            Metadata.Key.of("pd-tso-relayed", Metadata.ASCII_STRING_MARSHALLER);

    private final Function<Member, Channel> channels;
    private final ServerCall<?, ?> call;
    private final Metadata received;

    TsoRelay(Function<Member, Channel> channels, ServerCall<?, ?> call, Metadata received) {
        this.channels = channels;
        this.call = call;
        this.received = received;
    }

    SocketAddress clientAddress() {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    }

    /** Returns the leader's response, or {@code null} if there is none. The future never fails. */
    CompletableFuture<TsoResponse> ask(Member leader, TsoRequest request) {
        CompletableFuture<TsoResponse> result = new CompletableFuture<>();
        if (received.containsKey(RELAYED)) {
            return CompletableFuture.completedFuture(null);
        }
        Metadata metadata = new Metadata();
        metadata.put(RELAYED, "true");
        Credentials.copy(received, metadata);
        ForwardedChain.of(call, received).writeTo(metadata);
        Channel channel =
                ClientInterceptors.intercept(
                        channels.apply(leader),
                        MetadataUtils.newAttachHeadersInterceptor(metadata));
        ClientCalls.asyncUnaryCall(
                channel.newCall(
                        PDGrpc.getTsoMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(
                                TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)),
                request,
                new StreamObserver<>() {
                    @Override
                    public void onNext(TsoResponse response) {
                        result.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        result.complete(null);
                    }

                    @Override
                    public void onCompleted() {
                        result.complete(null);
                    }
                });
        return result;
    }
}
