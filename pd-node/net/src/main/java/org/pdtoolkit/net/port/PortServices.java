package org.pdtoolkit.net.port;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import java.util.List;
import java.util.Optional;

/**
 * The services and handlers of a client port.
 *
 * @param others fallback registry for methods that are not in {@code services}
 * @param tracers notified of every gRPC call
 * @param filters notified of every gRPC connection
 * @param bytes notified of messages that bypass gRPC and its tracers
 */
public record PortServices(
        List<BindableService> services,
        Optional<HandlerRegistry> others,
        List<ServerStreamTracer.Factory> tracers,
        List<ServerTransportFilter> filters,
        HttpHandler http,
        ServedProtocols traffic,
        ByteCount bytes,
        Keepalive keepalive,
        UnaryFastPath fastPath) {
    public PortServices {
        services = List.copyOf(services);
        tracers = List.copyOf(tracers);
        filters = List.copyOf(filters);
    }

    public static PortServices of(List<BindableService> services, HttpHandler http) {
        return new PortServices(
                services,
                Optional.empty(),
                List.of(),
                List.of(),
                http,
                ServedProtocols.ALL,
                ByteCount.NONE,
                Keepalive.DEFAULT,
                UnaryFastPath.NONE);
    }

    /**
     * Returns the services of a proxy port, which forwards every request.
     *
     * @param all provides a handler for any method name
     */
    public static PortServices forwarding(
            HandlerRegistry all, ServerTransportFilter filter, HttpHandler http) {
        return new PortServices(
                List.of(),
                Optional.of(all),
                List.of(),
                List.of(filter),
                http,
                ServedProtocols.ALL,
                ByteCount.NONE,
                Keepalive.DEFAULT,
                UnaryFastPath.NONE);
    }

    /** Returns a copy with a tracer for gRPC calls and a counter for messages that bypass gRPC. */
    public PortServices tracedBy(ServerStreamTracer.Factory tracer, ByteCount passing) {
        return new PortServices(
                services,
                others,
                List.of(tracer),
                filters,
                http,
                traffic,
                passing,
                keepalive,
                fastPath);
    }

    /** Returns a copy that serves only the given protocols. */
    public PortServices only(ServedProtocols wanted) {
        return new PortServices(
                services, others, tracers, filters, http, wanted, bytes, keepalive, fastPath);
    }

    public PortServices withKeepalive(Keepalive pings) {
        return new PortServices(
                services, others, tracers, filters, http, traffic, bytes, pings, fastPath);
    }

    public PortServices withFastPath(UnaryFastPath calls) {
        return new PortServices(
                services, others, tracers, filters, http, traffic, bytes, keepalive, calls);
    }
}
