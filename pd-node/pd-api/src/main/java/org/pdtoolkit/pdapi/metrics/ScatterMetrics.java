package org.pdtoolkit.pdapi.metrics;

import java.util.function.LongPredicate;
import org.pdtoolkit.net.observe.Counters;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.schedule.scheduler.ScatterListener;
import org.pdtoolkit.schedule.store.Store;

/**
 * Counts the outcomes of region scattering and the stores that scattered peers are placed on.
 *
 * <p>Source: {@code pkg/schedule/scatter/metrics.go} in PD.
 */
final class ScatterMetrics implements ScatterListener {
    private static final String SKIP = "skip";
    private static final String FAIL = "fail";

    private final Counters ends = new Counters("type", "event");
    private final Counters places = new Counters("store", "is_leader", "engine");

    ScatterMetrics(MetricRegistry metrics) {
        metrics.counters(
                        "pd_schedule_scatter_operators_count",
                        "Number of region scatter attempts, by outcome.",
                        ends)
                .counters(
                        "pd_schedule_scatter_distribution",
                        "Number of peers and leaders that scattering placed on each store.",
                        places);
    }

    @Override
    public void ended(ScatterOutcome end) {
        switch (end) {
            case MOVES -> count("success", "");
            case STAYS -> count("unnecessary", "");
            case FAILS -> count(FAIL, "");
            case BUSY -> count(FAIL, "other-existed");
            case RUNS -> count(SKIP, "running");
            case UNKNOWN -> count(SKIP, "no-region");
            case NOT_REPLICATED -> count(SKIP, "not-replicated");
            case LEADERLESS -> count(SKIP, "no-leader");
            case HOT -> count(SKIP, "hot");
            case BOUND -> count(SKIP, "affinity");
        }
    }

    /** Removes the series of stores that no longer exist. */
    void retainStores(LongPredicate exists) {
        places.retainIds("store", exists);
    }

    private void count(String type, String event) {
        ends.of(type, event).increment();
    }

    @Override
    public void placed(Store store, boolean leads) {
        String engine = store.info().tiflash() ? "tiflash" : "tikv";
        places.of(Long.toUnsignedString(store.id()), Boolean.toString(leads), engine).increment();
    }
}
