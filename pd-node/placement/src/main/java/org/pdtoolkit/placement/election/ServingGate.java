package org.pdtoolkit.placement.election;

/**
 * Starts and stops serving clients. Opened after all leader services have started, and closed
 * before they stop. Not thread-safe; use only on the "cluster" thread.
 */
public interface ServingGate {
    void open(LeaderTerm term);

    /**
     * Serves only the calls that need no region until {@link #open}, because the regions are still
     * loading.
     */
    void openWithoutRegions(LeaderTerm term);

    void close();
}
