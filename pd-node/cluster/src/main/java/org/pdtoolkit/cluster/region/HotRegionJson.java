package org.pdtoolkit.cluster.region;

import java.util.Map;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.StoredJson;
import org.pdtoolkit.schedule.hot.Loads;

/**
 * The JSON codec of {@link HotRegionEntry}. The HTTP API and {@link LegacyHotRegionFiles} use the
 * same format.
 */
public final class HotRegionJson {
    private HotRegionJson() {}

    public static HistoryApi.HotRow toRow(HotRegionEntry entry) {
        Loads rates = entry.rates();
        return new HistoryApi.HotRow(
                entry.updateTime(),
                entry.regionId(),
                entry.peerId(),
                entry.storeId(),
                entry.leader(),
                entry.learner(),
                entry.type(),
                entry.hotDegree(),
                rates.bytes(),
                rates.cpu(),
                rates.keys(),
                rates.queries(),
                entry.startKey(),
                entry.endKey(),
                null);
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
