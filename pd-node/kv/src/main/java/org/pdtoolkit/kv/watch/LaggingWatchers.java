package org.pdtoolkit.kv.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeSet;

/**
 * The watchers that must catch up from the history (etcd's unsynced watchers). They are served in
 * groups that share one history scan. A group consists of the next watcher in round-robin order,
 * plus the watchers that need slightly later revisions. Watchers that are far behind therefore
 * cannot starve the others.
 *
 * <p>Guarded by the monitor of {@link WatchHub}.
 */
final class LaggingWatchers {
    private final LinkedHashSet<Watcher> turns = new LinkedHashSet<>();
    private final TreeSet<Watcher> byNext =
            new TreeSet<>(
                    Comparator.<Watcher>comparingLong(watcher -> watcher.next)
                            .thenComparingLong(watcher -> watcher.number));

    void add(Watcher watcher) {
        turns.add(watcher);
        byNext.add(watcher);
    }

    void remove(Watcher watcher) {
        turns.remove(watcher);
        byNext.remove(watcher);
    }

    boolean isEmpty() {
        return turns.isEmpty();
    }

    /**
     * Removes and returns the next group of watchers that will share one history scan, sorted by
     * the next revision they need. Empty if no watcher is lagging.
     */
    List<Watcher> take(int max) {
        List<Watcher> group = new ArrayList<>();
        if (!turns.isEmpty()) {
            Iterator<Watcher> nearest = byNext.tailSet(turns.iterator().next()).iterator();
            while (nearest.hasNext() && group.size() < max) {
                group.add(nearest.next());
                nearest.remove();
            }
            group.forEach(turns::remove);
        }
        return group;
    }
}
