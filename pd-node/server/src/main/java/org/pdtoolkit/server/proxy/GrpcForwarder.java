package org.pdtoolkit.server.proxy;

import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerTransportFilter;
import org.pdtoolkit.net.member.MemberConnection;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.port.ForwardedCall;
import org.pdtoolkit.net.port.RawBytesMarshaller;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Forwards gRPC calls of any service to a member, treating the messages as opaque bytes.
 *
 * <p>Each client connection gets its own upstream connection. A client that stops reading thus
 * blocks no other client, and a member's limit on calls per connection applies to each client
 * separately. gRPC fails over to the next member only if no part of the call has been sent yet.
 *
 * <p>Runs on the network event loops and never blocks.
 */
final class GrpcForwarder extends HandlerRegistry {
    private static final Attributes.Key<MemberConnection> UPSTREAM =
            Attributes.Key.create("org.pdtoolkit.server.proxy.upstream");

    private final Endpoints endpoints;
    private final ProxySettings settings;

    private final MemberDialer dialer;
    private final MemberConnections members;

    GrpcForwarder(Endpoints endpoints, ProxySettings settings, MemberDialer dialer) {
        this.dialer = dialer;
        this.members = dialer.forwarding("proxy");
        this.endpoints = endpoints;
        this.settings = settings;
    }

    /**
     * Returns a filter that gives each client connection an upstream channel and closes the two
     * together.
     */
    ServerTransportFilter connections() {
        return new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes attributes) {
                return attributes.toBuilder().set(UPSTREAM, members.dedicated()).build();
            }

            @Override
            public void transportTerminated(Attributes attributes) {
                MemberConnection upstream = attributes == null ? null : attributes.get(UPSTREAM);
                if (upstream != null) {
                    upstream.close();
                }
            }
        };
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String path, String authority) {
        MethodDescriptor<byte[], byte[]> method =
                MethodDescriptor.<byte[], byte[]>newBuilder()
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .setFullMethodName(path)
                        .setRequestMarshaller(RawBytesMarshaller.INSTANCE)
                        .setResponseMarshaller(RawBytesMarshaller.INSTANCE)
                        .setSchemaDescriptor(parsedSchema(path))
                        .build();
        return ServerMethodDefinition.create(method, this::start);
    }

    /**
     * Returns the method's protobuf schema if the proxy parses its requests, or null otherwise. The
     * client port uses the schema to limit the number of values in a request.
     */
    private Object parsedSchema(String method) {
        return settings.readOnly() ? WriteDetector.parsedSchema(method) : null;
    }

    private ServerCall.Listener<byte[]> start(ServerCall<byte[], byte[]> call, Metadata headers) {
        if (dialer.respondAsProxy(call, headers, endpoints.clusterId())) {
            return new ServerCall.Listener<>() {};
        }
        if (!settings.readOnly()) {
            return forward(call, headers);
        }
        String method = call.getMethodDescriptor().getFullMethodName();
        return switch (EndpointTable.ofRpc(method).effect()) {
            case READ -> forward(call, headers);
            case WRITE -> refuse(call);
            case VARIES -> {
                call.request(1);
                yield new DeferredReadOnlyCheck(call, headers);
            }
        };
    }

    private ServerCall.Listener<byte[]> forward(ServerCall<byte[], byte[]> call, Metadata headers) {
        if (endpoints.isEmpty()) {
            call.close(ErrorCatalogue.PROXY_NO_ENDPOINT.status(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        Channel upstream =
                call.getAttributes()
                        .get(UPSTREAM)
                        .channel(endpoints.destination(endpoints.usableFirst()));
        return ForwardedCall.start(call, upstream, headers);
    }

    private static ServerCall.Listener<byte[]> refuse(ServerCall<byte[], byte[]> call) {
        call.close(
                ErrorCatalogue.PROXY_READ_ONLY.status(
                        call.getMethodDescriptor().getBareMethodName()),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /**
     * Waits for a call's single request message, because a read-only proxy needs the message to
     * decide whether the call is a write.
     */
    private final class DeferredReadOnlyCheck extends ServerCall.Listener<byte[]> {
        private final ServerCall<byte[], byte[]> call;
        private final Metadata headers;
        private ServerCall.Listener<byte[]> decided = new ServerCall.Listener<>() {};

        DeferredReadOnlyCheck(ServerCall<byte[], byte[]> call, Metadata headers) {
            this.call = call;
            this.headers = headers;
        }

        @Override
        public void onMessage(byte[] message) {
            if (WriteDetector.writes(call.getMethodDescriptor().getFullMethodName(), message)) {
                decided = refuse(call);
            } else {
                decided = forward(call, headers);
                decided.onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            decided.onHalfClose();
        }

        @Override
        public void onCancel() {
            decided.onCancel();
        }

        @Override
        public void onComplete() {
            decided.onComplete();
        }

        @Override
        public void onReady() {
            decided.onReady();
        }
    }
}
