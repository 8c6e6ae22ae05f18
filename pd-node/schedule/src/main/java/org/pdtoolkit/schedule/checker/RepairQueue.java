package org.pdtoolkit.schedule.checker;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.store.Store;

/**
 * The regions that wait for their turn at the store limits, grouped by {@link Urgency}.
 *
 * <p>The queue is idle while every {@link Throttle} that stopped one of its regions holds. When one
 * ends, a <i>pass</i> offers the free capacity to the most urgent group first. A group is left
 * after {@link #MISSES_MAX} regions could not use the capacity, so regions that cannot be repaired
 * do not starve the others. The regions of a group take turns.
 *
 * <p>A region for which no repair exists leaves its group. When a change brings it back, it queues
 * behind the regions of the same urgency that have not been searched in vain.
 */
final class RepairQueue {
    static final int REGIONS_MAX = 100_000;
    static final int MISSES_MAX = 32;

    /** The full scan checks a queued region this often, in case no throttle shows a change. */
    private static final long RECHECK_MILLIS = 10_000;

    /** The same for a region whose repair was refused or failed a moment ago. */
    private static final long DELAY_MILLIS = 1_000;

    /** How many regions that wait for other stores {@link #next} skips at most. */
    private static final int SKIPS_MAX = 1_024;

    private static final long ALL_STORES = -1;

    /**
     * A queued region.
     *
     * @param stores the {@link #bit} of each store that the region waits for
     */
    private record Entry(Urgency urgency, long stores, long recheckAt) {}

    private static final class Group {
        private final Set<Long> regions = new LinkedHashSet<>();

        /** How many more regions may fail to start in the current pass. */
        private int misses;

        boolean due() {
            return misses > 0 && !regions.isEmpty();
        }
    }

    private final Cluster cluster;
    private final Map<Long, Entry> entries = new HashMap<>();
    private final TreeMap<Urgency, Group> groups = new TreeMap<>();

    /** The regions whose last search found no repair. */
    private final Map<Long, Urgency> blocked = new HashMap<>();

    /** The throttles that regions wait for, and whether each held when it was last checked. */
    private final Map<Throttle, Boolean> throttles = new LinkedHashMap<>();

    /** The throttles that repairs wait for. Balancing adds no peers to their stores. */
    private final Set<Throttle> reserved = new LinkedHashSet<>();

    /** Whether the current pass includes regions whose throttles are not known yet. */
    private boolean exploring;

    /** The {@link #bit} of each store whose throttle has ended. */
    private long freeStores;

