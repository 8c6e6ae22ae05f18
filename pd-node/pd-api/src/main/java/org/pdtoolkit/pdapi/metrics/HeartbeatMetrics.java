package org.pdtoolkit.pdapi.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import org.pdtoolkit.net.observe.Counters;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.Histograms;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * Counts what stores report and what they are told.
 *
 * <p>Source: {@code server/metrics.go} and {@code pkg/schedule/hbstream/metric.go} in PD.
 *
 * <p>Thread: any; who counts never waits.
 */
public final class HeartbeatMetrics {
    private static final String[] LABELS = {"address", "store", "type", "status"};
    private static final long FIRST_NANOS = 100_000;
    private static final int BOUNDS = 20;

    /** Every 30 seconds to 10 minutes: PD's bounds. */
    private static final long BUCKETS_MILLIS = 30_000;

    private static final int BUCKETS_BOUNDS = 20;

    private final LongFunction<String> addresses;
    private final Counters reports = new Counters(LABELS);
    private final Counters messages = new Counters(LABELS);
    private final Counters events = new Counters("event");
    private final LongAdder updates = events.of("update_cache");
    private final LongAdder writes = events.of("update_kv");
    private final Histograms stores =
            new Histograms(() -> Histogram.ofDurations(FIRST_NANOS, BOUNDS), "address", "store");
    private final Histograms regions =
            new Histograms(() -> Histogram.ofDurations(FIRST_NANOS, BOUNDS), "address", "store");
    private final Counters buckets = new Counters(LABELS);
    private final Histograms bucketIntervals =
            new Histograms(HeartbeatMetrics::bucketIntervals, "address", "store");
    private final Map<Long, OfStore> byStore = new ConcurrentHashMap<>();

    /** The counts of one store, so that its labels are not put together each time. */
    private final class OfStore {
        final LongAdder taken;
        final LongAdder refused;
        final LongAdder pushed;
        final LongAdder lost;
        final Histogram heartbeats;
        final Histogram handling;

        OfStore(long id) {
            String store = Long.toUnsignedString(id);
            String address = addresses.apply(id);
            taken = reports.of(address, store, "report", "ok");
            refused = reports.of(address, store, "report", "err");
            pushed = messages.of(address, store, "push", "ok");
            lost = messages.of(address, store, "push", "err");
            heartbeats = stores.of(address, store);
            handling = regions.of(address, store);
        }
    }

    /**
     * @param addresses of the stores by their ids
     */
    public HeartbeatMetrics(MetricRegistry metrics, LongFunction<String> addresses) {
        this.addresses = addresses;
        metrics.counters(
                        "pd_scheduler_region_heartbeat",
                        "Reports about regions by what became of them.",
                        reports)
                .counters(
                        "pd_hbstream_region_message",
                        "Commands and refusals sent to stores.",
                        messages)
                .counters("pd_cluster_region_event", "What was new in reports.", events)
                .counters("pd_server_bucket_report", "Reports about the parts of regions.", buckets)
                .histograms(
                        "pd_server_bucket_report_interval_seconds",
                        "Time for which such a report counts.",
                        bucketIntervals)
                .histograms(
                        "pd_scheduler_handle_region_heartbeat_duration_seconds",
                        "Time of reports about regions: for each the average of its batch.",
                        regions)
                .histograms(
                        "pd_scheduler_handle_store_heartbeat_duration_seconds",
                        "From a store's heartbeat to its answer.",
                        stores);
    }

    private static Histogram bucketIntervals() {
        long[] bounds = new long[BUCKETS_BOUNDS];
        Arrays.setAll(bounds, i -> i * BUCKETS_MILLIS);
        return Histogram.ofMillis(bounds);
    }

    private OfStore of(long storeId) {
        OfStore counts = byStore.get(storeId);
        return counts == null ? byStore.computeIfAbsent(storeId, OfStore::new) : counts;
    }

    /** A region's report was dealt with. */
    public void reported(RegionChange change) {
        Peer leader = change.region().leader();
        if (leader != null) {
            OfStore store = of(leader.storeId());
            (change.refused() ? store.refused : store.taken).increment();
        }
        if (change.any()) {
            updates.increment();
            if (change.ofMetadata()) {
                writes.increment();
            }
        }
    }

    /** Reports were dealt with one after the other. */
    public void handled(List<Region> reported, long nanos) {
        for (Region region : reported) {
            if (region.leader() != null) {
                of(region.leader().storeId()).handling.record(nanos / reported.size());
            }
        }
    }

    /** A store was told something, or did not take it. */
    public void sent(long storeId, boolean taken) {
        OfStore store = of(storeId);
        (taken ? store.pushed : store.lost).increment();
    }

    /**
     * A store has told how the load of a region is spread.
     *
     * @param storeId 0: PD does not know which one
     */
    public void bucketsReported(long storeId, boolean taken, long periodMillis) {
        String store = storeId == 0 ? "" : Long.toUnsignedString(storeId);
        String address = storeId == 0 ? "" : addresses.apply(storeId);
        buckets.of(address, store, "report", "recv").increment();
        buckets.of(address, store, "report", taken ? "ok" : "err").increment();
        if (taken) {
            bucketIntervals.of(address, store).record(periodMillis);
        }
    }

    /** A store's heartbeat was answered. */
    public void answered(long storeId, long nanos) {
        of(storeId).heartbeats.record(nanos);
    }
}
