package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.StoreRegions.Part;

/**
 * The reference implementation of {@link RegionIndex}: a sorted list that is scanned for every
 * query.
 */
final class SlowIndex {
    private final List<Region> regions = new ArrayList<>();

    List<Region> put(Region region) {
        regions.removeIf(known -> known.id() == region.id());
        List<Region> overlapped = scan(region.span());
        regions.removeAll(overlapped);
        regions.add(region);
        regions.sort(Comparator.comparing(Region::startKey));
        return overlapped;
    }

    void remove(long id) {
        regions.removeIf(known -> known.id() == id);
    }

    Region newerThan(Region candidate) {
        Epoch epoch = candidate.epoch();
        if (epoch.equals(new Epoch(1, 1)) && !candidate.span().equals(KeySpan.ALL)) {
            return null;
        }
        for (Region known : scan(candidate.span())) {
            if (known.epoch().version() > epoch.version()) {
                return known;
            }
        }
        return regions.stream()
                .filter(known -> known.id() == candidate.id())
                .filter(known ->
                        known.epoch().version() > epoch.version()
                                || known.epoch().confVer() > epoch.confVer()
                                || candidate.term() != 0 && known.term() > candidate.term())
                .findFirst()
                .orElse(null);
    }

    List<Region> all() {
        return List.copyOf(regions);
    }

    List<Region> scan(KeySpan span) {
        return regions.stream().filter(region -> region.span().overlaps(span)).toList();
    }

    Region at(Bytes key) {
        return regions.stream()
                .filter(region -> region.span().contains(key))
                .findFirst()
                .orElse(null);
    }

    List<KeySpan> holes() {
        List<KeySpan> holes = new ArrayList<>();
        Bytes reached = Bytes.EMPTY;
        for (Region region : regions) {
            if (!region.startKey().equals(reached)) {
                holes.add(new KeySpan(reached, region.startKey()));
            }
            reached = region.endKey();
        }
        if (regions.isEmpty() || !reached.isEmpty()) {
            holes.add(new KeySpan(reached, Bytes.EMPTY));
        }
        return holes;
    }

    List<Region> on(long storeId, Part part) {
        return regions.stream()
                .filter(region -> region.peerOn(storeId) != null)
                .filter(region -> is(part, region, region.peerOn(storeId)))
                .toList();
    }

    private static boolean is(Part part, Region region, Peer peer) {
        return switch (part) {
            case LEADER -> peer.equals(region.leader());
            case FOLLOWER -> !peer.equals(region.leader()) && !peer.isLearner();
            case LEARNER -> peer.isLearner();
            case WITNESS -> peer.witness();
            case PENDING -> region.pendingPeers().contains(peer);
        };
    }
}
