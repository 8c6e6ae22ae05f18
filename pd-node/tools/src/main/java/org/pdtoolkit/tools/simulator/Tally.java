package org.pdtoolkit.tools.simulator;

import java.util.Locale;

/** What PD has made the stores do so far. Thread: that of the simulated stores. */
final class Tally {
    /** What PD has sent, whether it could be done or not. */
    long commands;

    long leadersMoved;
    long peersAdded;
    long peersRemoved;
    long splits;
    long merges;

    /** Of the last of them, or of the start. */
    long changedAt;

    /** When there was something last that PD could not be told yet. */
    long unheardAt;

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d leaders moved, %d peers added, %d removed, %d splits, %d merges",
                leadersMoved,
                peersAdded,
                peersRemoved,
                splits,
                merges);
    }
}
