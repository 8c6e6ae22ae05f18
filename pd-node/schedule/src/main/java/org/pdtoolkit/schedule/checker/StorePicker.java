package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreScores;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.rule.Isolation;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.schedule.store.StoreLimits;

/**
 * Selects source and target stores for the peers of a region under one placement rule.
 *
 * <p>Target selection has two stages. The first applies only long-term filters and keeps the stores
 * with the best isolation. The second drops busy and disconnected stores. If no store remains, the
 * region waits, because a peer in a worse location would soon be moved again.
 *
 * <p>For the same reason, a peer on a working Offline store waits for a throttled store that is
 * much emptier than the available ones; see {@link #hasRoomElsewhere}. {@link StoreWaits} ends both
 * waits.
 */
final class StorePicker {
    /**
     * @param store the selected store, or null if there is none
     * @param temporarilyUnavailable whether a suitable store exists but is temporarily unavailable
     * @param waitMillis if another store could take the peer, how much longer the peer may wait for
     *     a better one; otherwise 0
     */
    record Pick(Store store, boolean temporarilyUnavailable, long waitMillis) {
        static final Pick NONE = new Pick(null, false);
        static final Pick LATER = new Pick(null, true);

        Pick(Store store, boolean temporarilyUnavailable) {
            this(store, temporarilyUnavailable, 0);
        }
    }

    /** Passed to {@link #find} as the minimum isolation score when any store is acceptable. */
    private static final double ANYWHERE = -1;

    /**
     * A drain waits only for a store that is emptier by this many average regions, and by {@link
     * #GAP_RATIO_MIN} of the other store's size. Balancing tolerates a smaller difference.
     */
    private static final int GAP_REGIONS_MIN = 3;

    private static final double GAP_RATIO_MIN = 0.01;

