package org.pdtoolkit.cluster.events;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/** Builds the ids, ranges and phrases that events of several kinds share. */
final class EventParts {
    /** The maximum number of regions in one event. More regions get several events. */
    static final int REGIONS_MAX = 100;

    /** An event takes no more regions once their keys reach this size. */
    static final int KEY_BYTES_MAX = 32 << 10;

    private static final int IDS_IN_TEXT_MAX = 5;

    private EventParts() {}

    static HistoryEvent.Range range(Region region) {
        return new HistoryEvent.Range(region.id(), region.startKey(), region.endKey());
    }

    static int keyBytes(Region region) {
        return region.startKey().size() + region.endKey().size();
    }

    static List<Long> ids(Collection<Region> regions) {
        return regions.stream().map(Region::id).toList();
    }

    static List<Long> storeIds(Collection<Region> regions) {
        return regions.stream()
                .flatMap(region -> region.peers().stream())
                .map(Peer::storeId)
                .distinct()
                .toList();
    }

    /** Formats ids for a field, as in "4,5". */
    static String field(Collection<Long> ids) {
        return ids.stream().map(Long::toUnsignedString).collect(Collectors.joining(","));
    }

    /** Formats ids for a text, as in "4, 5, 6, 7, 8 and 20 more". */
    static String list(Collection<Long> ids) {
        String first =
                ids.stream()
                        .limit(IDS_IN_TEXT_MAX)
                        .map(Long::toUnsignedString)
                        .collect(Collectors.joining(", "));
        int more = ids.size() - IDS_IN_TEXT_MAX;
        return more > 0 ? first + " and " + more + " more" : first;
    }

    /** Formats ids with their noun, as in "store 4" or "stores 4, 5". */
    static String named(String noun, Collection<Long> ids) {
        return noun + (ids.size() == 1 ? " " : "s ") + list(ids);
    }
}
