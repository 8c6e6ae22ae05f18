package org.pdtoolkit.net.port;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import java.util.List;
import java.util.Optional;

/**
 * What a client port serves.
 *
 * @param others finds the methods of services that are not in the list
 * @param tracers told of every gRPC call
 * @param filters told of every gRPC connection
 * @param bytes told of messages that gRPC, and so a tracer, does not see
 */
public record PortContent(
        List<BindableService> services,
        Optional<HandlerRegistry> others,
        List<ServerStreamTracer.Factory> tracers,
        List<ServerTransportFilter> filters,
        HttpHandler http,
        Traffic traffic,
        ByteCount bytes,
        Keepalive keepalive) {
    public PortContent {
        services = List.copyOf(services);
        tracers = List.copyOf(tracers);
        filters = List.copyOf(filters);
    }

    public static PortContent of(List<BindableService> services, HttpHandler http) {
        return new PortContent(
                services,
                Optional.empty(),
                List.of(),
                List.of(),
                http,
                Traffic.ALL,
                ByteCount.NONE,
                Keepalive.DEFAULT);
    }

    /**
     * Of a port that passes everything on.
     *
     * @param all finds every method there may be
     */
    public static PortContent forwarding(
            HandlerRegistry all, ServerTransportFilter filter, HttpHandler http) {
        return new PortContent(
                List.of(),
                Optional.of(all),
                List.of(),
                List.of(filter),
                http,
                Traffic.ALL,
                ByteCount.NONE,
                Keepalive.DEFAULT);
    }

    /** The same with something that is told of every gRPC call, and of what passes gRPC by. */
    public PortContent tracedBy(ServerStreamTracer.Factory tracer, ByteCount passing) {
        return new PortContent(
                services, others, List.of(tracer), filters, http, traffic, passing, keepalive);
    }

    /** The same for addresses that are not for everything. */
    public PortContent only(Traffic wanted) {
        return new PortContent(services, others, tracers, filters, http, wanted, bytes, keepalive);
    }

    public PortContent withKeepalive(Keepalive pings) {
        return new PortContent(services, others, tracers, filters, http, traffic, bytes, pings);
    }
}
