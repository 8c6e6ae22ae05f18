package org.pdtoolkit.etcdapi.gateway;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.pdtoolkit.etcdapi.gateway.JsonMessages.BadBodyException;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Serves JSON requests by calling the gRPC methods in {@link GatewayRoute}.
 *
 * <p>The call is cancelled if the client disconnects. A streaming response has one {@code
 * {"result":…}} object per line, and a final {@code {"error":…}} if the call fails after it has
 * started.
 *
 * <p>Thread-safe. Requests and responses are converted on the executor.
 */
public final class JsonGateway implements HttpHandler {
    static final String JSON = "application/json";

    private static final HttpReply CANCELLED_RESPONSE =
            failure(Status.CANCELLED.withDescription("context canceled"));

    private static final String AUTHORIZATION = "authorization";

    /** Headers with this prefix become gRPC metadata, with the prefix removed. */
    private static final String METADATA_PREFIX = "grpc-metadata-";

    private final Channel services;
    private final Executor executor;

    /**
     * Creates a gateway.
     *
     * @param services the channel to the gRPC services
     * @param executor converts requests, because large ones would block an event loop for too long
     */
    public JsonGateway(Channel services, Executor executor) {
        this.services = services;
        this.executor = executor;
    }

    @Override
    public CompletionStage<HttpReply> handle(HttpCall call) {
        Optional<GatewayRoute> route = GatewayRoute.find(call.rawPath());
        if (route.isEmpty()) {
            return CompletableFuture.completedFuture(
                    failure(ErrorCatalogue.GATEWAY_PATH_UNKNOWN.status()));
        }
        if (!call.method().equals("POST")) {
            return CompletableFuture.completedFuture(
                    failure(ErrorCatalogue.GATEWAY_METHOD_WRONG.status()));
        }
        CompletableFuture<HttpReply> reply = new CompletableFuture<>();
        executor.execute(() -> start(route.get().method(), call, reply));
        return reply.thenApply(answer -> isGone(call) ? CANCELLED_RESPONSE : answer);
    }

    /**
     * Returns whether the client has closed its side of the connection. As in etcd, such a
     * half-close cancels the request even if the response is ready.
     */
    private static boolean isGone(HttpCall call) {
        return call.disconnected().toCompletableFuture().isDone();
    }

    private <Q extends Message, A extends Message> void start(
            MethodDescriptor<Q, A> method, HttpCall call, CompletableFuture<HttpReply> reply) {
        try {
            List<Q> requests =
                    method.getType().clientSendsOneMessage()
                            ? List.of(JsonMessages.first(method, call.body()))
                            : JsonMessages.all(method, call.body());
            ClientCall<Q, A> onward =
                    services.newCall(method, CallOptions.DEFAULT.withExecutor(executor));
            ClientCall.Listener<A> answer =
                    method.getType().serverSendsOneMessage()
                            ? new UnaryResponseListener<>(reply)
                            : new StreamingResponseListener<>(onward, reply);
            onward.start(answer, metadata(call));
            onward.request(1);
            requests.forEach(onward::sendMessage);
            onward.halfClose();
            // Register the cancellation only after the requests are sent, because sending on a
            // cancelled call throws.
            call.disconnected().thenRun(() -> onward.cancel("context canceled", null));
        } catch (BadBodyException e) {
            reply.complete(failure(ErrorCatalogue.BAD_JSON.status(e.getMessage())));
        } catch (RuntimeException | Error e) {
            reply.completeExceptionally(e);
        }
    }

    private static Metadata metadata(HttpCall call) {
        Metadata metadata = new Metadata();
        for (HttpField field : call.fields()) {
            String name = field.name().toLowerCase(Locale.ROOT);
            if (name.equals(AUTHORIZATION)) {
                put(metadata, AUTHORIZATION, field.value());
            } else if (name.startsWith(METADATA_PREFIX)) {
                put(metadata, name.substring(METADATA_PREFIX.length()), field.value());
            }
        }
        // Replaces any chain that came with the metadata prefix.
        ForwardedChain.of(call).writeTo(metadata);
        return metadata;
    }

    /** Adds a metadata entry, unless its name or value is not valid ASCII metadata. */
    private static void put(Metadata metadata, String name, String value) {
        boolean printable = value.chars().allMatch(c -> c >= ' ' && c <= '~');
        boolean text = !name.isEmpty() && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX);
        boolean plain = name.chars().allMatch(c -> c >= 'a' && c <= 'z' || c == '-' || c == '_');
        if (printable && text && plain) {
            metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        }
    }

    static HttpReply failure(Status status) {
        return HttpReply.of(HttpStatus.of(status.getCode()), JSON, JsonMessages.print(status))
                .withErrorOf(status);
    }
}
