package org.pdtoolkit.cluster.store;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.KeptRecords;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.Refusal;

/**
 * Two timestamps that belong to the cluster as a whole: up to which every store has resolved its
 * transactions, and the external one, up to which readers from outside may look.
 *
 * <p>Neither means anything before the cluster is complete; both then read as the largest number.
 *
 * <p>Source: {@code isInitialized}, {@code CheckAndUpdateMinResolvedTS} and {@code SetExternalTS}
 * in PD's {@code server/cluster/cluster.go} and {@code server/server.go}.
 *
 * <p>Thread: any; never blocks. Timestamps are unsigned.
 */
public final class ClusterTimestamps {
    /** The largest timestamp: there is none yet. */
    public static final long NONE = -1;

    private final PdScheduling cluster;
    private final Map<Long, Long> resolved = new ConcurrentHashMap<>();

    public ClusterTimestamps(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /** Remembers what a store has resolved. */
    public void resolved(long storeId, long timestamp) {
        resolved.put(storeId, timestamp);
    }

    /** Forgets what stores have reported: this member does not lead any more. */
    public void forget() {
        resolved.clear();
    }

    /** The smallest timestamp of all stores as it was saved last. */
    public CompletableFuture<Long> minResolved() {
        return cluster.ask(state -> complete(state) ? stored(KeptRecords.MIN_RESOLVED) : NONE);
    }

    /** What one store has resolved; {@link #NONE} if it does not count. */
    public CompletableFuture<Long> minResolved(long storeId) {
        return cluster.ask(state -> minResolved(state, storeId));
    }

    /** The same of several stores. */
    public CompletableFuture<Map<Long, Long>> minResolved(List<Long> storeIds) {
        return cluster.ask(
                state -> {
                    Map<Long, Long> all = new HashMap<>();
                    storeIds.forEach(id -> all.put(id, minResolved(state, id)));
                    return all;
                });
    }

    private long minResolved(Scheduling state, long storeId) {
        Store store = state.cluster().stores().get(storeId);
        return store != null && complete(state) && counts(state, store)
                ? resolved.getOrDefault(storeId, 0L)
                : NONE;
    }

    /** Saves the smallest timestamp if it has grown; to be called about once a second. */
    public CompletableFuture<Void> save() {
        return cluster.change(
                state -> {
                    long smallest = NONE;
                    for (Store store : state.cluster().stores().all()) {
                        long its = resolved.getOrDefault(store.id(), 0L);
                        if (mayLead(state, store) && Long.compareUnsigned(its, smallest) < 0) {
                            smallest = its;
                        }
                    }
                    boolean grown =
                            Long.compareUnsigned(smallest, stored(KeptRecords.MIN_RESOLVED)) > 0;
                    return smallest == NONE || !grown || !complete(state)
                            ? Change.none(null)
                            : written(KeptRecords.MIN_RESOLVED, smallest);
                });
    }

    /** Only stores that lead regions resolve anything, and TiFlash does not report it. */
    private static boolean counts(Scheduling state, Store store) {
        return resolves(store) && state.cluster().regions().on(store.id()).count(Part.LEADER) > 0;
    }

    private static boolean resolves(Store store) {
        return !store.removed() && !store.info().tiflash();
    }

    /**
     * Returns whether the store counts, or may lead regions that this leader has not heard from.
     * The saved timestamp never decreases, so it must not pass such a store.
     */
    private static boolean mayLead(Scheduling state, Store store) {
        StoreRegions regions = state.cluster().regions().on(store.id());
        boolean awaited = !store.heardInTerm() && !store.silent(state.cluster().now());
        boolean unknown =
                regions.reported() < regions.count()
                        || (store.inherited() && (awaited || !state.patrol().prepared()));
        return counts(state, store) || (resolves(store) && unknown);
    }

    public CompletableFuture<Long> external() {
        return cluster.ask(this::external);
    }

    private long external(Scheduling state) {
        return complete(state) ? stored(KeptRecords.EXTERNAL) : NONE;
    }

    /**
     * Moves the external timestamp forward.
     *
     * @param global a timestamp of now, which it must not pass
     */
    public CompletableFuture<Void> external(long timestamp, long global) {
        if (Long.compareUnsigned(timestamp, global) > 0) {
            throw new Refusal(ClusterErrors.EXTERNAL_TIMESTAMP_AHEAD);
        }
        return cluster.change(
                state -> {
                    if (Long.compareUnsigned(timestamp, external(state)) <= 0) {
                        throw new Refusal(ClusterErrors.EXTERNAL_TIMESTAMP_BACKWARDS);
                    }
                    return written(KeptRecords.EXTERNAL, timestamp);
                });
    }

    private static Change<Void> written(String path, long timestamp) {
        return new Change.Writes()
                .put(path, Bytes.utf8(Long.toUnsignedString(timestamp, KeptRecords.HEX)))
                .answer(null);
    }

    private long stored(String path) {
        return KeptRecords.timestamp(cluster.records(), path);
    }

    /** Whether there are several regions, or the only one has all its replicas. */
    private static boolean complete(Scheduling state) {
        Cluster cluster = state.cluster();
        if (cluster.regions().size() > 1) {
            return true;
        }
        Region only = cluster.regions().at(Bytes.EMPTY);
        return only != null
                && only.pendingPeers().isEmpty()
                && only.peers().stream().filter(ClusterTimestamps::votes).count()
                        >= cluster.settings().count(Setting.MAX_REPLICAS);
    }

    private static boolean votes(Peer peer) {
        return !peer.isLearner();
    }
}
