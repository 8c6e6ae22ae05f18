package org.pdtoolkit.net.port;

import io.grpc.netty.NettyServerBuilder;
import java.util.concurrent.TimeUnit;

/**
 * HTTP/2 pings on the gRPC connections of a client port.
 *
 * @param minTimeMillis shortest interval at which a client may ping
 * @param intervalMillis idle time after which the server pings
 * @param timeoutMillis time for the response before the connection is closed
 */
public record Keepalive(long minTimeMillis, long intervalMillis, long timeoutMillis) {
    /** etcd's defaults. */
    public static final Keepalive DEFAULT = new Keepalive(5_000, 7_200_000, 20_000);

    /**
     * Applies the settings. Also permits pings without an active call, which gRPC rejects by
     * default, because some clients send one every 10 s.
     */
    void applyTo(NettyServerBuilder builder) {
        builder.permitKeepAliveTime(minTimeMillis, TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(intervalMillis, TimeUnit.MILLISECONDS)
                .keepAliveTimeout(timeoutMillis, TimeUnit.MILLISECONDS);
    }
}
