package org.pdtoolkit.net.port;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;

/** The Netty event loops of a port: epoll if its native library loads, otherwise NIO. */
final class EventLoops implements AutoCloseable {
    private final EventLoopGroup boss;
    private final EventLoopGroup workers;
    private final Class<? extends ServerChannel> channelType;

    private EventLoops(
            IoHandlerFactory factory, Class<? extends ServerChannel> channelType, int threads) {
        this.boss = new MultiThreadIoEventLoopGroup(1, name("client-port-accept"), factory);
        this.workers = new MultiThreadIoEventLoopGroup(threads, name("client-port"), factory);
        this.channelType = channelType;
    }

    static EventLoops open(int threads) {
        return Epoll.isAvailable()
                ? new EventLoops(
                        EpollIoHandler.newFactory(), EpollServerSocketChannel.class, threads)
                : new EventLoops(NioIoHandler.newFactory(), NioServerSocketChannel.class, threads);
    }

    EventLoopGroup boss() {
        return boss;
    }

    EventLoopGroup workers() {
        return workers;
    }

    Class<? extends ServerChannel> channelType() {
        return channelType;
    }

    /**
     * Stops the loops without waiting for them. Call this after the listening sockets are closed.
     */
    @Override
    public synchronized void close() {
        if (boss.isShuttingDown()) {
            return;
        }
        boss.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        // A loop that is shutting down refuses to register the connections that are already in its
        // queue, and Netty logs a stack trace for each. The shutdown therefore queues behind them.
        for (EventExecutor worker : workers) {
            worker.execute(() -> shutDown(worker));
        }
    }

    private static void shutDown(EventExecutor worker) {
        worker.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private static DefaultThreadFactory name(String pool) {
        return new DefaultThreadFactory(pool, true);
    }
}
