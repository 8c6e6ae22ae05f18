package org.pdtoolkit.config;

import static org.pdtoolkit.config.ConfigKey.key;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.config.ConfigKey.Group;

/** The options in {@link ConfigSchema} that implement etcd's client port and logging flags. */
public final class EtcdKeys {
    private static final List<ConfigKey<?>> LIST = new ArrayList<>();
    private static final Set<String> STREAMS =
            Set.of("default", "stderr", "stdout", "systemd/journal");

    public static final ConfigKey<Boolean> ENABLE_GRPC_GATEWAY =
            key("enable-grpc-gateway", ConfigType.bool(), Group.MEMBER)
                    .defaults("true")
                    .doc("Serve etcd's API as JSON under /v3/ on the client port.")
                    .register(LIST::add);

    public static final ConfigKey<List<URI>> METRICS_URLS =
            key("listen-metrics-urls", ConfigType.listenUrls(), Group.MEMBER)
                    .doc(
                            "Further URLs to listen on that serve only /metrics, /health,"
                                    + " /livez and /readyz. An http URL needs no client"
                                    + " certificate, which suits probes.")
                    .register(LIST::add);

    public static final ConfigKey<Boolean> INITIAL_ELECTION_TICK_ADVANCE =
            key("initial-election-tick-advance", ConfigType.bool(), Group.CLUSTER)
                    .defaults("true")
                    .doc(
                            "After a restart, campaign as soon as this member may vote,"
                                    + " if no leader has contacted it. Needs pre-vote, which"
                                    + " protects a working leader.")
                    .register(LIST::add);

    public static final ConfigKey<Long> MAX_TXN_OPS =
            key("max-txn-ops", ConfigType.integer(1, Integer.MAX_VALUE), Group.STORAGE)
                    .defaults("128")
                    .doc(
                            "Maximum number of comparisons, and of operations per branch,"
                                    + " in the transaction of an etcd client.")
                    .register(LIST::add);

    public static final ConfigKey<Long> GRPC_KEEPALIVE_MIN_TIME =
            keepalive(
                    "grpc-keepalive-min-time",
                    "5s",
                    "Minimum interval between keepalive pings from a gRPC client; 0"
                            + " means the default.");

    public static final ConfigKey<Long> GRPC_KEEPALIVE_INTERVAL =
            keepalive(
                    "grpc-keepalive-interval",
                    "2h",
                    "Idle time after which a gRPC client is pinged, at least 10s; 0 means the"
                            + " default.");

    public static final ConfigKey<Long> GRPC_KEEPALIVE_TIMEOUT =
            keepalive(
                    "grpc-keepalive-timeout",
                    "20s",
                    "Time to wait for the response to a keepalive ping before closing"
                            + " the connection; 0 means the default.");

    public static final ConfigKey<Long> MAX_CONCURRENT_STREAMS =
            key("max-concurrent-streams", ConfigType.integer(0, 0xffff_ffffL), Group.STORAGE)
                    .defaults("0")
                    .doc(
                            "Maximum number of concurrent gRPC calls per client"
                                    + " connection, up to 100000. 0 means 1000, or 100000 with"
                                    + " etcd-only.")
                    .register(LIST::add);

    static final ConfigKey<List<String>> LOG_OUTPUTS =
            key("log-outputs", ConfigType.pathList("TARGET"), Group.LOG)
                    .alias("log-output")
                    .doc(
                            "Log destinations, as in etcd; an alternative to log-file."
                                    + " Only the first file in the list is used. The targets"
                                    + " default, stderr, stdout and systemd/journal all mean"
                                    + " standard error.")
                    .register(LIST::add);

    static final ConfigKey<Boolean> DEBUG =
            key("debug", ConfigType.bool(), Group.LOG)
                    .defaults("false")
                    .reloadable()
                    .doc("Same as log-level=debug.")
                    .register(LIST::add);

    static final List<ConfigKey<?>> ROWS = Collections.unmodifiableList(LIST);

    private EtcdKeys() {}

    private static ConfigKey<Long> keepalive(String name, String time, String doc) {
        return key(name, ConfigType.durationOrNanos(time), Group.MEMBER)
                .defaults(time)
                .doc(doc)
                .register(LIST::add);
    }

    /** Returns the first file among the log outputs. */
    static Optional<Path> logFile(NodeConfig config) {
        return config.find(LOG_OUTPUTS).orElse(List.of()).stream()
                .filter(target -> !STREAMS.contains(target))
                .findFirst()
                .map(Path::of);
    }
}
