package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * Caches which regions satisfy their placement rules, so that they are not fitted again until a
 * relevant input changes. The inputs are the region's epoch, leader and rules, the settings, and
 * each store's labels, state, liveness and free space.
 *
 * <p>The inputs are hashed into one fingerprint per region and kept in a table of long pairs with
 * linear probing, so a million regions take 32 MiB.
 */
final class RuleFitCache {
    private static final int SLOTS_MIN = 1 << 10;

    /**
     * The hash multiplier. It equals that of the region cache's {@code IdMap}, so that a scan of
     * all regions accesses this hash table sequentially.
     */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    /**
     * The properties of a store on which cached results depend.
     *
     * @param open whether the store can accept peers, and so may be a better location for a region
     */
    private record StoreInputs(
            long id, NodeState state, Map<String, String> labels, boolean open) {}

    private final Cluster cluster;

    /** Each slot holds a region id and its fingerprint. Both are 0 in a free slot. */
    private long[] table = new long[2 * SLOTS_MIN];

    private int size;
    private boolean disabled;

    private Settings settings;
    private List<StoreInputs> places = List.of();

    /** The cache generation, incremented whenever a change invalidates all cached results. */
    private long generation;

    /** The stores that are not up or are disconnected. Regions on these stores are never cached. */
    private final Set<Long> troubled = new HashSet<>();

    RuleFitCache(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Disables the cache, so that a benchmark can measure the cost of fitting every region. */
    void disable() {
        disabled = true;
    }

    /**
     * Invalidates the cache if stores or settings have changed. Must be called before a batch of
     * lookups.
     */
    void refresh() {
        troubled.clear();
        boolean same =
                settings == cluster.settings() && places.size() == cluster.stores().all().size();
        int i = 0;
        for (Store store : cluster.stores().all()) {
            StoreAssessment known = cluster.assess(store);
            if (!store.up() || !known.connected()) {
                troubled.add(store.id());
            }
            same = same && matches(known, places.get(i++));
        }
        if (!same) {
            generation++;
            settings = cluster.settings();
            places = new ArrayList<>();
            for (Store store : cluster.stores().all()) {
                StoreInfo info = store.info();
                places.add(
                        new StoreInputs(
                                store.id(),
                                info.state(),
                                info.labels(),
                                open(cluster.assess(store))));
            }
        }
    }

    /** Returns a number that changes whenever {@link #refresh} finds a change. */
    long generation() {
        return generation;
    }

    /**
     * Returns whether the store can accept peers. Ignores temporary states such as busy, because a
     * region that is waiting for such a state to end is never cached.
     */
    private static boolean open(StoreAssessment store) {
        return !store.is(State.LOW_SPACE) && !store.is(State.DOWN);
    }

    private static boolean matches(StoreAssessment store, StoreInputs place) {
        return store.id() == place.id
                && open(store) == place.open
                && store.info().state() == place.state
                && (store.info().labels() == place.labels
                        || store.info().labels().equals(place.labels));
    }

    /**
     * Returns the fingerprint of the region's inputs, or 0 if the region must be checked regardless
     * of the cache.
     */
    long fingerprint(Region region) {
        int rules = cluster.rules().stamp(region.span());
        if (disabled || rules == 0 || region.leader() == null || !region.healthy()) {
            return 0;
        }
        if (!troubled.isEmpty()) {
            for (Peer peer : region.peers()) {
                if (troubled.contains(peer.storeId())) {
                    return 0;
                }
            }
        }
        long print = mix(generation, rules);
        print = mix(print, region.epoch().version());
        print = mix(print, region.epoch().confVer());
        print = mix(print, region.leader().id());
        return print == 0 ? 1 : print;
    }

    /**
     * Applies one round of SplitMix64, so that each input bit flips about half of the output bits.
     */
    private static long mix(long one, long other) {
        long mixed = one * 0x9E3779B97F4A7C15L + other;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    boolean isCached(long regionId, long print) {
        return print != 0 && table[find(regionId) + 1] == print;
    }

    /**
     * Caches that the region satisfies its rules.
     *
     * @param print the result of {@link #fingerprint} from before the region was checked
     */
    void add(long regionId, long print) {
        if (print == 0 || regionId == 0) {
            return;
        }
        // Size the hash table for all regions up front. The region scan inserts regions in hash
        // order, so in a small table they would all collide in one area.
        if (table.length / 4 < Math.max(size + 1, cluster.regions().size())) {
            grow();
        }
        put(regionId, print);
    }

    private void put(long regionId, long print) {
        int at = find(regionId);
        size += table[at] == 0 ? 1 : 0;
        table[at] = regionId;
        table[at + 1] = print;
    }

    /** Returns the table index of the region's slot, or of the free slot where it belongs. */
    private int find(long regionId) {
        int slots = table.length / 2;
        int slot = (int) ((regionId * SPREAD) >>> (Long.numberOfLeadingZeros(slots) + 1));
        while (table[2 * slot] != 0 && table[2 * slot] != regionId) {
            slot = (slot + 1) & (slots - 1);
        }
        return 2 * slot;
    }

    /** Resizes the table and drops regions that no longer exist after merges. */
    private void grow() {
        long[] old = table;
        int regions = cluster.regions().size();
        table = new long[2 * Math.max(SLOTS_MIN, 4 * Integer.highestOneBit(regions))];
        size = 0;
        for (int at = 0; at < old.length; at += 2) {
            if (old[at] != 0 && cluster.regions().get(old[at]) != null) {
                put(old[at], old[at + 1]);
            }
        }
    }
}
