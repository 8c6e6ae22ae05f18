package org.pdtoolkit.server.proxy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;

/**
 * Passes a member's response on as fast as the client reads it. The virtual thread that creates it
 * must call {@link #copy}, and is interrupted if the client goes away.
 */
final class RelayedBody implements Flow.Publisher<List<ByteBuffer>>, Flow.Subscription {
    private static final int CHUNK_BYTES = 16 << 10;
    private static final int DEMAND_MAX = 1 << 30;

    private final Thread reader = Thread.currentThread();
    private final Semaphore demand = new Semaphore(0);
    private volatile Flow.Subscriber<? super List<ByteBuffer>> client;

    @Override
    public void subscribe(Flow.Subscriber<? super List<ByteBuffer>> subscriber) {
        client = subscriber;
        subscriber.onSubscribe(this);
    }

    @Override
    public void request(long count) {
        demand.release(Math.clamp(count, 0, DEMAND_MAX - demand.availablePermits()));
    }

    @Override
    public void cancel() {
        reader.interrupt();
    }

    /** Reads only on demand, so that a slow client causes no read timeout. */
    void copy(InputStream content) {
        byte[] chunk = new byte[CHUNK_BYTES];
        try {
            demand.acquire();
            for (int count = content.read(chunk); count >= 0; count = content.read(chunk)) {
                client.onNext(List.of(ByteBuffer.wrap(Arrays.copyOf(chunk, count))));
                demand.acquire();
            }
            client.onComplete();
        } catch (IOException | InterruptedException e) {
            if (client != null) {
                client.onError(e);
            }
        }
    }
}