    RepairQueue(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Hashes a store to one of 64 bits. A collision only costs a needless check. */
    private static long bit(long storeId) {
        return 1L << (int) ((storeId * 0x9E3779B97F4A7C15L) >>> 58);
    }

    /** Queues a region without a check and starts a pass, unless it has its turn already. */
    void add(long regionId, Urgency need) {
        Urgency urgency = need.equals(blocked.get(regionId)) ? need.retry() : need;
        Entry old = entries.get(regionId);
        boolean known = old != null && old.urgency.equals(urgency) && old.stores != 0;
        if (!known && put(regionId, new Entry(urgency, ALL_STORES, cluster.now()))) {
            wake(groups.get(urgency));
            exploring = true;
        }
    }

    /** Queues a region whose check has just been stopped by the given throttles. */
    void park(long regionId, Urgency urgency, Collection<Throttle> stoppedBy) {
        long stores = stoppedBy.isEmpty() ? ALL_STORES : 0;
        for (Throttle throttle : stoppedBy) {
            stores |= bit(throttle.storeId());
            watch(throttle, urgency);
        }
        put(regionId, new Entry(urgency, stores, cluster.now() + RECHECK_MILLIS));
    }

    /** Queues a region that no store limit keeps from its repair. Passes skip such a region. */
    void delay(long regionId, Urgency urgency) {
        put(regionId, new Entry(urgency, 0, cluster.now() + DELAY_MILLIS));
    }

    /** Records that the region needs a repair, and that none exists. */
    void block(long regionId, Urgency urgency) {
        if (blocked.size() < REGIONS_MAX) {
            blocked.put(regionId, urgency);
        }
    }

    void unblock(long regionId) {
        blocked.remove(regionId);
    }

    /** Starts a pass when the throttle ends. */
    void watch(Throttle throttle, Urgency urgency) {
        throttles.put(throttle, throttle.holds(cluster));
        if (urgency.repairable()) {
            reserved.add(throttle);
        }
    }

    private boolean put(long regionId, Entry entry) {
        Entry old = entries.get(regionId);
        if (old != null && !old.urgency.equals(entry.urgency)) {
            remove(regionId);
        } else if (old == null && entries.size() >= REGIONS_MAX) {
            if (groups.lastKey().compareTo(entry.urgency) <= 0) {
                return false;
            }
            remove(groups.lastEntry().getValue().regions.iterator().next());
        }
        entries.put(regionId, entry);
        groups.computeIfAbsent(entry.urgency, urgency -> new Group()).regions.add(regionId);
        return true;
    }

    void remove(long regionId) {
        Entry old = entries.isEmpty() ? null : entries.remove(regionId);
        if (old != null) {
            Set<Long> group = groups.get(old.urgency).regions;
            group.remove(regionId);
            if (group.isEmpty()) {
                groups.remove(old.urgency);
            }
        }
    }

    /** Returns whether the region is queued and was checked recently. */
    boolean parked(long regionId) {
        Entry entry = entries.isEmpty() ? null : entries.get(regionId);
        return entry != null && cluster.now() < entry.recheckAt;
    }

    /** Starts a pass over all groups. */
    void wakeAll() {
        groups.values().forEach(RepairQueue::wake);
        exploring = true;
    }

    private static void wake(Group group) {
        group.misses = Math.min(MISSES_MAX, group.regions.size());
    }

    /** Starts a pass if a throttle has ended. Call this before any check in a tick. */
    void poll() {
        boolean ended = false;
        freeStores = 0;
        for (Map.Entry<Throttle, Boolean> throttle : throttles.entrySet()) {
            boolean holds = throttle.getKey().holds(cluster);
            ended |= throttle.setValue(holds) && !holds;
            freeStores |= holds ? 0 : bit(throttle.getKey().storeId());
        }
        if (ended) {
            groups.values().forEach(RepairQueue::wake);
        }
    }

    /** Returns the urgency of the group whose turn it is, or null if no pass is running. */
    Urgency current() {
        if (groups.isEmpty()) {
            return null;
        }
        for (Map.Entry<Urgency, Group> group : groups.entrySet()) {
            if (group.getValue().due()) {
                return group.getKey();
            }
        }
        return null;
    }

    /**
     * Returns the group's next region that may be able to use the free capacity, or 0 if none was
     * found. The regions up to that one move to the end of the group.
     */
    long next(Urgency urgency) {
        Group group = groups.get(urgency);
        long wanted = exploring ? ALL_STORES : freeStores;
        for (int left = Math.min(SKIPS_MAX, group.regions.size()); left > 0; left--) {
            Long regionId = group.regions.iterator().next();
            group.regions.remove(regionId);
            group.regions.add(regionId);
            if ((entries.get(regionId).stores & wanted) != 0) {
                return regionId;
            }
        }
        if (group.regions.size() <= SKIPS_MAX) {
            group.misses = 0;
        }
        return 0;
    }

    /** Records that a call of {@link #next} has led to no operator. */
    void missed(Urgency urgency) {
        Group group = groups.get(urgency);
        if (group != null) {
            group.misses--;
        }
    }

    /** Records that a region got an operator. Ends the pass if all free capacity is used. */
    void started() {
        poll();
        if (!exploring && !throttles.isEmpty() && !throttles.containsValue(false)) {
            groups.values().forEach(group -> group.misses = 0);
        }
    }

    /** Forgets the throttles that have ended, because no queued region could use their stores. */
    void endPass() {
        exploring = false;
        throttles.values().removeIf(holds -> !holds || entries.isEmpty());
        reserved.retainAll(throttles.keySet());
    }

    /** Keeps balancing from adding peers to the stores that repairs wait for. */
    void reserveStores(long until) {
        for (Throttle throttle : reserved) {
            Store store = cluster.stores().get(throttle.storeId());
            if (store != null && throttle instanceof Throttle.State) {
                store.reserveForRepair(until);
            }
        }
    }

    /** Returns whether any region waits for a store's throttle. */
    boolean throttled() {
        return !throttles.isEmpty();
    }

    int size() {
        return entries.size();
    }

    /** Returns the number of queued or blocked regions that lack working voters. */
    int lackingVoters() {
        blocked.keySet().removeIf(id -> cluster.regions().get(id) == null);
        return (int)
                Stream.concat(
                                entries.values().stream()
                                        .map(Entry::urgency)
                                        .filter(one -> !one.retried()),
                                blocked.values().stream())
                        .filter(urgency -> urgency.need() == Urgency.Need.VOTER)
                        .count();
    }
}
