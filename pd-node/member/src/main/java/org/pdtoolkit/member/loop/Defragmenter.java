package org.pdtoolkit.member.loop;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.member.disk.DiskFullBackoff;

/**
 * Defragments a full store after compactions have freed enough. Backends normally reclaim space as
 * writes arrive, so a store that rejects writes would never shrink by itself. A defragmentation may
 * rewrite the whole store, however little it gains.
 *
 * <p>Call {@link #poll} only on the timer thread.
 */
final class Defragmenter {
    private static final Logger LOG = LogManager.getLogger(Defragmenter.class);

    private final Supplier<CompletableFuture<Long>> defragmentation;
    private final DiskFullBackoff backoff;
    private CompletableFuture<Long> running;

    /** The freed bytes that the last successful defragmentation covered. */
    private long reclaimedBytes;

    /**
     * @param defragmentation starts a defragmentation, whose result is the total of freed bytes
     *     that it covers
     */
    Defragmenter(Supplier<CompletableFuture<Long>> defragmentation, DiskFullBackoff backoff) {
        this.defragmentation = defragmentation;
        this.backoff = backoff;
    }

    /**
     * Starts a defragmentation if one is due.
     *
     * @param freedBytes the total that compactions have freed
     * @param gainBytesMin the least gain that justifies a defragmentation
     */
    void poll(long freedBytes, long gainBytesMin) {
        if (running != null && running.isDone()) {
            finish();
        }
        if (running == null && freedBytes - reclaimedBytes >= gainBytesMin && backoff.isDue()) {
            running = defragmentation.get();
        }
    }

    private void finish() {
        try {
            reclaimedBytes = running.join();
            backoff.reset();
        } catch (RuntimeException e) {
            Throwable cause = KvException.unwrapped(e);
            // A busy or stopping member has refused the task, which costs nothing to repeat.
            if (!(cause instanceof KvException)) {
                backoff.onFailure();
                LOG.warn("defragmentation failed and will be retried: {}", cause.toString());
            }
        }
        running = null;
    }
}
