package org.pdtoolkit.cluster.settings;

import java.util.Arrays;
import java.util.List;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.wire.ConfigErrors;
import org.pdtoolkit.wire.Refusal;

/**
 * Rules that involve more than one setting, with PD's messages. A rule is checked only if one of
 * its settings changed, so that an invalid stored value does not block other changes.
 */
public final class ConfigChecks {
    /** Leaves room in the record for the limits of stores that join later. */
    private static final int RECORD_BYTES_MAX = 1 << 20;

    /** What PD refuses once it is set. */
    private static final List<String> DEPRECATED =
            List.of(
                    "disable-raft-learner",
                    "disable-remove-down-replica",
                    "disable-replace-offline-replica",
                    "disable-make-up-replica",
                    "disable-remove-extra-replica",
                    "disable-location-replacement",
                    "store-balance-rate");

    private ConfigChecks() {}

    /**
     * @throws Refusal if the changed settings contradict each other
     */
    public static void check(ConfigDocument before, ConfigDocument after) {
        Settings settings = after.settings();
        if (changed(before, after, "schedule", "low-space-ratio", "high-space-ratio")
                && settings.ratio(Setting.LOW_SPACE_RATIO)
                        <= settings.ratio(Setting.HIGH_SPACE_RATIO)) {
            throw new Refusal(ConfigErrors.SPACE_RATIOS);
        }
        for (String name : DEPRECATED) {
            if (changed(before, after, "schedule", name)
                    && ConfigView.section(after, "schedule").containsKey(name)) {
                throw new Refusal(ConfigErrors.DEPRECATED, name);
            }
        }
        String level = settings.text(Setting.ISOLATION_LEVEL);
        if (changed(before, after, "replication", "location-labels", "isolation-level")
                && !level.isEmpty()
                && !settings.words(Setting.LOCATION_LABELS).contains(level)) {
            throw new Refusal(ConfigErrors.ISOLATION_LEVEL);
        }
        String interval = "check-region-split-interval";
        String timeout = "wait-region-split-timeout";
        if (changed(before, after, "keyspace", interval, timeout)
                && ConfigView.millis(after, "keyspace", interval)
                        >= ConfigView.millis(after, "keyspace", timeout)) {
            throw new Refusal(ConfigErrors.SPLIT_WAIT);
        }
        int bytes = after.encode().size();
        if (bytes > RECORD_BYTES_MAX && bytes > before.encode().size()) {
            throw new Refusal(ConfigErrors.TOO_LARGE, bytes, RECORD_BYTES_MAX);
        }
    }

    /** Like {@link #check}, and refuses settings that only the configuration file can set. */
    static void checkRequest(ConfigDocument before, ConfigDocument after) {
        check(before, after);
        String fixed = "enable-resource-manager-fallback";
        if (changed(before, after, "micro-service", fixed)) {
            throw new Refusal(ConfigErrors.NOT_WHILE_RUNNING, fixed);
        }
    }

    private static boolean changed(
            ConfigDocument before, ConfigDocument after, String section, String... names) {
        return Arrays.stream(names)
                .anyMatch(name -> ConfigEdit.changed(before, after, section, name));
    }
}
