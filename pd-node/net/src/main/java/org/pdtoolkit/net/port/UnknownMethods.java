package org.pdtoolkit.net.port;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Set;

/**
 * Rejects calls to unknown services and methods with the same messages as grpc-go.
 *
 * <p>Runs on the event loops.
 */
final class UnknownMethods extends HandlerRegistry {
    private final Set<String> services = new HashSet<>();

    /** Registers the name of an existing service. Must be called before the port opens. */
    void add(String service) {
        services.add(service);
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String path, String authority) {
        String service = MethodDescriptor.extractFullServiceName(path);
        String method = path.substring(path.lastIndexOf('/') + 1);
        String text =
                services.contains(service)
                        ? "unknown method " + method + " for service " + service
                        : "unknown service " + service;
        return ServerMethodDefinition.create(
                MethodDescriptor.<InputStream, InputStream>newBuilder()
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .setFullMethodName(path)
                        .setRequestMarshaller(NoMessage.INSTANCE)
                        .setResponseMarshaller(NoMessage.INSTANCE)
                        .build(),
                (call, metadata) -> {
                    call.close(Status.UNIMPLEMENTED.withDescription(text), new Metadata());
                    return new ServerCall.Listener<>() {};
                });
    }

    /** A marshaller that ignores the message. */
    private enum NoMessage implements MethodDescriptor.Marshaller<InputStream> {
        INSTANCE;

        @Override
        public InputStream stream(InputStream value) {
            return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
            return new ByteArrayInputStream(new byte[0]);
        }
    }
}
