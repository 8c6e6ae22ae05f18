package org.pdtoolkit.placement.election;

/**
 * Starts and stops serving clients. Opened after all leader services have started, and closed
 * before they stop. Not thread-safe; use only on the "cluster" thread.
 */
public interface ServingGate {
    void open(LeaderTerm term);

    void close();
}
