package org.pdtoolkit.cluster.store;

import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * A snapshot of one store: its metadata, its last heartbeat, and the load that scheduling counts.
 *
 * @param stateName Up, Disconnected, Down, Offline or Tombstone
 * @param stats the last heartbeat since this member became PD leader; empty if there was none
 */
public record StoreStatus(
        Store meta,
        String stateName,
        StoreStats stats,
        Load leaders,
        Load regions,
        long learnerCount,
        long witnessCount,
        long pendingPeerCount,
        boolean leaderInPaused,
        boolean leaderOutPaused) {
    /**
     * The number and size of a store's leaders or regions, with the weight and score that balancing
     * uses.
     */
    public record Load(long count, long sizeMib, double weight, double score) {}
}
