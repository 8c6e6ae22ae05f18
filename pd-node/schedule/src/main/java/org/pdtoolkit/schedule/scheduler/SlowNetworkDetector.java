package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.store.Store;

/**
 * Detects stores with a slow network. Each store reports a slow score for its link to every other
 * store. When a link is slow, the other links of its two stores show which store is at fault.
 *
 * <p>A slow store receives no new leaders until it recovers. If it stays very slow, its leaders are
 * evicted too. Only one store is handled at a time; other slow stores wait.
 */
final class SlowNetworkDetector {
    /** The network slow score at or above which a link between two stores counts as broken. */
    private static final long BROKEN = 95;

    /** The network slow score at or above which a link between two stores counts as unstable. */
    private static final long UNSTEADY = 10;

    private static final int UNSTEADY_LINKS = 2;

    /**
     * The minimum number of network links to other stores that a store needs before its slow scores
     * can show whether it is at fault.
     */
    private static final int LINKS_MIN = 3;

    /** The average link score at which a store's leaders are evicted. */
    private static final long EVICT_SCORE = 99;

    /**
     * The number of consecutive heartbeats that must reach {@link #EVICT_SCORE} before eviction.
     */
    private static final int EVICT_HEARTBEATS = 6;

    private static final long NEVER = Long.MIN_VALUE;

    /** The detection state of a slow store. */
    private static final class Slow {
        private long healthySince = NEVER;
        private long lastHeartbeat = NEVER;
        private int slowHeartbeats;
    }

    private final Cluster cluster;
    private final TreeMap<Long, Slow> slow = new TreeMap<>(Long::compareUnsigned);
    private final List<Long> paused = new ArrayList<>();
    private final List<Long> evicted = new ArrayList<>();

    /** The stores that did not run at the last update. */
    private final Set<Long> absent = new HashSet<>();

    /** The stores on which {@link #mark} has paused incoming leaders. */
    private List<Store> marked = List.of();

    SlowNetworkDetector(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Replaces the in-memory state with the persisted state.
     *
     * @param storedPaused the stores that receive no new leaders
     * @param storedEvicted the paused stores whose leaders are evicted
     */
    void restore(List<Long> storedPaused, List<Long> storedEvicted) {
        clear();
        paused.addAll(storedPaused);
        evicted.addAll(storedEvicted);
        paused.forEach(id -> slow.put(id, new Slow()));
        evicted.forEach(id -> slow.put(id, new Slow()));
    }

    List<Long> paused() {
        return List.copyOf(paused);
    }

    List<Long> evicted() {
        return List.copyOf(evicted);
    }

    /** Pauses incoming leaders on the stores in {@link #paused()} and resumes them on the rest. */
    void mark() {
        marked.forEach(Store::resumeLeaderIn);
        marked = paused.stream().map(cluster.stores()::get).filter(Objects::nonNull).toList();
        marked.forEach(Store::pauseLeaderIn);
    }

    /**
     * Updates the set of slow stores from the latest network slow scores.
     *
     * @param recoveryMillis how long a store must be healthy before it receives leaders again
     */
    void update(long recoveryMillis) {
        absent.clear();
        cluster.stores().all().stream()
                .filter(store -> cluster.assess(store).absent())
                .forEach(store -> absent.add(store.id()));
        Set.copyOf(slow.keySet()).forEach(id -> updateStore(id, recoveryMillis));
        if (paused.isEmpty() && !slow.isEmpty()) {
            paused.add(slow.firstKey());
        }
        Map<Long, Set<Long>> broken = brokenLinks();
        for (Store store : AutomaticEviction.serving(cluster)) {
            if (broken.containsKey(store.id()) && isAtFault(store, broken.get(store.id()))) {
                slow.put(store.id(), new Slow());
                if (paused.isEmpty()) {
                    paused.add(store.id());
                }
            }
        }
    }

    private void updateStore(long storeId, long recoveryMillis) {
        Store store = cluster.stores().get(storeId);
        boolean blocksOthers = slow.size() > 1 && !AutomaticEviction.isServing(cluster, storeId);
        if (store == null || !store.up() || StoreFilter.down(cluster, store) || blocksOthers) {
            removeStore(storeId);
            return;
        }
        Slow state = slow.get(storeId);
        Map<Long, Long> ways = linkScores(store);
        long sum = ways.values().stream().mapToLong(Long::longValue).sum();
        long average = ways.isEmpty() ? 0 : sum / ways.size();
        if (store.lastHeartbeat() != state.lastHeartbeat) {
            state.lastHeartbeat = store.lastHeartbeat();
            state.slowHeartbeats = average >= EVICT_SCORE ? state.slowHeartbeats + 1 : 0;
        }
        if (!AutomaticEviction.reported(store) || average > EvictSlowStore.HEALTHY_SCORE) {
            state.healthySince = NEVER;
        } else if (state.healthySince == NEVER) {
            state.healthySince = cluster.now();
        } else if (cluster.now() - state.healthySince >= recoveryMillis) {
            removeStore(storeId);
            return;
        }
        if (state.slowHeartbeats >= EVICT_HEARTBEATS
                && paused.contains(storeId)
                && !evicted.contains(storeId)) {
            evicted.add(storeId);
        }
    }

    void clear() {
        Set.copyOf(slow.keySet()).forEach(this::removeStore);
    }

    private void removeStore(long storeId) {
        slow.remove(storeId);
        evicted.removeIf(id -> id == storeId);
        paused.removeIf(id -> id == storeId);
    }

    /** Returns the scores of the store's links, excluding links to slow and absent stores. */
    private Map<Long, Long> linkScores(Store store) {
        Map<Long, Long> ways = new HashMap<>(store.stats().networkSlowScores());
        ways.keySet().removeIf(id -> slow.containsKey(id) || absent.contains(id));
        return ways;
    }

    /** Maps each store that has a broken link to the stores at the other ends. */
    private Map<Long, Set<Long>> brokenLinks() {
        Map<Long, Set<Long>> broken = new HashMap<>();
        for (Store store : AutomaticEviction.serving(cluster)) {
            Map<Long, Long> ways = linkScores(store);
            if (slow.containsKey(store.id()) || ways.size() < UNSTEADY_LINKS) {
                continue;
            }
            ways.forEach((other, score) -> {
                if (score >= BROKEN) {
                    broken.computeIfAbsent(store.id(), id -> new HashSet<>()).add(other);
                    broken.computeIfAbsent(other, id -> new HashSet<>()).add(store.id());
                }
            });
        }
        return broken;
    }

    /**
     * Returns whether this store is the cause of its broken network links: either all its links are
     * broken, or enough of its other links are unstable.
     */
    private boolean isAtFault(Store store, Set<Long> broken) {
        Map<Long, Long> ways = linkScores(store);
        if (slow.containsKey(store.id()) || ways.size() < LINKS_MIN) {
            return false;
        }
        long running =
                cluster.stores().all().stream()
                        .filter(other ->
                                !absent.contains(other.id()) && !slow.containsKey(other.id()))
                        .count();
        if (broken.size() >= running - 1) {
            return true;
        }
        long unsteady =
                ways.entrySet().stream()
                        .filter(way -> !broken.contains(way.getKey()))
                        .filter(way -> way.getValue() >= UNSTEADY)
                        .count();
        return unsteady >= UNSTEADY_LINKS;
    }
}
