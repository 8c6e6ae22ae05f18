package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.scheduler.HotMove.Verdict;

/** Ranks a move by its {@link HotMoveScorer} scores in both dimensions. */
final class HotRankV2 extends HotRank {
    /**
     * The threshold below which the load of unfinished moves counts as zero: one byte, key or query
     * per second.
     */
    private static final double NOTHING = 1;

    /** How far a target may end up above the average without a penalty, as a fraction of it. */
    private static final double OVERSHOOT_FREE = 0.02;

    /** The penalty per unit of load that overloads the target, and so has to move again. */
    private static final double OVERSHOOT_PENALTY = 2;

    /** A move that copies data must make this many times the progress of a leader transfer. */
    private static final double COPY_COST = 3;

    /** The same factor for moving a leader instead of a follower, which upsets the leader loads. */
    private static final double LEADER_COST = 1.25;

    /** The same factor for a move that is not possible yet. */
    private static final double WAITING_COST = 1.5;

    private final HotMoveScorer firstZones;
    private final HotMoveScorer secondZones;

    HotRankV2(HotKind kind, HotConfig config, List<Dimension> dimensions, List<HotStore> stores) {
        super(kind, config, dimensions, stores);
        firstZones = HotMoveScorer.first(config.number(HotSetting.GREAT_DEC_RATIO));
        secondZones = firstZones.second();
    }

    @Override
    boolean holdsInKeyDimensions(Predicate<Dimension> condition) {
        return condition.test(first) || (kind != HotKind.WRITE_LEADER && condition.test(second));
    }

    @Override
    Verdict verdict(HotStore from, HotStore to, double firstMoved, double secondMoved) {
        int one = score(from, to, first, firstMoved, firstZones);
        if (kind == HotKind.WRITE_LEADER) {
            return one > 0 ? new Verdict(3, 0, 0) : Verdict.USELESS;
        }
        int other = score(from, to, second, secondMoved, secondZones);
        return new Verdict(rank(one, other), one, other);
    }

    private static int rank(int first, int second) {
        if (first > 0) {
            return Integer.signum(second) + 3;
        }
        if (second <= 0) {
            return -1;
        }
        return first == 0 ? 1 : 0;
    }

    private int score(
            HotStore from, HotStore to, Dimension dimension, double moved, HotMoveScorer zones) {
        double source = (moved >= 0 ? from.least() : from.most()).of(dimension);
        double target = (moved >= 0 ? to.most() : to.least()).of(dimension);
        HotStore higher = source < target ? to : from;
        HotStore lower = source < target ? from : to;
        double high = Math.max(source, target);
        double low = Math.min(source, target);
        double down = source < target ? -moved : moved;
        double least = leastRates.of(dimension);
        int score = zones.score(high, low, down, higher.candidates().tenth().of(dimension), least);
        if (score <= 0) {
            return score;
        }
        // Move load between nearly balanced stores only after their earlier moves have finished.
        boolean arrived = from.uncertain(dimension) + to.uncertain(dimension) < NOTHING;
        boolean sure =
                down >= least
                        && gapRemains(higher, lower, dimension)
                        && (arrived || !zones.nearlyEven(high, low));
        return sure ? score : HotMoveScorer.NO_DIFFERENCE;
    }

    @Override
    boolean onlyFor(Dimension dimension, int rank) {
        return dimension == first ? rank == 2 || rank == 3 : rank == 1;
    }

    @Override
    boolean usable(HotMove move) {
        int rank = move.verdict().rank();
        return rank >= 3 || (rank > 0 && move.back() == null);
    }

    @Override
    boolean wantsMoveBack(Verdict verdict, HotMove best) {
        return (verdict.rank() == 2 || verdict.rank() == 0)
                && (best == null || best.verdict().rank() <= 2 || best.back() != null);
    }

    @Override
    int compareProgress(HotMove some, HotMove other) {
        return Long.compare(progress(some), progress(other));
    }

    @Override
    boolean muchBetter(HotMove later, HotMove now) {
        return progress(later) > WAITING_COST * Math.max(0, progress(now));
    }

    /**
     * Returns how much closer a move brings the cluster to the average load, in percent of that
     * average. Evening out only the two stores would often leave both above it.
     */
    private long progress(HotMove move) {
        boolean bySecond = move.verdict().rank() == 1;
        Dimension dimension = bySecond ? second : first;
        double average = move.from().average().of(dimension);
        double moved = (bySecond ? move.second() : move.first()) / average;
        double excess = move.from().future().of(dimension) / average - 1;
        double target = move.to().future().of(dimension) / average + moved;
        double progress =
                Math.min(moved, excess)
                        - OVERSHOOT_PENALTY * Math.max(0, target - 1 - OVERSHOOT_FREE);
        if (target < 1 && target * config.number(HotSetting.DST_TOLERANCE_RATIO) >= 1) {
            // The store is no target afterwards, so its remaining capacity is lost.
            progress -= 1 - target;
        }
        HotPeer peer = move.peer().peer();
        double cost = peer.stores().contains(move.to().id()) ? 1 : COPY_COST;
        cost *= kind == HotKind.WRITE_PEER && peer.leads() ? LEADER_COST : 1;
        return Math.round(100 * (progress > 0 ? progress / cost : progress));
    }

    @Override
    int comparePeers(HotMove some, HotMove other) {
        int byFirst =
                compare(
                        first,
                        some.verdict().first(),
                        other.verdict().first(),
                        some.first(),
                        other.first());
        if (kind == HotKind.WRITE_LEADER) {
            return byFirst;
        }
        int bySecond =
                compare(
                        second,
                        some.verdict().second(),
                        other.verdict().second(),
                        some.second(),
                        other.second());
        boolean secondDecides = some.verdict().rank() == 1;
        int decisive = secondDecides ? bySecond : byFirst;
        return decisive != 0 ? decisive : secondDecides ? byFirst : bySecond;
    }

    /**
     * Compares two moves by score. On a tie, prefers the move with more load if the moves are too
     * small to balance the stores, and the move with less load otherwise.
     */
    private static int compare(
            Dimension dimension, int score, int otherScore, double load, double otherLoad) {
        if (score != otherScore) {
            return Integer.compare(score, otherScore);
        }
        int more = compareLoads(dimension, load, otherLoad);
        return score == HotMoveScorer.CLOSER ? more : -more;
    }

    @Override
    String improvedDimensions(int rank) {
        return switch (rank) {
            case 4 -> "all";
            case 3 -> first.text();
            case 2 -> first.text() + "-only";
            case 1 -> second.text();
            default -> "none";
        };
    }
}
