package org.pdtoolkit.schedule.scheduler;

import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Trail;

/**
 * Reports to a {@link Trail} at which step a scheduler skipped a store or region. The steps are
 * those of PD's diagnosis: source store, region, and target store.
 */
final class SkipRecorder {
    static final String SOURCE = " source";
    static final String TARGET = " target";

    private final Trail trail;
    private final String bySource;
    private final String byTarget;

    SkipRecorder(Trail trail, String scheduler) {
        this.trail = trail;
        bySource = scheduler + SOURCE;
        byTarget = scheduler + TARGET;
    }

    /** Records that a store was skipped as a source. */
    void source(long storeId, Reason reason) {
        trail.passedOver(bySource, reason, 0, storeId);
    }

    /** Records that a region on a source store was skipped. */
    void region(long regionId, long storeId, Reason reason) {
        trail.passedOver(bySource, reason, regionId, storeId);
    }

    /**
     * Records that a store was skipped as a target.
     *
     * @param regionId the region, or 0 if the store was skipped for all regions
     */
    void target(long regionId, long storeId, Reason reason) {
        trail.passedOver(byTarget, reason, regionId, storeId);
    }
}
