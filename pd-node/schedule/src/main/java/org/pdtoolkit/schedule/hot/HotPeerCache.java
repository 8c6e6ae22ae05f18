package org.pdtoolkit.schedule.hot;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * Caches the hot peers of all stores, for either reads or writes. Cold regions are not cached, and
 * their heartbeats cost one map lookup.
 *
 * <p>The rules follow PD's {@code pkg/statistics/hot_peer_cache.go}, with two differences: the
 * number of peers per store is limited, and each leader transfer is detected only once.
 */
final class HotPeerCache {
    private final Traffic traffic;
    private final TreeMap<Long, StorePeers> stores = new TreeMap<>(Long::compareUnsigned);

    /** The same peers as in {@link #stores}, keyed by region id. */
    private final Map<Long, List<HotPeer>> regions = new HashMap<>();

    private int capacity;

    /**
     * @param capacity the maximum number of peers per store; the cache may briefly hold twice as
     *     many
     */
    HotPeerCache(Traffic traffic, int capacity) {
        this.traffic = traffic;
        this.capacity = capacity;
    }

    void setCapacity(int peers) {
        capacity = peers;
    }

    /** Returns the store's hot peers, in the order in which they became hot. */
    Collection<HotPeer> on(long storeId) {
        StorePeers peers = stores.get(storeId);
        return peers == null ? List.of() : peers.all();
    }

    /** Returns the peer's statistics, or null if the peer is not hot. */
    HotPeer get(long regionId, long storeId) {
        StorePeers peers = stores.get(storeId);
        return peers == null ? null : peers.get(regionId);
    }

    boolean hot(long regionId, long degreeMin) {
        for (HotPeer peer : regions.getOrDefault(regionId, List.of())) {
            if (peer.degree() >= degreeMin) {
                return true;
            }
        }
        return false;
    }

    /** Removes cached peers that no longer belong to the region. */
    void removeStalePeers(Region region) {
        List<HotPeer> known = regions.isEmpty() ? null : regions.get(region.id());
        if (known != null) {
            for (HotPeer peer : List.copyOf(known)) {
                if (region.peerOn(peer.storeId()) == null) {
                    remove(peer);
                }
            }
        }
    }

    /** Returns whether a heartbeat can be ignored because the region is neither cached nor hot. */
    boolean ignores(long regionId, Loads amounts, long seconds) {
        return !amounts.times(1.0 / seconds).reaches(traffic.minHotRates())
                && (regions.isEmpty() || !regions.containsKey(regionId));
    }

    /**
     * Updates the statistics of the reported peers of a region.
     *
     * @param amounts the load of each peer
     * @param seconds the interval over which the load accumulated
     */
    void report(Region region, List<Peer> reported, Loads amounts, long seconds, long now) {
        if (ignores(region.id(), amounts, seconds)) {
            return;
        }
        Loads rates = amounts.times(1.0 / seconds);
        List<HotPeer> known = regions.get(region.id());
        List<HotPeer> before = known == null ? List.of() : List.copyOf(known);
        List<HotPeer> hot = new ArrayList<>(reported.size());
        for (Peer peer : reported) {
            HotPeer one = get(region.id(), peer.storeId());
            one = one == null ? discover(region, peer, before, rates, seconds, now) : one;
            if (one != null) {
                hot.add(one);
            }
        }
        long leader = region.leader() == null ? 0 : region.leader().storeId();
        boolean moved = leader != 0 && before.stream().anyMatch(p -> leadsElsewhere(p, leader));
        if (moved) {
            before.forEach(peer -> peer.leaderMoved(peer.storeId() == leader, now));
        }
        for (HotPeer peer : hot) {
            peer.updatePeers(region.peers(), leader);
            peer.onHeartbeat(now);
            if (moved) {
                peer.leaderMoved(peer.storeId() == leader, now);
            }
            // After a leader transfer, ignore the write load in the new leader's first heartbeat,
            // because the old leader has already reported part of that load.
            if (!(moved && traffic == Traffic.WRITE)
                    && peer.add(amounts, seconds, thresholds(peer.storeId(), now), true)) {
                remove(peer);
            }
        }
    }

    private static boolean leadsElsewhere(HotPeer peer, long leaderStore) {
        return peer.leads() && peer.storeId() != leaderStore;
    }

    /**
     * Caches and returns a peer that has become hot or replaces a hot peer. Returns null otherwise.
     */
    private HotPeer discover(
            Region region, Peer peer, List<HotPeer> before, Loads rates, long seconds, long now) {
        HotPeer found = null;
        for (HotPeer other : before) {
            if (found == null && other.canInheritTo(peer.storeId())) {
                found = other.inheritTo(peer.storeId());
            }
        }
        if (found == null && store(peer.storeId(), now).admits(rates, now)) {
            boolean full = seconds >= traffic.intervalSeconds();
            found = new HotPeer(traffic, region.id(), peer.storeId(), full);
        }
        if (found != null) {
            StorePeers store = store(peer.storeId(), now);
            if (store.all().size() >= 2 * capacity) {
                shrink(store);
            }
            store.put(found);
            regions.computeIfAbsent(region.id(), id -> new ArrayList<>(3)).add(found);
        }
        return found;
    }

    private StorePeers store(long storeId, long now) {
        return stores.computeIfAbsent(storeId, id -> new StorePeers(traffic, now));
    }

    Loads thresholds(long storeId, long now) {
        StorePeers store = stores.get(storeId);
        return store == null ? traffic.minHotRates() : store.thresholds(now);
    }

    /**
     * Updates the cached hot peers that are missing from a store heartbeat, so that they cool down.
     * Stores report only their hottest peers, so a missing peer's load is assumed to equal the hot
     * threshold.
     */
    void coolUnreported(long storeId, Set<Long> reportedRegions, long seconds, long now) {
        for (HotPeer peer : List.copyOf(on(storeId))) {
            if (!reportedRegions.contains(peer.regionId())) {
                peer.onHeartbeat(now);
                Loads thresholds = thresholds(storeId, now);
                if (peer.add(thresholds.times(seconds), seconds, thresholds, false)) {
                    remove(peer);
                }
            }
        }
    }

    private void remove(HotPeer peer) {
        StorePeers store = stores.get(peer.storeId());
        if (store != null) {
            store.remove(peer.regionId());
        }
        removeFromRegionIndex(peer);
    }

    private void removeFromRegionIndex(HotPeer peer) {
        List<HotPeer> rest = regions.get(peer.regionId());
        if (rest != null) {
            rest.remove(peer);
            if (rest.isEmpty()) {
                regions.remove(peer.regionId());
            }
        }
    }

    private void shrink(StorePeers store) {
        store.shrink(capacity).forEach(this::removeFromRegionIndex);
    }

    /**
     * Removes expired peers, and the coldest peers of stores that have too many.
     *
     * @param alive tests whether a store is still in the cluster
     */
    void cleanUp(LongPredicate alive, long now) {
        for (Map.Entry<Long, StorePeers> store : List.copyOf(stores.entrySet())) {
            boolean gone = !alive.test(store.getKey());
            for (HotPeer peer : List.copyOf(store.getValue().all())) {
                if (gone || now - peer.updatedAt() >= traffic.expiryMillis()) {
                    remove(peer);
                }
            }
            if (gone) {
                stores.remove(store.getKey());
            } else {
                shrink(store.getValue());
            }
        }
    }
}
