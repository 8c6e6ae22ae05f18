package org.pdtoolkit.ctl.tidb;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionRun;

/**
 * The regions that hold a table, index, partition or database. PD has figures only for whole
 * regions, so a region with keys of several owners counts in full for each, as it does in TiDB's
 * {@code information_schema.tikv_region_status}.
 */
public final class Usage {
    private long regions;
    private long shared;
    private long unreported;
    private long sizeMib;
    private long keys;
    private long write;
    private long read;
    private RegionRun last;

    /** A key range and the usage that its regions count for. */
    public record Part(KeySpan span, Usage owner) {}

    /**
     * Adds each run to the owners of the parts that it overlaps.
     *
     * @param runs in key order
     * @param parts disjoint
     * @return the runs that overlap no part
     */
    public static List<RegionRun> assign(List<RegionRun> runs, List<Part> parts) {
        List<Part> sorted = new ArrayList<>(parts);
        sorted.add(new Part(TableKeys.META, new Usage()));
        sorted.sort(Comparator.comparing(part -> part.span().start()));
        List<RegionRun> unowned = new ArrayList<>();
        int first = 0;
        for (RegionRun run : runs) {
            while (first < sorted.size()
                    && sorted.get(first).span().end().compareTo(run.span().start()) <= 0) {
                first++;
            }
            int end = first;
            boolean several = false;
            while (end < sorted.size() && sorted.get(end).span().overlaps(run.span())) {
                several |= sorted.get(end++).owner() != sorted.get(first).owner();
            }
            for (Part part : sorted.subList(first, end)) {
                part.owner().add(run, several);
            }
            if (end == first) {
                unowned.add(run);
            }
        }
        return unowned;
    }

    /** Adds the parts of a table to a list, with this usage as their owner. */
    public Usage own(TableInfo table, List<Part> parts) {
        table.physicalIds().forEach(id -> parts.add(new Part(TableKeys.table(id), this)));
        return this;
    }

    /** Adds a run, unless it was the last one added. */
    public void add(RegionRun run, boolean isShared) {
        if (run.equals(last)) {
            return;
        }
        last = run;
        regions += run.regions();
        shared += isShared ? run.regions() : 0;
        unreported += run.unreported();
        sizeMib += run.sizeMib();
        keys += run.keys();
        write += run.write();
        read += run.read();
    }

    public long regions() {
        return regions;
    }

    /** Returns the number of regions that also hold other keys, and make the figures too high. */
    public long shared() {
        return shared;
    }

    /** Returns the number of regions without a heartbeat, which make the figures too low. */
    public long unreported() {
        return unreported;
    }

    public long sizeMib() {
        return sizeMib;
    }

    public long keys() {
        return keys;
    }

    /** Returns the bytes written per second. */
    public long write() {
        return write;
    }

    /** Returns the bytes read per second. */
    public long read() {
        return read;
    }
}
