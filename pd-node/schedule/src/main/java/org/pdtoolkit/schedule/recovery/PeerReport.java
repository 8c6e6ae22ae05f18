package org.pdtoolkit.schedule.recovery;

import org.pdtoolkit.schedule.region.Region;

/**
 * The state of one peer, as its store reports it during unsafe recovery, even if the region has no
 * quorum.
 *
 * @param region the key range, epoch and peers as this peer knows them; has no peers if this peer
 *     has no data yet
 * @param term the peer's Raft term
 * @param forced whether the peer is a force leader, which leads without a quorum
 * @param merging whether the region is about to commit a merge as its target
 */
public record PeerReport(
        long storeId,
        Region region,
        long term,
        long lastIndex,
        long committed,
        long applied,
        boolean forced,
        boolean merging) {}
