package org.pdtoolkit.pdapi.http.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.pdapi.http.ClusterEndpoints;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Scores;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.units.ByteSize;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.metapb.StoreState;
import org.pdtoolkit.wire.pdpb.SlowTrend;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * A store as PD shows it: what it says of itself, and how much it holds. Thread: "regions".
 *
 * <p>Source: {@code BuildStoreInfo} in PD's {@code pkg/response/store.go}.
 */
final class StoreJson {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final Cluster cluster;
    private final StoreDirectory stores;
    private final long nowNanos;

    /**
     * @param nowNanos unix time
     */
    StoreJson(Cluster cluster, StoreDirectory stores, long nowNanos) {
        this.cluster = cluster;
        this.stores = stores;
        this.nowNanos = nowNanos;
    }

    /** In the form of {@link org.pdtoolkit.wire.JsonTree}. */
    Map<String, Object> of(Store store) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("store", meta(store));
        json.put("status", status(store));
        return json;
    }

    static Map<String, Object> list(List<Map<String, Object>> stores) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("count", (long) stores.size());
        json.put("stores", stores);
        return json;
    }

    /** The state, or how long the store has been silent if it should not be. */
    String state(Store store) {
        if (store.getState() == StoreState.Up) {
            long silentMillis =
                    Math.min(
                            (nowNanos - store.getLastHeartbeat()) / NANOS_PER_MILLI,
                            cluster.stores().get(store.getId()).silentMillis(cluster.now()));
            if (silentMillis > cluster.settings().millis(Setting.MAX_STORE_DOWN_TIME)) {
                return "Down";
            }
            if (silentMillis > org.pdtoolkit.schedule.store.Store.DISCONNECTED_MILLIS) {
                return "Disconnected";
            }
        }
        return store.getState().name();
    }

    private Map<String, Object> meta(Store store) {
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
        json.put("state_name", state(store));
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

    /** Leaves out what is empty, zero or false. */
    private static void put(Map<String, Object> json, String name, Object value) {
        if (!value.equals("") && !value.equals(0L) && !value.equals(false)) {
            json.put(name, value);
        }
    }

    private Map<String, Object> status(Store meta) {
        StoreStats stats = stores.stats(meta.getId());
        org.pdtoolkit.schedule.store.Store store = cluster.stores().get(meta.getId());
        StoreRegions regions = cluster.regions().on(meta.getId());
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("capacity", ByteSize.formatLikePd(stats.getCapacity()));
        json.put("available", ByteSize.formatLikePd(stats.getAvailable()));
        json.put("used_size", ByteSize.formatLikePd(stats.getUsedSize()));
        json.put("leader_count", (long) regions.count(Part.LEADER));
        json.put("leader_weight", store.leaderWeight());
        json.put("leader_score", Scores.leader(cluster, store, 0));
        json.put("leader_size", regions.sizeMib(Part.LEADER));
        json.put("region_count", (long) regions.count());
        json.put("region_weight", store.regionWeight());
        json.put("region_score", Scores.region(cluster, store, 0));
        json.put("region_size", regions.sizeMib());
        put(json, "learner_count", (long) regions.count(Part.LEARNER));
        put(json, "witness_count", (long) regions.count(Part.WITNESS));
        put(json, "pending_peer_count", (long) regions.count(Part.PENDING));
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
        times(json, meta);
        put(json, "pause_leader_transfer_in", store.leaderInPaused());
        put(json, "pause_leader_transfer_out", store.leaderOutPaused());
        return json;
    }

    private static Map<String, Object> trend(SlowTrend trend) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("cause_value", trend.getCauseValue());
        json.put("cause_rate", trend.getCauseRate());
        json.put("result_value", trend.getResultValue());
        json.put("result_rate", trend.getResultRate());
        return json;
    }

    private static void times(Map<String, Object> json, Store meta) {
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
