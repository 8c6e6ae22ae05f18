package org.pdtoolkit.cluster.record;

import static org.pdtoolkit.cluster.record.SettingType.BOOL;
import static org.pdtoolkit.cluster.record.SettingType.DURATION;
import static org.pdtoolkit.cluster.record.SettingType.STRINGS;
import static org.pdtoolkit.cluster.record.SettingType.STRING_MAP;
import static org.pdtoolkit.cluster.record.ValueRange.BOOLEAN;
import static org.pdtoolkit.cluster.record.ValueRange.GROUP_ADDRESSES;
import static org.pdtoolkit.cluster.record.ValueRange.KEYSPACE_NAMES;
import static org.pdtoolkit.cluster.record.ValueRange.duration;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.cluster.record.ConfigTable.Row;

/** The settings of the {@code keyspace} section, in PD's order. */
public final class KeyspaceRows {
    static final RowList ROWS = new RowList();

    public static final Row<List<String>> PRE_ALLOC =
            ROWS.add(
                    "keyspace.pre-alloc",
                    STRINGS,
                    KEYSPACE_NAMES,
                    null,
                    "Keyspaces that a new PD leader creates if they do not exist.");
    public static final Row<Boolean> WAIT_REGION_SPLIT =
            ROWS.add(
                    "keyspace.wait-region-split",
                    BOOL,
                    BOOLEAN,
                    true,
                    "Whether creating a keyspace waits until regions are split at its boundaries.");
    public static final Row<Long> WAIT_REGION_SPLIT_TIMEOUT =
            ROWS.add(
                    "keyspace.wait-region-split-timeout",
                    DURATION,
                    duration("1ms", "8760h"),
                    30_000L,
                    "Timeout for the region split of a new keyspace.");
    public static final Row<Long> CHECK_REGION_SPLIT_INTERVAL =
            ROWS.add(
                    "keyspace.check-region-split-interval",
                    DURATION,
                    duration("1ms", "100ms"),
                    50L,
                    "Interval between checks of whether regions have been split for a"
                            + " new keyspace.");
    public static final Row<Map<String, String>> META_SERVICE_GROUPS =
            ROWS.add(
                    "keyspace.meta-service-groups",
                    STRING_MAP,
                    GROUP_ADDRESSES,
                    null,
                    "Addresses of the meta-service groups to which keyspaces are assigned.");

    private KeyspaceRows() {}
}
