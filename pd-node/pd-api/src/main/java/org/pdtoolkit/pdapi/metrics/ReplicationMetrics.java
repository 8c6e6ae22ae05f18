package org.pdtoolkit.pdapi.metrics;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.schedule.replication.DrState;

/**
 * How far regions are replicated between two places.
 *
 * <p>Source: {@code pkg/replication/metrics.go} in PD.
 */
public final class ReplicationMetrics {
    private ReplicationMetrics() {}

    /** Registers {@code pd_replication_dr_*}; 0 with another mode than {@code dr-auto-sync}. */
    public static void register(
            MetricRegistry metrics,
            Supplier<ReplicationMode.Progress> progress,
            LongSupplier ticks) {
        metrics.gauge(
                        "pd_replication_dr_state",
                        "1 sync, 2 waits to be async, 3 async, 4 recovers.",
                        () -> progress.get().status().map(s -> number(s.state())).orElse(0))
                .gauge(
                        "pd_replication_dr_state_id",
                        "Id of the state.",
                        () -> progress.get().status().map(s -> s.id()).orElse(0L))
                .gauge(
                        "pd_replication_dr_recovered_region",
                        "Regions that are in both places again.",
                        () -> progress.get().syncedRegions())
                .gauge(
                        "pd_replication_dr_recover_progress",
                        "Their part of all regions.",
                        () -> progress.get().recovered())
                .counter(
                        "pd_replication_dr_tick_total",
                        "How often it was looked whether the state has to change.",
                        ticks::getAsLong);
    }

    private static int number(DrState state) {
        return switch (state) {
            case SYNC -> 1;
            case ASYNC_WAIT -> 2;
            case ASYNC -> 3;
            case SYNC_RECOVER -> 4;
        };
    }
}
