package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.scheduler.HotMove.Verdict;

/** Ranks a move by its {@link HotMoveScorer} scores in both dimensions. */
final class HotRankV2 extends HotRank {
    /**
     * The threshold below which the load of unfinished moves counts as zero: one byte, key or query
     * per second.
     */
    private static final double NOTHING = 1;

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
        boolean arrived = from.pending(dimension) + to.pending(dimension) < NOTHING;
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
