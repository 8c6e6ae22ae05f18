package org.pdtoolkit.server.pd.settings;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.rule.GoTime;
import org.pdtoolkit.server.errors.Refusal;
import org.pdtoolkit.server.pd.cluster.ConfigDocument;
import org.pdtoolkit.server.pd.cluster.LabelFormat;
import org.pdtoolkit.wire.ConfigErrors;

/**
 * Whether settings fit together. Each section is checked if it was changed, in the order and the
 * words of PD: the methods {@code Validate} in {@code pkg/schedule/config/config.go} and {@code
 * server/config/config.go}.
 */
final class ConfigChecks {
    private static final int WORKERS_MAX = 8;
    private static final long SPLIT_CHECK_NANOS_MIN = 1_000_000;
    private static final long SPLIT_CHECK_NANOS_MAX = 100_000_000;
    private static final double MEMORY_MAX = 0.99;
    private static final double GC_TRIGGER_MIN = 0.5;
    private static final double GC_TUNER_MAX = 0.9;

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
     * @throws Refusal the changed settings do not fit
     */
    static void check(ConfigDocument before, ConfigDocument after) {
        if (ConfigEdit.changed(before, after, "schedule")) {
            schedule(ConfigView.section(after, "schedule"));
        }
        if (ConfigEdit.changed(before, after, "replication")) {
            replication(ConfigView.section(after, "replication"));
        }
        if (ConfigEdit.changed(before, after, "pd-server")) {
            server(ConfigView.section(after, "pd-server"));
        }
        if (ConfigEdit.changed(before, after, "keyspace")) {
            keyspace(after);
        }
        if (ConfigEdit.changed(before, after, "replication-mode")) {
            mode(after);
        }
        if (ConfigEdit.changed(
                before, after, "micro-service", "enable-resource-manager-fallback")) {
            throw new Refusal(ConfigErrors.NOT_WHILE_RUNNING, "enable-resource-manager-fallback");
        }
        // What scheduling cannot read must never be stored: no member could lead then.
        after.settings();
    }

    private static void schedule(Map<String, Object> section) {
        if (section.get("default-store-limit") instanceof Map<?, ?> limits) {
            for (String name : List.of("add-peer", "remove-peer")) {
                if (number(limits.get(name)) < 0) {
                    throw new Refusal(ConfigErrors.LIMIT, "default-store-limit." + name);
                }
            }
        }
        if (number(section.get("tolerant-size-ratio")) < 0) {
            throw new Refusal(ConfigErrors.NEGATIVE, "tolerant-size-ratio");
        }
        within(section, "low-space-ratio", 0, 1);
        within(section, "high-space-ratio", 0, 1);
        if (number(section.get("low-space-ratio")) <= number(section.get("high-space-ratio"))) {
            throw new Refusal(ConfigErrors.SPACE_RATIOS);
        }
        choice(section, "leader-schedule-policy", Set.of("count", "size"));
        String threshold = "slow-store-evicting-affected-store-ratio-threshold";
        if (number(section.get(threshold)) == 0) {
            throw new Refusal(ConfigErrors.UNSET, threshold);
        }
        double workers = number(section.get("patrol-region-worker-count"));
        if (workers < 1 || workers > WORKERS_MAX) {
            throw new Refusal(ConfigErrors.WORKERS, "patrol-region-worker-count", 1, WORKERS_MAX);
        }
        for (String name : DEPRECATED) {
            if (section.containsKey(name)) {
                throw new Refusal(ConfigErrors.DEPRECATED, name);
            }
        }
    }

    private static void replication(Map<String, Object> section) {
        List<String> labels = words(section.get("location-labels"));
        labels.forEach(LabelFormat::checkKey);
        Object level = section.get("isolation-level");
        if (!level.equals("") && !labels.contains(level)) {
            throw new Refusal(ConfigErrors.ISOLATION_LEVEL);
        }
    }

    static List<String> words(Object joined) {
        return joined.equals("") ? List.of() : List.of(((String) joined).split(",", -1));
    }

    private static void server(Map<String, Object> section) {
        choice(section, "key-type", Set.of("table", "raw", "txn"));
        if (number(section.get("flow-round-by-digit")) < 0) {
            throw new Refusal(ConfigErrors.FLOW_ROUNDING);
        }
        within(section, "server-memory-limit", 0, MEMORY_MAX);
        within(section, "server-memory-limit-gc-trigger", GC_TRIGGER_MIN, MEMORY_MAX);
        within(section, "gc-tuner-threshold", 0, GC_TUNER_MAX);
    }

    private static void keyspace(ConfigDocument config) {
        String interval = "check-region-split-interval";
        long nanos =
                GoTime.durationNanos((String) ConfigView.section(config, "keyspace").get(interval));
        if (nanos < SPLIT_CHECK_NANOS_MIN || nanos > SPLIT_CHECK_NANOS_MAX) {
            throw new Refusal(ConfigErrors.RANGE, "[keyspace] " + interval, "1ms", "100ms");
        }
        if (ConfigView.millis(config, "keyspace", interval)
                >= ConfigView.millis(config, "keyspace", "wait-region-split-timeout")) {
            throw new Refusal(ConfigErrors.SPLIT_WAIT);
        }
    }

    private static void mode(ConfigDocument config) {
        Object mode = config.get("replication-mode", "replication-mode");
        if (mode != null && !((String) mode).matches("(?i)majority|dr[-_]auto[-_]sync")) {
            throw new Refusal(ConfigErrors.REPLICATION_MODE, mode);
        }
    }

    private static void choice(Map<String, Object> section, String name, Set<String> words) {
        Object word = section.get(name);
        if (!words.contains(word)) {
            throw new Refusal(ConfigErrors.CHOICE, name, word);
        }
    }

    private static void within(Map<String, Object> section, String name, double min, double max) {
        double value = number(section.get(name));
        if (value < min || value > max) {
            throw new Refusal(ConfigErrors.RANGE, name, text(min), text(max));
        }
    }

    private static String text(double bound) {
        return bound == Math.rint(bound) ? String.valueOf((long) bound) : String.valueOf(bound);
    }

    private static double number(Object value) {
        return value instanceof Number number ? number.doubleValue() : 0;
    }
}
