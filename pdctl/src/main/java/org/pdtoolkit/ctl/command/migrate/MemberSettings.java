package org.pdtoolkit.ctl.command.migrate;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.units.NodeDefaults;
import org.pdtoolkit.units.PdRelease;

/**
 * The settings that a member of pd-server takes from its file, under pd-node's names.
 *
 * @param defaults the default configuration of that release
 */
record MemberSettings(Object config, Object defaults) {
    /** The keys that pd-node gets if they differ from pd-server's defaults. */
    private static final List<String> CHANGED_KEYS =
            List.of(
                    "lease",
                    "tick-interval",
                    "election-interval",
                    "enable-prevote",
                    "enable-grpc-gateway",
                    "tso-save-interval",
                    "tso-update-physical-interval",
                    "quota-backend-bytes",
                    "max-request-bytes",
                    "auto-compaction-mode",
                    "auto-compaction-retention-v2",
                    "security.cacert-path",
                    "security.cert-path",
                    "security.key-path",
                    "security.cert-allowed-cn",
                    "security.redact-info-log",
                    "security.encryption.data-encryption-method",
                    "security.encryption.master-key.type",
                    "security.encryption.master-key.path");

    /** These keys move together, because the election timeout must span several ticks. */
    private static final List<String> RAFT_TIMING = List.of("tick-interval", "election-interval");

    static MemberSettings of(LiveCluster cluster, Object config) {
        return new MemberSettings(config, cluster.get(ConfigApi.DEFAULTS.raw()));
    }

    /** Returns the value of a dotted key, or null. */
    Object get(String key) {
        return find(config, key);
    }

    /** Returns the keys that the script for systemd writes into pd-node's file. */
    List<String> changed() {
        boolean timing = RAFT_TIMING.stream().anyMatch(this::isChanged);
        return CHANGED_KEYS.stream()
                .filter(key -> RAFT_TIMING.contains(key) ? timing : isChanged(key))
                .toList();
    }

    /**
     * Describes each setting that has pd-server's default now, and will have pd-node's.
     *
     * @param sameFile whether pd-node will read pd-server's file instead of the script's
     */
    List<String> changingDefaults(boolean sameFile) {
        List<String> changes = new ArrayList<>();
        for (String key : CHANGED_KEYS) {
            boolean kept = sameFile ? isChanged(key) : changed().contains(key);
            String now = Json.compact(get(key)).replace("\"", "");
            if (!kept
                    && get(key) != null
                    && !NodeDefaults.VALUES.getOrDefault(key, now).equals(now)) {
                changes.add(key + " from " + now + " to " + NodeDefaults.VALUES.get(key));
            }
        }
        return changes;
    }

    private boolean isChanged(String key) {
        return !RecordComparison.equal(get(key), find(defaults, key));
    }

    private static Object find(Object tree, String key) {
        Object value = at(tree, key);
        return value != null ? value : at(tree, PdRelease.OLD_SETTING_NAMES.getOrDefault(key, key));
    }

    private static Object at(Object tree, String dottedKey) {
        Object value = tree;
        for (String name : dottedKey.split("\\.", -1)) {
            value = Json.fields(value).get(name);
        }
        return value;
    }
}
