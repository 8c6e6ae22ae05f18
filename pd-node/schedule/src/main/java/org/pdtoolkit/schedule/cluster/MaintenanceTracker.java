package org.pdtoolkit.schedule.cluster;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.store.Maintenance;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Tracks whether each store in maintenance has given up its leaders, is back and has caught up.
 * Other stores are tracked while they are busy after a restart.
 *
 * <p>The region cache alone cannot show that a store has caught up. A TiKV leader reports a peer as
 * pending only once the log that the peer needs is truncated, and as down only after ten minutes,
 * and the cached heartbeat may be older than the stop. Each region of the store must therefore send
 * a heartbeat after the store's own first one. A new PD leader does not know what happened before
 * its election, so it requires the same.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class MaintenanceTracker {
    /**
     * The progress of one store.
     *
     * @param leadersMoved whether the store leads no region, according to a heartbeat that each of
     *     its regions has sent to this PD leader
     * @param connected whether the store's current process has recently sent a heartbeat to this PD
     *     leader
     * @param restarted whether the store has started since the maintenance began
     * @param busy whether the store reports is_busy, as TiKV does after a start until it has
     *     applied its Raft logs
     * @param lagging the number of regions that report the store's peer as down or pending
     * @param unconfirmed the number of other regions that have sent no heartbeat since the store
     *     came back
     */
    public record Progress(
            int leaders,
            boolean leadersMoved,
            boolean connected,
            boolean restarted,
            boolean busy,
            int regions,
            int lagging,
            int unconfirmed) {
        public boolean caughtUp() {
            return connected && !busy && lagging == 0 && unconfirmed == 0;
        }
    }

    private static final class Watch {
        /** The regions whose next heartbeat must show a healthy peer on the store. */
        final Set<Long> awaited = new HashSet<>();

        /** The store's start time at its last heartbeat. */
        long startSeconds;
    }

    private final Cluster cluster;
    private final Map<Long, Watch> watches = new HashMap<>();

    public MaintenanceTracker(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Begins, renews or, with null, ends a store's maintenance. Ignores an unknown store. */
    public void set(long storeId, Maintenance maintenance) {
        Store store = cluster.stores().get(storeId);
        if (store != null) {
            store.maintenance(maintenance);
        }
        if (store == null) {
            watches.remove(storeId);
        } else if (maintenance != null && !watches.containsKey(storeId)) {
            Watch watch = new Watch();
            watch.startSeconds = store.info().startSeconds();
            for (Region region : cluster.regions().onStore(storeId).sample(Integer.MAX_VALUE)) {
                if (!cluster.regions().reported(region) || lags(region, storeId)) {
                    watch.awaited.add(region.id());
                }
            }
            watches.put(storeId, watch);
        }
    }

    /** Detects that a store is back. Call this before the heartbeat is applied to the store. */
    public void onStoreHeartbeat(Store store, StoreStats stats) {
        long uptimeMillis = cluster.unixMillis() - store.info().startSeconds() * 1_000;
        if (!store.inMaintenance()
                && !(stats.busy() && uptimeMillis <= 2 * StoreAssessment.CATCH_UP_MILLIS)) {
            watches.remove(store.id());
            return;
        }
        boolean known = watches.containsKey(store.id());
        Watch watch = watches.computeIfAbsent(store.id(), id -> new Watch());
        if (!known || !connected(store, watch)) {
            watch.startSeconds = store.info().startSeconds();
            for (Region region : cluster.regions().onStore(store.id()).sample(Integer.MAX_VALUE)) {
                watch.awaited.add(region.id());
            }
        }
    }

    /**
     * Returns a copy of the ids of the regions that have not reported a healthy peer on a store
     * since it returned, or null if it has not returned.
     */
    public Set<Long> unconfirmed(Store store) {
        Watch watch = watches.get(store.id());
        return watch != null && connected(store, watch) ? new HashSet<>(watch.awaited) : null;
    }

    /** Records a region heartbeat that is not stale, even if it does not change the cache. */
    public void onRegionHeartbeat(Region region) {
        if (watches.isEmpty()) {
            return;
        }
        for (Peer peer : region.peers()) {
            Watch watch = watches.get(peer.storeId());
            if (watch != null && lags(region, peer.storeId())) {
                watch.awaited.add(region.id());
            } else if (watch != null) {
                watch.awaited.remove(region.id());
            }
        }
    }

    /**
     * Returns the progress of those of the stores that are in maintenance, in the same order. Takes
     * time in proportion to the regions that have not caught up.
     */
    public Map<Long, Progress> progress(Collection<Long> storeIds) {
        List<Store> stores =
                storeIds.stream()
                        .map(cluster.stores()::get)
                        .filter(store -> store != null && store.inMaintenance())
                        .toList();
        // A store's own count matters only while the cache has holes, because it includes removed
        // peers that TiKV has not destroyed yet.
        boolean holes =
                stores.stream().anyMatch(store -> surplus(store) > 0)
                        && !cluster.regions().coversAllKeys();
        Map<Long, Progress> found = new LinkedHashMap<>();
        stores.forEach(store -> found.put(store.id(), progress(store, holes ? surplus(store) : 0)));
        return found;
    }

    /** Returns how many more regions the store counts than the cache; 1 if that is unknown. */
    private int surplus(Store store) {
        int cached = cluster.regions().onStore(store.id()).count();
        return store.hasHeartbeatInTerm() ? Math.max(0, store.stats().regionCount() - cached) : 1;
    }

    private Progress progress(Store store, int uncached) {
        Watch watch = watches.get(store.id());
        int lagging = 0;
        for (Iterator<Long> ids = watch.awaited.iterator(); ids.hasNext(); ) {
            Region region = cluster.regions().get(ids.next());
            if (region == null || region.peerOn(store.id()) == null) {
                ids.remove();
            } else if (lags(region, store.id())) {
                lagging++;
            }
        }
        StoreRegions regions = cluster.regions().onStore(store.id());
        int leaders = regions.count(StoreRegions.Part.LEADER);
        return new Progress(
                leaders,
                leaders == 0 && uncached == 0 && regions.reported() == regions.count(),
                connected(store, watch),
                store.info().startSeconds() != store.maintenance().startSeconds(),
                store.stats().busy(),
                regions.count() + uncached,
                lagging,
                watch.awaited.size() - lagging + uncached);
    }

    private boolean connected(Store store, Watch watch) {
        return store.hasHeartbeatInTerm()
                && !store.disconnected(cluster.now())
                && store.info().startSeconds() == watch.startSeconds;
    }

    private static boolean lags(Region region, long storeId) {
        long peerId = region.peerOn(storeId).id();
        return region.isPending(peerId) || region.down(peerId) != null;
    }
}
