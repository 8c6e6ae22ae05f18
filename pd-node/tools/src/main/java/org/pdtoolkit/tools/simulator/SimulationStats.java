package org.pdtoolkit.tools.simulator;

import java.util.Locale;

/**
 * Counts the scheduling changes that the simulated stores have executed. Used only on the simulator
 * thread.
 */
final class SimulationStats {
    /** The number of commands received from PD, including those that were ignored. */
    long commands;

    long leadersMoved;
    long peersAdded;
    long peersRemoved;
    long splits;
    long merges;

    /** How often a region has lost the majority of voters that run and have caught up. */
    long quorumLosses;

    /** The time of the last change, or of the start of the run. */
    long changedAt;

    /** The last time at which a region heartbeat could not be sent. */
    long sendFailedAt;

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d leader transfers, %d peers added, %d peers removed, %d splits, %d merges,"
                        + " %d quorum losses",
                leadersMoved,
                peersAdded,
                peersRemoved,
                splits,
                merges,
                quorumLosses);
    }
}
