package org.pdtoolkit.etcdapi.gateway;

import com.google.protobuf.Message;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.pdtoolkit.etcdapi.gateway.JsonMessages.BadBodyException;
import org.pdtoolkit.net.port.ClientMemory;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Serves JSON requests by calling the gRPC methods in {@link GatewayRoute}.
 *
 * <p>The call is cancelled if the client disconnects. A streaming response has one {@code
 * {"result":…}} object per line, and a final {@code {"error":…}} if the call fails after it has
 * started. Every route also accepts a WebSocket upgrade; see {@link WebSocketCall}.
 *
 * <p>Thread-safe. Requests and responses are converted on the executor.
 */
public final class JsonGateway implements HttpHandler {
    static final String JSON = "application/json";

    private static final HttpReply CANCELLED_RESPONSE =
            failure(Status.CANCELLED.withDescription("context canceled"));

    private static final String AUTHORIZATION = "authorization";
    private static final String SUBPROTOCOL = "Sec-WebSocket-Protocol";
    private static final String BEARER = "Bearer";
    private static final long QUEUED_REQUEST_BYTES = 256;
    private static final Pattern CONNECTION_UPGRADE =
            Pattern.compile("(?i)(^|,)\\s*upgrade\\s*(,|$)");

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
        if (call.wantsWebSocket()) {
            return CompletableFuture.completedFuture(upgrade(route.get().method(), call));
        }
        if (!call.method().equals("POST")) {
            return CompletableFuture.completedFuture(
                    failure(ErrorCatalogue.GATEWAY_METHOD_WRONG.status()));
        }
        CompletableFuture<HttpReply> reply = new CompletableFuture<>();
        executor.execute(() -> start(route.get().method(), call, reply));
        return reply.thenApply(answer -> isGone(call) ? CANCELLED_RESPONSE : answer);
    }

    private <Q extends Message, A extends Message> HttpReply upgrade(
            MethodDescriptor<Q, A> method, HttpCall call) {
        boolean valid =
                call.field("Connection").filter(CONNECTION_UPGRADE.asPredicate()).isPresent()
                        && call.field("Sec-WebSocket-Key").isPresent()
                        && call.field("Sec-WebSocket-Version").filter("13"::equals).isPresent();
        if (!valid) {
            ErrorRow row = RequestErrors.WEBSOCKET_HANDSHAKE;
            return failure(Status.INVALID_ARGUMENT.withDescription(row.text()))
                    .withError(row)
                    .with("Sec-WebSocket-Version", "13");
        }
        Metadata metadata = metadata(call);
        // A browser cannot set headers, so etcd takes the token as the subprotocols "Bearer,
        // TOKEN".
        String[] protocols = call.field(SUBPROTOCOL).orElse("").split("\\s*,\\s*", 2);
        boolean bearer = protocols.length == 2 && protocols[0].equals(BEARER);
        if (bearer) {
            put(metadata, AUTHORIZATION, protocols[1]);
        }
        ClientCall<Q, A> onward = new MeteredCall<>(services, method, executor);
        HttpReply reply =
                HttpReply.upgrade(new WebSocketCall<>(method, onward, metadata, executor));
        return bearer ? reply.with(SUBPROTOCOL, BEARER) : reply;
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
            // The requests of a stream stay queued for as long as the client reads no response.
            ClientMemory.Reservation queued =
                    ClientMemory.WATCHES.account("json-gateway").reservation();
            if (requests.size() > 1
                    && !queued.add(call.body().length + QUEUED_REQUEST_BYTES * requests.size())) {
                reply.complete(failure(ClientMemory.WATCHES.refusal()));
                return;
            }
            ClientCall<Q, A> onward = new MeteredCall<>(services, method, executor);
            ClientCall.Listener<A> answer =
                    method.getType().serverSendsOneMessage()
                            ? new UnaryResponseListener<>(reply)
                            : new StreamingResponseListener<>(onward, reply);
            onward.start(
                    new SimpleForwardingClientCallListener<>(answer) {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            queued.close();
                            super.onClose(status, trailers);
                        }
                    },
                    metadata(call));
            onward.request(1);
            send(onward, requests);
            // Register the cancellation only after the requests are sent, because sending on a
            // cancelled call throws.
            call.disconnected().thenRun(() -> onward.cancel("context canceled", null));
        } catch (BadBodyException e) {
            reply.complete(failure(ErrorCatalogue.BAD_JSON.status(e.getMessage())));
        } catch (RuntimeException | Error e) {
            reply.completeExceptionally(e);
        }
    }

    private static <Q> void send(ClientCall<Q, ?> call, List<Q> requests) {
        try {
            requests.forEach(call::sendMessage);
            call.halfClose();
        } catch (IllegalStateException cancelled) {
            // MeteredCall has refused an early response, and the listener reports that.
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
