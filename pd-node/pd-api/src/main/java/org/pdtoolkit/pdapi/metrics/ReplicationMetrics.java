package org.pdtoolkit.pdapi.metrics;

import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.schedule.replication.DrState;

/**
 * Metrics of the dr-auto-sync replication mode.
 *
 * <p>Source: {@code pkg/replication/metrics.go} in PD.
 */
public final class ReplicationMetrics {
    private ReplicationMetrics() {}

    /**
     * Registers {@code pd_replication_dr_*}. The values are 0 unless the mode is {@code
     * dr-auto-sync}.
     */
    public static void register(
            MetricRegistry metrics,
            Supplier<ReplicationMode.Progress> progress,
            LongSupplier ticks) {
        metrics.gauge(
                        "pd_replication_dr_state",
                        "DR state: 1 sync, 2 async_wait, 3 async, 4 sync_recover.",
                        () -> progress.get().status().map(s -> number(s.state())).orElse(0))
                .gauge(
                        "pd_replication_dr_state_id",
                        "ID of the current DR state.",
                        () -> progress.get().status().map(s -> s.id()).orElse(0L))
                .gauge(
                        "pd_replication_dr_recovered_region",
                        "Number of regions that are back in sync during DR recovery.",
                        () -> progress.get().syncedRegions())
                .gauge(
                        "pd_replication_dr_recover_progress",
                        "Progress of DR recovery, as a fraction of all regions.",
                        () -> progress.get().recovered())
                .counter(
                        "pd_replication_dr_tick_total",
                        "Number of DR state checks.",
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
