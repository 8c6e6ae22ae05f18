package org.pdtoolkit.cluster.settings;

import static org.pdtoolkit.cluster.record.KeyspaceRows.CHECK_REGION_SPLIT_INTERVAL;
import static org.pdtoolkit.cluster.record.KeyspaceRows.WAIT_REGION_SPLIT_TIMEOUT;
import static org.pdtoolkit.cluster.record.ReplicationRows.ISOLATION_LEVEL;
import static org.pdtoolkit.cluster.record.ReplicationRows.LOCATION_LABELS;
import static org.pdtoolkit.cluster.record.ScheduleRows.HIGH_SPACE_RATIO;
import static org.pdtoolkit.cluster.record.ScheduleRows.LOW_SPACE_RATIO;

import java.util.Arrays;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.ServerRows;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ConfigErrors;

/**
 * Validates constraints that involve more than one setting, with PD's error messages. A constraint
 * is checked only if one of its settings changed, so that an invalid stored value does not block
 * other changes.
 */
public final class ConfigChecks {
    /**
     * Size limit for the stored configuration, in bytes. Leaves room for the store limit entries
     * that are added later.
     */
    private static final int RECORD_BYTES_MAX = 1 << 20;

    private ConfigChecks() {}

    /**
     * Validates a change.
     *
     * @throws ApiException if the changed settings contradict each other
     */
    public static void check(ConfigDocument before, ConfigDocument after) {
        if (changed(before, after, LOW_SPACE_RATIO, HIGH_SPACE_RATIO)
                && after.get(LOW_SPACE_RATIO) <= after.get(HIGH_SPACE_RATIO)) {
            throw new ApiException(ConfigErrors.SPACE_RATIOS);
        }
        for (Row<?> row : ScheduleRows.DEPRECATED) {
            if (changed(before, after, row) && changed(ConfigDocument.EMPTY, after, row)) {
                throw new ApiException(ConfigErrors.DEPRECATED, row.name());
            }
        }
        String level = after.get(ISOLATION_LEVEL);
        if (changed(before, after, LOCATION_LABELS, ISOLATION_LEVEL)
                && !level.isEmpty()
                && !after.get(LOCATION_LABELS).contains(level)) {
            throw new ApiException(ConfigErrors.ISOLATION_LEVEL);
        }
        if (changed(before, after, CHECK_REGION_SPLIT_INTERVAL, WAIT_REGION_SPLIT_TIMEOUT)
                && after.get(CHECK_REGION_SPLIT_INTERVAL) >= after.get(WAIT_REGION_SPLIT_TIMEOUT)) {
            throw new ApiException(ConfigErrors.SPLIT_WAIT);
        }
        int bytes = after.encode().size();
        if (bytes > RECORD_BYTES_MAX && bytes > before.encode().size()) {
            throw new ApiException(ConfigErrors.TOO_LARGE, bytes, RECORD_BYTES_MAX);
        }
    }

    /** Like {@link #check}, but also rejects settings that only the configuration file can set. */
    static void checkRequest(ConfigDocument before, ConfigDocument after) {
        check(before, after);
        Row<Boolean> fixed = ServerRows.ENABLE_RESOURCE_MANAGER_FALLBACK;
        if (changed(before, after, fixed)) {
            throw new ApiException(ConfigErrors.NOT_WHILE_RUNNING, fixed.name());
        }
    }

    private static boolean changed(ConfigDocument before, ConfigDocument after, Row<?>... rows) {
        return Arrays.stream(rows)
                .anyMatch(row -> !ConfigEdit.same(before.json(row), after.json(row)));
    }
}
