package org.pdtoolkit.schedule.outage;

/**
 * Whether a store or a peer counts toward a quorum, and if not, why. The reasons are ordered from
 * the most to the least serious.
 */
public enum Availability {
    /** The store is disconnected, down, a tombstone, or not registered. */
    DOWN("down", Cause.STORE_DOWN),
    /** The store has missed a heartbeat, but PD does not show it as disconnected yet. */
    LATE("silent", Cause.STORE_SILENT),
    /** The store has sent no heartbeat to the current PD leader, which is new. */
    UNKNOWN("no heartbeat yet", Cause.STORE_UNKNOWN),
    /** The store is shutting down, is in maintenance or has its leaders evicted. */
    MAINTENANCE("in maintenance", Cause.MAINTENANCE),
    /** The store is up, but the region's leader reports the peer as down. */
    PEER_DOWN("peer down", Cause.DOWN_PEER),
    /** The store is up, but the peer lags behind or waits for a snapshot. */
    PEER_PENDING("peer pending", Cause.PENDING_PEER),
    UP("up", null);

    private final String text;
    private final Cause cause;

    Availability(String text, Cause cause) {
        this.text = text;
        this.cause = cause;
    }

    String text() {
        return text;
    }

    /** Returns the cause to report if a quorum needs such a peer; null for {@link #UP}. */
    Cause cause() {
        return cause;
    }

    /** Returns whether the peer's store is running and expected to keep running. */
    boolean storeUp() {
        return compareTo(PEER_DOWN) >= 0;
    }
}
