package org.pdtoolkit.ctl.command.region;

import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.api.Doc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.RegionSummary;
import org.pdtoolkit.ctl.text.Sizes;

/** Divides the key space into slices that hold about equal numbers of adjacent regions. */
final class Slices {
    static final int JSON_SLICE_COUNT = 100;

    private Slices() {}

    /** Divides the regions into at most {@code count} slices. */
    static List<List<RegionSummary>> of(List<RegionSummary> regions, int count) {
        int slices = Math.min(count, regions.size());
        List<List<RegionSummary>> cut = new ArrayList<>();
        for (int i = 0; i < slices; i++) {
            int from = (int) ((long) regions.size() * i / slices);
            int until = (int) ((long) regions.size() * (i + 1) / slices);
            cut.add(regions.subList(from, until));
        }
        return cut;
    }

    /**
     * Returns the JSON output of {@code region map}: one object for each of up to 100 key ranges.
     */
    static Object tree(List<RegionSummary> regions) {
        return Json.tree(of(regions, JSON_SLICE_COUNT).stream().map(Slice::of).toList());
    }

    @Doc("Slices of the key space, from the first key to the last.")
    record Slice(
            @Doc("hex; empty for the first slice") String startKey,
            int regions,
            long sizeMib,
            @Doc("bytes written and read in the last minute") long flowBytes,
            @Doc("the number of leaders by store id") Map<Long, Long> leaders) {
        static Slice of(List<RegionSummary> slice) {
            Map<Long, Long> leaders = new TreeMap<>();
            slice.forEach(region -> leaders.merge(region.leaderStore(), 1L, Long::sum));
            return new Slice(
                    slice.getFirst().startKey(),
                    slice.size(),
                    slice.stream().mapToLong(RegionSummary::sizeMib).sum(),
                    slice.stream().mapToLong(RegionSummary::flowBytes).sum(),
                    leaders);
        }
    }

    /** Returns the region count and total size, such as "302 regions, 19.0 GiB". */
    static String total(List<RegionSummary> regions) {
        long mib = regions.stream().mapToLong(RegionSummary::sizeMib).sum();
        return String.format(java.util.Locale.ROOT, "%,d", regions.size())
                + (regions.size() == 1 ? " region, " : " regions, ")
                + Sizes.text(mib << 20);
    }
}
