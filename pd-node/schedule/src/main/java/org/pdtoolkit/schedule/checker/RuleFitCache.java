package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Settings;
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
 * <p>The inputs are hashed into one fingerprint, which is kept with the region.
 */
final class RuleFitCache {
    /**
     * The properties of a store on which cached results depend.
     *
     * @param open whether the store can accept peers, and so may be a better location for a region
     */
    private record StoreInputs(
            long id, NodeState state, Map<String, String> labels, boolean open) {}

    private final Cluster cluster;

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
        if (disabled || rules == 0 || !region.hasLeader() || !region.healthy()) {
            return 0;
        }
        if (!troubled.isEmpty()) {
            for (int peer = 0; peer < region.peerCount(); peer++) {
                if (troubled.contains(region.storeId(peer))) {
                    return 0;
                }
            }
        }
        long print = mix(generation, rules);
        print = mix(print, region.epoch().version());
        print = mix(print, region.epoch().confVer());
        print = mix(print, region.leaderId());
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

    boolean isCached(Region region, long print) {
        return print != 0 && cluster.regions().isMarked(region, print);
    }

    /**
     * Caches that the region satisfies its rules.
     *
     * @param print the result of {@link #fingerprint} from before the region was checked
     */
    void add(Region region, long print) {
        if (print != 0) {
            cluster.regions().mark(region, print);
        }
    }
}
