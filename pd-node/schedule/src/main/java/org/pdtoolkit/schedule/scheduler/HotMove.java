package org.pdtoolkit.schedule.scheduler;

import org.pdtoolkit.schedule.scheduler.HotStore.Candidate;

/**
 * A candidate move that balances the load of two stores.
 *
 * @param peer the peer that moves from {@code from} to {@code to}
 * @param back the peer that moves in the opposite direction (the revert move), so that only the
 *     difference in load moves, or null
 * @param verdict the rating of the move
 * @param first the load moved in the first-priority dimension
 * @param second the load moved in the second-priority dimension
 */
record HotMove(
        HotStore from,
        HotStore to,
        Candidate peer,
        Candidate back,
        Verdict verdict,
        double first,
        double second) {

    /**
     * The rating of a move.
     *
     * @param rank the overall rank, where higher is better; a move of rank 0 helps only if another
     *     peer moves in the opposite direction, and a move of negative rank does not help
     * @param first the score in the first-priority dimension, see {@link HotMoveScorer}
     * @param second the score in the second-priority dimension
     */
    record Verdict(int rank, int first, int second) {
        static final Verdict USELESS = new Verdict(-1, 0, 0);
    }
}
