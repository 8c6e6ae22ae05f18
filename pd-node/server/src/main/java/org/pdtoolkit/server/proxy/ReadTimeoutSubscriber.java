package org.pdtoolkit.server.proxy;

import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Fails a response body if a requested chunk does not arrive within the read timeout. The timer
 * runs only while data is requested, so a slow client does not cause a timeout.
 *
 * <p>Thread-safe.
 */
final class ReadTimeoutSubscriber<T> implements BodySubscriber<T> {
    private final BodySubscriber<T> body;
    private final ScheduledExecutorService timer;
    private final long limitNanos;
    private Future<?> alarm;
    private boolean over;

    ReadTimeoutSubscriber(BodySubscriber<T> body, ScheduledExecutorService timer, Duration limit) {
        this.body = body;
        this.timer = timer;
        this.limitNanos = limit.toNanos();
    }

    @Override
    public CompletionStage<T> getBody() {
        return body.getBody();
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        body.onSubscribe(
                new Flow.Subscription() {
                    @Override
                    public void request(long count) {
                        startTimer(subscription);
                        subscription.request(count);
                    }

                    @Override
                    public void cancel() {
                        stop();
                        subscription.cancel();
                    }
                });
    }

    private synchronized void startTimer(Flow.Subscription subscription) {
        if (!over && alarm == null) {
            alarm = timer.schedule(() -> onTimeout(subscription), limitNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void onTimeout(Flow.Subscription subscription) {
        if (stop()) {
            subscription.cancel();
            body.onError(new HttpTimeoutException("timed out reading the member's response"));
        }
    }

    /** Stops the timer permanently. Returns true for the first call only. */
    private synchronized boolean stop() {
        boolean first = !over;
        over = true;
        cancelTimer();
        return first;
    }

    private synchronized void cancelTimer() {
        if (alarm != null) {
            alarm.cancel(false);
            alarm = null;
        }
    }

    @Override
    public void onNext(List<ByteBuffer> piece) {
        cancelTimer();
        body.onNext(piece);
    }

    @Override
    public void onError(Throwable failure) {
        if (stop()) {
            body.onError(failure);
        }
    }

    @Override
    public void onComplete() {
        if (stop()) {
            body.onComplete();
        }
    }
}
