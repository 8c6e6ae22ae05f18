package org.pdtoolkit.pdapi.metrics;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.net.observe.MetricSamples;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.HotPeers;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.store.Store;

/**
 * Samples the hot-region gauges: the hot peers of each store, and the average store load.
 *
 * <p>Source: {@code collectHotMetrics} in PD's {@code pkg/schedule/coordinator.go}.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class HotRegionGauges {
    private final HotPeers hot;
    private final MetricSamples readings;

    HotRegionGauges(HotPeers hot, MetricSamples readings) {
        this.hot = hot;
        this.readings = readings;
    }

    void read() {
        for (Traffic traffic : Traffic.values()) {
            read(traffic, "leader", "leader", hot.leaderLoads(traffic));
            read(traffic, "peer", "region", hot.peerLoads(traffic));
        }
    }

    /**
     * Samples the read or write load, either of leaders or of all peers.
     *
     * @param role the peer role as spelled in the labels of per-store gauges
     * @param kind the peer role as spelled in the labels of the averages
     */
    private void read(Traffic traffic, String role, String kind, List<StoreLoad> loads) {
        Loads sum = Loads.NONE;
        int stores = 0;
        for (StoreLoad load : loads) {
            if (!load.peers().isEmpty()) {
                Loads rates = load.hotRates();
                String total = "total_" + traffic.text();
                put(load.store(), total + "_bytes_as_" + role, rates.bytes());
                put(load.store(), total + "_keys_as_" + role, rates.keys());
                put(load.store(), total + "_query_as_" + role, rates.queries());
                put(load.store(), total + "_cpu_as_" + role, rates.cpu());
                String count = "hot_" + traffic.text() + "_region_as_" + role;
                put(load.store(), count, load.peers().size());
            }
            if (!load.store().info().tiflash()) {
                sum = sum.plus(load.rates());
                stores++;
            }
            if (role.equals("peer")) {
                cache(traffic, load.store());
            }
        }
        for (Dimension dimension : Dimension.ALL) {
            String type = "exp-" + dimension.text() + "-rate-" + traffic.text() + "-" + kind;
            readings.put(
                    "pd_scheduler_hot_peers_summary",
                    Map.of("type", type, "store", "tikv"),
                    stores == 0 ? 0 : sum.of(dimension) / stores);
        }
    }

    private void put(Store store, String type, double value) {
        Map<String, String> labels =
                Map.of(
                        "address",
                        store.info().address(),
                        "store",
                        Long.toUnsignedString(store.id()),
                        "type",
                        type);
        readings.put("pd_hotspot_status", labels, value);
    }

    private void cache(Traffic traffic, Store store) {
        Loads thresholds = hot.thresholds(traffic, store.id());
        for (Dimension dimension : Dimension.ALL) {
            cache(traffic, store, dimension.text() + "-rate-threshold", thresholds.of(dimension));
        }
        cache(traffic, store, "total_length", hot.count(traffic, store.id()));
    }

    private void cache(Traffic traffic, Store store, String name, double value) {
        String tag = "store-" + Long.toUnsignedString(store.id());
        readings.put(
                "pd_hotcache_status",
                Map.of("name", name, "store", tag, "type", traffic.text()),
                value);
    }
}
