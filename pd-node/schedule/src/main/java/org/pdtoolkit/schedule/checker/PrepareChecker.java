package org.pdtoolkit.schedule.checker;

import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.store.Store;

/**
 * Decides whether PD has received enough heartbeats since it became leader to start scheduling.
 * Regions loaded from disk may be stale, and scheduling them would move data needlessly.
 *
 * <p>Corresponds to PD's pkg/schedule/prepare_checker.go.
 */
final class PrepareChecker {
    private static final long TIMEOUT_MILLIS = 300_000;
    private static final long INTERVAL_MILLIS = 3_000;
    private static final double REPORTED_RATIO_MIN = 0.9;

    private final Cluster cluster;
    private final long startedAt;
    private long nextAt;
    private boolean ready;

    PrepareChecker(Cluster cluster) {
        this.cluster = cluster;
        startedAt = cluster.now();
        nextAt = startedAt;
    }

    /** Returns whether scheduling may start. Once true, the result stays true. */
    boolean ready() {
        if (!ready && cluster.now() >= nextAt) {
            nextAt = cluster.now() + INTERVAL_MILLIS;
            ready = cluster.now() - startedAt > TIMEOUT_MILLIS || hasEnoughHeartbeats();
        }
        return ready;
    }

    /** Returns the last result of {@link #ready}, without counting the heartbeats again. */
    boolean wasReady() {
        return ready;
    }

    private boolean hasEnoughHeartbeats() {
        if (cluster.regions().reported() < REPORTED_RATIO_MIN * cluster.regions().size()) {
            return false;
        }
        for (Store store : cluster.stores().all()) {
            StoreRegions regions = cluster.regions().onStore(store.id());
            int known = Math.max(regions.count(), store.stats().regionCount());
            if (store.up() && regions.reported() < REPORTED_RATIO_MIN * known) {
                return false;
            }
        }
        return true;
    }
}
