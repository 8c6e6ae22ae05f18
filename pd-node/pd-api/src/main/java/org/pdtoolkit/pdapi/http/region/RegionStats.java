package org.pdtoolkit.pdapi.http.region;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.cluster.region.RegionStatistics.HotLoads;
import org.pdtoolkit.cluster.region.RegionStatistics.PeerKey;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;

/**
 * Aggregates the size and key count of regions, in total and per store.
 *
 * <p>Source: {@code RegionStats} in PD's {@code pkg/statistics/region.go}.
 */
final class RegionStats {
    private static final String[] SIZES = {
        "store_leader_count",
        "store_peer_count",
        "store_leader_size",
        "store_leader_keys",
        "store_peer_size",
        "store_peer_keys"
    };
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

    /** The per-store totals, by JSON field name and then by store id. */
    private final Map<String, Map<String, Object>> stores = new TreeMap<>();

    private RegionStats(HotLoads hot) {
        this.hot = hot;
    }

    /** Returns statistics that contain only the region count. */
    static Map<String, Object> ofCount(long regions) {
        RegionStats sums = new RegionStats(null);
        sums.regions = regions;
        return sums.json(false);
    }

    /**
     * Returns the statistics of the given regions.
     *
     * @param hot the stores to include and their loads, or null to omit load statistics
     */
    static Map<String, Object> of(Collection<Region> regions, HotLoads hot) {
        RegionStats sums = new RegionStats(hot);
        if (hot != null) {
            hot.engines().keySet().forEach(sums::initStore);
        }
        regions.forEach(sums::add);
        return sums.json(true);
    }

    /**
     * Adds zero totals for a store. If load statistics are requested, the response also lists
     * selected stores that have no regions.
     */
    private void initStore(long store) {
        String id = Long.toUnsignedString(store);
        for (String name : SIZES) {
            add(name, id, 0);
        }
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
            add(region, region.leader(), 0, 2, 3);
            addLoad(region, region.leader(), Traffic.READ, LEADER_READS);
        }
        for (Peer peer : region.peers()) {
            if (isSelected(peer)) {
                add(region, peer, 1, 4, 5);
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

    private void add(Region region, Peer peer, int count, int size, int ofKeys) {
        String store = Long.toUnsignedString(peer.storeId());
        add(SIZES[count], store, 1);
        add(SIZES[size], store, region.sizeMib());
        add(SIZES[ofKeys], store, region.keys());
    }

    private void add(String name, String store, long more) {
        stores.computeIfAbsent(name, key -> new TreeMap<>())
                .merge(store, more, (one, other) -> (Long) one + (Long) other);
    }

    /**
     * Returns the statistics as a JSON tree.
     *
     * @param withStores whether to include the per-store totals; false if only the region count was
     *     requested
     */
    private Map<String, Object> json(boolean withStores) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("count", regions);
        json.put("empty_count", empty);
        json.put("storage_size", mib);
        json.put("user_storage_size", kvMib);
        json.put("user_columnar_storage_size", columnarMib);
        json.put("storage_keys", keys);
        for (String name : SIZES) {
            Map<String, Object> sums = stores.get(name);
            if (sums != null) {
                json.put(name, sums);
            } else if (!name.equals("store_peer_keys")) {
                json.put(name, withStores ? Map.of() : null);
            }
        }
        if (hot != null) {
            for (String lead : new String[] {WRITES, LEADER_READS, PEER_READS}) {
                for (String what : new String[] {"bytes", "keys", "query"}) {
                    json.put(lead + what, stores.getOrDefault(lead + what, Map.of()));
                }
            }
            Map<String, Object> engines = new TreeMap<>();
            hot.engines().forEach((id, name) -> engines.put(Long.toUnsignedString(id), name));
            json.put("store_engine", engines);
        }
        return json;
    }
}
