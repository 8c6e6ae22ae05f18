package org.pdtoolkit.schedule.cluster;

/**
 * Receives the reasons for scheduling decisions. Checkers and schedulers report every store and
 * region that they skip, so diagnosis uses the same code as scheduling.
 */
@FunctionalInterface
public interface Trail {
    /** A listener that ignores all events, used when no diagnosis is requested. */
    Trail SILENT = (by, reason, regionId, storeId) -> {};

    /**
     * Called when a store or region is skipped.
     *
     * @param by the checker, scheduler or rule that skipped it
     * @param regionId 0 if the reason does not concern a region
     * @param storeId 0 if the reason does not concern a store
     */
    void passedOver(String by, Reason reason, long regionId, long storeId);

    /** Called after a checker has checked a region or a scheduler has run. */
    default void looked(String by, boolean found) {}

    /** Returns a listener that notifies this listener and then {@code other}. */
    default Trail and(Trail other) {
        Trail one = this;
        return new Trail() {
            @Override
            public void passedOver(String by, Reason reason, long regionId, long storeId) {
                one.passedOver(by, reason, regionId, storeId);
                other.passedOver(by, reason, regionId, storeId);
            }

            @Override
            public void looked(String by, boolean found) {
                one.looked(by, found);
                other.looked(by, found);
            }
        };
    }
}
