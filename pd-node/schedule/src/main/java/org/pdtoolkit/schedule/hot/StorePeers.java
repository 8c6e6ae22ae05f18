package org.pdtoolkit.schedule.hot;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The hot peers of one store, and the thresholds at which other peers become hot. */
final class StorePeers {
    /**
     * The number of hot peers (60) at which a store's hot thresholds start to rise. From then on,
     * the thresholds are {@link #THRESHOLD_RATIO} times the load of the store's 60th hottest peer.
     */
    private static final int RANK = 60;

    private static final double THRESHOLD_RATIO = 0.8;

    /**
     * How long thresholds are cached. Shorter than the store heartbeat interval, so that each
     * heartbeat recomputes them.
     */
    private static final long THRESHOLDS_MILLIS = 8_000;

    private final Traffic traffic;
    private final Map<Long, HotPeer> peers = new LinkedHashMap<>();
    private Loads thresholds;
    private long thresholdsAt;

    /**
     * The load that a new peer must exceed to be cached. This is the {@link #relativeLoad} of the
     * coldest peer that survived the last eviction, or 0 if the cache did not overflow.
     */
    private double coolest;

    StorePeers(Traffic traffic, long now) {
        this.traffic = traffic;
        thresholds = traffic.minHotRates();
        thresholdsAt = now;
    }

    /** Returns the peers in the order in which they became hot. */
    Collection<HotPeer> all() {
        return Collections.unmodifiableCollection(peers.values());
    }

    /** Returns the region's hot peer on this store, or null if there is none. */
    HotPeer get(long regionId) {
        return peers.get(regionId);
    }

    void put(HotPeer peer) {
        peers.put(peer.regionId(), peer);
    }

    void remove(long regionId) {
        peers.remove(regionId);
    }

    Loads thresholds(long now) {
        if (now - thresholdsAt > THRESHOLDS_MILLIS) {
            thresholdsAt = now;
            thresholds = traffic.minHotRates();
            if (peers.size() >= RANK) {
                thresholds =
                        new Loads(
                                        ranked(Loads::bytes),
                                        ranked(Loads::keys),
                                        ranked(Loads::queries),
                                        ranked(Loads::cpu))
                                .times(THRESHOLD_RATIO)
                                .max(thresholds);
            }
        }
        return thresholds;
    }

    private double ranked(ToDoubleFunction<Loads> dimension) {
        double[] rates =
                peers.values().stream()
                        .mapToDouble(peer -> dimension.applyAsDouble(peer.loads()))
                        .sorted()
                        .toArray();
        return rates[rates.length - RANK];
    }

    /** Returns whether a peer with these rates is hot enough to be cached. */
    boolean admits(Loads rates, long now) {
        return rates.reaches(thresholds(now)) && relativeLoad(rates) > coolest;
    }

    private double relativeLoad(Loads rates) {
        return rates.times(traffic.minHotRates());
    }

    /**
     * Evicts the coldest peers until at most {@code most} remain.
     *
     * @return the evicted peers
     */
    List<HotPeer> shrink(int most) {
        coolest = 0;
        if (peers.size() <= most) {
            return List.of();
        }
        List<HotPeer> hottest = new ArrayList<>(peers.values());
        hottest.sort(Comparator.comparingDouble((HotPeer peer) -> -relativeLoad(peer.loads())));
        coolest = relativeLoad(hottest.get(most - 1).loads());
        List<HotPeer> rest = List.copyOf(hottest.subList(most, hottest.size()));
        rest.forEach(peer -> peers.remove(peer.regionId()));
        return rest;
    }
}
