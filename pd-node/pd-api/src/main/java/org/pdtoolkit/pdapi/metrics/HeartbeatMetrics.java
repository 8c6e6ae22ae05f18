package org.pdtoolkit.pdapi.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.pdtoolkit.net.observe.Counters;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.Histograms;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * Counts and times the heartbeats of stores and the messages sent back to them.
 *
 * <p>Source: {@code server/metrics.go} and {@code pkg/schedule/hbstream/metric.go} in PD.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class HeartbeatMetrics {
    private static final String[] LABELS = {"address", "store", "type", "status"};
    private static final long FIRST_NANOS = 100_000;
    private static final int BOUNDS = 20;

    /** PD's histogram buckets: steps of 30 seconds, up to 10 minutes. */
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
    private final Histograms delays =
            new Histograms(
                    () -> Histogram.ofMillis(0, 1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 64_000),
                    "address",
                    "store");
    private final Counters buckets = new Counters(LABELS);
    private final Histograms bucketIntervals =
            new Histograms(HeartbeatMetrics::bucketIntervals, "address", "store");
    private final Histogram storeIntervals = Histogram.linear(5, 12);
    private final RegionLoadMetrics loads;
    private final Map<Long, StoreCounters> byStore = new ConcurrentHashMap<>();

    /** The cached metrics of one store, which avoid a label lookup for each heartbeat. */
    private final class StoreCounters {
        final String address;
        final LongAdder taken;
        final LongAdder refused;
        final LongAdder pushed;
        final LongAdder lost;
        final Histogram heartbeats;
        final Histogram handling;
        final Histogram delay;

        /** The time of the last store heartbeat, or 0. */
        final AtomicLong heartbeatNanos = new AtomicLong();

        StoreCounters(long id) {
            String store = Long.toUnsignedString(id);
            address = addresses.apply(id);
            taken = reports.of(address, store, "report", "ok");
            refused = reports.of(address, store, "report", "err");
            pushed = messages.of(address, store, "push", "ok");
            lost = messages.of(address, store, "push", "err");
            heartbeats = stores.of(address, store);
            handling = regions.of(address, store);
            delay = delays.of(address, store);
        }
    }

    /**
     * Registers the metrics.
     *
     * @param addresses returns the address of a store by its ID
     */
    public HeartbeatMetrics(MetricRegistry metrics, LongFunction<String> addresses) {
        this.addresses = addresses;
        loads = new RegionLoadMetrics(metrics);
        metrics.histogram(
                "pd_scheduler_store_heartbeat_interval_hist",
                "Seconds between two heartbeats of a store.",
                storeIntervals);
        metrics.counters(
                        "pd_scheduler_region_heartbeat",
                        "Number of region heartbeats, by store and result.",
                        reports)
                .counters(
                        "pd_hbstream_region_message",
                        "Number of commands and errors sent to stores on region heartbeat streams.",
                        messages)
                .counters(
                        "pd_cluster_region_event",
                        "Number of region heartbeats that updated the region cache or storage.",
                        events)
                .counters(
                        "pd_server_bucket_report",
                        "Number of region bucket reports, by store and result.",
                        buckets)
                .histograms(
                        "pd_server_bucket_report_interval_seconds",
                        "Length of the period that a region bucket report covers.",
                        bucketIntervals)
                .histograms(
                        "pd_scheduler_handle_region_heartbeat_duration_seconds",
                        "Time to process a region heartbeat, averaged over its batch.",
                        regions)
                .histograms(
                        "pd_scheduler_region_heartbeat_latency_seconds",
                        "Age of a region heartbeat on arrival, in whole seconds.",
                        delays)
                .histograms(
                        "pd_scheduler_handle_store_heartbeat_duration_seconds",
                        "Time from receiving a store heartbeat to sending the response.",
                        stores);
    }

    /** Removes the series of stores that were deleted or have a new address. */
    public void removeOutdated() {
        byStore.forEach((id, counts) -> {
            if (counts.address.isEmpty() || !counts.address.equals(addresses.apply(id))) {
                remove(id);
            }
        });
    }

    /** Removes the series of all stores. A former leader would not notice that one is deleted. */
    public void clear() {
        byStore.keySet().forEach(this::remove);
    }

    private void remove(long storeId) {
        LongPredicate others = id -> id != storeId;
        List.of(reports, messages, buckets).forEach(family -> family.retainIds("store", others));
        List.of(stores, regions, delays, bucketIntervals)
                .forEach(family -> family.retainIds("store", others));
        byStore.remove(storeId);
    }

    private static Histogram bucketIntervals() {
        long[] bounds = new long[BUCKETS_BOUNDS];
        Arrays.setAll(bounds, i -> i * BUCKETS_MILLIS);
        return Histogram.ofMillis(bounds);
    }

    private StoreCounters of(long storeId) {
        StoreCounters counts = byStore.get(storeId);
        return counts == null ? byStore.computeIfAbsent(storeId, StoreCounters::new) : counts;
    }

    /** Counts a processed region heartbeat. */
    public void onRegionHeartbeat(RegionChange change) {
        Peer leader = change.region().leader();
        if (leader != null) {
            StoreCounters store = of(leader.storeId());
            (change.refused() ? store.refused : store.taken).increment();
        }
        if (change.changed()) {
            updates.increment();
            if (change.metadataChanged()) {
                writes.increment();
            }
        }
    }

    /** Records the age of an arriving region heartbeat. */
    public void onRegionDelay(long storeId, long seconds) {
        of(storeId).delay.record(1_000 * seconds);
    }

    /** Records the processing time of a batch of region heartbeats. */
    public void onRegionBatch(List<Region> reported, long nanos) {
        for (Region region : reported) {
            loads.record(region.flow());
            if (region.leader() != null) {
                of(region.leader().storeId()).handling.record(nanos / reported.size());
            }
        }
    }

    /** Counts a message that was sent to a store or could not be delivered. */
    public void sent(long storeId, boolean taken) {
        StoreCounters store = of(storeId);
        (taken ? store.pushed : store.lost).increment();
    }

    /**
     * Counts a region bucket report.
     *
     * @param storeId the reporting store, or 0 if it is unknown
     */
    public void bucketsReported(long storeId, boolean taken, long periodMillis) {
        String store = storeId == 0 ? "" : Long.toUnsignedString(storeId);
        String address = storeId == 0 ? "" : of(storeId).address;
        buckets.of(address, store, "report", "recv").increment();
        buckets.of(address, store, "report", taken ? "ok" : "err").increment();
        if (taken) {
            bucketIntervals.of(address, store).record(periodMillis);
        }
    }

    /** Records the processing time of a store heartbeat. */
    public void onStoreHeartbeat(long storeId, long nanos) {
        StoreCounters store = of(storeId);
        store.heartbeats.record(nanos);
        long now = System.nanoTime();
        long previous = store.heartbeatNanos.getAndSet(now);
        if (previous != 0) {
            storeIntervals.record(Math.round((now - previous) / 1e9));
        }
    }

    /** Counts the registration of a store's region heartbeat stream, which recurs every minute. */
    public void onStreamBound(long storeId) {
        reports.of(of(storeId).address, Long.toUnsignedString(storeId), "report", "bind")
                .increment();
    }
}
