package org.pdtoolkit.pdapi.http.region;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

/**
 * Adds regions up: how much data, and how much of it each store has.
 *
 * <p>Source: {@code RegionStats} in PD's {@code pkg/statistics/region.go}.
 */
final class RegionSums {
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

    /** The load of a peer that is hot. */
    private record Place(Traffic traffic, long region, long store) {}

    /** Which stores count, with their engines, and what is hot on them. */
    record Heat(Map<Long, String> engines, Map<Place, Loads> loads) {
        /**
         * @param engine {@code tikv}, {@code tiflash}, or anything else for all stores
         */
        static Heat of(Scheduling state, String engine) {
            Map<Long, String> engines = new TreeMap<>();
            for (Store store : state.cluster().stores().all()) {
                String its = store.info().tiflash() ? "tiflash" : "tikv";
                if (its.equals(engine) || !(engine.equals("tikv") || engine.equals("tiflash"))) {
                    engines.put(store.id(), its);
                }
            }
            Map<Place, Loads> loads = new HashMap<>();
            for (Traffic traffic : Traffic.values()) {
                for (StoreLoad store : state.cluster().hot().asPeers(traffic)) {
                    for (HotPeer hot : store.peers()) {
                        loads.put(new Place(traffic, hot.regionId(), hot.storeId()), hot.loads());
                    }
                }
            }
            return new Heat(engines, loads);
        }
    }

    /** Null: all stores count, and no load. */
    private final Heat heat;

    private long regions;
    private long empty;
    private long mib;
    private long kvMib;
    private long columnarMib;
    private long keys;

    /** By name, then by store. */
    private final Map<String, Map<String, Object>> stores = new TreeMap<>();

    private RegionSums(Heat heat) {
        this.heat = heat;
    }

    /** Only how many there are. */
    static Map<String, Object> ofCount(long regions) {
        RegionSums sums = new RegionSums(null);
        sums.regions = regions;
        return sums.json(false);
    }

    /**
     * @param heat null to leave loads out
     */
    static Map<String, Object> of(Collection<Region> regions, Heat heat) {
        RegionSums sums = new RegionSums(heat);
        if (heat != null) {
            heat.engines().keySet().forEach(sums::begin);
        }
        regions.forEach(sums::add);
        return sums.json(true);
    }

    /** With loads, every store is shown, also one that has nothing. */
    private void begin(long store) {
        String id = Long.toUnsignedString(store);
        for (String name : SIZES) {
            add(name, id, 0);
        }
        for (String name : new String[] {WRITES, LEADER_READS, PEER_READS}) {
            add(name, id, Loads.NONE);
        }
    }

    private void add(Region region) {
        long size = region.flow().sizeMib();
        regions++;
        empty += size <= 1 ? 1 : 0;
        mib += size;
        kvMib += region.flow().kvMib();
        columnarMib += region.flow().columnarMib();
        keys += region.flow().keys();
        if (region.leader() != null && counts(region.leader())) {
            add(region, region.leader(), 0, 2, 3);
            heat(region, region.leader(), Traffic.READ, LEADER_READS);
        }
        for (Peer peer : region.peers()) {
            if (counts(peer)) {
                add(region, peer, 1, 4, 5);
                heat(region, peer, Traffic.READ, PEER_READS);
                heat(region, peer, Traffic.WRITE, WRITES);
            }
        }
    }

    private boolean counts(Peer peer) {
        return heat == null || heat.engines().containsKey(peer.storeId());
    }

    private void heat(Region region, Peer peer, Traffic traffic, String name) {
        Loads loads =
                heat == null
                        ? null
                        : heat.loads().get(new Place(traffic, region.id(), peer.storeId()));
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
        add(SIZES[size], store, region.flow().sizeMib());
        add(SIZES[ofKeys], store, region.flow().keys());
    }

    private void add(String name, String store, long more) {
        stores.computeIfAbsent(name, key -> new TreeMap<>())
                .merge(store, more, (one, other) -> (Long) one + (Long) other);
    }

    /**
     * @param withStores else only the regions were counted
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
        if (heat != null) {
            for (String lead : new String[] {WRITES, LEADER_READS, PEER_READS}) {
                for (String what : new String[] {"bytes", "keys", "query"}) {
                    json.put(lead + what, stores.getOrDefault(lead + what, Map.of()));
                }
            }
            Map<String, Object> engines = new TreeMap<>();
            heat.engines().forEach((id, name) -> engines.put(Long.toUnsignedString(id), name));
            json.put("store_engine", engines);
        }
        return json;
    }
}
