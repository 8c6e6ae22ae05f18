package org.pdtoolkit.pdapi.http.store;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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

/**
 * Renders a {@link StoreStatus} as PD's JSON.
 *
 * <p>Source: {@code BuildStoreInfo} in PD's {@code pkg/response/store.go}.
 */
final class StoreJson {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private StoreJson() {}

    /** Returns the store as a {@link org.pdtoolkit.wire.JsonTree} value. */
    static Map<String, Object> of(StoreStatus store) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("store", meta(store.meta(), store.stateName()));
        json.put("status", status(store));
        return json;
    }

    static Map<String, Object> of(UnregisteredStores.Entry store) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", new BigInteger(Long.toUnsignedString(store.id())));
        json.put("connected", store.connected());
        json.put("region_count", (long) store.peers());
        if (!store.source().isEmpty()) {
            json.put("source_address", store.source());
        }
        return json;
    }

    static Map<String, Object> of(RefusedStores.Entry store) {
        RefusedStores.Refusal refusal = store.refusal();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", new BigInteger(Long.toUnsignedString(refusal.storeId())));
        json.put("address", refusal.address());
        json.put("cause", refusal.cause().text());
        json.put("reason", refusal.reason());
        json.put("next_step", refusal.nextStep());
        json.put("age_ms", store.ageMillis());
        return json;
    }

    static Map<String, Object> list(List<StoreStatus> stores) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("count", (long) stores.size());
        json.put("stores", stores.stream().map(StoreJson::of).toList());
        return json;
    }

    private static Map<String, Object> meta(Store store, String stateName) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", store.getId());
        put(json, "address", store.getAddress());
        put(json, "state", (long) store.getStateValue());
        if (store.getLabelsCount() > 0) {
            json.put("labels", labels(store.getLabelsList()));
        }
        put(json, "version", store.getVersion());
        put(json, "peer_address", store.getPeerAddress());
        put(json, "status_address", store.getStatusAddress());
        put(json, "git_hash", store.getGitHash());
        put(json, "start_timestamp", store.getStartTimestamp());
        put(json, "deploy_path", store.getDeployPath());
        put(json, "last_heartbeat", store.getLastHeartbeat());
        put(json, "physically_destroyed", store.getPhysicallyDestroyed());
        put(json, "node_state", (long) store.getNodeStateValue());
        json.put("state_name", stateName);
        return json;
    }

    static List<Object> labels(List<StoreLabel> labels) {
        List<Object> list = new ArrayList<>();
        for (StoreLabel label : labels) {
            Map<String, Object> json = new LinkedHashMap<>();
            put(json, "key", label.getKey());
            put(json, "value", label.getValue());
            list.add(json);
        }
        return list;
    }

    /** Adds a field unless it is empty, zero or false, like Go's {@code omitempty}. */
    private static void put(Map<String, Object> json, String name, Object value) {
        if (!value.equals("") && !value.equals(0L) && !value.equals(false)) {
            json.put(name, value);
        }
    }

    private static Map<String, Object> status(StoreStatus store) {
        StoreStats stats = store.stats();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("capacity", ByteSize.formatLikePd(stats.getCapacity()));
        json.put("available", ByteSize.formatLikePd(stats.getAvailable()));
        json.put("used_size", ByteSize.formatLikePd(stats.getUsedSize()));
        putLoad(json, "leader", store.leaders());
        putLoad(json, "region", store.regions());
        put(json, "learner_count", store.learnerCount());
        put(json, "witness_count", store.witnessCount());
        put(json, "pending_peer_count", store.pendingPeerCount());
        put(json, "slow_score", stats.getSlowScore());
        if (stats.getNetworkSlowScoresCount() > 0) {
            Map<String, Object> scores = new TreeMap<>();
            stats.getNetworkSlowScoresMap()
                    .forEach((id, score) -> scores.put(Long.toUnsignedString(id), score));
            json.put("network_slow_score", scores);
        }
        if (stats.hasSlowTrend()) {
            json.put("slow_trend", trend(stats.getSlowTrend()));
        }
        put(json, "sending_snap_count", (long) stats.getSendingSnapCount());
        put(json, "receiving_snap_count", (long) stats.getReceivingSnapCount());
        put(json, "is_busy", stats.getIsBusy());
        if (StoreAssessment.mayBeSubstitute(stats.getIsBusy(), stats.getSlowScore())) {
            // PD lacks this field, so it appears only where a client could not tell otherwise.
            json.put("is_stalled", StoreHeartbeats.load(stats).substitute());
        }
        times(json, store.meta());
        put(json, "pause_leader_transfer_in", store.leaderInPaused());
        put(json, "pause_leader_transfer_out", store.leaderOutPaused());
        return json;
    }

    private static void putLoad(Map<String, Object> json, String kind, StoreStatus.Load load) {
        json.put(kind + "_count", load.count());
        json.put(kind + "_weight", load.weight());
        json.put(kind + "_score", load.score());
        json.put(kind + "_size", load.sizeMib());
    }

    private static Map<String, Object> trend(SlowTrend trend) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("cause_value", trend.getCauseValue());
        json.put("cause_rate", trend.getCauseRate());
        json.put("result_value", trend.getResultValue());
        json.put("result_rate", trend.getResultRate());
        return json;
    }

    static void times(Map<String, Object> json, Store meta) {
        long started = meta.getStartTimestamp() * NANOS_PER_SECOND;
        json.put(
                "start_ts", started == 0 ? "1970-01-01T00:00:00Z" : ClusterEndpoints.time(started));
        long heard = meta.getLastHeartbeat();
        json.put(
                "last_heartbeat_ts",
                heard == 0 ? "1970-01-01T00:00:00Z" : ClusterEndpoints.time(heard));
        if (heard > started) {
            json.put("uptime", GoDuration.formatNanos(heard - started));
        }
    }
}
