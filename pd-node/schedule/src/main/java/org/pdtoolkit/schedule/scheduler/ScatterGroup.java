package org.pdtoolkit.schedule.scheduler;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Counts the peers and leaders of a scatter group that were placed on each store. */
final class ScatterGroup {
    private final Map<Long, Integer> peers = new HashMap<>();
    private final Map<Long, Integer> leaders = new HashMap<>();
    private Set<Long> lastStores = Set.of();
    private long lastLeader;
    private long usedAt;

    int peers(long storeId) {
        return peers.getOrDefault(storeId, 0);
    }

    int leaders(long storeId) {
        return leaders.getOrDefault(storeId, 0);
    }

    void addPeers(long storeId, int more) {
        peers.merge(storeId, more, Integer::sum);
    }

    void addLeaders(long storeId, int more) {
        leaders.merge(storeId, more, Integer::sum);
    }

    /** Adds one region's peers and leader to the counts. */
    void place(Set<Long> stores, long leader) {
        lastStores = stores;
        lastLeader = leader;
        addLast(1);
    }

    /** Reverts the last {@link #place}. */
    void undoPlace() {
        addLast(-1);
    }

    private void addLast(int more) {
        lastStores.forEach(storeId -> addPeers(storeId, more));
        addLeaders(lastLeader, more);
    }

    /** Returns the time of last use, in monotonic milliseconds. */
    long usedAt() {
        return usedAt;
    }

    void usedAt(long now) {
        usedAt = now;
    }
}
