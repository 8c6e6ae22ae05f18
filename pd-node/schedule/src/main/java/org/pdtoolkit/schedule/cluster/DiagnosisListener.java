package org.pdtoolkit.schedule.cluster;

/**
 * Receives the reasons for scheduling decisions. Checkers and schedulers report every store and
 * region that they skip, so diagnosis uses the same code as scheduling.
 */
@FunctionalInterface
public interface DiagnosisListener {
    /** A listener that ignores all events, used when no diagnosis is requested. */
    DiagnosisListener SILENT = (by, reason, regionId, storeId) -> {};

    /**
     * Called when a store or region is skipped.
     *
     * @param by the checker, scheduler or rule that skipped it
     * @param regionId 0 if the reason does not concern a region
     * @param storeId 0 if the reason does not concern a store
     */
    void onSkipped(String by, Reason reason, long regionId, long storeId);

    /** Called after a checker has checked a region or a scheduler has run. */
    default void onChecked(String by, boolean found) {}

    /**
     * Called after the hot region scheduler has compared a store's load with the average.
     *
     * @param load the kind of load, such as {@code write-peer}
     */
    default void onHotStoreRated(String load, long storeId, boolean asSource, boolean qualifies) {}

    /** Returns a listener that notifies this listener and then {@code other}. */
    default DiagnosisListener and(DiagnosisListener other) {
        DiagnosisListener one = this;
        return new DiagnosisListener() {
            @Override
            public void onSkipped(String by, Reason reason, long regionId, long storeId) {
                one.onSkipped(by, reason, regionId, storeId);
                other.onSkipped(by, reason, regionId, storeId);
            }

            @Override
            public void onChecked(String by, boolean found) {
                one.onChecked(by, found);
                other.onChecked(by, found);
            }

            @Override
            public void onHotStoreRated(
                    String load, long storeId, boolean asSource, boolean qualifies) {
                one.onHotStoreRated(load, storeId, asSource, qualifies);
                other.onHotStoreRated(load, storeId, asSource, qualifies);
            }
        };
    }
}
