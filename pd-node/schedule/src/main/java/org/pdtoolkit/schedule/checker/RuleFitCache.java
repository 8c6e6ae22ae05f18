package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * Caches which regions need no repair, or can get none, so that they are not searched again until
 * something changes that could help.
 *
 * <p>The inputs are hashed into one fingerprint, which is kept with the region: its epoch, leader
 * and rules, the condition of its peers and their stores, and a count of the changes that can help
 * any region. The failure or the drain of another store is no such change.
 */
final class RuleFitCache {
    /**
     * The properties of a store on which cached results depend.
     *
     * @param open whether no lasting state keeps repairs off the store
     */
    private record StoreInputs(
            long id, NodeState state, Map<String, String> labels, boolean open, boolean down) {}

    private final Cluster cluster;

    private boolean disabled;

    private Settings settings;
    private List<StoreInputs> places = List.of();

    private long keepSurplusBelow;

    /** Counts the changes of stores and settings. */
    private long generation;

    /** Counts those of the changes that invalidate all cached results. */
    private long openings;

    /** The {@link #condition} of each store that is not in the normal one. */
    private final Map<Long, Integer> troubled = new HashMap<>();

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
        boolean opened =
                settings != cluster.settings()
                        || keepSurplusBelow != cluster.keepSurplusBelow()
                        || places.size() != cluster.stores().all().size();
        boolean changed = opened;
        List<StoreInputs> now = new ArrayList<>(places.size());
        for (Store store : cluster.stores().all()) {
            StoreAssessment known = cluster.assess(store);
            if (condition(store, known) != 0) {
                troubled.put(store.id(), condition(store, known));
            }
            // This runs in every tick, so most stores skip the filter. Labels are compared below.
            boolean open =
                    known.healthy()
                            || (!known.is(State.DOWN)
                                    && StorePicker.stateReason(cluster, store) == null);
            StoreInputs place =
                    new StoreInputs(
                            store.id(),
                            store.info().state(),
                            store.info().labels(),
                            open,
                            known.is(State.DOWN));
            StoreInputs old = opened ? place : places.get(now.size());
            if (!place.equals(old)) {
                changed = true;
                opened =
                        place.id != old.id
                                || !place.labels.equals(old.labels)
                                || (open && !old.open);
            }
            now.add(place);
        }
        generation += changed ? 1 : 0;
        openings += opened ? 1 : 0;
        settings = cluster.settings();
        keepSurplusBelow = cluster.keepSurplusBelow();
        places = now;
    }

    /** Returns a bit for each state of a store that decides what becomes of its own peers. */
    private static int condition(Store store, StoreAssessment known) {
        return (store.up() ? 0 : 1)
                | (known.connected() ? 0 : 2)
                | (known.absent() ? 4 : 0)
                | (known.is(State.DOWN) ? 8 : 0)
                | (store.inMaintenance() ? 16 : 0);
    }

    /** Returns a number that changes whenever {@link #refresh} finds a change. */
    long generation() {
        return generation;
    }

    /**
     * Returns the fingerprint of the region's inputs, or 0 if the region must be checked regardless
     * of the cache.
     */
    long fingerprint(Region region) {
        int rules = cluster.effectiveRules().stamp(region.span());
        if (disabled || rules == 0 || !region.hasLeader()) {
            return 0;
        }
        long print = mix(openings, rules);
        boolean well = region.healthy();
        for (int peer = 0; well && !troubled.isEmpty() && peer < region.peerCount(); peer++) {
            well = !troubled.containsKey(region.storeId(peer));
        }
        for (Peer peer : well ? List.<Peer>of() : region.peers()) {
            int state =
                    (region.isPending(peer.id()) ? 1 : 0)
                            | (region.down(peer.id()) == null ? 0 : 2)
                            | (MissingPeer.isDue(cluster, region, peer) ? 4 : 0);
            print = mix(mix(print, state), troubled.getOrDefault(peer.storeId(), 0));
        }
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

    boolean isCached(Region region) {
        return isCached(region, fingerprint(region));
    }

    boolean isCached(Region region, long print) {
        return print != 0 && cluster.regions().isMarked(region, print);
    }

    /**
     * Caches that no repair was found for the region.
     *
     * @param print the result of {@link #fingerprint} from before the region was checked
     */
    void add(Region region, long print) {
        if (print != 0) {
            cluster.regions().mark(region, print);
        }
    }
}
