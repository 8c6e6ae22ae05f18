package org.pdtoolkit.etcdapi.gateway;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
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

    private final List<BindableService> services;
    private final List<? extends ServerStreamTracer.Factory> tracers;

    // The queue needs no limit: the number of connections is limited, and each has one request
    // at a time.
    private final BackgroundPool threads =
            new BackgroundPool("json-gateway", THREADS, Integer.MAX_VALUE);

    /** Both are null until the first call, which most members never get. */
    private Server server;

    private ManagedChannel channel;
    private boolean closed;

    private LocalServices(
            List<BindableService> services, List<? extends ServerStreamTracer.Factory> tracers) {
        this.services = List.copyOf(services);
        this.tracers = List.copyOf(tracers);
    }

    public static LocalServices open(
            List<BindableService> services, List<? extends ServerStreamTracer.Factory> tracers) {
        return new LocalServices(services, tracers);
    }

    private synchronized Channel started() {
        if (channel == null) {
            start();
            if (closed) {
                close();
            }
        }
        return channel;
    }

    private void start() {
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
        server = builder.build();
        try {
            server.start();
        } catch (IOException e) {
            throw new IllegalStateException("cannot start the in-process gRPC server", e);
        }
        channel =
                InProcessChannelBuilder.forName(name)
                        // The cause of a status holds the code and hint of a catalogue error.
                        .propagateCauseWithStatus(true)
                        .executor(threads.executor())
                        .build();
    }

    public Channel channel() {
        return new Channel() {
            @Override
            public <Q, A> ClientCall<Q, A> newCall(
                    MethodDescriptor<Q, A> method, CallOptions options) {
                return started().newCall(method, options);
            }

            @Override
            public String authority() {
                return started().authority();
            }
        };
    }

    public Executor executor() {
        return threads.executor();
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (channel != null) {
            channel.shutdownNow();
            server.shutdownNow();
        }
        threads.shutdown();
    }
}
