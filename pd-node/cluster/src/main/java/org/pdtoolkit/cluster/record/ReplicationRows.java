package org.pdtoolkit.cluster.record;

import static org.pdtoolkit.cluster.record.SettingType.DURATION;
import static org.pdtoolkit.cluster.record.SettingType.INT;
import static org.pdtoolkit.cluster.record.SettingType.STRING;
import static org.pdtoolkit.cluster.record.SettingType.SWITCH;
import static org.pdtoolkit.cluster.record.SettingType.UINT64;
import static org.pdtoolkit.cluster.record.SettingType.WORDS;
import static org.pdtoolkit.cluster.record.ValueRange.ANY_DURATION;
import static org.pdtoolkit.cluster.record.ValueRange.LABEL_KEY;
import static org.pdtoolkit.cluster.record.ValueRange.LABEL_KEYS;
import static org.pdtoolkit.cluster.record.ValueRange.LABEL_VALUE;
import static org.pdtoolkit.cluster.record.ValueRange.QUOTED_BOOLEAN;
import static org.pdtoolkit.cluster.record.ValueRange.REPLICATION_MODE_NAME;
import static org.pdtoolkit.cluster.record.ValueRange.whole;

import java.util.List;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.schedule.option.Setting;

/** The settings of the {@code replication} and {@code replication-mode} sections, in PD's order. */
public final class ReplicationRows {
    static final RowList ROWS = new RowList();

    public static final Row<Long> MAX_REPLICAS =
            ROWS.add(
                    Setting.MAX_REPLICAS,
                    UINT64,
                    whole(1, 1024),
                    "Number of replicas per region. Also sets the count of the default"
                            + " placement rule.");
    public static final Row<List<String>> LOCATION_LABELS =
            ROWS.add(
                    Setting.LOCATION_LABELS,
                    WORDS,
                    LABEL_KEYS,
                    "Store labels that describe the topology, from the widest level to"
                            + " the narrowest.");
    public static final Row<Boolean> STRICTLY_MATCH_LABEL =
            ROWS.add(
                    Setting.STRICTLY_MATCH_LABEL,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Rejects a store whose labels do not match location-labels.");
    public static final Row<Boolean> ENABLE_PLACEMENT_RULES =
            ROWS.add(
                    Setting.ENABLE_PLACEMENT_RULES,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Places replicas by placement rules instead of max-replicas alone.");
    public static final Row<Boolean> ENABLE_PLACEMENT_RULES_CACHE =
            ROWS.add(
                    Setting.ENABLE_PLACEMENT_RULES_CACHE,
                    SWITCH,
                    QUOTED_BOOLEAN,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<String> ISOLATION_LEVEL =
            ROWS.add(
                    Setting.ISOLATION_LEVEL,
                    STRING,
                    LABEL_KEY,
                    "Location label whose value must differ between the replicas of a region.");
    public static final Row<String> REPLICATION_MODE =
            ROWS.add(
                    "replication-mode.replication-mode",
                    STRING,
                    REPLICATION_MODE_NAME,
                    "majority",
                    "Replication mode: majority commits a write on a Raft majority;"
                            + " dr-auto-sync also waits for the DR site.");
    public static final Row<String> DR_LABEL_KEY =
            ROWS.add(
                    "replication-mode.dr-auto-sync.label-key",
                    STRING,
                    LABEL_KEY,
                    "",
                    "Store label that distinguishes the primary site from the DR site.");
    public static final Row<String> PRIMARY_SITE =
            ROWS.add(
                    "replication-mode.dr-auto-sync.primary",
                    STRING,
                    LABEL_VALUE,
                    "",
                    "Label value of the primary site.");
    public static final Row<String> DR_SITE =
            ROWS.add(
                    "replication-mode.dr-auto-sync.dr",
                    STRING,
                    LABEL_VALUE,
                    "",
                    "Label value of the DR site.");
    public static final Row<Long> PRIMARY_REPLICAS =
            ROWS.add(
                    "replication-mode.dr-auto-sync.primary-replicas",
                    INT,
                    whole(0, 1024),
                    0L,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Long> DR_REPLICAS =
            ROWS.add(
                    "replication-mode.dr-auto-sync.dr-replicas",
                    INT,
                    whole(0, 1024),
                    0L,
                    "Accepted for compatibility with PD; has no effect.");
    public static final Row<Long> DR_WAIT_STORE_TIMEOUT =
            ROWS.add(
                    "replication-mode.dr-auto-sync.wait-store-timeout",
                    DURATION,
                    ANY_DURATION,
                    60_000L,
                    "Time without a heartbeat after which dr-auto-sync treats a store as failed.");
    public static final Row<Long> DR_WAIT_RECOVER_TIMEOUT =
            ROWS.add(
                    "replication-mode.dr-auto-sync.wait-recover-timeout",
                    DURATION,
                    ANY_DURATION,
                    0L,
                    "Time to wait after the DR site is back before recovery starts.");
    public static final Row<Boolean> DR_PAUSE_REGION_SPLIT =
            ROWS.add(
                    "replication-mode.dr-auto-sync.pause-region-split",
                    SWITCH,
                    QUOTED_BOOLEAN,
                    false,
                    "Rejects region splits while the sites are not in sync.");

    private ReplicationRows() {}
}
