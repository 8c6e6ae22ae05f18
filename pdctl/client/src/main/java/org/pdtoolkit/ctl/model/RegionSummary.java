package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * The fields of a region that {@code region map} needs. The region list of a large cluster is
 * hundreds of megabytes, so it is streamed and other fields are dropped.
 *
 * @param startKey upper-case hex; empty for the first region
 * @param sizeMib the approximate size reported by the leader
 * @param flowBytes bytes written and read in the last heartbeat interval
 * @param leaderStore the leader's store id; 0 if the region has no leader
 * @param stores the store ids of all peers, including the leader
 */
public record RegionSummary(
        String startKey, long sizeMib, long flowBytes, long leaderStore, List<Long> stores) {

    /** Reads all regions, sorted by start key. */
    public static List<RegionSummary> readAll(PdClient client) {
        List<RegionSummary> regions = new ArrayList<>();
        // Let regions on the same stores share one list of store ids, to save memory. Even a
        // million regions use only a few store combinations.
        Map<List<Long>, List<Long>> combinations = new HashMap<>();
        client.read(
                "get the regions",
                RegionApi.REGIONS,
                body -> {
                    regions.clear();
                    RegionScan.parse(
                            body, (region, count) -> regions.add(of(region, combinations)));
                });
        regions.sort(Comparator.comparing(RegionSummary::startKey));
        return regions;
    }

    public static RegionSummary of(Region region, Map<List<Long>, List<Long>> combinations) {
        List<Long> stores = region.peers().stream().map(Peer::storeId).toList();
        return new RegionSummary(
                RegionScan.hex(region.startKey()),
                region.flow().sizeMib(),
                region.flow().writtenBytes() + region.flow().readBytes(),
                region.leader() == null ? 0 : region.leader().storeId(),
                combinations.computeIfAbsent(stores, list -> list));
    }
}
