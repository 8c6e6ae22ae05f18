package org.pdtoolkit.ctl.command.region;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.api.HistoryApi.HotRow;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.schedule.heat.HeatSample;
import org.pdtoolkit.units.GoDuration;

/** Builds load samples from the hot region history of a member that records no samples itself. */
final class HotRegionSamples {
    static final String LIMITS =
            "pd-server records only hot regions, every"
                    + " hot-regions-write-interval, so all other load is drawn as 0; it has"
                    + " the full picture in TiDB Dashboard's Key Visualizer";

    private static final long INTERVAL_MILLIS_DEFAULT = 600_000;

    /** A region's peers report their load up to a minute apart. */
    private static final long INTERVAL_MILLIS_MIN = 60_000;

    private HotRegionSamples() {}

    /** Returns one sample for each write interval that has a hot region. */
    static List<HeatSample> read(PdClient client, TimeRange period) {
        long interval = Math.max(INTERVAL_MILLIS_MIN, writeIntervalMillis(client));
        HistoryApi.HotQuery query =
                HistoryApi.HotQuery.all(
                        period.since().toEpochMilli(), period.until().toEpochMilli(), false);
        Map<Long, List<HotRow>> byInterval = new TreeMap<>();
        for (HotRow peer : HotHistoryCommand.read(client, query).historyHotRegion()) {
            long since = peer.updateTime() / interval * interval;
            byInterval.computeIfAbsent(since, key -> new ArrayList<>()).add(peer);
        }
        List<HeatSample> samples = new ArrayList<>();
        byInterval.forEach((since, peers) -> samples.add(sample(since, since + interval, peers)));
        return samples;
    }

    private static long writeIntervalMillis(PdClient client) {
        try {
            String body = client.call("get the settings", ConfigApi.SCHEDULE).body();
            return GoDuration.parseMillis(
                    Json.read(HistoryApi.HotSettings.class, body).writeInterval());
        } catch (CtlException | IllegalArgumentException unknown) {
            // Without a leader the settings cannot be read, but the history can.
            Cancellation.check();
            return INTERVAL_MILLIS_DEFAULT;
        }
    }

    private static HeatSample sample(long since, long until, List<HotRow> peers) {
        // The write and read rate from each key on. Regions overlap if they split meanwhile.
        NavigableMap<Bytes, long[]> rates = new TreeMap<>(Map.of(Bytes.EMPTY, new long[2]));
        for (HotRow peer : peers) {
            String startHex = peer.startKey();
            String endHex = peer.endKey();
            if (!isHex(startHex) || !isHex(endHex)) {
                continue;
            }
            Bytes start = HeatData.key(startHex);
            Bytes end = HeatData.key(endHex);
            rates.putIfAbsent(start, rates.floorEntry(start).getValue().clone());
            rates.putIfAbsent(end, rates.floorEntry(end).getValue().clone());
            int kind = peer.hotRegionType().equals("read") ? 1 : 0;
            long rate = Math.round(peer.flowBytes());
            for (Map.Entry<Bytes, long[]> range : rates.tailMap(start).entrySet()) {
                if (!end.isEmpty() && range.getKey().compareTo(end) >= 0) {
                    break;
                }
                range.getValue()[kind] = Math.max(range.getValue()[kind], rate);
            }
        }
        HeatSample.Builder sample = new HeatSample.Builder();
        rates.forEach((start, rate) -> sample.add(start, 1, rate[0], rate[1], true));
        return sample.build(since, until);
    }

    private static boolean isHex(String key) {
        return key.length() % 2 == 0 && key.matches("\\p{XDigit}*");
    }
}
