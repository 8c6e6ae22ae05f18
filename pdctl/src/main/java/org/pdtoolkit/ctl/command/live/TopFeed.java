package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.pdtoolkit.ctl.client.Cancellation;

/** Polls on its own thread, so that the keys of {@code top} work while PD does not respond. */
final class TopFeed implements AutoCloseable {
    private final AtomicReference<TopSample> latest;
    private final Cancellation cancellation = new Cancellation();
    private final Thread thread;
    private volatile RuntimeException failure;

    TopFeed(TopPoller poller, TopSample first, Duration interval) {
        latest = new AtomicReference<>(first);
        thread = new Thread(() -> run(poller, interval), "pdctl-top");
        thread.setDaemon(true);
        thread.start();
    }

    private void run(TopPoller poller, Duration interval) {
        cancellation.begin();
        try {
            while (true) {
                Thread.sleep(Math.max(1, interval.toMillis()));
                latest.set(poller.poll());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    /** Returns the newest sample, or {@code null} if it was already taken. */
    TopSample take() {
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
