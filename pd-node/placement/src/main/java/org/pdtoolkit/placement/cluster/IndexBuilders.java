package org.pdtoolkit.placement.cluster;

import org.pdtoolkit.schedule.region.Parallel;

/** The threads that build a region index in bulk, while the "regions" thread continues. */
public interface IndexBuilders extends Parallel {
    /** Starts a build, which may take seconds. Thread-safe and non-blocking. */
    void execute(Runnable build);
}
