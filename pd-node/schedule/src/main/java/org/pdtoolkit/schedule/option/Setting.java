package org.pdtoolkit.schedule.option;

import static org.pdtoolkit.schedule.option.Setting.Kind.COUNT;
import static org.pdtoolkit.schedule.option.Setting.Kind.DURATION;
import static org.pdtoolkit.schedule.option.Setting.Kind.RATIO;
import static org.pdtoolkit.schedule.option.Setting.Kind.SWITCH;
import static org.pdtoolkit.schedule.option.Setting.Kind.TEXT;
import static org.pdtoolkit.schedule.option.Setting.Kind.WORDS;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The replicated settings that scheduling reads, with PD's names and defaults, in PD's order.
 * Structured settings (per-store limits, the scheduler list) are kept elsewhere.
 */
public enum Setting {
    MAX_SNAPSHOT_COUNT("schedule.max-snapshot-count", COUNT, 64L),
    MAX_PENDING_PEER_COUNT("schedule.max-pending-peer-count", COUNT, 64L),
    MAX_MERGE_REGION_SIZE("schedule.max-merge-region-size", Unit.MIB, 54L),
    /**
     * The maximum number of keys in a region that may be merged. 0 means {@code
     * max-merge-region-size} times 10,000.
     */
    MAX_MERGE_REGION_KEYS("schedule.max-merge-region-keys", COUNT, 0L),
    SPLIT_MERGE_INTERVAL("schedule.split-merge-interval", DURATION, 3_600_000L),
    SWITCH_WITNESS_INTERVAL("schedule.switch-witness-interval", DURATION, 3_600_000L),
    ENABLE_ONE_WAY_MERGE("schedule.enable-one-way-merge", SWITCH, false),
    ENABLE_CROSS_TABLE_MERGE("schedule.enable-cross-table-merge", SWITCH, true),
    PATROL_REGION_INTERVAL("schedule.patrol-region-interval", DURATION, 10L),
    MAX_STORE_DOWN_TIME("schedule.max-store-down-time", DURATION, 1_800_000L),
    MAX_STORE_PREPARING_TIME("schedule.max-store-preparing-time", DURATION, 172_800_000L),
    LEADER_SCHEDULE_LIMIT("schedule.leader-schedule-limit", COUNT, 4L),
    LEADER_SCHEDULE_POLICY("schedule.leader-schedule-policy", List.of("count", "size"), "count"),
    REGION_SCHEDULE_LIMIT("schedule.region-schedule-limit", COUNT, 2048L),
    WITNESS_SCHEDULE_LIMIT("schedule.witness-schedule-limit", COUNT, 4L),
    REPLICA_SCHEDULE_LIMIT("schedule.replica-schedule-limit", COUNT, 64L),
    MERGE_SCHEDULE_LIMIT("schedule.merge-schedule-limit", COUNT, 8L),
    HOT_REGION_SCHEDULE_LIMIT("schedule.hot-region-schedule-limit", COUNT, 4L),
    AFFINITY_SCHEDULE_LIMIT("schedule.affinity-schedule-limit", COUNT, 0L),
    SPLIT_SCATTER_SCHEDULE_LIMIT("schedule.split-scatter-schedule-limit", COUNT, 4L),
    HOT_REGION_CACHE_HITS_THRESHOLD("schedule.hot-region-cache-hits-threshold", COUNT, 3L),
    /** The peers per minute that may be added to a store without its own {@code store-limit}. */
    DEFAULT_ADD_PEER_LIMIT("schedule.default-store-limit.add-peer", RATIO, 15.0),
    DEFAULT_REMOVE_PEER_LIMIT("schedule.default-store-limit.remove-peer", RATIO, 15.0),
    TOLERANT_SIZE_RATIO("schedule.tolerant-size-ratio", RATIO, 0.0),
    LOW_SPACE_RATIO("schedule.low-space-ratio", RATIO, 0.8),
    HIGH_SPACE_RATIO("schedule.high-space-ratio", RATIO, 0.7),
    REGION_SCORE_FORMULA_VERSION(
            "schedule.region-score-formula-version", List.of("v1", "v2"), "v2"),
    SCHEDULER_MAX_WAITING_OPERATOR("schedule.scheduler-max-waiting-operator", COUNT, 5L),
    ENABLE_REMOVE_DOWN_REPLICA("schedule.enable-remove-down-replica", SWITCH, true),
    ENABLE_REPLACE_OFFLINE_REPLICA("schedule.enable-replace-offline-replica", SWITCH, true),
    ENABLE_MAKE_UP_REPLICA("schedule.enable-make-up-replica", SWITCH, true),
    ENABLE_REMOVE_EXTRA_REPLICA("schedule.enable-remove-extra-replica", SWITCH, true),
    ENABLE_LOCATION_REPLACEMENT("schedule.enable-location-replacement", SWITCH, true),
    ENABLE_DEBUG_METRICS("schedule.enable-debug-metrics", SWITCH, false),
    ENABLE_JOINT_CONSENSUS("schedule.enable-joint-consensus", SWITCH, true),
    ENABLE_TIKV_SPLIT_REGION("schedule.enable-tikv-split-region", SWITCH, true),
    ENABLE_HEARTBEAT_BREAKDOWN_METRICS("schedule.enable-heartbeat-breakdown-metrics", SWITCH, true),
    ENABLE_HEARTBEAT_CONCURRENT_RUNNER("schedule.enable-heartbeat-concurrent-runner", SWITCH, true),
    HOT_REGIONS_WRITE_INTERVAL("schedule.hot-regions-write-interval", DURATION, 600_000L),
    HOT_REGIONS_RESERVED_DAYS("schedule.hot-regions-reserved-days", COUNT, 7L),
    MAX_MOVABLE_HOT_PEER_SIZE("schedule.max-movable-hot-peer-size", Unit.MIB, 512L),
    ENABLE_DIAGNOSTIC("schedule.enable-diagnostic", SWITCH, true),
    ENABLE_WITNESS("schedule.enable-witness", SWITCH, false),
    SLOW_STORE_EVICTING_AFFECTED_STORE_RATIO_THRESHOLD(
            "schedule.slow-store-evicting-affected-store-ratio-threshold", RATIO, 0.3),
    STORE_LIMIT_VERSION("schedule.store-limit-version", List.of("v1", "v2"), "v1"),
    HALT_SCHEDULING("schedule.halt-scheduling", SWITCH, false),
    PATROL_REGION_WORKER_COUNT("schedule.patrol-region-worker-count", COUNT, 1L),
    MAX_AFFINITY_MERGE_REGION_SIZE("schedule.max-affinity-merge-region-size", Unit.MIB, 256L),

