package org.pdtoolkit.etcdapi.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.wire.etcdserverpb.WatchGrpc;
import org.pdtoolkit.wire.etcdserverpb.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;

/**
 * Implements {@code etcdserverpb.Watch}. Each {@link WatchStream} carries any number of watches.
 */
final class WatchGrpcService extends WatchGrpc.WatchImplBase {
    /**
     * Up to a tenth of the interval is added as jitter, so that streams do not all send progress at
     * once.
     */
    private static final int JITTER_DIVISOR = 10;

    private final EtcdKv kv;
    private final ResponseHeaders headers;
    private final int messageBytesMax;
    private final ScheduledExecutorService timer;
    private final long progressNanos;

    /**
     * Creates the service.
     *
     * @param messageBytesMax size at which a response is fragmented, if the watch requests
     *     fragments
     * @param timer runs the progress notifications
     * @param progressInterval interval between progress notifications
     */
    WatchGrpcService(
            EtcdKv kv,
            ResponseHeaders headers,
            int messageBytesMax,
            ScheduledExecutorService timer,
            Duration progressInterval) {
        this.kv = kv;
        this.headers = headers;
        this.messageBytesMax = messageBytesMax;
        this.timer = timer;
        this.progressNanos = progressInterval.toNanos();
    }

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> client) {
        ServerCallStreamObserver<WatchResponse> call =
                (ServerCallStreamObserver<WatchResponse>) client;
        WatchOutbox outbox = new WatchOutbox(call, messageBytesMax);
        return new WatchStream(
                kv.as(CallIdentity.current()), headers, outbox, call, this::everyProgressInterval);
    }

    private Runnable everyProgressInterval(Runnable task) {
        long jitter = ThreadLocalRandom.current().nextLong(progressNanos / JITTER_DIVISOR + 1);
        long nanos = progressNanos + jitter;
        var ticks = timer.scheduleWithFixedDelay(task, nanos, nanos, TimeUnit.NANOSECONDS);
        return () -> ticks.cancel(false);
    }
}
