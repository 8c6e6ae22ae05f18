package org.pdtoolkit.schedule.outage;

import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * A store, and whether a quorum may rely on it.
 *
 * @param silentMillis the time since PD last received a message from the store
 */
public record StoreHealth(StoreInfo info, Availability availability, long silentMillis) {
    /**
     * A store that has sent no heartbeat for this long has missed one: TiKV sends them every 10 s.
     * PD itself shows the store as Up for another 5 s.
     */
    public static final long LATE_MILLIS = 15_000;

    public long id() {
        return info.id();
    }

    /** Returns this store as one that may stop at any moment, unless it is already unavailable. */
    public StoreHealth inMaintenance() {
        return availability == Availability.UP
                ? new StoreHealth(info, Availability.MAINTENANCE, silentMillis)
                : this;
    }
}
