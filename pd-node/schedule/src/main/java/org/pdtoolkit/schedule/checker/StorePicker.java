package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreScores;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Selects source and target stores for the peers of a region under one placement rule.
 *
 * <p>Target selection has two stages. The first applies only long-term filters and keeps the stores
 * with the best isolation. The second drops busy and disconnected stores. If no store remains, the
 * region waits, because a peer in a worse location would soon be moved again.
 */
final class StorePicker {
    /**
     * @param store the selected store, or null if there is none
     * @param temporarilyUnavailable whether a suitable store exists but is temporarily unavailable
     */
    record Pick(Store store, boolean temporarilyUnavailable) {
        static final Pick NONE = new Pick(null, false);
        static final Pick LATER = new Pick(null, true);
    }

    /** Passed to {@link #find} as the minimum isolation score when any store is acceptable. */
    private static final double ANYWHERE = -1;

    private final Cluster cluster;
    private final Region region;
    private final Rule rule;
    private final boolean witness;
    private final LongUnaryOperator pendingMib;
    private final String checker;
    private final DiagnosisListener trail;

    /**
     * @param witness whether the new peer is a witness, which needs no data and is exempt from
     *     store limits
     * @param pendingMib returns the region size in MiB that running operators will add to a store.
     *     Ignoring that size would make concurrent repairs all choose the emptiest store, and their
     *     peers would later be moved again
     */
    StorePicker(
            Cluster cluster,
            Region region,
            Rule rule,
            boolean witness,
            LongUnaryOperator pendingMib,
            String checker,
            DiagnosisListener trail) {
        this.cluster = cluster;
        this.region = region;
        this.rule = rule;
        this.witness = witness;
        this.pendingMib = pendingMib;
        this.checker = checker;
        this.trail = trail;
    }

    /**
     * Selects a store for an additional peer.
     *
     * @param others the stores of the peers from which the new peer should be isolated
     */
    Pick toAdd(List<Store> others) {
        return find(others, others, ANYWHERE);
    }

    /** Selects a store to replace {@code old}, even if the isolation gets worse. */
    Pick toReplace(List<Store> all, long old) {
        List<Store> others = without(all, old);
        // If the region has no other peer, prefer a store in a different location from the old
        // store, but do not require one.
        return find(others.isEmpty() ? all : others, others, ANYWHERE);
    }

    /** Selects a store with better isolation than {@code old}. */
    Pick toImprove(List<Store> all, Store old) {
        List<Store> others = without(all, old.id());
        boolean shares = false;
        for (Store other : others) {
            shares |= Isolation.firstDifference(old, other, rule.locationLabels()) != 0;
        }
        // Search all stores only if the old store shares its top-level location with another peer.
        // Otherwise the isolation is already the best possible, as it is for most regions.
        return shares
                ? find(others, others, Isolation.towards(old, others, rule.locationLabels()))
                : Pick.NONE;
    }

    private static List<Store> without(List<Store> stores, long id) {
        return stores.stream().filter(store -> store.id() != id).toList();
    }

    private Pick find(List<Store> ranked, List<Store> isolated, double above) {
        List<Store> furthest = new ArrayList<>();
        double best = 0;
        for (Store store : cluster.stores().all()) {
            Reason reason = rejectReason(store, isolated);
            double distance = Isolation.towards(store, ranked, rule.locationLabels());
            if (reason == null && distance <= above) {
                reason = Reason.STORE_NOT_MATCH_ISOLATION;
            }
            if (reason != null) {
                recordSkip(store, reason);
                continue;
            }
            if (furthest.isEmpty() || distance > best) {
                furthest.forEach(worse -> recordSkip(worse, Reason.STORE_NOT_MATCH_ISOLATION));
                furthest.clear();
                best = distance;
            }
            if (distance == best) {
                furthest.add(store);
            } else {
                recordSkip(store, Reason.STORE_NOT_MATCH_ISOLATION);
            }
        }
        if (furthest.isEmpty()) {
            return Pick.NONE;
        }
        Store emptiest = emptiestAvailable(furthest);
        return emptiest == null ? Pick.LATER : new Pick(emptiest, false);
    }

