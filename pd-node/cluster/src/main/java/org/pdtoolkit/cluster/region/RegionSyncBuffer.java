package org.pdtoolkit.cluster.region;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;

/**
 * A bounded buffer of recent region changes with consecutive indexes. The leader and the followers
 * use the same indexes, so a follower can resume its sync after a leader change.
 *
 * <p>Source: PD's {@code pkg/syncer/history_buffer.go}.
 *
 * <p>Thread-safe.
 */
public final class RegionSyncBuffer {
    /** The most changes that are kept. */
    public static final int KEPT_MAX = 20_000;

    /**
     * The changes' keys may have this fraction of the heap. Most are shared with the cached
     * regions, but the keys that merges have removed are not.
     */
    private static final int HEAP_SHARE = 8;

    /**
     * The first index after a migration. Its members start with the same regions, so they need no
     * full sync. A leader that started without those regions never gets this far, and sends all of
     * its own.
     */
    public static final long CARRIED_INDEX = 1L << 40;

    /** A ring that holds the changes from {@link #first} up to {@link #next}. */
    private final Region[] changes = new Region[KEPT_MAX];

    private long first;
    private long next;

    private final long keyBytesMax;
    private long keyBytes;

    public RegionSyncBuffer() {
        this(Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    }

    RegionSyncBuffer(long keyBytesMax) {
        this.keyBytesMax = keyBytesMax;
    }

    /**
     * The point from which a follower is synchronized.
     *
     * @param next the index of the first change to send
     * @param snapshot the regions to send before that change, or null if no full sync is needed
     * @param upToDate whether the follower already has every change
     */
    public record SyncStart(long next, RegionReader snapshot, boolean upToDate) {}

    /**
     * Chooses between an incremental and a full sync. The index and the snapshot are read together
     * on the "regions" thread, so no change can fall between them.
     *
     * @param from the index of the first change that the follower lacks; 0 requests a full sync
     */
    public CompletableFuture<SyncStart> startSync(PdScheduling cluster, long from) {
        return cluster.query(state ->
                from != 0 && since(from, 1) != null
                        ? new SyncStart(from, null, from == next())
                        : new SyncStart(next(), state.cluster().regions().snapshot(), false));
    }

    /** Returns the index of the next change. */
    public synchronized long next() {
        return next;
    }

    public synchronized void add(Region changed) {
        keyBytes += changed.keyBytes();
        while (next - first == KEPT_MAX || (keyBytes > keyBytesMax && first != next)) {
            removeFirst();
        }
        changes[slot(next++)] = changed;
    }

    private void removeFirst() {
        keyBytes -= changes[slot(first)].keyBytes();
        changes[slot(first++)] = null;
    }

    /** Discards all changes and continues at the given index. */
    public synchronized void restart(long from) {
        while (first != next) {
            removeFirst();
        }
        first = from;
        next = from;
    }

    /**
     * Returns up to {@code limit} changes starting at index {@code from}, or null if that index is
     * outside the buffer.
     */
    public synchronized List<Region> since(long from, int limit) {
        if (from < first || from > next) {
            return null;
        }
        List<Region> some = new ArrayList<>();
        for (long index = from; index < next && some.size() < limit; index++) {
            some.add(changes[slot(index)]);
        }
        return some;
    }

    private static int slot(long index) {
        return Math.floorMod(index, KEPT_MAX);
    }
}
