package org.pdtoolkit.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Lists the etcd flags and pd-server file keys that pd-node recognizes but does not implement, so
 * that existing command lines and files still work.
 *
 * <p>An option that does not affect security is accepted with a warning. A security option, such as
 * {@code auto-tls}, is rejected unless it is disabled, because ignoring it would make the node less
 * secure than the user requested.
 *
 * <p>The names come from the help of etcd 3.4 to 3.6 and the configuration types of pd-server 8.
 */
public final class UnimplementedOptions {

    /** How pd-node handles an unimplemented option. */
    enum Effect {
        /** The option is accepted with a warning. */
        IGNORED,
        /**
         * The option is rejected as not supported, unless its value is empty, disabled, or the
         * default of PD or etcd.
         */
        REFUSED
    }

    private static final Set<String> ETCD_SWITCHES =
            Set.of(
                    "enable-log-rotation",
                    "enable-pprof",
                    "enable-v2",
                    "socket-reuse-address",
                    "socket-reuse-port",
                    "unsafe-no-fsync",
                    "auto-tls",
                    "peer-auto-tls",
                    "compact-hash-check-enabled",
                    "initial-corrupt-check",
                    "memory-mlock",
                    "peer-skip-client-san-verification",
                    "stop-grpc-service-on-defrag",
                    "enable-lease-checkpoint",
                    "enable-lease-checkpoint-persist",
                    "txn-mode-write-with-shared-buffer",
                    "enable-distributed-tracing");

    private static final Set<String> ETCD_VALUES =
            Set.of(
                    "backend-batch-interval",
                    "backend-batch-limit",
                    "backend-bbolt-freelist-type",
                    "bootstrap-defrag-threshold-megabytes",
                    "client-cert-file",
                    "client-key-file",
                    // Flags of etcd 0.4, which etcd 3.5 still accepts silently.
                    "cluster-active-size",
                    "cluster-remove-delay",
                    "cluster-sync-interval",
                    "max-result-buffer",
                    "max-retry-attempts",
                    "peer-election-timeout",
                    "peer-heartbeat-interval",
                    "retry-interval",
                    "snapshot",
                    "compact-hash-check-time",
                    "compaction-batch-limit",
                    "compaction-sleep-interval",
                    "distributed-tracing-address",
                    "distributed-tracing-instance-id",
                    "distributed-tracing-sampling-rate",
                    "distributed-tracing-service-name",
                    "downgrade-check-time",
                    "enable-v2v3",
                    "feature-gates",
                    "log-package-levels",
                    "log-rotation-config-json",
                    "logger",
                    "max-snapshots",
                    "max-wals",
                    "metrics",
                    "peer-client-cert-file",
                    "peer-client-key-file",
                    "raft-read-timeout",
                    "raft-write-timeout",
                    "self-signed-cert-validity",
                    "v2-deprecation",
                    "wal-dir",
                    "warning-apply-duration",
                    "warning-unary-request-duration");

    /** Unsupported etcd security flags, each with the values that disable it. */
    private static final Map<String, List<String>> ETCD_SECURITY_FLAGS =
            Map.ofEntries(
                    Map.entry("auto-tls", List.of("false")),
                    Map.entry("peer-auto-tls", List.of("false")));

    /** The unsupported security flags that matter only if a listener uses TLS. */
    private static final Set<String> ONLY_WITH_TLS = Set.of("auto-tls", "peer-auto-tls");

    /** Pairs of a deprecated top-level PD key and its replacement, which wins if both are set. */
    static final List<String[]> PD_DEPRECATED_KEYS =
            List.of(
                    new String[] {"log-level", "log.level"},
                    new String[] {"log-file", "log.file.filename"});