    private Reason rejectReason(Store store, List<Store> isolated) {
        if (region.peerOn(store.id()) != null) {
            return Reason.STORE_ALREADY_HAS_PEER;
        }
        if (StoreFilter.lowSpace(cluster, store)) {
            return Reason.STORE_LOW_SPACE;
        }
        Reason reason = StoreFilter.specialTarget(store);
        if (reason == null) {
            reason = StoreFilter.checkPermanent(cluster, store, StoreFilter.Role.REGION_TARGET);
        }
        if (reason != null) {
            return reason;
        }
        if (!rule.locationLabels().isEmpty()
                && !rule.isolationLevel().isEmpty()
                && Isolation.shared(
                        store, isolated, rule.locationLabels(), rule.isolationLevel())) {
            return Reason.STORE_NOT_MATCH_ISOLATION;
        }
        // Label constraints apply only if placement rules are enabled.
        boolean ruled = cluster.settings().enabled(Setting.ENABLE_PLACEMENT_RULES);
        return !ruled || rule.allows(store) ? null : Reason.STORE_NOT_MATCH_RULE;
    }

    private Store emptiestAvailable(List<Store> stores) {
        StoreFilter.Role role =
                witness ? StoreFilter.Role.SCATTER_TARGET : StoreFilter.Role.REGION_TARGET;
        Store emptiest = null;
        for (Store store : stores) {
            Reason reason = StoreFilter.check(cluster, store, role, priority());
            if (reason != null) {
                recordSkip(store, reason);
            } else if (emptiest == null || score(store) < score(emptiest)) {
                emptiest = store;
            }
        }
        return emptiest;
    }

    /**
     * Selects the store to remove a peer from: the fullest of the least isolated stores. Returns
     * null if all stores are temporarily unavailable.
     */
    Store toRemove(List<Store> stores) {
        return fullest(leastIsolated(availableSources(stores), stores));
    }

    /**
     * Like {@link #toRemove}, but ranks isolation before availability: if all the least isolated
     * stores are temporarily unavailable, still returns one of them.
     */
    Pick toLeave(List<Store> stores) {
        List<Store> crowded = leastIsolated(stores, stores);
        List<Store> free = availableSources(crowded);
        return new Pick(fullest(free.isEmpty() ? crowded : free), free.isEmpty());
    }

    private List<Store> availableSources(List<Store> stores) {
        List<Store> free = new ArrayList<>();
        for (Store store : stores) {
            Reason reason =
                    StoreFilter.check(cluster, store, StoreFilter.Role.REGION_SOURCE, priority());
            if (reason == null) {
                free.add(store);
            } else {
                recordSkip(store, reason);
            }
        }
        return free;
    }

    private List<Store> leastIsolated(List<Store> candidates, List<Store> all) {
        List<Store> closest = new ArrayList<>();
        double least = Double.MAX_VALUE;
        for (Store store : candidates) {
            double distance = Isolation.towards(store, all, rule.locationLabels());
            if (distance < least) {
                closest.clear();
                least = distance;
            }
            if (distance == least) {
                closest.add(store);
            }
        }
        return closest;
    }

    private Store fullest(List<Store> stores) {
        Store fullest = null;
        for (Store store : stores) {
            if (fullest == null || score(store) > score(fullest)) {
                fullest = store;
            }
        }
        return fullest;
    }

    private double score(Store store) {
        return StoreScores.region(cluster, store, pendingMib.applyAsLong(store.id()));
    }

    private Priority priority() {
        return witness ? Priority.URGENT : Priority.HIGH;
    }

    private void recordSkip(Store store, Reason reason) {
        trail.onSkipped(checker, reason, region.id(), store.id());
    }
}
