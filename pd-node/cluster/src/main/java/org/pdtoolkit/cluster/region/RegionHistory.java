package org.pdtoolkit.cluster.region;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.pdtoolkit.schedule.region.Region;

/**
 * The last changes of regions, numbered. Leader and followers number them alike, so that a follower
 * can go on with the next leader where it was with the one before.
 *
 * <p>Source: PD's {@code pkg/syncer/history_buffer.go}.
 *
 * <p>Thread: safe.
 */
public final class RegionHistory {
    static final int KEPT_MAX = 20_000;

    private final ArrayDeque<Region> changes = new ArrayDeque<>();
    private long next;

    /** Number of the next change. */
    public synchronized long next() {
        return next;
    }

    public synchronized void add(Region changed) {
        if (changes.size() == KEPT_MAX) {
            changes.poll();
        }
        changes.add(changed);
        next++;
    }

    /** Goes on with another number; what was before is forgotten. */
    public synchronized void restart(long from) {
        changes.clear();
        next = from;
    }

    /** Changes from {@code from} on; null when not all of them are kept. */
    public synchronized List<Region> since(long from, int limit) {
        long first = next - changes.size();
        if (from < first || from > next) {
            return null;
        }
        Iterator<Region> all = changes.iterator();
        for (long skipped = first; skipped < from; skipped++) {
            all.next();
        }
        List<Region> some = new ArrayList<>();
        while (all.hasNext() && some.size() < limit) {
            some.add(all.next());
        }
        return some;
    }
}
