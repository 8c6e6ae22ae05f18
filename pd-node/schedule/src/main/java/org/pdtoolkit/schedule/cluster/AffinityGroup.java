package org.pdtoolkit.schedule.cluster;

import java.util.List;
import java.util.Objects;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * A group of co-located regions: their voters are on the same stores and their leaders on one
 * store.
 *
 * @param createdSeconds the creation time in Unix seconds
 * @param leader the store of the leaders; 0 if not decided yet
 * @param voters the stores of all voters, sorted by id; empty if not decided yet
 */
public record AffinityGroup(String id, long createdSeconds, long leader, List<Long> voters) {
    public AffinityGroup {
        Objects.requireNonNull(id, "id");
        voters = voters.stream().sorted(Long::compareUnsigned).toList();
    }

    /** Returns whether the stores for the group's leaders and voters have been chosen. */
    public boolean placed() {
        return leader != 0 && !voters.isEmpty();
    }

    /**
     * Returns a copy of this group that uses the leader store and voter stores of the given region.
     * The region must have a leader.
     */
    AffinityGroup at(Region region) {
        return new AffinityGroup(id, createdSeconds, region.leader().storeId(), voters(region));
    }

    /** Returns whether the region's leader and voters are on the group's stores. */
    public boolean matches(Region region) {
        return region.leader() != null
                && region.leader().storeId() == leader
                && new AffinityGroup(id, createdSeconds, leader, voters(region)).equals(this);
    }

    private static List<Long> voters(Region region) {
        return region.peers().stream()
                .filter(peer -> !peer.isLearner())
                .map(Peer::storeId)
                .toList();
    }
}
