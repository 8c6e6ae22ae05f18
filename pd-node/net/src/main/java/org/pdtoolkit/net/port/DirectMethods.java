package org.pdtoolkit.net.port;

import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Recognizes the request headers of calls that the {@link UnaryFastPath} serves. Anything unusual,
 * such as compression or a binary header, is left to gRPC.
 *
 * <p>Thread-safe.
 */
final class DirectMethods {
    private static final AsciiString POST = AsciiString.cached("POST");

    private final Map<CharSequence, ServerMethodDefinition<?, ?>> byPath = new HashMap<>();
    private final Set<String> exceptWith;
    private final List<ServerStreamTracer.Factory> tracers;

    /** A recognized call whose request message has not arrived yet. */
    record Request(ServerMethodDefinition<?, ?> method, Http2Headers headers, Metadata metadata) {}

    DirectMethods(
            UnaryFastPath fastPath,
            Collection<ServerMethodDefinition<?, ?>> methods,
            List<ServerStreamTracer.Factory> tracers) {
        this.exceptWith = fastPath.exceptWith();
        this.tracers = tracers;
        for (ServerMethodDefinition<?, ?> method : methods) {
            MethodDescriptor<?, ?> descriptor = method.getMethodDescriptor();
            if (descriptor.getType() == MethodDescriptor.MethodType.UNARY
                    && fastPath.methods().contains(descriptor.getFullMethodName())) {
                byPath.put(AsciiString.of("/" + descriptor.getFullMethodName()), method);
            }
        }
    }

    /** Returns the request, or null if gRPC must serve it. */
    Request match(Http2Headers headers) {
        ServerMethodDefinition<?, ?> method = byPath.get(headers.path());
        if (method == null || !POST.contentEquals(headers.method())) {
            return null;
        }
        List<byte[]> fields = new ArrayList<>();
        boolean grpc = false;
        for (Map.Entry<CharSequence, CharSequence> field : headers) {
            String name = field.getKey().toString();
            String value = field.getValue().toString();
            if (isForGrpc(name, value)) {
                return null;
            }
            grpc |= name.equals("content-type");
            if (!name.startsWith(":")) {
                fields.add(name.getBytes(StandardCharsets.ISO_8859_1));
                fields.add(value.getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        return grpc
                ? new Request(
                        method,
                        headers,
                        InternalMetadata.newMetadata(fields.toArray(byte[][]::new)))
                : null;
    }

    private boolean isForGrpc(String name, String value) {
        return switch (name) {
            case "content-type" ->
                    !value.equals("application/grpc") && !value.equals("application/grpc+proto");
            case "grpc-encoding" -> !value.equals("identity");
            case "connection", "host" -> true;
            default -> name.endsWith(Metadata.BINARY_HEADER_SUFFIX) || exceptWith.contains(name);
        };
    }

    List<ServerStreamTracer> newTracers(Request request) {
        String name = request.method().getMethodDescriptor().getFullMethodName();
        List<ServerStreamTracer> created = new ArrayList<>(tracers.size());
        for (ServerStreamTracer.Factory factory : tracers) {
            created.add(factory.newServerStreamTracer(name, request.metadata()));
        }
        return created;
    }
}
