package org.pdtoolkit.schedule.query;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;

/**
 * The filters of a region list. A region must pass all of them, and one value of each set.
 *
 * @param peers the accepted numbers of peers
 * @param voters the accepted numbers of peers that are not learners
 * @param checks some of {@link #CHECKS}
 */
public record RegionFilter(
        Set<Long> stores,
        Set<Long> notStores,
        Set<Long> leaders,
        CountFilter peers,
        CountFilter voters,
        long minBytes,
        long maxBytes,
        Set<String> checks) {
    /** The checks for which PD has a list. */
    public static final List<String> LISTED_CHECKS =
            List.of(
                    "miss-peer",
                    "extra-peer",
                    "down-peer",
                    "learner-peer",
                    "pending-peer",
                    "offline-peer",
                    "empty-region",
                    "oversized-region",
                    "undersized-region");

    public static final List<String> CHECKS =
            Stream.of(LISTED_CHECKS, StateChecks.NAMES, List.of(PlacementCheck.NAME))
                    .flatMap(List::stream)
                    .toList();

    public static RegionFilter ofChecks(Set<String> checks) {
        return new RegionFilter(
                Set.of(),
                Set.of(),
                Set.of(),
                CountFilter.ANY,
                CountFilter.ANY,
                0,
                Long.MAX_VALUE,
                checks);
    }

    /** Returns whether every region passes. */
    public boolean isEmpty() {
        return equals(ofChecks(Set.of()));
    }

    /** Returns whether a filter depends on the regions' heartbeats to this PD leader. */
    public boolean needsHeartbeats() {
        return hasSize()
                || !leaders.isEmpty()
                || checks.contains(StateChecks.NO_LEADER)
                || checks.contains(PlacementCheck.NAME)
                || checks.stream().anyMatch(LISTED_CHECKS::contains);
    }

    private boolean hasSize() {
        return minBytes > 0 || maxBytes < Long.MAX_VALUE;
    }

    /** Applies all filters but the checks. A region that has not reported has no size. */
    public boolean accepts(Region region) {
        long bytes = region.sizeMib() << 20;
        return (stores.isEmpty() || region.hasPeerOn(stores))
                && (notStores.isEmpty() || !region.hasPeerOn(notStores))
                && (leaders.isEmpty()
                        || (region.hasLeader() && leaders.contains(region.leaderStoreId())))
                && peers.accepts(region.peerCount())
                && voters.accepts(voterCount(region))
                && (!hasSize() || (bytes > 0 && bytes >= minBytes && bytes <= maxBytes));
    }

    private static int voterCount(Region region) {
        int voters = 0;
        for (int peer = 0; peer < region.peerCount(); peer++) {
            voters += region.role(peer) == PeerRole.LEARNER ? 0 : 1;
        }
        return voters;
    }
}
