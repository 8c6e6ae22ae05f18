package org.pdtoolkit.schedule.replication;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * Tracks how many regions are replicated to both zones again. Regions are counted exactly up to the
 * first unsynced one; the rest is estimated from a sample of the regions that follow it.
 *
 * <p>Not thread-safe.
 */
public final class DrRecovery {
    private static final int BATCH = 1_024;
    private static final int SAMPLE_MIN = 512;

    private final long statusId;
    private final Set<Long> syncedRegions = new HashSet<>();

    /** The scan position: all regions before this key are replicated to both zones. */
    private Bytes front = Bytes.EMPTY;

    private int counted;
    private int total;
    private double progress;

    /**
     * Starts tracking a recovery.
     *
     * @param statusId the id of the {@link DrStatus} in which the regions recover
     */
    public DrRecovery(long statusId) {
        this.statusId = statusId;
    }

    public long statusId() {
        return statusId;
    }

    /** Records the replication status from a region heartbeat. */
    public void reported(long regionId, long reportedStatusId, boolean inBothPlaces) {
        if (inBothPlaces && reportedStatusId == statusId) {
            syncedRegions.add(regionId);
        } else {
            syncedRegions.remove(regionId);
        }
    }

    /** Returns the total number of regions, or 0 before the first {@link #updateProgress}. */
    public int total() {
        return total;
    }

    /** Returns the number of regions that are known to be synced. */
    public int synced() {
        return counted;
    }

    /** Returns the estimated progress, from 0 to 1. */
    public double progress() {
        return progress;
    }

    /** Continues the scan and updates the progress. Returns true when all regions are synced. */
    public boolean updateProgress(RegionReader regions) {
        total = regions.size();
        while (counted == 0 || !front.isEmpty()) {
            List<Region> next = regions.scan(new KeySpan(front, Bytes.EMPTY), BATCH);
            int known = 0;
            while (known < next.size() && isSynced(next.get(known), front)) {
                front = next.get(known).endKey();
                counted++;
                known++;
            }
            if (known < next.size() || next.isEmpty()) {
                estimate(regions, next.subList(known, next.size()));
                return false;
            }
        }
        progress = 1;
        return true;
    }

    /**
     * Returns whether the region is replicated to both zones and starts at {@code from}. A region
     * after a gap in the key space does not count, because the state of the missing range is
     * unknown.
     */
    private boolean isSynced(Region region, Bytes from) {
        return region.startKey().compareTo(from) <= 0 && syncedRegions.contains(region.id());
    }

    private void estimate(RegionReader regions, List<Region> rest) {
        List<Region> sample =
                rest.size() >= SAMPLE_MIN
                        ? rest
                        : regions.scan(new KeySpan(front, Bytes.EMPTY), SAMPLE_MIN);
        int inSample = 0;
        Bytes from = front;
        for (Region region : sample) {
            inSample += isSynced(region, from) ? 1 : 0;
            from = region.endKey();
        }
        int size = Math.max(sample.size(), inSample + 1);
        double left = Math.max(total - counted, size);
        progress = (counted + left * inSample / size) / (counted + left);
    }
}