    /** A drain does not wait for a store whose add-peer limit is lower by more than this factor. */
    private static final double SLOWER_MAX = 4;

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
        return find(others, others, ANYWHERE, 0, rule.role() == Rule.Role.LEADER);
    }

    /** Selects a store to replace {@code old}, even if the isolation gets worse. */
    Pick toReplace(List<Store> all, long old) {
        List<Store> others = without(all, old);
        // If the region has no other peer, prefer a store in a different location from the old
        // store, but do not require one.
        return find(
                others.isEmpty() ? all : others,
                others,
                ANYWHERE,
                drainWaitMillis(old),
                mustLead(old));
    }

    /**
     * Returns whether the peer that replaces the one on {@code old} may have to take the leader.
     */
    private boolean mustLead(long old) {
        if (rule.role() == Rule.Role.LEADER) {
            return true;
        }
        return region.hasLeader()
                && region.leaderStoreId() == old
                && (rule.count() == 1
                        || Replicas.leaderCandidates(cluster, region).stream()
                                .allMatch(id -> id == old));
    }

    /**
     * Returns how long the peer may wait for an emptier store: not at all, unless it is on an
     * Offline store, and neither that store nor the region is at risk.
     */
    private long drainWaitMillis(long storeId) {
        StoreAssessment old = cluster.assess(storeId);
        boolean safe =
                !witness
                        && old.is(State.LEAVING)
                        && !old.is(State.SLOW)
                        && !old.is(State.LOW_SPACE)
                        && Urgency.of(cluster, region).need() == Urgency.Need.DRAIN;
        return safe ? StoreWaits.drainMillisLeft(cluster, cluster.stores().get(storeId)) : 0;
    }

    /** Returns whether no store that could replace {@code old} is worth waiting for any longer. */
    boolean exhausted(List<Store> all, long old) {
        List<Store> others = without(all, old);
        return cluster.stores().all().stream()
                .allMatch(store -> rejectReason(store, others) != null || overdue(store));
    }

    /** Returns whether the rule allows a store in place of {@code old}, at any isolation score. */
    boolean allows(Store store, List<Store> all, long old) {
        return placementReason(store, without(all, old)) == null;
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
        if (!shares) {
            return Pick.NONE;
        }
        double now = Isolation.towards(old, others, rule.locationLabels());
        Pick pick = find(others, others, now, 0, mustLead(old.id()));
        // Copies that do not finish would take the operator slots of more urgent repairs.
        boolean stalled =
                pick.store() != null && StoreWaits.stalled(cluster, pick.store(), pendingMib);
        return stalled ? Pick.LATER : pick;
    }

    private static List<Store> without(List<Store> stores, long id) {
        return stores.stream().filter(store -> store.id() != id).toList();
    }

    private Pick find(
            List<Store> ranked,
            List<Store> isolated,
            double above,
            long drainMillis,
            boolean leads) {
        List<Store> suitable = new ArrayList<>();
        for (Store store : cluster.stores().all()) {
            Reason reason = rejectReason(store, isolated);
            if (reason == null && above != ANYWHERE && distance(store, ranked) <= above) {
                reason = Reason.STORE_NOT_MATCH_ISOLATION;
            }
            if (reason == null) {
                suitable.add(store);
            } else {
                recordSkip(store, reason);
            }
        }
        if (suitable.isEmpty()) {
            return Pick.NONE;
        }
        suitable = withoutOverdue(leads ? takingLeaders(suitable) : suitable);
        List<Store> furthest = furthest(suitable, ranked);
        List<Store> available = available(withoutStalled(furthest));
        if (available.isEmpty()) {
            return new Pick(null, true, locationWaitMillis(furthest, suitable));
        }
        Store emptiest = emptiest(available, 0);
        if (drainMillis == 0) {
            return new Pick(emptiest, false);
        }
        // A store can be the emptiest now, and much the fullest with this peer: its weight may be
        // 0, or its disk small. Never wait while one of the emptier stores is available.
        List<Store> better = available.stream().filter(emptierThan(emptiest)).toList();
        Store target = better.isEmpty() ? emptiest : emptiest(better, regionMib());
        Predicate<Store> awaited = emptierThan(target).and(store -> !available.contains(store));
        if (furthest.stream().anyMatch(awaited) && hasRoomElsewhere(target, ranked, isolated)) {
            recordSkip(target, Reason.STORE_SCORE_DISALLOWED);
            return new Pick(null, true, drainMillis);
        }
        return new Pick(target, false);
    }

    /** Drops the stores whose leaders are evicted, unless there are no others. */
    private List<Store> takingLeaders(List<Store> stores) {
        List<Store> taking =
                stores.stream()
                        .filter(store ->
                                StoreFilter.checkPermanent(
                                                cluster, store, StoreFilter.Role.LEADER_TARGET)
                                        == null)
                        .toList();
        return taking.isEmpty() ? stores : taking;
    }

    private double distance(Store store, List<Store> ranked) {
        return Isolation.towards(store, ranked, rule.locationLabels());
    }

    /** Returns the stores with the best isolation. */
    private List<Store> furthest(List<Store> stores, List<Store> ranked) {
        double[] distances = stores.stream().mapToDouble(s -> distance(s, ranked)).toArray();
        double best = Arrays.stream(distances).max().orElseThrow();
        List<Store> furthest = new ArrayList<>();
        for (int i = 0; i < distances.length; i++) {
            if (distances[i] == best) {
                furthest.add(stores.get(i));
            } else {
                recordSkip(stores.get(i), Reason.STORE_NOT_MATCH_ISOLATION);
            }
        }
        return furthest;
    }

    /** Drops the stores that have been awaited for too long, unless there are no others. */
    private List<Store> withoutOverdue(List<Store> stores) {
        if (stores.stream().allMatch(this::overdue)) {
            return stores;
        }
        List<Store> timely = new ArrayList<>();
        for (Store store : stores) {
            if (overdue(store)) {
                recordSkip(store, obstacle(store));
            } else {
                timely.add(store);
            }
        }
        return timely;
    }

    private boolean overdue(Store store) {
        return StoreWaits.locationMillisLeft(cluster, store) == 0 && obstacle(store) != null;
    }

    /** Returns what keeps peers off the store, other than its rate limit, or null. */
    private Reason obstacle(Store store) {
        if (StoreWaits.stalled(cluster, store, pendingMib)) {
            return Reason.STORE_COPY_STALLED;
        }
        return StoreFilter.obstructed(cluster, store) ? unavailableReason(store) : null;
    }

    /** Returns when a worse location is taken, or 0 if there is none or only a limit is awaited. */
    private long locationWaitMillis(List<Store> furthest, List<Store> suitable) {
        long millis = 0;
        for (Store store : furthest) {
            if (furthest.size() == suitable.size() || obstacle(store) == null) {
                return 0;
            }
            millis = Math.max(millis, StoreWaits.locationMillisLeft(cluster, store));
        }
        return suitable.stream().anyMatch(store -> obstacle(store) == null) ? millis : 0;
    }

    private double regionMib() {
        return Math.max(1, region.sizeMib());
    }

    /** Returns the difference in size from a store that balancing would not tolerate. */
    private double gapMib(Store store) {
        StoreRegions held = cluster.regions().onStore(store.id());
        return Math.max(
                GAP_REGIONS_MIN * (double) held.sizeMib() / Math.max(1, held.count()),
                GAP_RATIO_MIN * (double) held.sizeMib());
    }

    /** Matches the working stores to which balancing would move the peer from {@code target}. */
    private Predicate<Store> emptierThan(Store target) {
        double level = score(target, regionMib());
        double more = regionMib() + gapMib(target);
        return store -> score(store, more) < level && worthWaiting(store, target);
    }

    /**
     * Returns whether balancing would have to undo a move to {@code available}. That is the case if
     * the emptier stores in equally good locations have room for all data of the Offline stores
     * there, before they are as full as {@code available}.
     */
    private boolean hasRoomElsewhere(Store available, List<Store> ranked, List<Store> isolated) {
        Predicate<Store> emptier = emptierThan(available);
        double level = score(available, regionMib());
        double best = Isolation.towards(available, ranked, rule.locationLabels());
        double leaving = 0;
        List<Store> receivers = new ArrayList<>();
        for (Store store : cluster.stores().all()) {
            boolean alike =
                    placementReason(store, isolated) == null
                            && Isolation.towards(store, ranked, rule.locationLabels()) >= best;
            // An Offline store in the location of another peer is drained into that location.
            if (alike && store.removing()) {
                long size = cluster.regions().onStore(store.id()).sizeMib();
                leaving += (double) (size + pendingMib.applyAsLong(store.id()));
            } else if (alike && stateReason(cluster, store) == null && emptier.test(store)) {
                receivers.add(store);
            }
        }
        // Estimate the share of the leaving data that brings each store's score up to the level.
        double amount = Math.max(regionMib() + gapMib(available), leaving);
        double room = 0;
        for (Store store : receivers) {
            double now = score(store, 0);
            room += amount * (level - now) / (score(store, amount) - now);
        }
        return room >= leaving;
    }

    /** Returns whether the store takes peers at a useful rate, although perhaps not right now. */
    private boolean worthWaiting(Store store, Store available) {
        Reason reason = unavailableReason(store);
        boolean copying =
                pendingMib.applyAsLong(store.id()) > 0
                        && (reason == Reason.STORE_SNAPSHOT_THROTTLED
                                || reason == Reason.STORE_PENDING_PEER_THROTTLED);
        return (reason == null || reason == Reason.STORE_ADD_PEER_THROTTLED || copying)
                && !store.copyStalled(cluster.now())
                && !cluster.assess(store).is(State.SLOW)
                && SLOWER_MAX * addRate(store) >= addRate(available);
    }

    private double addRate(Store store) {
        double rate = cluster.limits().rate(store.id(), StoreLimits.Change.ADD_PEER);
        return rate == 0 ? Double.POSITIVE_INFINITY : rate;
    }

    /**
     * Drops the stores whose copies do not finish, if another store works. Otherwise their
     * operators would use up {@code replica-schedule-limit} until they time out.
     */
    private List<Store> withoutStalled(List<Store> stores) {
        Predicate<Store> stalled = store -> StoreWaits.stalled(cluster, store, pendingMib);
        if (stores.stream().noneMatch(stalled)
                || stores.stream().allMatch(store -> obstacle(store) != null)) {
            return stores;
        }
        stores.stream().filter(stalled).forEach(s -> recordSkip(s, Reason.STORE_COPY_STALLED));
        return stores.stream().filter(stalled.negate()).toList();
    }

    private Reason rejectReason(Store store, List<Store> isolated) {
        if (region.peerOn(store.id()) != null) {
            return Reason.STORE_ALREADY_HAS_PEER;
        }
        Reason reason = stateReason(cluster, store);
        return reason == null ? placementReason(store, isolated) : reason;
    }

    /** Returns the lasting state that keeps repairs off a store, or null. */
    static Reason stateReason(Cluster cluster, Store store) {
        StoreAssessment known = cluster.assess(store);
        Reason reason =
                known.is(State.LOW_SPACE)
                        ? Reason.STORE_LOW_SPACE
                        : StoreFilter.specialTarget(store);
        return reason != null || known.healthy()
                ? reason
                : StoreFilter.checkPermanent(cluster, store, StoreFilter.Role.REGION_TARGET);
    }

    private Reason placementReason(Store store, List<Store> isolated) {
        if (Isolation.shared(rule, store, isolated)) {
            return Reason.STORE_NOT_MATCH_ISOLATION;
        }
        return rule.allows(store) ? null : Reason.STORE_NOT_MATCH_RULE;
    }

    private Reason unavailableReason(Store store) {
        StoreFilter.Role role =
                witness ? StoreFilter.Role.SCATTER_TARGET : StoreFilter.Role.REGION_TARGET;
        return StoreFilter.check(cluster, store, role, priority());
    }

    private List<Store> available(List<Store> stores) {
        List<Store> free = new ArrayList<>();
        for (Store store : stores) {
            Reason reason = unavailableReason(store);
            if (reason == null) {
                free.add(store);
            } else {
                recordSkip(store, reason);
            }
        }
        return free;
    }

    private Store emptiest(List<Store> stores, double moreMib) {
        return Collections.min(stores, Comparator.comparingDouble(store -> score(store, moreMib)));
    }

    /**
     * Selects the store to remove a peer from: the fullest of the least isolated stores, even if
     * all of them are temporarily unavailable.
     */
    Pick toLeave(List<Store> stores) {
        List<Store> crowded = leastIsolated(stores);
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

    private List<Store> leastIsolated(List<Store> all) {
        List<Store> closest = new ArrayList<>();
        double least = Double.MAX_VALUE;
        for (Store store : all) {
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
        return score(store, 0);
    }

    /** Returns the store's score after the running operators, and with more data. */
    private double score(Store store, double moreMib) {
        double pending = (double) pendingMib.applyAsLong(store.id());
        return StoreScores.region(cluster, store, pending + moreMib);
    }

    private Priority priority() {
        return witness ? Priority.URGENT : Priority.HIGH;
    }

    private void recordSkip(Store store, Reason reason) {
        trail.onSkipped(checker, reason, region.id(), store.id());
    }
}
