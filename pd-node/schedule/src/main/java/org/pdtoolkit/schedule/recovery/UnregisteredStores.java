package org.pdtoolkit.schedule.recovery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.Store;

/**
 * Tracks the stores that exist but have no record, such as those that joined after the backup from
 * which PD was restored. TiKV registers only when it starts, so such a store keeps its data and
 * runs on, while PD refuses its heartbeats and does not know its address.
 *
 * <p>A store that is only known as a peer counts if PD {@linkplain #mayHaveLostRecords may have
 * lost records}. In any other cluster, it is a tombstone whose record was deleted.
 *
 * <p>Not thread-safe; use only on the "regions" thread. Each PD leader starts with no knowledge.
 */
public final class UnregisteredStores {
    /** The most stores that are tracked, and the most that are listed. */
    static final int STORES_MAX = 1_024;

    /** How long a heartbeat counts in a cluster that has lost no records. */
    private static final long STRAY_MILLIS = 600_000;

    private static final long NEVER = Long.MIN_VALUE / 2;

    /**
     * A store without a record.
     *
     * @param connected whether the store has sent a heartbeat recently
     * @param peers the number of its peers in the cached regions
     * @param source the IP address that its heartbeats come from; empty if unknown
     */
    public record Entry(long id, boolean connected, int peers, String source) {}

    private final Cluster cluster;
    private final long electedAt;

    /** The time of the last heartbeat by store id; {@link #NEVER} for a peer in a store report. */
    private final Map<Long, Long> heartbeats = new TreeMap<>(Long::compareUnsigned);

    private final Map<Long, String> sources = new HashMap<>();
    private LongPredicate removed = storeId -> false;
    private boolean recordsLost;
    private boolean storesHeard;

    UnregisteredStores(Cluster cluster) {
        this.cluster = cluster;
        electedAt = cluster.now();
    }

    /** Sets whether PD was ever restored from a backup or forced to a new cluster. */
    public void mayHaveLostRecords(boolean lost) {
        recordsLost = lost;
    }

    /** Sets whether a leader since the last recovery has found no TiFlash store missing. */
    public void storesHeard(boolean heard) {
        storesHeard = heard;
    }

    boolean mayHaveLostRecords() {
        return recordsLost;
    }

    /** Records a store or region heartbeat that PD refused because the store has no record. */
    public void onHeartbeat(long storeId) {
        if (hasRoomFor(storeId)) {
            heartbeats.put(storeId, cluster.now());
        }
    }

    /** Like {@link #onHeartbeat(long)}, with the sender's IP address if that is not empty. */
    public void onHeartbeat(long storeId, String source) {
        onHeartbeat(storeId);
        if (!source.isEmpty() && heartbeats.containsKey(storeId)) {
            sources.put(storeId, source);
        }
    }

    /** Sets the test for the stores whose missing record is known not to be a lost one. */
    public void removedOnPurpose(LongPredicate test) {
        removed = test;
    }

    /**
     * Returns how long this PD leader has waited for a heartbeat of a store without a record, or
     * {@link Long#MAX_VALUE} if PD cannot have lost that record.
     */
    public long silentMillis(long storeId) {
        return recordsLost && !removed.test(storeId)
                ? cluster.now() - Math.max(electedAt, heartbeats.getOrDefault(storeId, NEVER))
                : Long.MAX_VALUE;
    }

    /** Records a store that holds a peer according to another store's recovery report. */
    void onPeer(long storeId) {
        if (recordsLost && hasRoomFor(storeId)) {
            heartbeats.putIfAbsent(storeId, NEVER);
        }
    }

    /**
     * Returns whether the store is to be tracked. A full table still blocks unsafe recovery, and a
     * dropped store enters it with a later heartbeat or report.
     */
    private boolean hasRoomFor(long storeId) {
        if (storeId == 0 || isRegistered(storeId)) {
            return false;
        }
        if (heartbeats.size() >= STORES_MAX) {
            prune();
        }
        return heartbeats.size() < STORES_MAX || heartbeats.containsKey(storeId);
    }

    private boolean isRegistered(long storeId) {
        return cluster.stores().get(storeId) != null;
    }

    private void prune() {
        heartbeats.keySet().removeIf(this::isRegistered);
        heartbeats.values().removeIf(at -> !recordsLost && cluster.now() - at > STRAY_MILLIS);
        sources.keySet().retainAll(heartbeats.keySet());
    }

    /** Returns false while the PD leader is too new to have heard from every running store. */
    public boolean settled() {
        return !recordsLost || cluster.now() - electedAt > Store.DISCONNECTED_MILLIS;
    }

    /**
     * Returns whether a recovery may have lost the record of a TiFlash store. After {@link
     * #storesHeard}, only a learner on such a store counts as evidence.
     */
    public boolean mayHideTiflash() {
        return recordsLost
                && (!(storesHeard || settled()) || ids().stream().anyMatch(this::mayBeTiflash));
    }

    private boolean mayBeTiflash(long storeId) {
        StoreRegions peers = cluster.regions().onStore(storeId);
        if (removed.test(storeId) || peers.count(Part.LEADER) + peers.count(Part.FOLLOWER) > 0) {
            return false;
        }
        return peers.count() > 0 || (!storesHeard && cluster.assess(storeId).millisUntilDown() > 0);
    }

    /** Returns the stores in ascending order of id. */
    public List<Entry> list() {
        prune();
        SortedSet<Long> ids = new TreeSet<>(Long::compareUnsigned);
        ids.addAll(heartbeats.keySet());
        if (recordsLost) {
            cluster.regions()
                    .storeIds()
                    .filter(id -> !isRegistered(id))
                    .limit(STORES_MAX - ids.size())
                    .forEach(ids::add);
        }
        List<Entry> entries = new ArrayList<>();
        for (long id : ids) {
            long silence = cluster.now() - heartbeats.getOrDefault(id, NEVER);
            int peers = cluster.regions().onStore(id).count();
            entries.add(
                    new Entry(
                            id,
                            silence <= Store.DISCONNECTED_MILLIS,
                            peers,
                            sources.getOrDefault(id, "")));
        }
        return entries;
    }

    /** Returns the ids of {@link #list}. */
    public List<Long> ids() {
        return list().stream().map(Entry::id).toList();
    }
}
