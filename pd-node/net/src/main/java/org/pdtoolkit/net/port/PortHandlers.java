package org.pdtoolkit.net.port;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import java.util.HashMap;
import java.util.Map;

/** The handlers of a port, with the request limits applied. Immutable. */
final class PortHandlers {
    private static final ServerStreamTracer NO_TRACER = new ServerStreamTracer() {};

    private final PortServices content;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final HandlerRegistry others;
    private final DirectMethods direct;

    PortHandlers(PortServices content) {
        if (content.tracers().size() > 1) {
            throw new IllegalArgumentException("a port takes at most one tracer");
        }
        this.content = content;
        UnknownMethods unknown = new UnknownMethods();
        for (BindableService service : content.services()) {
            ServerServiceDefinition definition = service.bindService();
            unknown.add(definition.getServiceDescriptor().getName());
            for (ServerMethodDefinition<?, ?> method : definition.getMethods()) {
                methods.put(
                        method.getMethodDescriptor().getFullMethodName(),
                        LimitedCall.limit(method, RequestBudget.PROCESS));
            }
        }
        others = content.others().orElse(unknown);
        direct = new DirectMethods(content.fastPath(), methods.values(), content.tracers());
    }

    PortServices content() {
        return content;
    }

    DirectMethods direct() {
        return direct;
    }

    /** Returns the handler of a gRPC method, or {@code null}. */
    ServerMethodDefinition<?, ?> method(String name, String authority) {
        ServerMethodDefinition<?, ?> known = methods.get(name);
        if (known != null) {
            return known;
        }
        ServerMethodDefinition<?, ?> other = others.lookupMethod(name, authority);
        return other == null ? null : LimitedCall.limit(other, RequestBudget.PROCESS);
    }

    ServerStreamTracer newTracer(String method, Metadata headers) {
        return content.tracers().isEmpty()
                ? NO_TRACER
                : content.tracers().get(0).newServerStreamTracer(method, headers);
    }

    /** Returns whether the HTTP/2 path names a unary or server-streaming method of this port. */
    boolean takesOneRequest(String path) {
        ServerMethodDefinition<?, ?> method =
                path.isEmpty() ? null : methods.get(path.substring(1));
        return method != null && method.getMethodDescriptor().getType().clientSendsOneMessage();
    }
}
