package org.pdtoolkit.pdapi.http.store;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.cluster.store.StoreHeartbeats;
import org.pdtoolkit.cluster.store.StoreStatus;
import org.pdtoolkit.pdapi.http.ClusterEndpoints;
import org.pdtoolkit.schedule.recovery.UnregisteredStores;
import org.pdtoolkit.schedule.store.RefusedStores;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.units.ByteSize;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.pdpb.SlowTrend;
import org.pdtoolkit.wire.pdpb.StoreStats;

/** Converts stores to the records of the API. */
final class StoreJson {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private StoreJson() {}

    static StoreApi.Store of(StoreStatus store) {
        return new StoreApi.Store(meta(store.meta(), store.stateName()), status(store));
    }

    static StoreApi.UnregisteredStore of(UnregisteredStores.Entry store) {
        return new StoreApi.UnregisteredStore(
                store.id(), store.connected(), store.peers(), store.source());
    }

    static StoreApi.RefusedStore of(RefusedStores.Entry store) {
        RefusedStores.Refusal refusal = store.refusal();
        return new StoreApi.RefusedStore(
                refusal.storeId(),
                refusal.address(),
                refusal.cause().text(),
                refusal.reason(),
                refusal.nextStep(),
                store.ageMillis());
    }

    /** Returns a list of stores. {@code unregistered} is null if the response lacks that field. */
    static StoreApi.Stores list(
            List<StoreStatus> stores,
            List<UnregisteredStores.Entry> unregistered,
            List<RefusedStores.Entry> refused) {
        return new StoreApi.Stores(
                stores.size(),
                stores.stream().map(StoreJson::of).toList(),
                unregistered == null ? null : unregistered.stream().map(StoreJson::of).toList(),
                refused.stream().map(StoreJson::of).toList());
    }

    private static StoreApi.StoreMeta meta(Store store, String stateName) {
        return new StoreApi.StoreMeta(
                store.getId(),
                store.getAddress(),
                store.getStateValue(),
                labels(store.getLabelsList()),
                store.getVersion(),
                store.getPeerAddress(),
                store.getStatusAddress(),
                store.getGitHash(),
                store.getStartTimestamp(),
                store.getDeployPath(),
                store.getLastHeartbeat(),
                store.getPhysicallyDestroyed(),
                store.getNodeStateValue(),
                stateName);
    }

    static List<StoreApi.Label> labels(List<StoreLabel> labels) {
        return labels.stream()
                .map(one -> new StoreApi.Label(one.getKey(), one.getValue()))
                .toList();
    }

    private static StoreApi.StoreStatistics status(StoreStatus store) {
        StoreStats stats = store.stats();
        Map<String, Long> network = new TreeMap<>();
        stats.getNetworkSlowScoresMap()
                .forEach((id, score) -> network.put(Long.toUnsignedString(id), score));
        SlowTrend trend = stats.getSlowTrend();
        Times times = Times.of(store.meta());
        return new StoreApi.StoreStatistics(
                ByteSize.formatLikePd(stats.getCapacity()),
                ByteSize.formatLikePd(stats.getAvailable()),
                ByteSize.formatLikePd(stats.getUsedSize()),
                store.leaders().count(),
                store.leaders().weight(),
                store.leaders().score(),
                store.leaders().sizeMib(),
                store.regions().count(),
                store.regions().weight(),
                store.regions().score(),
                store.regions().sizeMib(),
                store.learnerCount(),
                store.witnessCount(),
                store.pendingPeerCount(),
                stats.getSlowScore(),
                network,
                stats.hasSlowTrend()
                        ? new StoreApi.SlowTrend(
                                trend.getCauseValue(),
                                trend.getCauseRate(),
                                trend.getResultValue(),
                                trend.getResultRate())
                        : null,
                stats.getSendingSnapCount(),
                stats.getReceivingSnapCount(),
                stats.getIsBusy(),
                StoreAssessment.mayBeSubstitute(stats.getIsBusy(), stats.getSlowScore())
                        ? StoreHeartbeats.load(stats).substitute()
                        : null,
                times.start(),
                times.lastHeartbeat(),
                times.uptime(),
                store.leaderInPaused(),
                store.leaderOutPaused());
    }

    /** The times of a store as PD formats them. The uptime is empty before the first heartbeat. */
    record Times(String start, String lastHeartbeat, String uptime) {
        static Times of(Store meta) {
            long started = meta.getStartTimestamp() * NANOS_PER_SECOND;
            long heard = meta.getLastHeartbeat();
            return new Times(
                    format(started),
                    format(heard),
                    heard > started ? GoDuration.formatNanos(heard - started) : "");
        }

        private static String format(long nanos) {
            return nanos == 0 ? "1970-01-01T00:00:00Z" : ClusterEndpoints.time(nanos);
        }
    }
}
