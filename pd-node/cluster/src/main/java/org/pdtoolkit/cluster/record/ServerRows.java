package org.pdtoolkit.cluster.record;

import static org.pdtoolkit.cluster.record.SettingType.DURATION;
import static org.pdtoolkit.cluster.record.SettingType.FLOAT64;
import static org.pdtoolkit.cluster.record.SettingType.INT;
import static org.pdtoolkit.cluster.record.SettingType.LABELS;
import static org.pdtoolkit.cluster.record.SettingType.STRING;
import static org.pdtoolkit.cluster.record.SettingType.SWITCH;
import static org.pdtoolkit.cluster.record.SettingType.WORDS;
import static org.pdtoolkit.cluster.record.ValueRange.ANY_DURATION;
import static org.pdtoolkit.cluster.record.ValueRange.QUOTED_BOOLEAN;
import static org.pdtoolkit.cluster.record.ValueRange.SHORT_STRING;
import static org.pdtoolkit.cluster.record.ValueRange.STORE_LABELS;
import static org.pdtoolkit.cluster.record.ValueRange.VERSION;
import static org.pdtoolkit.cluster.record.ValueRange.number;
import static org.pdtoolkit.cluster.record.ValueRange.whole;
import static org.pdtoolkit.cluster.record.ValueRange.words;

import java.util.List;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.schedule.option.Setting;

/**
 * The settings of the {@code pd-server}, {@code micro-service} and {@code label-property} sections,
 * and the cluster version, in PD's order.
 */
public final class ServerRows {
    static final RowList ROWS = new RowList();

    public static final Row<Boolean> USE_REGION_STORAGE =
            ROWS.add(
                    "pd-server.use-region-storage",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    true,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Long> MAX_GAP_RESET_TS =
            ROWS.add(
                    Setting.MAX_GAP_RESET_TS,
                    DURATION,
                    ANY_DURATION,
                    "Maximum amount by which a reset-ts request may move the TSO forward.");
    public static final Row<String> KEY_TYPE =
            ROWS.add(
                    Setting.KEY_TYPE,
                    STRING,
                    words(Setting.KEY_TYPE.choices()),
                    "Encoding of region keys, which determines the boundaries that"
                            + " merges respect.");
    public static final Row<List<String>> RUNTIME_SERVICES =
            ROWS.add(
                    "pd-server.runtime-services",
                    WORDS,
                    SHORT_STRING,
                    List.of(),
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<String> METRIC_STORAGE =
            ROWS.add(
                    "pd-server.metric-storage",
                    STRING,
                    SHORT_STRING,
                    "",
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<String> DASHBOARD_ADDRESS =
            ROWS.add(
                    "pd-server.dashboard-address",
                    STRING,
                    SHORT_STRING,
                    "auto",
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Long> FLOW_ROUND_BY_DIGIT =
            ROWS.add(
                    Setting.FLOW_ROUND_BY_DIGIT,
                    INT,
                    whole(0, 127),
                    "Number of trailing digits that are rounded off when region traffic"
                            + " is compared.");
    public static final Row<Long> MIN_RESOLVED_TS_PERSISTENCE_INTERVAL =
            ROWS.add(
                    Setting.MIN_RESOLVED_TS_PERSISTENCE_INTERVAL,
                    DURATION,
                    ANY_DURATION,
                    "Interval at which the min resolved TS is persisted.");
    public static final Row<Double> SERVER_MEMORY_LIMIT =
            ROWS.add(
                    "pd-server.server-memory-limit",
                    FLOAT64,
                    number("0", "0.99"),
                    0.0,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Double> SERVER_MEMORY_LIMIT_GC_TRIGGER =
            ROWS.add(
                    "pd-server.server-memory-limit-gc-trigger",
                    FLOAT64,
                    number("0.5", "0.99"),
                    0.7,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Boolean> ENABLE_GOGC_TUNER =
            ROWS.add(
                    "pd-server.enable-gogc-tuner",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    true,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Double> GC_TUNER_THRESHOLD =
            ROWS.add(
                    "pd-server.gc-tuner-threshold",
                    FLOAT64,
                    number("0", "0.9"),
                    0.6,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Boolean> BLOCK_SAFE_POINT_V1 =
            ROWS.add(
                    "pd-server.block-safe-point-v1",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    false,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Boolean> ENABLE_SCHEDULING_FALLBACK =
            ROWS.add(
                    "micro-service.enable-scheduling-fallback",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    true,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Boolean> ENABLE_TSO_DYNAMIC_SWITCHING =
            ROWS.add(
                    "micro-service.enable-tso-dynamic-switching",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    false,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Boolean> ENABLE_RESOURCE_MANAGER_FALLBACK =
            ROWS.add(
                    "micro-service.enable-resource-manager-fallback",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    true,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<List<String>> REJECT_LEADER_LABELS =
            ROWS.add(
                    Setting.REJECT_LEADER_LABELS,
                    LABELS,
                    STORE_LABELS,
                    "Stores with one of these labels get no leaders.");
    public static final Row<String> CLUSTER_VERSION =
            ROWS.add(
                    Setting.CLUSTER_VERSION,
                    STRING,
                    VERSION,
                    "Version of the oldest store. Updated when stores register or are removed.");

    private ServerRows() {}
}
