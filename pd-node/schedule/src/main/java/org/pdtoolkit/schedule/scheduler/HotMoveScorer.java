package org.pdtoolkit.schedule.scheduler;

/**
 * Scores a move of load from a more loaded store to a less loaded store, in one dimension.
 *
 * <p>Two stores are balanced when the ratio of the lower load to the higher load is close to 1, and
 * nearly balanced when the ratio is slightly lower. A move that balances them scores best. Among
 * other moves, moving more load is better, but a move must not simply reverse the imbalance.
 *
 * <p>The score ranges and constants come from PD's {@code hot_region_rank_v2.go}.
 */
final class HotMoveScorer {
    /** Score of a move that balances the loads of the two stores. */
    static final int EVEN = 3;

    /**
     * Score of a move that reduces the load difference between the two stores without balancing
     * them.
     */
    static final int CLOSER = 2;

    /**
     * Score of a move that reduces the load difference but overshoots: the target store ends up
     * with the higher load.
     */
    static final int TOO_MUCH = 1;

    static final int NO_DIFFERENCE = 0;

    /** Score of a move that transfers slightly too much load to improve the balance. */
    static final int WORSE = -1;

    static final int MUCH_WORSE = -2;

    /**
     * Hysteresis: two stores still count as balanced while their load ratio is at most this far
     * below the configured ratio.
     */
    private static final double EVEN_SLACK = 0.02;

    private static final double NEARLY_SLACK = 0.03;

    private final double even;
    private final double nearly;

    /**
     * How far a move may overshoot the point at which both stores have equal load. Given as a
     * fraction of the overshoot that would fully reverse their imbalance.
     */
    private final double beyond;

    /**
     * A move is negligible if it transfers less than this fraction of the less loaded store's load.
     */
    private final double noticeable;

    private HotMoveScorer(double even, double beyond, double noticeable) {
        this.even = Math.min(0.95, Math.max(0.7, even));
        nearly = Math.max(2 * this.even - 1, this.even - 0.1);
        this.beyond = beyond;
        this.noticeable = noticeable;
    }

    /**
     * Returns the scorer for the first-priority dimension.
     *
     * @param even the ratio of lower to higher load at which two stores count as balanced
     */
    static HotMoveScorer first(double even) {
        return new HotMoveScorer(even, 0.2, 0.02);
    }

    /** Returns the scorer for the second-priority dimension, which has looser thresholds. */
    HotMoveScorer second() {
        return new HotMoveScorer(nearly, 0.3, 0.03);
    }

    /**
     * Returns whether the stores are nearly balanced, so that only a move that fully balances them
     * is useful.
     */
    boolean nearlyEven(double high, double low) {
        return low < high * (even - EVEN_SLACK) && low >= high * (nearly - NEARLY_SLACK);
    }

    /**
     * Returns the score of a move.
     *
     * @param moved the load to move; negative if it moves to the more loaded store
     * @param tenth the load of the tenth hottest peer; a move of this size is never negligible
     * @param least the minimum hot rate, below which load is ignored
     */
    int score(double high, double low, double moved, double tenth, double least) {
        double evenFrom = lower(high, low, even);
        double evenUntil = upper(high, low, even);
        if (low >= high * (even - EVEN_SLACK)) {
            boolean stays = moved >= Math.min(evenFrom, -least) && moved <= evenUntil;
            return stays ? NO_DIFFERENCE : MUCH_WORSE;
        }
        double betterFrom = evenFrom;
        double betterUntil = evenUntil;
        double sameFrom = -least;
        double sameUntil;
        if (nearlyEven(high, low)) {
            sameFrom = Math.min(lower(high, low, nearly), -least);
            sameUntil = upper(high, low, nearly);
        } else {
            betterFrom = Math.min(Math.min(evenFrom * beyond, low * noticeable), tenth);
            double turned = high - low - evenUntil;
            betterUntil = evenUntil + beyond * (turned - betterFrom);
            sameUntil = evenUntil + beyond * turned;
        }
        if (moved >= betterFrom && moved <= betterUntil) {
            if (moved < evenFrom) {
                return CLOSER;
            }
            return moved > evenUntil ? TOO_MUCH : EVEN;
        }
        if (moved < betterFrom) {
            return moved >= sameFrom ? NO_DIFFERENCE : MUCH_WORSE;
        }
        return moved <= sameUntil ? WORSE : MUCH_WORSE;
    }

    /**
     * Returns the least load that must move for the target store's load to reach {@code ratio}
     * times the source store's load.
     */
    private static double lower(double high, double low, double ratio) {
        return (high * ratio - low) / (1 + ratio);
    }

    /**
     * Returns the most load that may move before the source store's load drops below {@code ratio}
     * times the target store's load.
     */
    private static double upper(double high, double low, double ratio) {
        return (high - low * ratio) / (1 + ratio);
    }
}