    /**
     * The ignored keys of pd-server's file, by TOML table. An asterisk matches any key in the table
     * or its subtables.
     */
    private static final Map<String, String> PD_KEYS =
            Map.ofEntries(
                    Map.entry(
                            "",
                            "enable-dashboard enable-dynamic-config"
                                    + " max-concurrent-tso-proxy-streamings namespace-classifier"
                                    + " tso-proxy-recv-from-client-timeout"),
                    Map.entry("schedulers-payload", "*"),
                    Map.entry("metering", "*"),
                    Map.entry("metric", "job interval"),
                    Map.entry(
                            "log",
                            "disable-timestamp development disable-caller disable-stacktrace"
                                    + " disable-error-verbose sampling error-output-path timeout"
                                    + " timeout-action"),
                    Map.entry("log.sampling", "*"),
                    Map.entry(
                            "log.file",
                            "log-rotate compression is-buffered buffer-size"
                                    + " buffer-flush-interval"),
                    Map.entry("security.encryption", "data-key-rotation-period"),
                    Map.entry("security.encryption.master-key", "endpoint key-id region"),
                    Map.entry("pd-server", "trace-region-flow"),
                    Map.entry(
                            "schedule",
                            "leader-schedule-strategy store-limit-mode disable-raft-learner"
                                    + " disable-namespace-relocation"),
                    Map.entry(
                            "replication-mode.dr-auto-sync",
                            "wait-sync-timeout wait-async-timeout"),
                    Map.entry(
                            "dashboard",
                            "tidb-cacert-path tidb-cert-path tidb-key-path public-path-prefix"
                                    + " temp-dir internal-proxy enable-telemetry"
                                    + " enable-experimental disable-custom-prom-addr"),
                    Map.entry("keyspace", "disable-raw-kv-region-split"));

    /** Tables and top-level keys of pd-server's file that hold cluster-wide settings. */
    private static final Set<String> CLUSTER_SETTINGS =
            Set.of(
                    "schedule",
                    "replication",
                    "replication-mode",
                    "label-property",
                    "keyspace",
                    "controller",
                    "pd-server",
                    "micro-service",
                    "cluster-version");

    private UnimplementedOptions() {}

    /** Returns how an unimplemented etcd flag is handled, or empty if the flag is not listed. */
    static Optional<Effect> ofEtcdFlag(String spelling) {
        String plain = withoutExperimentalPrefix(spelling);
        if (ETCD_SECURITY_FLAGS.containsKey(plain)) {
            return Optional.of(Effect.REFUSED);
        }
        boolean known = ETCD_SWITCHES.contains(plain) || ETCD_VALUES.contains(plain);
        return known ? Optional.of(Effect.IGNORED) : Optional.empty();
    }

    /** Returns whether a key of pd-server's file is accepted with a warning. */
    static boolean ignoresFileKey(String dotted) {
        String table = dotted;
        while (!table.isEmpty()) {
            int dot = table.lastIndexOf('.');
            String inner = table.substring(dot + 1);
            table = dot < 0 ? "" : table.substring(0, dot);
            List<String> keys = List.of(PD_KEYS.getOrDefault(table, "").split(" "));
            boolean direct = dotted.equals(table.isEmpty() ? inner : table + "." + inner);
            if (keys.contains("*") || (direct && keys.contains(inner))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a dotted key is in a section of cluster-wide settings, even if no such
     * setting exists.
     */
    static boolean isClusterSetting(String dotted) {
        return CLUSTER_SETTINGS.contains(dotted.split("\\.", 2)[0]) && !ignoresFileKey(dotted);
    }

    /** Returns whether the value disables a {@link Effect#REFUSED} option. */
    static boolean isOff(String key, String value) {
        List<String> off = ETCD_SECURITY_FLAGS.get(withoutExperimentalPrefix(key));
        return value.isEmpty() || (off != null && off.contains(value));
    }

    /** Returns whether a {@link Effect#REFUSED} option has no effect on a node without TLS. */
    static boolean needsTls(String key) {
        return ONLY_WITH_TLS.contains(withoutExperimentalPrefix(key));
    }

    static boolean isEtcdSwitch(String spelling) {
        return ETCD_SWITCHES.contains(withoutExperimentalPrefix(spelling));
    }

    /** Returns the unimplemented etcd flags, sorted. */
    public static Set<String> etcdFlags() {
        Set<String> flags = new TreeSet<>(ETCD_VALUES);
        flags.addAll(ETCD_SWITCHES);
        flags.addAll(ETCD_SECURITY_FLAGS.keySet());
        return flags;
    }

    /** Returns the ignored keys of pd-server's file by TOML table, with tables and keys sorted. */
    static Map<String, List<String>> pdTables() {
        Map<String, List<String>> tables = new TreeMap<>();
        PD_KEYS.forEach((table, keys) ->
                tables.put(table, List.of(keys.split(" ")).stream().sorted().toList()));
        return tables;
    }

    /**
     * Removes the {@code experimental-} prefix, which etcd 3.5 has on flags that 3.6 accepts
     * without it.
     */
    private static String withoutExperimentalPrefix(String spelling) {
        return spelling.startsWith(CommandLineReader.EXPERIMENTAL)
                ? spelling.substring(CommandLineReader.EXPERIMENTAL.length())
                : spelling;
    }
}
