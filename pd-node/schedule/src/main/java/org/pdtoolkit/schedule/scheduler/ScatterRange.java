package org.pdtoolkit.schedule.scheduler;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException.Problem;

/** Balances the leaders and then the peers of one key range, ignoring all other regions. */
final class ScatterRange implements Scheduler {
    static final String RANGE_NAME = "range-name";
    static final String START = "start-key";
    static final String END = "end-key";

    /**
     * The suffix of a configuration entry whose value is a hex-encoded start or end key. Such
     * entries are used for keys that are not valid UTF-8.
     */
    private static final String HEX = "-hex";

    /**
     * The number of regions in the key range that adds 1 ms to the scheduling interval. Larger
     * ranges are scheduled less often, because scanning them takes longer.
     */
    private static final int REGIONS_A_MILLI = 100;

    private final Cluster cluster;
    private final OperatorController operators;
    private final LeaderBalancer leaders;
    private final RegionBalancer regions;
    private final String rangeName;
    private KeySpan span;

    /** The statistics of the range, computed at {@link #countedAt}. */
    private KeyRangeScope range;

    private long countedAt;

    ScatterRange(Cluster cluster, OperatorController operators, Map<String, Object> config) {
        this.cluster = cluster;
        this.operators = operators;
        rangeName = String.valueOf(config.getOrDefault(RANGE_NAME, ""));
        if (rangeName.isEmpty()) {
            throw SchedulerRequestException.wrongConfig("range name");
        }
        leaders = new LeaderBalancer(cluster, operators, "scatter-range-leader-" + rangeName);
        regions = new RegionBalancer(cluster, operators, "scatter-range-region-" + rangeName);
        applyConfig(config);
    }

    /** Updates the key range. The range name cannot change. */
    @Override
    public void applyConfig(Map<String, Object> config) {
        span = new KeySpan(key(config, START), key(config, END));
        range = null;
    }

    private static Bytes key(Map<String, Object> config, String name) {
        if (config.get(name + HEX) instanceof String hex) {
            return Ranges.ofHex(hex);
        }
        return Bytes.utf8(String.valueOf(config.getOrDefault(name, "")));
    }

    /** Returns the configuration for a range whose keys may be arbitrary bytes. */
    static Map<String, Object> config(String rangeName, Bytes start, Bytes end) {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put(RANGE_NAME, rangeName);
        put(config, START, start);
        put(config, END, end);
        return config;
    }

    private static void put(Map<String, Object> config, String name, Bytes key) {
        String text = new String(key.toArray(), StandardCharsets.UTF_8);
        config.put(name, text);
        if (!Bytes.utf8(text).equals(key)) {
            config.put(name + HEX, key.toHex());
        }
    }

    @Override
    public SchedulerType type() {
        return SchedulerType.SCATTER_RANGE;
    }

    @Override
    public String name() {
        return type().text() + "-" + rangeName;
    }

    @Override
    public List<Operator> schedule(DiagnosisListener trail) {
        if (range == null || cluster.now() != countedAt) {
            range = new KeyRangeScope(cluster, span);
            countedAt = cluster.now();
        }
        List<Operator> found = List.of();
        if (!full(Setting.LEADER_SCHEDULE_LIMIT)) {
            found = leaders.round(range, 1, trail);
        }
        if (found.isEmpty() && !full(Setting.REGION_SCHEDULE_LIMIT)) {
            found = regions.round(range, trail);
        }
        found.forEach(operator -> operator.addKind(OperatorKind.RANGE));
        return found;
    }

    @Override
    public long firstInterval() {
        int size = range == null ? 0 : range.size();
        return INTERVAL_MIN_MILLIS + size / REGIONS_A_MILLI;
    }

    private boolean full(Setting limit) {
        return ScheduleLimits.reached(cluster, operators, OperatorKind.RANGE, limit);
    }

    @Override
    public boolean limitReached() {
        return full(Setting.LEADER_SCHEDULE_LIMIT) && full(Setting.REGION_SCHEDULE_LIMIT);
    }

    @Override
    public Map<String, Object> config() {
        return config(rangeName, span.start(), span.end());
    }

    @Override
    public Object apiConfig() {
        Map<String, Object> shown = config();
        shown.remove(START + HEX);
        shown.remove(END + HEX);
        return shown;
    }

    @Override
    public ConfigUpdate updatedConfig(Map<String, Object> input) {
        if (input.get(RANGE_NAME) instanceof String other && !other.equals(rangeName)) {
            throw new SchedulerRequestException(
                    Problem.FIXED, "Cannot change the range name, please delete this schedule");
        }
        Bytes start = requestedKey(input, START, span.start());
        Bytes end = requestedKey(input, END, span.end());
        Ranges.checked(List.of(new KeySpan(start, end)));
        return new ConfigUpdate(config(rangeName, start, end), null);
    }

    private static Bytes requestedKey(Map<String, Object> input, String name, Bytes current) {
        if (input.get(name) == null) {
            return current;
        }
        if (!(input.get(name) instanceof String)) {
            throw SchedulerRequestException.invalid(
                    "invalid argument for '" + name + "': expected a string");
        }
        return key(input, name);
    }
}
