package org.pdtoolkit.schedule.scheduler;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Influence;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.StoreInfluence;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreTable;

/**
 * Decides whether a move between two stores improves their balance, taking the influence of running
 * operators into account.
 *
 * <p>Pending influence lowers a store's source score and raises its target score, so the store is
 * neither drained nor filled further until its operators finish. Together with the tolerance on
 * both sides, this keeps regions from moving back and forth.
 *
 * <p>A scorer serves one scheduling round. It caches the scores, which a round reads for each
 * comparison of two stores.
 */
final class BalanceScorer {
    /** The resource to balance. */
    enum Load {
        LEADER_COUNT,
        LEADER_SIZE,
        REGION_SIZE
    }

    private static final double LEADERS_TOLERATED = 5;

    /**
     * How much the tolerated leader imbalance grows for each peer on a disconnected store.
     * Balancing leaders precisely during an outage would be wasted work: either the store returns
     * and takes its leaders back, or its peers are replaced, after which leaders can be balanced
     * with fewer transfers.
     */
    private static final double DISCONNECTED_TOLERANCE_RATIO = 0.01;

    /**
     * The default tolerance, as a fraction of the region count of the store with the most regions.
     * The tolerance is at least {@link #REGIONS_TOLERATED_MIN} regions.
     */
    private static final double TOLERANCE_RATIO = 0.005;

    private static final double REGIONS_TOLERATED_MIN = 1;

    /**
     * Multiplier for the influence of running operators on region scores. The influence is
     * amplified because moving data is slow.
     */
    private static final int REGION_INFLUENCE = 5;

    private final BalanceScope scope;
    private final Load load;
    private final OperatorController operators;
    private final Influence planned = new Influence();
    private final long tolerated;
    private final Map<Store, Double> scores = new IdentityHashMap<>();
    private final Map<Store, Double> sourceScores = new IdentityHashMap<>();
    private final Map<Store, Double> targetScores = new IdentityHashMap<>();

    BalanceScorer(BalanceScope scope, Load load, OperatorController operators) {
        this.scope = scope;
        this.load = load;
        this.operators = operators;
        tolerated = tolerated(scope, load);
    }

    /**
     * Returns a scorer for leader count or leader size, as set by {@code leader-schedule-policy}.
     */
    static BalanceScorer ofLeaders(
            BalanceScope scope, Cluster cluster, OperatorController operators) {
        return new BalanceScorer(scope, leaderLoad(cluster), operators);
    }

    static Load leaderLoad(Cluster cluster) {
        String policy = cluster.settings().text(Setting.LEADER_SCHEDULE_POLICY);
        return policy.equals("size") ? Load.LEADER_SIZE : Load.LEADER_COUNT;
    }

    static long tolerated(BalanceScope scope, Load load) {
        double ratio = scope.tolerance();
        if (load == Load.LEADER_COUNT) {
            double usual =
                    LEADERS_TOLERATED
                            + DISCONNECTED_TOLERANCE_RATIO * scope.maxDisconnectedPeerCount();
            return (long) (ratio == 0 ? usual : ratio);
        }
        if (ratio == 0) {
            ratio = Math.max(REGIONS_TOLERATED_MIN, TOLERANCE_RATIO * scope.maxPeerCount());
        }
        return (long) (scope.averageRegionMib() * ratio);
    }

    /** Adds the influence of an operator that has been created but not yet submitted. */
    void add(Influence more) {
        planned.add(more);
        Stream.of(scores, sourceScores, targetScores)
                .forEach(cache ->
                        cache.keySet().removeIf(store -> more.stores().containsKey(store.id())));
    }

    /**
     * Returns the store's score after pending operators finish. Stores are sorted by this score.
     */
    double score(Store store) {
        return scores.computeIfAbsent(store, one -> score(one, pendingInfluence(one.id())));
    }

    /** Returns the scores of all stores, keyed by store id. */
    Map<Long, BalanceScore> storeScores(StoreTable stores) {
        Map<Long, BalanceScore> standings = new TreeMap<>(Long::compareUnsigned);
        for (Store store : stores.all()) {
            double now = score(store, 0);
            standings.put(
                    store.id(), new BalanceScore(now, sourceScore(store), targetScore(store)));
        }
        return standings;
    }

    /**
     * Returns the store's score as the source of a move. A move is justified only if this score
     * exceeds the {@link #targetScore} of the target store.
     */
    double sourceScore(Store store) {
        return sourceScores.computeIfAbsent(
                store, one -> score(one, -weightedInfluence(one.id()) - tolerated));
    }

    double targetScore(Store store) {
        return targetScores.computeIfAbsent(
                store, one -> score(one, weightedInfluence(one.id()) + tolerated));
    }

    /**
     * Returns whether moving this region improves the balance. The target's score after the move,
     * plus a margin of a tenth of the region's size, must stay below the source's current score.
     * Without this check, an unusually large region would move back and forth forever.
     *
     * <p>The source's score after the move must also stay above the target's current score. Both
     * comparisons are needed because an empty store is scored with a different formula.
     */
    boolean improvesBalance(Region region, Store source, Store target) {
        long size = load == Load.LEADER_COUNT ? 1 : region.sizeMib();
        return score(target, pendingInfluence(target.id()) + size + size / 10) < score(source)
                && score(source, pendingInfluence(source.id()) - size) > score(target);
    }

    /**
     * Returns the weighted pending influence on the store. Disk usage reflects a finished move only
     * after the next store heartbeat, so recently finished operators count too. Otherwise a nearly
     * full disk would receive too much data.
     */
    private long weightedInfluence(long storeId) {
        long moving = Math.abs(pendingInfluence(storeId));
        return load == Load.REGION_SIZE
                ? moving * REGION_INFLUENCE
                        + Math.abs(operators.recentInfluence(storeId).regionMib())
                : moving;
    }

    private long pendingInfluence(long storeId) {
        return change(operators.influence(storeId)) + change(planned.on(storeId));
    }

    private long change(StoreInfluence change) {
        return switch (load) {
            case LEADER_COUNT -> change.leaders();
            case LEADER_SIZE -> change.leaderMib();
            case REGION_SIZE -> change.regionMib();
        };
    }

    private double score(Store store, long delta) {
        return load == Load.REGION_SIZE
                ? scope.regionScore(store, delta)
                : scope.leaderScore(store, delta);
    }
}
