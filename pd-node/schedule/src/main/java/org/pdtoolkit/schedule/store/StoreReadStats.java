package org.pdtoolkit.schedule.store;

import java.util.List;

/**
 * The read statistics in a store heartbeat.
 *
 * @param queries the read queries since the previous heartbeat
 * @param cpuPercent the CPU usage of the read threads; 100 is one core
 * @param hottest the most-read peers on the store
 */
public record StoreReadStats(long queries, long cpuPercent, List<PeerReads> hottest) {
    public static final StoreReadStats NONE = new StoreReadStats(0, 0, List.of());

    /**
     * The reads from one peer. Bytes, keys and queries are counted since the previous heartbeat.
     */
    public record PeerReads(long regionId, long bytes, long keys, long queries, long cpuPercent) {}

    public StoreReadStats {
        hottest = List.copyOf(hottest);
    }
}
