package org.pdtoolkit.cluster.record;

import static org.pdtoolkit.cluster.record.SettingType.DURATION;
import static org.pdtoolkit.cluster.record.SettingType.FLOAT64;
import static org.pdtoolkit.cluster.record.SettingType.INT;
import static org.pdtoolkit.cluster.record.SettingType.INT64;
import static org.pdtoolkit.cluster.record.SettingType.LIMITS;
import static org.pdtoolkit.cluster.record.SettingType.SCHEDULERS;
import static org.pdtoolkit.cluster.record.SettingType.STRING;
import static org.pdtoolkit.cluster.record.SettingType.SWITCH;
import static org.pdtoolkit.cluster.record.SettingType.UINT64;
import static org.pdtoolkit.cluster.record.ValueRange.ANY_DURATION;
import static org.pdtoolkit.cluster.record.ValueRange.NON_NEGATIVE;
import static org.pdtoolkit.cluster.record.ValueRange.QUOTED_BOOLEAN;
import static org.pdtoolkit.cluster.record.ValueRange.SCHEDULER_LIST;
import static org.pdtoolkit.cluster.record.ValueRange.STORE_LIMITS;
import static org.pdtoolkit.cluster.record.ValueRange.STORE_RATE;
import static org.pdtoolkit.cluster.record.ValueRange.duration;
import static org.pdtoolkit.cluster.record.ValueRange.number;
import static org.pdtoolkit.cluster.record.ValueRange.whole;
import static org.pdtoolkit.cluster.record.ValueRange.words;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.cluster.record.ConfigDocument.StoreLimit;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.scheduler.Schedulers;

/** The settings of the {@code schedule} section, in PD's order. */
public final class ScheduleRows {
    static final RowList ROWS = new RowList();

