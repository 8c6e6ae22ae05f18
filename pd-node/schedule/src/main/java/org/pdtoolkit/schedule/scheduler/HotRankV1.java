package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.scheduler.HotMove.Verdict;

/**
 * Ranks a move by whether the target store's load stays below the source store's load afterwards.
 * This is PD's formula before 6.4. Unlike {@link HotRankV2}, it never moves a second peer in the
 * opposite direction.
 */
final class HotRankV1 extends HotRank {
    HotRankV1(HotKind kind, HotConfig config, List<Dimension> dimensions, List<HotStore> stores) {
        super(kind, config, dimensions, stores);
    }

    @Override
    boolean holdsInKeyDimensions(Predicate<Dimension> condition) {
        boolean strict = kind != HotKind.WRITE_LEADER && config.on(HotSetting.STRICT_PICKING_STORE);
        return condition.test(first) && (!strict || condition.test(second));
    }

    @Override
    Verdict verdict(HotStore from, HotStore to, double firstMoved, double secondMoved) {
        if (kind == HotKind.WRITE_LEADER) {
            double source = from.least().of(first) - firstMoved;
            double target = to.most().of(first) + firstMoved;
            boolean good = source >= target && gapRemains(from, to, first);
            return good ? new Verdict(3, 0, 0) : Verdict.USELESS;
        }
        return new Verdict(rank(from, to, firstMoved, secondMoved), 0, 0);
    }

    private int rank(HotStore from, HotStore to, double firstMoved, double secondMoved) {
        boolean firstBetter = better(from, to, first, firstMoved);
        boolean secondBetter = better(from, to, second, secondMoved);
        if (firstBetter && secondBetter) {
            return 4;
        }
        if (firstBetter) {
            return notWorse(from, to, second, secondMoved) ? 3 : 1;
        }
        if (secondBetter) {
            return notWorse(from, to, first, firstMoved) ? 2 : 0;
        }
        return -1;
    }

    private boolean better(HotStore from, HotStore to, Dimension dimension, double moved) {
        return moved >= leastRates.of(dimension)
                && ratio(from, to, dimension, moved) <= config.number(HotSetting.GREAT_DEC_RATIO)
                && gapRemains(from, to, dimension);
    }

    private boolean notWorse(HotStore from, HotStore to, Dimension dimension, double moved) {
        return moved < leastRates.of(dimension)
                || ratio(from, to, dimension, moved) <= config.number(HotSetting.MINOR_DEC_RATIO);
    }

    /** Returns the ratio of target load to source load after the move. */
    private static double ratio(HotStore from, HotStore to, Dimension dimension, double moved) {
        double source = from.least().of(dimension) - moved;
        return (to.most().of(dimension) + moved) / Math.max(source, 1);
    }

    @Override
    boolean onlyFor(Dimension dimension, int rank) {
        return dimension == first ? rank == 1 || rank == 3 : rank == 2;
    }

    @Override
    boolean usable(HotMove move) {
        return move.verdict().rank() > 0;
    }

    @Override
    boolean wantsMoveBack(Verdict verdict, HotMove best) {
        return false;
    }

    /**
     * Prefers the move that transfers more load in the dimensions that it improves. In the other
     * dimensions, prefers less load, to limit side effects.
     */
    @Override
    int comparePeers(HotMove some, HotMove other) {
        if (kind == HotKind.WRITE_LEADER) {
            return Double.compare(some.first(), other.first());
        }
        int byFirst = compareLoads(first, some.first(), other.first());
        int bySecond = compareLoads(second, some.second(), other.second());
        return switch (some.verdict().rank()) {
            case 4 -> byFirst != 0 ? byFirst : bySecond;
            case 3 -> byFirst != 0 ? byFirst : -bySecond;
            case 2 -> bySecond != 0 ? bySecond : -byFirst;
            default -> byFirst;
        };
    }

    @Override
    String improvedDimensions(int rank) {
        return switch (rank) {
            case 4 -> "all";
            case 3 -> first.text();
            case 2 -> second.text();
            case 1 -> first.text() + "-only";
            default -> "none";
        };
    }
}