    MAX_REPLICAS("replication.max-replicas", COUNT, 3L),
    LOCATION_LABELS("replication.location-labels", WORDS, List.of()),
    STRICTLY_MATCH_LABEL("replication.strictly-match-label", SWITCH, false),
    ENABLE_PLACEMENT_RULES("replication.enable-placement-rules", SWITCH, true),
    /**
     * Accepted for compatibility with PD, but has no effect: in this implementation, caching rule
     * fits never changes a scheduling decision.
     */
    ENABLE_PLACEMENT_RULES_CACHE("replication.enable-placement-rules-cache", SWITCH, false),
    ISOLATION_LEVEL("replication.isolation-level", TEXT, ""),

    FLOW_ROUND_BY_DIGIT("pd-server.flow-round-by-digit", COUNT, 3L),
    KEY_TYPE("pd-server.key-type", List.of("table", "raw", "txn"), "table"),
    MAX_GAP_RESET_TS("pd-server.max-gap-reset-ts", DURATION, 86_400_000L),
    MIN_RESOLVED_TS_PERSISTENCE_INTERVAL(
            "pd-server.min-resolved-ts-persistence-interval", DURATION, 1_000L),

    /** Stores with one of these labels, each written {@code name=value}, get no leaders. */
    REJECT_LEADER_LABELS("label-property.reject-leader", WORDS, List.of()),

    /** The version of the oldest store; see {@link Feature}. */
    CLUSTER_VERSION("cluster-version", TEXT, "0.0.0");

    /** The type of a setting's value, which determines its format. */
    public enum Kind {
        /** A non-negative integer, held as a {@code Long}. */
        COUNT,
        /** A floating-point number, held as a {@code Double}. */
        RATIO,
        /** An on/off flag, held as a {@code Boolean}. */
        SWITCH,
        /** A plain {@code String} value. */
        TEXT,
        /** A duration in milliseconds, held as a {@code Long}. */
        DURATION,
        /** A list of strings, held as a {@code List<String>}. */
        WORDS
    }

    /** The unit of a {@link Kind#COUNT}. */
    public enum Unit {
        NONE,
        MIB
    }

    private static final Map<String, Setting> BY_PATH =
            Arrays.stream(values())
                    .collect(Collectors.toUnmodifiableMap(Setting::path, Function.identity()));

    private final String path;
    private final Kind kind;
    private final Object defaultValue;
    private final List<String> choices;
    private final Unit unit;

    Setting(String path, Kind kind, Object defaultValue) {
        this(path, kind, defaultValue, List.of(), Unit.NONE);
    }

    Setting(String path, List<String> choices, String defaultValue) {
        this(path, TEXT, defaultValue, choices, Unit.NONE);
    }

    Setting(String path, Unit unit, long defaultValue) {
        this(path, COUNT, defaultValue, List.of(), unit);
    }

    Setting(String path, Kind kind, Object defaultValue, List<String> choices, Unit unit) {
        this.path = path;
        this.kind = kind;
        this.defaultValue = defaultValue;
        this.choices = choices;
        this.unit = unit;
    }

    /** Returns {@code section.name}, or only the name for a top-level setting. */
    public String path() {
        return path;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the default value. */
    public Object defaultValue() {
        return defaultValue;
    }

    /** Returns the valid values, or an empty list if there is no fixed set. */
    public List<String> choices() {
        return choices;
    }

    public Unit unit() {
        return unit;
    }

    /** Finds a setting by its name without the section. */
    public static Optional<Setting> named(String name) {
        return Arrays.stream(values())
                .filter(setting -> ("." + setting.path).endsWith("." + name))
                .findFirst();
    }

    public static Optional<Setting> of(String path) {
        return Optional.ofNullable(BY_PATH.get(path));
    }
}
