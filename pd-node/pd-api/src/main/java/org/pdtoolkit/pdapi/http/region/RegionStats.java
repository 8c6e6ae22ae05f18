package org.pdtoolkit.pdapi.http.region;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.pdtoolkit.api.RegionApi.RangeStatistics;
import org.pdtoolkit.cluster.region.RegionStatistics.HotLoads;
import org.pdtoolkit.cluster.region.RegionStatistics.PeerKey;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * Aggregates the size and key count of regions, in total and per store.
 *
 * <p>Source: {@code RegionStats} in PD's {@code pkg/statistics/region.go}.
 */
final class RegionStats {
    private static final String WRITES = "store_write_";
    private static final String LEADER_READS = "store_leader_read_";
    private static final String PEER_READS = "store_peer_read_";

    /**
     * The stores to include and the read and write loads of their hot peers. If null, all stores
     * are included and load statistics are omitted.
     */
    private final HotLoads hot;

    private long regions;
    private long empty;
    private long mib;
    private long kvMib;
    private long columnarMib;
    private long keys;

    private final Map<Long, Totals> leaders = new HashMap<>();
    private final Map<Long, Totals> peers = new HashMap<>();

    /** The per-store loads, by JSON field name and then by store id. */
    private final Map<String, Map<String, Long>> stores = new TreeMap<>();

    /** The totals of the leaders or of all peers on one store. */
    private static final class Totals {
        private long count;
        private long mib;
        private long keys;

        void add(RegionFlow flow) {
            count++;
            mib += flow.sizeMib();
            keys += flow.keys();
        }
    }

    private RegionStats(HotLoads hot) {
        this.hot = hot;
    }

    /** Returns statistics that contain only the region count. */
    static RangeStatistics ofCount(long regions) {
        RegionStats sums = new RegionStats(null);
        sums.regions = regions;
        return sums.json(false);
    }

    /**
     * Returns the statistics of the regions that overlap a span.
     *
     * @param hot the stores to include and their loads, or null to omit load statistics
     */
    static RangeStatistics of(RegionReader regions, KeySpan span, HotLoads hot) {
        RegionStats sums = new RegionStats(hot);
        if (hot != null) {
            hot.engines().keySet().forEach(sums::initStore);
        }
        if (span.equals(KeySpan.ALL)) {
            // Memory order is several times faster than key order.
            regions.each(sums::add);
        } else {
            regions.iterator(span).forEachRemaining(sums::add);
        }
        return sums.json(true);
    }

    /**
     * Adds zero totals for a store. If load statistics are requested, the response also lists
     * selected stores that have no regions.
     */
    private void initStore(long store) {
        String id = Long.toUnsignedString(store);
        leaders.put(store, new Totals());
        peers.put(store, new Totals());
        for (String name : new String[] {WRITES, LEADER_READS, PEER_READS}) {
            add(name, id, Loads.NONE);
        }
    }

    private void add(Region region) {
        RegionFlow flow = region.flow();
        long size = flow.sizeMib();
        regions++;
        empty += size <= 1 ? 1 : 0;
        mib += size;
        kvMib += flow.kvMib();
        columnarMib += flow.columnarMib();
        keys += flow.keys();
        if (region.leader() != null && isSelected(region.leader())) {
            leaders.computeIfAbsent(region.leader().storeId(), id -> new Totals()).add(flow);
            addLoad(region, region.leader(), Traffic.READ, LEADER_READS);
        }
        for (Peer peer : region.peers()) {
            if (isSelected(peer)) {
                peers.computeIfAbsent(peer.storeId(), id -> new Totals()).add(flow);
                addLoad(region, peer, Traffic.READ, PEER_READS);
                addLoad(region, peer, Traffic.WRITE, WRITES);
            }
        }
    }

    private boolean isSelected(Peer peer) {
        return hot == null || hot.engines().containsKey(peer.storeId());
    }

    private void addLoad(Region region, Peer peer, Traffic traffic, String name) {
        Loads loads =
                hot == null
                        ? null
                        : hot.loads().get(new PeerKey(traffic, region.id(), peer.storeId()));
        if (loads != null) {
            add(name, Long.toUnsignedString(peer.storeId()), loads);
        }
    }

    private void add(String name, String store, Loads loads) {
        add(name + "bytes", store, (long) loads.bytes());
        add(name + "keys", store, (long) loads.keys());
        add(name + "query", store, (long) loads.queries());
    }

    private void add(String name, String store, long more) {
        stores.computeIfAbsent(name, key -> new TreeMap<>()).merge(store, more, Long::sum);
    }

    /**
     * Returns the response.
     *
     * @param withStores whether to include the per-store totals; false if only the region count was
     *     requested
     */
    private RangeStatistics json(boolean withStores) {
        Map<String, String> engines = hot == null ? null : new TreeMap<>();
        if (hot != null) {
            hot.engines().forEach((id, name) -> engines.put(Long.toUnsignedString(id), name));
        }
        return new RangeStatistics(
                regions,
                empty,
                mib,
                kvMib,
                columnarMib,
                keys,
                withStores ? byStore(leaders, sum -> sum.count) : null,
                withStores ? byStore(peers, sum -> sum.count) : null,
                withStores ? byStore(leaders, sum -> sum.mib) : null,
                withStores ? byStore(leaders, sum -> sum.keys) : null,
                withStores ? byStore(peers, sum -> sum.mib) : null,
                byStore(peers, sum -> sum.keys),
                load(WRITES + "bytes"),
                load(WRITES + "keys"),
                load(WRITES + "query"),
                load(LEADER_READS + "bytes"),
                load(LEADER_READS + "keys"),
                load(LEADER_READS + "query"),
                load(PEER_READS + "bytes"),
                load(PEER_READS + "keys"),
                load(PEER_READS + "query"),
                engines);
    }

    private Map<String, Long> load(String name) {
        return hot == null ? null : stores.getOrDefault(name, Map.of());
    }

    private static Map<String, Long> byStore(
            Map<Long, Totals> totals, ToLongFunction<Totals> field) {
        Map<String, Long> json = new TreeMap<>();
        totals.forEach((id, sum) -> json.put(Long.toUnsignedString(id), field.applyAsLong(sum)));
        return json;
    }
}
