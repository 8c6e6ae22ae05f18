package org.pdtoolkit.schedule.outage;

import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * A check that takes all regions, one at a time in key order, and detects the holes between them.
 * Its memory does not grow with the number of regions. Not thread-safe.
 */
public abstract class RegionSink {
    /** The end key of the last region; null after a region that ends the key space. */
    private Bytes reached = Bytes.EMPTY;

    private long regions;

    RegionSink() {}

    /**
     * Adds the next region. Regions may overlap, as when they merge between two pages of a scan.
     *
     * @param reported whether the current PD leader has received a heartbeat of the region
     */
    public final void add(Region region, boolean reported) {
        // Adjacent regions of a snapshot share their key.
        if (reached != null
                && region.startKey() != reached
                && region.startKey().compareTo(reached) > 0) {
            onHole(new KeySpan(reached, region.startKey()));
        }
        reached = region.endKey().isEmpty() ? null : region.endKey();
        regions++;
        onRegion(region, reported);
    }

    /** Adds all regions of a snapshot in memory order, which is faster than key order. */
    final void addInAnyOrder(RegionReader all) {
        all.holes().forEach(this::onHole);
        all.each(region -> onRegion(region, all.reported(region)));
        regions += all.size();
        reached = null;
    }

    /** Ends the scan and returns the number of regions. */
    final long finish() {
        if (reached != null) {
            onHole(new KeySpan(reached, Bytes.EMPTY));
            reached = null;
        }
        return regions;
    }

    abstract void onRegion(Region region, boolean reported);

    abstract void onHole(KeySpan hole);
}
