package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.scheduler.HotMove.Verdict;

/**
 * Ranks the candidate moves of the hot region scheduler, using formula {@link HotRankV1} or {@link
 * HotRankV2}.
 *
 * <p>Both formulas consider two load dimensions, such as bytes and keys, in priority order. They
 * try to balance both dimensions, or at least one without worsening the other.
 */
abstract class HotRank {
    /** The relative standard deviation below which stores count as balanced. */
    private static final double DEVIATION_FIRST = 0.05;

    private static final double DEVIATION_SECOND = 0.1;

    /**
     * Amplifies the load of unfinished moves when two stores are compared. The closer the loads of
     * the two stores are, the larger the amplification.
     */
    private static final double PENDING_FACTOR = 2;

    final HotKind kind;
    final HotConfig config;
    final Dimension first;
    final Dimension second;
    final Loads leastRates;
    private final HotStoreComparator order;

    HotRank(HotKind kind, HotConfig config, List<Dimension> dimensions, List<HotStore> stores) {
        this.kind = kind;
        this.config = config;
        first = dimensions.get(0);
        second = dimensions.get(1);
        leastRates = config.minHotRates();
        order = new HotStoreComparator(kind, config, dimensions, stores);
    }

    static HotRank of(
            HotKind kind, HotConfig config, List<Dimension> dimensions, List<HotStore> stores) {
        return config.usesRankV2()
                ? new HotRankV2(kind, config, dimensions, stores)
                : new HotRankV1(kind, config, dimensions, stores);
    }

    /**
     * Rates a move.
     *
     * @param firstMoved the load moved from source to target in the first dimension; negative if
     *     the net load moves to the source
     * @param secondMoved the same for the second dimension
     */
    final Verdict rate(HotStore from, HotStore to, double firstMoved, double secondMoved) {
        return firstMoved < leastRates.of(first) && secondMoved < leastRates.of(second)
                ? Verdict.USELESS
                : verdict(from, to, firstMoved, secondMoved);
    }

    abstract Verdict verdict(HotStore from, HotStore to, double firstMoved, double secondMoved);

    /**
     * Returns whether the condition holds in the load dimensions (such as bytes or keys) that
     * decide whether a store is overloaded or underloaded. Each rank formula chooses these
     * dimensions.
     */
    abstract boolean holdsInKeyDimensions(Predicate<Dimension> condition);

    /** Returns whether a move of this rank improves only the given dimension. */
    abstract boolean onlyFor(Dimension dimension, int rank);

    abstract boolean usable(HotMove move);

    /**
     * Returns whether the move could be improved by a revert move, which moves a second peer from
     * the target store back to the source store.
     */
    abstract boolean wantsMoveBack(Verdict verdict, HotMove best);

    /**
     * Compares two moves of equal rank from equally hot stores, before their targets are compared.
     * Returns a positive number if {@code some} is better.
     */
    int compareProgress(HotMove some, HotMove other) {
        return 0;
    }

    /** Returns whether it is worth waiting for {@code later} instead of making {@code now}. */
    boolean muchBetter(HotMove later, HotMove now) {
        return false;
    }

    /**
     * Compares two moves of equal rank by the loads of the peers that they move. Returns a positive
     * number if {@code some} is better.
     */
    abstract int comparePeers(HotMove some, HotMove other);

    /**
     * Returns the metric label value that names the load dimensions improved by a move of this
     * rank.
     */
    abstract String improvedDimensions(int rank);

    /** Returns whether the stores are already so balanced that the move should be skipped. */
    final boolean alreadyBalanced(HotStore from, int rank) {
        if (!config.comparesWithAverage()) {
            return false;
        }
        boolean firstEven = isEven(from, first, DEVIATION_FIRST);
        boolean secondEven = isEven(from, second, DEVIATION_SECOND);
        return (firstEven && secondEven)
                || (firstEven && onlyFor(first, rank))
                || (secondEven && onlyFor(second, rank));
    }

    /** Checks the source too, because one hot store among many hardly raises the deviation. */
    private static boolean isEven(HotStore from, Dimension dimension, double deviation) {
        return from.deviation().of(dimension) < deviation
                && from.least().of(dimension) <= (1 + deviation) * from.average().of(dimension);
    }

    /** Returns the stores sorted with the best source first. */
    final List<HotStore> sources(List<HotStore> stores) {
        return stores.stream().sorted((one, other) -> order.bySource(other, one)).toList();
    }

    /** Returns the stores sorted with the best target first. */
    final List<HotStore> targets(List<HotStore> stores) {
        return stores.stream().sorted((one, other) -> order.byTarget(other, one)).toList();
    }

    final boolean better(HotMove some, HotMove other) {
        if (other == null || some.verdict().rank() != other.verdict().rank()) {
            return other == null || some.verdict().rank() > other.verdict().rank();
        }
        if ((some.back() == null) != (other.back() == null)) {
            return some.back() == null;
        }
        int comparison = order.bySource(some.from(), other.from());
        comparison = comparison == 0 ? compareProgress(some, other) : comparison;
        comparison = comparison == 0 ? order.byTarget(some.to(), other.to()) : comparison;
        if (comparison == 0 && some.peer().peer() != other.peer().peer()) {
            comparison = comparePeers(some, other);
        }
        return comparison > 0;
    }

    /**
     * Returns whether the load difference between the two stores justifies another move, once the
     * load of unfinished moves is taken into account.
     */
    final boolean gapRemains(HotStore from, HotStore to, Dimension dimension) {
        double source = from.current().of(dimension);
        double target = to.current().of(dimension);
        if (source <= target) {
            return false;
        }
        double pending = from.pending(dimension) + to.pending(dimension);
        double uncertain = from.uncertain(dimension) + to.uncertain(dimension);
        double gap = source - target;
        return gap > pending + uncertain * PENDING_FACTOR * source / gap;
    }

    /**
     * Compares the loads of two moves in discrete steps, so that nearly equal loads compare as
     * equal.
     */
    static int compareLoads(Dimension dimension, double some, double other) {
        double step = dimension == Dimension.BYTE ? 100 : 10;
        return Long.compare((long) (some / step), (long) (other / step));
    }
}
