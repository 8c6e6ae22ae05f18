package org.pdtoolkit.schedule.cluster;

/**
 * Hears why a decision went as it did. Checkers and schedulers tell it every store and region that
 * they pass over, so that the same code that decides can also explain.
 */
@FunctionalInterface
public interface Trail {
    /** For the everyday run: no caller asks. */
    Trail SILENT = (by, reason, regionId, storeId) -> {};

    /**
     * @param by the checker, scheduler or rule that says so
     * @param regionId 0: the reason does not concern a region
     * @param storeId 0: the reason does not concern a store
     */
    void passedOver(String by, Reason reason, long regionId, long storeId);

    /** A checker has looked at a region, or a scheduler at the cluster. */
    default void looked(String by, boolean found) {}

    /** Both hear of everything, this one first. */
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
