package org.pdtoolkit.cluster.gc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PdScheduling;

/**
 * Ends the period after a recovery in which the checkers keep surplus peers, whose placement rules
 * may have been lost. It lasts as long as the {@link GcHold} of unified GC, but at most a day,
 * because a cluster may run no GC.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class SurplusHold {
    static final long MILLIS_MAX = TimeUnit.DAYS.toMillis(1);

    private final GcStore store;
    private final LongSupplier wallMillis;
    private final PdScheduling cluster;

    public SurplusHold(PdKv kv, PdScheduling cluster, LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        this.store = new GcStore(kv, Runnable::run, new UnreadableKeys());
        this.cluster = cluster;
    }

    /** Lets the checkers remove surplus peers if the hold has ended. Call about once a second. */
    public CompletableFuture<Void> releaseAfterGcHold() {
        return cluster.query(state -> state.cluster().keepSurplusBelow() != 0)
                .thenCompose(
                        keeping -> keeping ? isOver() : CompletableFuture.completedFuture(false))
                .thenCompose(over -> over ? release() : CompletableFuture.completedFuture(null));
    }

    /** The GC calls report a failure to read the safe point. */
    private CompletableFuture<Boolean> isOver() {
        return store.read(view -> view.hold(GcScope.SHARED).filter(this::isRecent).isEmpty())
                .exceptionally(failure -> false);
    }

    private boolean isRecent(GcHold hold) {
        return wallMillis.getAsLong() - hold.sinceMillis() < MILLIS_MAX;
    }

    private CompletableFuture<Void> release() {
        return cluster.query(state -> {
            state.cluster().keepSurplusBelow(0);
            return null;
        });
    }
}
