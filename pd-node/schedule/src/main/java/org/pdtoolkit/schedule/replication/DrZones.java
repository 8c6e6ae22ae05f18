package org.pdtoolkit.schedule.replication;

/**
 * The zones and timeouts of dr-auto-sync.
 *
 * @param label the store label that identifies a store's zone
 * @param primary the label value of the primary zone, which can continue alone
 * @param dr the label value of the DR zone
 * @param waitStoreMillis the time without a heartbeat after which a store counts as down
 * @param waitRecoverMillis the minimum time in the {@code ASYNC} state before recovery starts
 */
public record DrZones(
        String label, String primary, String dr, long waitStoreMillis, long waitRecoverMillis) {
    /** Returns the label of a zone, such as {@code site=west}. */
    public String name(String zone) {
        return label + "=" + zone;
    }
}
