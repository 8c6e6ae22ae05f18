package org.pdtoolkit.schedule.recovery;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * The regions as reported by the surviving stores. Keeps the newest epoch of each region, and only
 * the newest of overlapping regions.
 */
final class ReportedRegions {
    private static final Comparator<PeerReport> BY_EPOCH =
            Comparator.comparing(
                    report -> report.region().epoch(),
                    Comparator.comparing(Epoch::version, Long::compareUnsigned)
                            .thenComparing(Epoch::confVer, Long::compareUnsigned));

    private final Map<Long, List<PeerReport>> peers = new TreeMap<>(Long::compareUnsigned);
    private final Map<Long, PeerReport> newest = new HashMap<>();
    private final NavigableMap<Bytes, PeerReport> byStart = new TreeMap<>();
    private final Map<Long, List<Peer>> orphans = new HashMap<>();

    /**
     * Merges the stores' peer reports into one set of regions.
     *
     * @param reports the peer reports of all surviving stores
     */
    ReportedRegions(Collection<List<PeerReport>> reports, StoreLiveness survivors) {
        for (List<PeerReport> ofStore : reports) {
            for (PeerReport report : ofStore) {
                peers.computeIfAbsent(report.region().id(), id -> new ArrayList<>()).add(report);
            }
        }
        List<PeerReport> latest = new ArrayList<>();
        for (List<PeerReport> ofRegion : peers.values()) {
            PeerReport last = Collections.max(ofRegion, BY_EPOCH);
            if (!last.region().peers().isEmpty()) {
                latest.add(last);
                orphans.put(last.region().id(), orphans(last.region(), ofRegion, survivors));
            }
        }
        latest.sort(BY_EPOCH.reversed());
        for (PeerReport report : latest) {
            if (isFree(report.region().span())) {
                byStart.put(report.region().startKey(), report);
                newest.put(report.region().id(), report);
            }
        }
    }

    /**
     * Returns the region's peers that no longer exist although their stores survived. An earlier
     * recovery step tombstoned these peers, so their stores do not report them.
     */
    private static List<Peer> orphans(
            Region region, List<PeerReport> reports, StoreLiveness survivors) {
        return region.peers().stream()
                .filter(peer -> !survivors.isLost(peer))
                .filter(peer -> reports.stream().noneMatch(r -> r.storeId() == peer.storeId()))
                .toList();
    }

    private boolean isFree(KeySpan span) {
        return isFree(span, byStart.floorEntry(span.start()))
                && isFree(span, byStart.higherEntry(span.start()));
    }

    private static boolean isFree(KeySpan span, Map.Entry<Bytes, PeerReport> other) {
        return other == null || !other.getValue().region().span().overlaps(span);
    }

    /** Returns the newest regions in key order. */
    Collection<PeerReport> all() {
        return byStart.values();
    }

    /**
     * Returns the peer report with the region's newest epoch, or null if the region is unknown or
     * superseded by newer overlapping regions.
     */
    PeerReport get(long regionId) {
        return newest.get(regionId);
    }

    List<PeerReport> peersOf(long regionId) {
        return peers.getOrDefault(regionId, List.of());
    }

    /** Returns all reports of all stores, grouped by region. */
    Collection<List<PeerReport>> byRegion() {
        return peers.values();
    }

    List<Peer> orphansOf(long regionId) {
        return orphans.getOrDefault(regionId, List.of());
    }

    /** Returns the report of the region's force leader, or null if there is none. */
    PeerReport forcedLeader(long regionId) {
        return peersOf(regionId).stream().filter(PeerReport::forced).findFirst().orElse(null);
    }

    /**
     * Returns the key ranges that no region covers. Each maps to the id of a store that holds an
     * adjacent region, or to 0 if there are no regions.
     */
    Map<KeySpan, Long> holes() {
        Map<KeySpan, Long> holes = new LinkedHashMap<>();
        Bytes end = Bytes.EMPTY;
        long store = 0;
        for (PeerReport report : byStart.values()) {
            store = report.storeId();
            if (!report.region().startKey().equals(end)) {
                holes.put(new KeySpan(end, report.region().startKey()), store);
            }
            end = report.region().endKey();
        }
        if (byStart.isEmpty() || !end.isEmpty()) {
            holes.put(new KeySpan(end, Bytes.EMPTY), store);
        }
        return holes;
    }
}