    public static final Row<Long> MAX_SNAPSHOT_COUNT =
            ROWS.add(
                    Setting.MAX_SNAPSHOT_COUNT,
                    UINT64,
                    NON_NEGATIVE,
                    "A store that sends or receives more snapshots than this is not scheduled.");
    public static final Row<Long> MAX_PENDING_PEER_COUNT =
            ROWS.add(
                    Setting.MAX_PENDING_PEER_COUNT,
                    UINT64,
                    NON_NEGATIVE,
                    "A store with more pending peers than this gets no new peers; 0"
                            + " means no limit.");
    public static final Row<Long> MAX_MERGE_REGION_SIZE =
            ROWS.add(
                    Setting.MAX_MERGE_REGION_SIZE,
                    UINT64,
                    whole(0, 1_000_000_000_000L),
                    "Largest region, in MiB, that is merged into a neighbor; 0 disables merging.");
    public static final Row<Long> MAX_MERGE_REGION_KEYS =
            ROWS.add(
                    Setting.MAX_MERGE_REGION_KEYS,
                    UINT64,
                    whole(0, 10_000_000_000_000_000L),
                    "Maximum number of keys in a region that may be merged; 0 means"
                            + " max-merge-region-size times 10,000.");
    public static final Row<Long> SPLIT_MERGE_INTERVAL =
            ROWS.add(
                    Setting.SPLIT_MERGE_INTERVAL,
                    DURATION,
                    ANY_DURATION,
                    "Time after a split during which a region is not merged.");
    public static final Row<Long> SWITCH_WITNESS_INTERVAL =
            ROWS.add(
                    Setting.SWITCH_WITNESS_INTERVAL,
                    DURATION,
                    ANY_DURATION,
                    "Minimum time between two witness switches of a region.");
    public static final Row<Boolean> ENABLE_ONE_WAY_MERGE =
            ROWS.add(
                    Setting.ENABLE_ONE_WAY_MERGE,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Merges a region only into the region that follows it.");
    public static final Row<Boolean> ENABLE_CROSS_TABLE_MERGE =
            ROWS.add(
                    Setting.ENABLE_CROSS_TABLE_MERGE,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Allows merging regions of different tables when key-type is table.");
    public static final Row<Long> PATROL_REGION_INTERVAL =
            ROWS.add(
                    Setting.PATROL_REGION_INTERVAL,
                    DURATION,
                    duration("1ns", "2000000h"),
                    "Interval at which the checkers examine the next batch of regions.");
    public static final Row<Long> MAX_STORE_DOWN_TIME =
            ROWS.add(
                    Setting.MAX_STORE_DOWN_TIME,
                    DURATION,
                    duration("1ms", "2000000h"),
                    "Time without a heartbeat after which a store is Down and its peers"
                            + " are replaced.");
    public static final Row<Long> MAX_STORE_PREPARING_TIME =
            ROWS.add(
                    Setting.MAX_STORE_PREPARING_TIME,
                    DURATION,
                    ANY_DURATION,
                    "Time after which a new store leaves the Preparing state regardless"
                            + " of its size.");
    public static final Row<Long> LEADER_SCHEDULE_LIMIT =
            ROWS.add(
                    Setting.LEADER_SCHEDULE_LIMIT,
                    UINT64,
                    NON_NEGATIVE,
                    "Maximum number of concurrent leader operators.");
    public static final Row<String> LEADER_SCHEDULE_POLICY =
            ROWS.add(
                    Setting.LEADER_SCHEDULE_POLICY,
                    STRING,
                    words(Setting.LEADER_SCHEDULE_POLICY.choices()),
                    "Whether leaders are balanced by their count or by region size.");
    public static final Row<Long> REGION_SCHEDULE_LIMIT =
            ROWS.add(
                    Setting.REGION_SCHEDULE_LIMIT,
                    UINT64,
                    NON_NEGATIVE,
                    "Maximum number of concurrent operators that move peers.");
    public static final Row<Long> WITNESS_SCHEDULE_LIMIT =
            ROWS.add(
                    Setting.WITNESS_SCHEDULE_LIMIT,
                    UINT64,
                    NON_NEGATIVE,
                    "Maximum number of concurrent witness operators.");
    public static final Row<Long> REPLICA_SCHEDULE_LIMIT =
            ROWS.add(
                    Setting.REPLICA_SCHEDULE_LIMIT,
                    UINT64,
                    NON_NEGATIVE,
                    "Maximum number of concurrent operators that repair replicas.");
    public static final Row<Long> MERGE_SCHEDULE_LIMIT =
            ROWS.add(
                    Setting.MERGE_SCHEDULE_LIMIT,
                    UINT64,
                    NON_NEGATIVE,
                    "Maximum number of concurrent merge operators.");
    public static final Row<Long> HOT_REGION_SCHEDULE_LIMIT =
            ROWS.add(
                    Setting.HOT_REGION_SCHEDULE_LIMIT,
                    UINT64,
                    NON_NEGATIVE,
                    "Maximum number of concurrent hot region operators.");
    public static final Row<Long> AFFINITY_SCHEDULE_LIMIT =
            ROWS.add(
                    Setting.AFFINITY_SCHEDULE_LIMIT,
                    UINT64,
                    NON_NEGATIVE,
                    "Maximum number of concurrent affinity operators; 0 disables"
                            + " affinity scheduling.");
    public static final Row<Long> SPLIT_SCATTER_SCHEDULE_LIMIT =
            ROWS.add(
                    Setting.SPLIT_SCATTER_SCHEDULE_LIMIT,
                    UINT64,
                    NON_NEGATIVE,
                    "Maximum number of concurrent operators that scatter regions after a split."
                            + " While the cluster version is 8.5.7 or a later 8.x, the"
                            + " default is 0.");
    public static final Row<Long> HOT_REGION_CACHE_HITS_THRESHOLD =
            ROWS.add(
                    Setting.HOT_REGION_CACHE_HITS_THRESHOLD,
                    UINT64,
                    whole(0, 1_000_000_000_000L),
                    "Number of heartbeats with high load after which a region counts as hot.");
    public static final Row<Double> DEFAULT_ADD_PEER_LIMIT =
            ROWS.add(
                    Setting.DEFAULT_ADD_PEER_LIMIT,
                    FLOAT64,
                    STORE_RATE,
                    "Default store limit for new stores: peers that may be added per minute.");
    public static final Row<Double> DEFAULT_REMOVE_PEER_LIMIT =
            ROWS.add(
                    Setting.DEFAULT_REMOVE_PEER_LIMIT,
                    FLOAT64,
                    STORE_RATE,
                    "Default store limit for new stores: peers that may be removed per minute.");
    public static final Row<Map<Long, StoreLimit>> STORE_LIMIT =
            ROWS.add(
                    "schedule.store-limit",
                    LIMITS,
                    STORE_LIMITS,
                    Map.of(),
                    "Limits of individual stores: peers that may be added and removed per minute.");
    public static final Row<Double> TOLERANT_SIZE_RATIO =
            ROWS.add(
                    Setting.TOLERANT_SIZE_RATIO,
                    FLOAT64,
                    number("0", "1e12"),
                    "Imbalance that balancing tolerates, in regions; 0 selects it automatically.");
    public static final Row<Double> LOW_SPACE_RATIO =
            ROWS.add(
                    Setting.LOW_SPACE_RATIO,
                    FLOAT64,
                    number("0", "1"),
                    "Used fraction of the disk above which a store gets no new peers.");
    public static final Row<Double> HIGH_SPACE_RATIO =
            ROWS.add(
                    Setting.HIGH_SPACE_RATIO,
                    FLOAT64,
                    number("0", "1"),
                    "Disk usage ratio below which free space does not affect a store's"
                            + " region score (formula v1).");
    public static final Row<String> REGION_SCORE_FORMULA_VERSION =
            ROWS.add(
                    Setting.REGION_SCORE_FORMULA_VERSION,
                    STRING,
                    words(Setting.REGION_SCORE_FORMULA_VERSION.choices()),
                    "Version of the formula for a store's region score.");
    public static final Row<Long> SCHEDULER_MAX_WAITING_OPERATOR =
            ROWS.add(
                    Setting.SCHEDULER_MAX_WAITING_OPERATOR,
                    UINT64,
                    NON_NEGATIVE,
                    "Maximum number of waiting operators per scheduler.");
    public static final Row<Boolean> ENABLE_REMOVE_DOWN_REPLICA =
            ROWS.add(
                    Setting.ENABLE_REMOVE_DOWN_REPLICA,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Replaces or removes peers that are down.");
    public static final Row<Boolean> ENABLE_REPLACE_OFFLINE_REPLICA =
            ROWS.add(
                    Setting.ENABLE_REPLACE_OFFLINE_REPLICA,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Moves peers off stores that are Offline.");
    public static final Row<Boolean> ENABLE_MAKE_UP_REPLICA =
            ROWS.add(
                    Setting.ENABLE_MAKE_UP_REPLICA,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Adds peers to regions that have too few.");
    public static final Row<Boolean> ENABLE_REMOVE_EXTRA_REPLICA =
            ROWS.add(
                    Setting.ENABLE_REMOVE_EXTRA_REPLICA,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Removes peers from regions that have too many.");
    public static final Row<Boolean> ENABLE_LOCATION_REPLACEMENT =
            ROWS.add(
                    Setting.ENABLE_LOCATION_REPLACEMENT,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Moves peers to improve their isolation across location labels.");
    public static final Row<Boolean> ENABLE_DEBUG_METRICS =
            ROWS.add(
                    Setting.ENABLE_DEBUG_METRICS,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Exports additional metrics for debugging the schedulers.");
    public static final Row<Boolean> ENABLE_JOINT_CONSENSUS =
            ROWS.add(
                    Setting.ENABLE_JOINT_CONSENSUS,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Uses joint consensus to change several peers of a region at once.");
    public static final Row<Boolean> ENABLE_TIKV_SPLIT_REGION =
            ROWS.add(
                    Setting.ENABLE_TIKV_SPLIT_REGION,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Allows TiKV to split regions on its own initiative.");
    public static final Row<Boolean> ENABLE_HEARTBEAT_BREAKDOWN_METRICS =
            ROWS.add(
                    Setting.ENABLE_HEARTBEAT_BREAKDOWN_METRICS,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Boolean> ENABLE_HEARTBEAT_CONCURRENT_RUNNER =
            ROWS.add(
                    Setting.ENABLE_HEARTBEAT_CONCURRENT_RUNNER,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<List<Schedulers.Entry>> SCHEDULERS_V2 =
            ROWS.add(
                    "schedule.schedulers-v2",
                    SCHEDULERS,
                    SCHEDULER_LIST,
                    Schedulers.defaultEntries(),
                    "The schedulers that run, with their arguments.");
    public static final Row<Long> HOT_REGIONS_WRITE_INTERVAL =
            ROWS.add(
                    Setting.HOT_REGIONS_WRITE_INTERVAL,
                    DURATION,
                    ANY_DURATION,
                    "Interval at which hot regions are written to the history.");
    public static final Row<Long> HOT_REGIONS_RESERVED_DAYS =
            ROWS.add(
                    Setting.HOT_REGIONS_RESERVED_DAYS,
                    UINT64,
                    whole(0, 1_000_000),
                    "Days for which the hot region history is kept.");
    public static final Row<Long> MAX_MOVABLE_HOT_PEER_SIZE =
            ROWS.add(
                    Setting.MAX_MOVABLE_HOT_PEER_SIZE,
                    INT64,
                    whole(0, 1_000_000_000_000L),
                    "Largest hot region, in MiB, that is moved rather than split.");
    public static final Row<Boolean> ENABLE_DIAGNOSTIC =
            ROWS.add(
                    Setting.ENABLE_DIAGNOSTIC,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Records why schedulers create no operators.");
    public static final Row<Boolean> ENABLE_WITNESS =
            ROWS.add(Setting.ENABLE_WITNESS, SWITCH, QUOTED_BOOLEAN, "Allows witness peers.");
    public static final Row<Double> SLOW_STORE_EVICTING_AFFECTED_STORE_RATIO_THRESHOLD =
            ROWS.add(
                    Setting.SLOW_STORE_EVICTING_AFFECTED_STORE_RATIO_THRESHOLD,
                    FLOAT64,
                    number("1e-9", "100"),
                    "Fraction of stores that a slow store must affect before"
                            + " evict-slow-trend acts.");
    public static final Row<String> STORE_LIMIT_VERSION =
            ROWS.add(
                    Setting.STORE_LIMIT_VERSION,
                    STRING,
                    words(Setting.STORE_LIMIT_VERSION.choices()),
                    "Store limit algorithm: v1 limits the peers added and removed per"
                            + " minute; v2 limits snapshot traffic.");
    public static final Row<Boolean> HALT_SCHEDULING =
            ROWS.add(Setting.HALT_SCHEDULING, SWITCH, QUOTED_BOOLEAN, "Stops all scheduling.");
    public static final Row<Long> PATROL_REGION_WORKER_COUNT =
            ROWS.add(
                    Setting.PATROL_REGION_WORKER_COUNT,
                    INT,
                    whole(1, 8),
                    "Multiplier for the number of regions that the checkers examine per"
                            + " patrol-region-interval.");
    public static final Row<Long> MAX_AFFINITY_MERGE_REGION_SIZE =
            ROWS.add(
                    Setting.MAX_AFFINITY_MERGE_REGION_SIZE,
                    UINT64,
                    whole(0, 1_000_000_000_000L),
                    "Largest region, in MiB, that is merged within an affinity group.");
    public static final Row<Double> STORE_BALANCE_RATE =
            ROWS.add(
                    "schedule.store-balance-rate",
                    FLOAT64,
                    STORE_RATE,
                    0.0,
                    "Deprecated; use default-store-limit.");
    public static final Row<Boolean> DISABLE_RAFT_LEARNER =
            ROWS.add(
                    "schedule.disable-raft-learner",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    false,
                    "Deprecated; learners are always enabled.");
    public static final Row<Boolean> DISABLE_REMOVE_DOWN_REPLICA =
            ROWS.add(
                    "schedule.disable-remove-down-replica",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    false,
                    "Deprecated; use enable-remove-down-replica.");
    public static final Row<Boolean> DISABLE_REPLACE_OFFLINE_REPLICA =
            ROWS.add(
                    "schedule.disable-replace-offline-replica",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    false,
                    "Deprecated; use enable-replace-offline-replica.");
    public static final Row<Boolean> DISABLE_MAKE_UP_REPLICA =
            ROWS.add(
                    "schedule.disable-make-up-replica",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    false,
                    "Deprecated; use enable-make-up-replica.");
    public static final Row<Boolean> DISABLE_REMOVE_EXTRA_REPLICA =
            ROWS.add(
                    "schedule.disable-remove-extra-replica",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    false,
                    "Deprecated; use enable-remove-extra-replica.");
    public static final Row<Boolean> DISABLE_LOCATION_REPLACEMENT =
            ROWS.add(
                    "schedule.disable-location-replacement",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    false,
                    "Deprecated; use enable-location-replacement.");

    /**
     * Deprecated settings. PD still parses them, but rejects a configuration that sets them, and
     * omits them from its output while they are unset.
     */
    public static final List<Row<?>> DEPRECATED =
            List.of(
                    STORE_BALANCE_RATE,
                    DISABLE_RAFT_LEARNER,
                    DISABLE_REMOVE_DOWN_REPLICA,
                    DISABLE_REPLACE_OFFLINE_REPLICA,
                    DISABLE_MAKE_UP_REPLICA,
                    DISABLE_REMOVE_EXTRA_REPLICA,
                    DISABLE_LOCATION_REPLACEMENT);

    private ScheduleRows() {}
}
