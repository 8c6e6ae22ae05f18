package org.pdtoolkit.server.proxy;

import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Flow;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A request body that detects when the member stops reading it. This works because the HTTP client
 * requests the next chunk only after the connection has accepted the previous one.
 *
 * <p>Thread-safe.
 */
final class WriteTimeoutPublisher implements BodyPublisher {
    private static final int FINISHED = -1;

    private final BodyPublisher body;

    /** The number of chunks sent so far, or {@link #FINISHED} after the last. */
    private final AtomicInteger taken = new AtomicInteger();

    WriteTimeoutPublisher(byte[] body) {
        this.body = BodyPublishers.ofByteArray(body);
    }

    @Override
    public long contentLength() {
        return body.contentLength();
    }

    @Override
    public void subscribe(Flow.Subscriber<? super ByteBuffer> subscriber) {
        body.subscribe(
                new Flow.Subscriber<ByteBuffer>() {
                    @Override
                    public void onSubscribe(Flow.Subscription subscription) {
                        subscriber.onSubscribe(subscription);
                    }

                    @Override
                    public void onNext(ByteBuffer piece) {
                        taken.incrementAndGet();
                        subscriber.onNext(piece);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        taken.set(FINISHED);
                        subscriber.onError(failure);
                    }

                    @Override
                    public void onComplete() {
                        taken.set(FINISHED);
                        subscriber.onComplete();
                    }
                });
    }

    /**
     * Runs {@code late} if sending has begun and no chunk is accepted for {@code limit}.
     *
     * @param late the timeout callback, which runs at most once
     */
    void watch(ScheduledExecutorService timer, Duration limit, Runnable late) {
        scheduleCheck(timer, limit, late, 0);
    }

    private void scheduleCheck(
            ScheduledExecutorService timer, Duration limit, Runnable late, int before) {
        timer.schedule(
                () -> {
                    int now = taken.get();
                    if (now != FINISHED && now > 0 && now == before) {
                        late.run();
                    } else if (now > 0) {
                        scheduleCheck(timer, limit, late, now);
                    }
                },
                limit.toMillis(),
                TimeUnit.MILLISECONDS);
    }
}
