package org.pdtoolkit.pdapi.http.region;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * Groups the regions of a store by the stores and roles of their peers. A client can then find the
 * regions without a quorum in a few kilobytes instead of the whole region list. PD has no such
 * query.
 */
final class DistinctPlacements {
    private record Position(long storeId, PeerRole role, boolean witness) {}

    /** The regions with one placement, represented by the one with the lowest id. */
    private record Group(Region first, long count) {
        Group merge(Group other) {
            boolean keep = Long.compareUnsigned(first.id(), other.first.id()) < 0;
            return new Group(keep ? first : other.first, count + other.count);
        }
    }

    private DistinctPlacements() {}

    /**
     * Returns one region for each placement, with the size of its group as same_placement.
     *
     * @param stores selects the regions with a peer on any of them
     * @param coarse whether all other stores count as the same, which makes far fewer groups
     */
    static HttpReply reply(RegionReader regions, Set<Long> stores, boolean coarse) {
        long[] ids = stores.stream().mapToLong(id -> id).sorted().toArray();
        LongPredicate listed = id -> Arrays.binarySearch(ids, id) >= 0;
        Map<List<Position>, Group> groups = new HashMap<>();
        regions.each(region -> {
            if (hasPeer(region, listed)) {
                groups.merge(
                        placement(region, coarse ? listed : id -> true),
                        new Group(region, 1),
                        Group::merge);
            }
        });
        List<Group> sorted =
                groups.values().stream()
                        .sorted(Comparator.comparingLong(group -> group.first().id()))
                        .toList();
        byte[] body =
                GoJson.compact(json -> {
                    json.writeStartObject();
                    json.writeNumberField("count", sorted.size());
                    if (coarse) {
                        json.writeNumberField("stores", ids.length);
                    }
                    json.writeArrayFieldStart("regions");
                    for (Group group : sorted) {
                        json.writeStartObject();
                        GoJson.unsignedField(json, "id", group.first().id());
                        RegionJson.peers(json, "peers", group.first().peers());
                        json.writeNumberField("same_placement", group.count());
                        json.writeEndObject();
                    }
                    json.writeEndArray();
                    json.writeEndObject();
                });
        return HttpReply.of(200, "application/octet-stream", body);
    }

    private static boolean hasPeer(Region region, LongPredicate stores) {
        for (Peer peer : region.peers()) {
            if (stores.test(peer.storeId())) {
                return true;
            }
        }
        return false;
    }

    private static List<Position> placement(Region region, LongPredicate distinguished) {
        List<Position> positions = new ArrayList<>(region.peers().size());
        for (Peer peer : region.peers()) {
            positions.add(
                    new Position(
                            distinguished.test(peer.storeId()) ? peer.storeId() : 0,
                            peer.role(),
                            peer.witness()));
        }
        positions.sort((one, other) -> Long.compare(one.storeId(), other.storeId()));
        return positions;
    }
}
