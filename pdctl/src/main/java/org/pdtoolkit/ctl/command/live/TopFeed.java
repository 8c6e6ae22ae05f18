package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.pdtoolkit.ctl.client.Cancellation;

/** Polls on its own thread, so that the keys of {@code top} work while PD does not respond. */
final class TopFeed<T> implements AutoCloseable {
    private final AtomicReference<T> latest;
    private final Cancellation cancellation = new Cancellation();
    private final Thread thread;
    private volatile RuntimeException failure;

    /**
     * Starts polling.
     *
     * @param first the first result; {@code null} to poll at once
     * @param backOff gives for a result how many times as long as its poll the next pause must be
     */
    TopFeed(Supplier<T> poll, T first, Duration interval, ToIntFunction<T> backOff) {
        latest = new AtomicReference<>(first);
        long millis = Math.max(1, interval.toMillis());
        thread = new Thread(() -> run(poll, first == null ? 1 : millis, millis, backOff));
        thread.setName("pdctl-top");
        thread.setDaemon(true);
        thread.start();
    }

    private void run(Supplier<T> poll, long firstPause, long interval, ToIntFunction<T> backOff) {
        cancellation.begin();
        try {
            long pause = firstPause;
            while (true) {
                Thread.sleep(pause);
                long start = System.nanoTime();
                T result = poll.get();
                latest.set(result);
                long took = (System.nanoTime() - start) / 1_000_000;
                pause = Math.max(interval, backOff.applyAsInt(result) * took);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    /** Returns the newest result, or {@code null} if it was already taken. */
    T take() {
        if (failure != null) {
            throw failure;
        }
        return latest.getAndSet(null);
    }

    @Override
    public void close() {
        thread.interrupt();
        cancellation.cancel();
    }
}
