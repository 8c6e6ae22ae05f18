package org.pdtoolkit.member.loop;

import java.util.concurrent.Semaphore;
import org.pdtoolkit.kv.watch.WatchHub;

/** The watch thread, which delivers events and calls all watch listeners. */
public final class WatchLoop implements Worker {
    private final NodeContext context;
    private final WatchHub watches;
    private final Semaphore news = new Semaphore(0);
    private volatile boolean running = true;

    public WatchLoop(NodeContext context, WatchHub watches) {
        this.context = context;
        this.watches = watches;
        watches.onWork(news::release);
    }

    public void stop() {
        running = false;
        news.release();
    }

    @Override
    public void run() {
        try {
            while (running) {
                news.acquire();
                news.drainPermits();
                while (running && watches.work()) {
                    // Repeat until no work is left.
                }
            }
        } catch (InterruptedException e) {
            context.onFatal()
                    .accept(new IllegalStateException("the watch thread was interrupted", e));
        } catch (RuntimeException | Error e) {
            context.onFatal().accept(e);
        }
    }

    @Override
    public boolean hasWork() {
        return watches.hasWork();
    }

    @Override
    public void runOnce() {
        watches.work();
    }
}
