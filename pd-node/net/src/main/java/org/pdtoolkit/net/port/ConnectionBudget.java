package org.pdtoolkit.net.port;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Limits the connections of all client ports of the process together, because they share its file
 * descriptors. A connection is refused on the thread that has accepted it, so that a burst cannot
 * take descriptors while it waits for an event loop.
 *
 * <p>Thread-safe.
 */
public final class ConnectionBudget {

    private static final Logger LOG = LogManager.getLogger(ConnectionBudget.class);

    /** Each address accepts this many in any case, so that probes reach the metrics port. */
    private static final int GUARANTEED = 8;

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The budget of this process, which has no limit until {@link #limit} is called. */
    public static final ConnectionBudget PROCESS = new ConnectionBudget();

    private int connectionsMax = Integer.MAX_VALUE;
    private int open;
    private long warnedNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;

    private ConnectionBudget() {}

    public synchronized void limit(int connections) {
        connectionsMax = connections;
    }

    /** Adds the limit to a listening channel, and returns that. */
    ServerChannel guard(ServerChannel listener) {
        listener.pipeline().addFirst(new Admission());
        return listener;
    }

    private synchronized boolean admit(Admission address) {
        if (open < connectionsMax || address.open < GUARANTEED) {
            open++;
            address.open++;
            return true;
        }
        if (System.nanoTime() - warnedNanos >= WARNING_INTERVAL_NANOS) {
            warnedNanos = System.nanoTime();
            LOG.warn(
                    "refusing client connections, because the limit of open files allows only {};"
                            + " look for a client that leaks connections, or raise the limit",
                    connectionsMax);
        }
        return false;
    }

    private synchronized void release(Admission address) {
        open--;
        address.open--;
    }

    private final class Admission extends ChannelInboundHandlerAdapter {
        private int open;

        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            Channel connection = (Channel) accepted;
            if (admit(this)) {
                connection.closeFuture().addListener(closed -> release(this));
                context.fireChannelRead(connection);
            } else {
                connection.unsafe().closeForcibly();
            }
        }
    }
}
