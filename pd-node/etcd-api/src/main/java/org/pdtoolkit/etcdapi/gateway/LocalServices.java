package org.pdtoolkit.etcdapi.gateway;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerStreamTracer;
import io.grpc.ServerTransportFilter;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import org.pdtoolkit.net.port.ForwardedChain;
import org.pdtoolkit.net.work.BackgroundPool;

/**
 * An in-process gRPC server for the client port's services, and the thread pool of the {@link
 * JsonGateway}.
 *
 * <p>Thread-safe. A service runs on the calling thread, just as network calls run on their event
 * loop. Responses are delivered on the pool.
 */
public final class LocalServices implements AutoCloseable {
    private static final int THREADS = 2;

    private final Server server;
    private final ManagedChannel channel;
    private final BackgroundPool threads;

    private LocalServices(Server server, ManagedChannel channel, BackgroundPool threads) {
        this.server = server;
        this.channel = channel;
        this.threads = threads;
    }

    public static LocalServices open(
            List<BindableService> services, List<? extends ServerStreamTracer.Factory> tracers) {
        // The queue needs no limit: the number of connections is limited, and each has one request
        // at a time.
        BackgroundPool threads = new BackgroundPool("json-gateway", THREADS, Integer.MAX_VALUE);
        String name = InProcessServerBuilder.generateName();
        InProcessServerBuilder builder = InProcessServerBuilder.forName(name).directExecutor();
        builder.addTransportFilter(
                new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        return attributes.toBuilder().set(ForwardedChain.IN_PROCESS, true).build();
                    }
                });
        services.forEach(builder::addService);
        tracers.forEach(builder::addStreamTracerFactory);
        Server server = builder.build();
        try {
            server.start();
        } catch (IOException e) {
            throw new IllegalStateException("cannot start the in-process gRPC server", e);
        }
        return new LocalServices(
                server,
                InProcessChannelBuilder.forName(name)
                        // The cause of a status holds the code and hint of a catalogue error.
                        .propagateCauseWithStatus(true)
                        .executor(threads.executor())
                        .build(),
                threads);
    }

    public Channel channel() {
        return channel;
    }

    public Executor executor() {
        return threads.executor();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
        threads.shutdown();
    }
}
