package org.pdtoolkit.cluster.region;

import java.util.LinkedHashMap;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.StoredJson;
import org.pdtoolkit.schedule.hot.Loads;

/**
 * The JSON codec of {@link HotRegionEntry}. The HTTP API and {@link LegacyHotRegionFiles} use the
 * same format.
 */
public final class HotRegionJson {
    private HotRegionJson() {}

    public static Map<String, Object> toJson(HotRegionEntry entry) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("update_time", entry.updateTime());
        json.put("region_id", entry.regionId());
        json.put("peer_id", entry.peerId());
        json.put("store_id", entry.storeId());
        json.put("is_leader", entry.leader());
        json.put("is_learner", entry.learner());
        json.put("hot_region_type", entry.type());
        json.put("hot_degree", entry.hotDegree());
        json.put("flow_bytes", entry.rates().bytes());
        json.put("flow_cpu", entry.rates().cpu());
        json.put("key_rate", entry.rates().keys());
        json.put("query_rate", entry.rates().queries());
        json.put("start_key", entry.startKey());
        json.put("end_key", entry.endKey());
        return json;
    }

    /**
     * Parses one line of a history file. Returns null for an invalid line, such as the partial line
     * that a crash can leave.
     */
    static HotRegionEntry parse(String line) {
        try {
            Map<?, ?> json = StoredJson.object(Bytes.utf8(line));
            if (!(json.get("update_time") instanceof Long updateTime)) {
                return null;
            }
            Loads rates =
                    new Loads(
                            number(json, "flow_bytes").doubleValue(),
                            number(json, "key_rate").doubleValue(),
                            number(json, "query_rate").doubleValue(),
                            number(json, "flow_cpu").doubleValue());
            return new HotRegionEntry(
                    updateTime,
                    number(json, "region_id").longValue(),
                    number(json, "peer_id").longValue(),
                    number(json, "store_id").longValue(),
                    StoredJson.flag(json, "is_leader"),
                    StoredJson.flag(json, "is_learner"),
                    StoredJson.string(json, "hot_region_type"),
                    number(json, "hot_degree").longValue(),
                    rates,
                    StoredJson.string(json, "start_key"),
                    StoredJson.string(json, "end_key"));
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }

    private static Number number(Map<?, ?> json, String name) {
        return json.get(name) instanceof Number number ? number : 0;
    }
}
