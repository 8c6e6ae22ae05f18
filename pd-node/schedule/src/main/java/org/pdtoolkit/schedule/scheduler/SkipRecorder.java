package org.pdtoolkit.schedule.scheduler;

import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;

/**
 * Reports to a {@link DiagnosisListener} at which step a scheduler skipped a store or region. The
 * steps are those of PD's diagnosis: source store, region, and target store.
 */
final class SkipRecorder {
    static final String SOURCE = " source";
    static final String TARGET = " target";

    private final DiagnosisListener trail;
    private final String bySource;
    private final String byTarget;

    SkipRecorder(DiagnosisListener trail, String scheduler) {
        this.trail = trail;
        bySource = scheduler + SOURCE;
        byTarget = scheduler + TARGET;
    }

    /** Records that a store was skipped as a source. */
    void source(long storeId, Reason reason) {
        trail.onSkipped(bySource, reason, 0, storeId);
    }

    /** Records that a region on a source store was skipped. */
    void region(long regionId, long storeId, Reason reason) {
        trail.onSkipped(bySource, reason, regionId, storeId);
    }

    /**
     * Records that a store was skipped as a target.
     *
     * @param regionId the region, or 0 if the store was skipped for all regions
     */
    void target(long regionId, long storeId, Reason reason) {
        trail.onSkipped(byTarget, reason, regionId, storeId);
    }

    /** Records whether a store's load qualifies it as the source or target of a hot region. */
    void hotStore(HotKind kind, long storeId, boolean asSource, boolean qualifies) {
        String load = kind.traffic().text() + (kind.leaders() ? "-leader" : "-peer");
        trail.onHotStoreRated(load, storeId, asSource, qualifies);
    }
}
