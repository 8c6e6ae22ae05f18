package org.pdtoolkit.cluster.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.operator.OperatorRequests;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery;
import org.pdtoolkit.schedule.store.SlowTrend;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreReadStats;
import org.pdtoolkit.schedule.store.StoreStats;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.pdpb.AwakenRegions;
import org.pdtoolkit.wire.pdpb.PeerStat;
import org.pdtoolkit.wire.pdpb.RecordPair;
import org.pdtoolkit.wire.pdpb.RecoveryPlan;
import org.pdtoolkit.wire.pdpb.SnapshotStat;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.StoreReport;

/**
 * Handles store heartbeats, which each store sends every ten seconds.
 *
 * <p>Source: {@code HandleStoreHeartbeat} in PD's {@code server/cluster/cluster.go}.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class StoreHeartbeats {
    private static final Logger LOG = LogManager.getLogger(StoreHeartbeats.class);

    /** Interval at which the time of a store's last heartbeat is persisted. */
    private static final long PERSIST_NANOS = 300_000_000_000L;

    private static final int PERSISTED_AT_ONCE = 100;

    /** Name prefix of the TiKV threads that serve reads. */
    private static final String READ_THREADS = "unified-read";

    /** Minimum interval between two AwakenRegions commands to one store. */
    private static final long AWAKEN_MILLIS = 600_000;

    private final PdScheduling cluster;
    private final StoreDirectory stores;
    private final LongSupplier unixNanos;
    private volatile Listener listener = (storeId, nanos) -> {};

    /** When each store was last sent AwakenRegions. Accessed only by the "regions" thread. */
    private final Map<Long, Long> awakened = new HashMap<>();

    /**
     * Stores whose last heartbeat had a high slow score, kept so that a heartbeat need not scan all
     * stores. Accessed only by the "regions" thread.
     */
    private final Set<Long> slowStores = new TreeSet<>(Long::compareUnsigned);

    /** The heartbeat times to persist, by store id. Guarded by itself, like {@link #persisting}. */
    private final Map<Long, Long> due = new LinkedHashMap<>();

    /** Whether a write is queued. There is only one, so that other changes wait for at most one. */
    private boolean persisting;

    /** Receives the time that each heartbeat took to handle. */
    public interface Listener {
        void onHandled(long storeId, long nanos);
    }

    public StoreHeartbeats(PdScheduling cluster, StoreDirectory stores, LongSupplier unixNanos) {
        this.cluster = cluster;
        this.stores = stores;
        this.unixNanos = unixNanos;
    }

    public void listener(Listener heard) {
        listener = heard;
    }

    /**
     * Handles a heartbeat of a known store, and returns the response without the replication
     * status.
     */
    public CompletableFuture<StoreHeartbeatResponse.Builder> handle(StoreHeartbeatRequest request) {
        long begin = System.nanoTime();
        long id = request.getStats().getStoreId();
        // Skip the statistics update if the heartbeat carries an unsafe recovery report. The store
        // sends such a heartbeat in addition to the regular ones, without new statistics.
        CompletableFuture<StoreHeartbeatResponse.Builder> answer =
                request.hasStoreReport()
                        ? cluster.query(StoreHeartbeats::response)
                        : handle(request.getStats());
        return answer.thenCombine(
                cluster.query(state -> recoveryPlan(state, id, request)),
                (message, plan) -> {
                    listener.onHandled(id, System.nanoTime() - begin);
                    return plan == null ? message : message.setRecoveryPlan(plan);
                });
    }

    private static RecoveryPlan recoveryPlan(
            Scheduling state, long id, StoreHeartbeatRequest request) {
        UnsafeRecovery recovery = state.recovery();
        if (!recovery.running()) {
            return null;
        }
        int known = recovery.events().size();
        StoreReport report = request.getStoreReport();
        var plan =
                recovery.onStoreHeartbeat(
                        id,
                        report.getStep(),
                        request.hasStoreReport() ? RecoveryMessages.reports(id, report) : null);
        RecoveryRequests.log(recovery, known);
        return plan == null ? null : RecoveryMessages.message(plan);
    }

    private CompletableFuture<StoreHeartbeatResponse.Builder> handle(
            org.pdtoolkit.wire.pdpb.StoreStats stats) {
        long now = unixNanos.getAsLong();
        long id = stats.getStoreId();
        stores.onHeartbeat(stats, now);
        persist(id, now);
        StoreStats load = load(stats);
        return cluster.query(state -> {
            for (SnapshotStat snapshot : stats.getSnapshotStatsList()) {
                state.cluster()
                        .limits()
                        .snapshotSent(
                                id,
                                snapshot.getSendDurationSec() + snapshot.getGenerateDurationSec(),
                                snapshot.getTotalDurationSec());
            }
            state.storeHeartbeat(id, load);
            removeDamaged(state, id, stats.getDamagedRegionsIdList());
            return response(state, id);
        });
    }

    /** Removes the peers that a store reports as damaged. The checkers then add new replicas. */
    private static void removeDamaged(Scheduling state, long storeId, List<Long> regionIds) {
        for (long regionId : regionIds) {
            if (state.operators().get(regionId) != null) {
                continue;
            }
            try {
                new OperatorRequests.RemovePeer(regionId, storeId).start(state);
                LOG.info(
                        "removing a peer that its store reports as damaged: region={} store={}",
                        regionId,
                        storeId);
            } catch (ApiException | OperatorRefused e) {
                LOG.warn(
                        "cannot remove a peer that its store reports as damaged:"
                                + " region={} store={}: {}",
                        regionId,
                        storeId,
                        e.getMessage());
            }
        }
    }

    private static StoreHeartbeatResponse.Builder response(Scheduling state) {
        return StoreHeartbeatResponse.newBuilder()
                .setClusterVersion(state.cluster().settings().text(Setting.CLUSTER_VERSION));
    }

    private StoreHeartbeatResponse.Builder response(Scheduling state, long id) {
        StoreHeartbeatResponse.Builder answer = response(state);
        Store store = state.cluster().stores().get(id);
        if (store != null) {
            answer.setState(NodeState.forNumber(store.info().state().ordinal()));
            List<Long> slow = slowStoresToReport(state, store);
            if (!slow.isEmpty()) {
                answer.setAwakenRegions(AwakenRegions.newBuilder().addAllAbnormalStores(slow));
            }
        }
        return answer;
    }

    /**
     * Returns the ids of the slow stores to send to this store in an AwakenRegions command, or an
     * empty list if no command is due. Hibernating followers do not vote, so they must be woken
     * before leaders can move off the slow stores.
     */
    private List<Long> slowStoresToReport(Scheduling state, Store store) {
        if (slow(store)) {
            slowStores.add(store.id());
            return List.of();
        }
        slowStores.remove(store.id());
        long now = state.cluster().now();
        Long last = awakened.get(store.id());
        if (last != null && now - last <= AWAKEN_MILLIS) {
            return List.of();
        }
        slowStores.removeIf(id -> {
            Store other = state.cluster().stores().get(id);
            return other == null
                    || other.removed()
                    || !slow(other)
                    || StoreFilter.down(state.cluster(), other);
        });
        if (slowStores.isEmpty()) {
            return List.of();
        }
        awakened.put(store.id(), now);
        return List.copyOf(slowStores);
    }

    private static boolean slow(Store store) {
        return store.stats().slowScore() >= 80;
    }

    private void persist(long id, long now) {
        org.pdtoolkit.wire.metapb.Store stored = stores.stored(id);
        if (stored == null || now - stored.getLastHeartbeat() <= PERSIST_NANOS) {
            return;
        }
        synchronized (due) {
            due.put(id, now);
            if (persisting) {
                return;
            }
            persisting = true;
        }
        persistDue();
    }

    private void persistDue() {
        CompletableFuture<Void> unused =
                cluster.change(state -> persisted())
                        .whenComplete((none, failure) -> onPersisted(failure));
    }

    private void onPersisted(Throwable failure) {
        synchronized (due) {
            if (failure != null) {
                LOG.debug("failed to persist the times of store heartbeats", failure);
                // Each store's next heartbeat asks again.
                due.clear();
            }
            persisting = !due.isEmpty();
            if (!persisting) {
                return;
            }
        }
        persistDue();
    }

    private Change<Void> persisted() {
        Map<Long, Long> taken = new LinkedHashMap<>();
        synchronized (due) {
            due.keySet().stream()
                    .limit(PERSISTED_AT_ONCE)
                    .toList()
                    .forEach(id -> taken.put(id, due.remove(id)));
        }
        Change.Writes writes = new Change.Writes();
        taken.forEach((id, now) -> {
            org.pdtoolkit.wire.metapb.Store stored = stores.stored(id);
            if (stored != null && now - stored.getLastHeartbeat() > PERSIST_NANOS) {
                byte[] record = stored.toBuilder().setLastHeartbeat(now).build().toByteArray();
                writes.put(KeyPath.storePath(id), Bytes.wrap(record));
            }
        });
        return writes.returning(null);
    }

    /** Converts the statistics of a store heartbeat. */
    public static StoreStats load(org.pdtoolkit.wire.pdpb.StoreStats stats) {
        return new StoreStats(
                stats.getCapacity(),
                stats.getAvailable(),
                stats.getUsedSize(),
                stats.getRegionCount(),
                stats.getSendingSnapCount(),
                stats.getReceivingSnapCount(),
                stats.getIsBusy(),
                stats.getIsStopping(),
                stats.getSlowScore(),
                stats.getNetworkSlowScoresMap(),
                stats.getBytesWritten(),
                stats.getKeysWritten(),
                stats.getBytesRead(),
                stats.getKeysRead(),
                RegionMessages.queries(stats.getQueryStats()),
                cpu(stats, ""),
                RegionMessages.seconds(stats.getInterval()),
                reads(stats),
                trend(stats.getSlowTrend()));
    }

    private static SlowTrend trend(org.pdtoolkit.wire.pdpb.SlowTrend trend) {
        return new SlowTrend(
                trend.getCauseValue(),
                trend.getCauseRate(),
                trend.getResultValue(),
                trend.getResultRate());
    }

    private static StoreReadStats reads(org.pdtoolkit.wire.pdpb.StoreStats stats) {
        List<StoreReadStats.PeerReads> hottest = new ArrayList<>(stats.getPeerStatsCount());
        for (PeerStat peer : stats.getPeerStatsList()) {
            hottest.add(
                    new StoreReadStats.PeerReads(
                            peer.getRegionId(),
                            peer.getReadBytes(),
                            peer.getReadKeys(),
                            RegionMessages.reads(peer.getQueryStats()),
                            peer.getCpuStats().getUnifiedRead()));
        }
        return new StoreReadStats(
                RegionMessages.reads(stats.getQueryStats()), cpu(stats, READ_THREADS), hottest);
    }

    private static long cpu(org.pdtoolkit.wire.pdpb.StoreStats stats, String threads) {
        long sum = 0;
        for (RecordPair usage : stats.getCpuUsagesList()) {
            sum += usage.getKey().startsWith(threads) ? usage.getValue() : 0;
        }
        return sum;
    }
}
