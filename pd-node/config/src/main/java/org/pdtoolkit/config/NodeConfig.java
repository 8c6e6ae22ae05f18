package org.pdtoolkit.config;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.config.DiscoverySettings.Login;
import org.pdtoolkit.config.DiscoverySettings.Registry;
import org.pdtoolkit.config.DiscoverySettings.Srv;
import org.pdtoolkit.config.DiscoverySettings.Timeouts;
import org.pdtoolkit.config.DiscoverySettings.TokenUrl;
import org.pdtoolkit.config.DiscoverySettings.Transport;
import org.pdtoolkit.member.disk.StorageChoice;

/**
 * The validated configuration of a node. Immutable and thread-safe.
 *
 * <p>Every value was parsed by its option in {@link ConfigSchema} and has passed {@link
 * ConfigValidator}. An option that the user did not set has its default, which may be derived from
 * other options.
 */
public final class NodeConfig {
    /** PD's default quota, used when the option is 0. */
    private static final long DEFAULT_QUOTA_BYTES = 8L << 30;

    /** etcd's default quota, used when the option is 0 in etcd-only mode. */
    private static final long ETCD_QUOTA_BYTES = 2L << 30;

    private static final int HEARTBEAT_TICKS = 1;
    private static final long SNAPSHOT_COUNT = 10_000;
    private static final int BCRYPT_COST_MIN = 4;
    private static final int BCRYPT_COST_MAX = 31;
    private static final int BCRYPT_COST = 10;

    private final Map<ConfigKey<?>, Object> values;
    private final Map<String, Object> clusterSettings;
    private final Map<String, String> labels;

    /**
     * The PEM files for TLS.
     *
     * @param caCert the CA certificates; if present, clients and peers must present a certificate
     * @param cert this member's certificate chain; present if and only if {@code key} is present
     * @param key this member's private key
     */
    public record Security(Optional<Path> caCert, Optional<Path> cert, Optional<Path> key) {}

    /**
     * Client authentication settings.
     *
     * @param tokenTtlSeconds the lifetime of a simple token since its last use
     * @param certificateNames whether the common name of a client certificate is used as the user
     *     name
     */
    public record Auth(
            AuthToken token, long tokenTtlSeconds, int bcryptCost, boolean certificateNames) {}

    /** Whether the node runs as a member, a proxy or a read-only proxy. */
    public enum ProxyMode {
        OFF,
        ON,
        READONLY
    }

    /**
     * Proxy mode settings.
     *
     * @param endpoints the client URLs that provide the member list; if empty, peer URLs are used
     * @param failureWait the delay before an unreachable member is retried
     * @param refresh the refresh interval of the member list
     * @param dial the connect timeout
     * @param write the maximum time without progress while sending a request
     * @param read the maximum time without progress while reading a response; zero means no limit
     */
    public record Proxy(
            ProxyMode mode,
            List<URI> endpoints,
            Duration failureWait,
            Duration refresh,
            Duration dial,
            Duration write,
            Duration read) {}

    /**
     * Creates a configuration from parsed values. Only {@link ConfigLoader} calls this constructor.
     */
    NodeConfig(
            Map<ConfigKey<?>, Object> values,
            Map<String, Object> clusterSettings,
            Map<String, String> labels) {
        this.labels = Map.copyOf(labels);
        this.values = new LinkedHashMap<>(values);
        this.clusterSettings = Collections.unmodifiableMap(new LinkedHashMap<>(clusterSettings));
    }

    /**
     * Returns the cluster-wide settings in the file by dotted key, such as {@code
     * replication.max-replicas}. Values have the file's types and are not validated here.
     */
    public Map<String, Object> clusterSettings() {
        return clusterSettings;
    }

    /** Returns an option's value, or empty if the option is unset and has no default. */
    // The cast is safe: ConfigLoader stores only values returned by the option's own parser.
    @SuppressWarnings("unchecked")
    public <T> Optional<T> find(ConfigKey<T> option) {
        return Optional.ofNullable((T) values.get(option));
    }

    private <T> T get(ConfigKey<T> option) {
        return find(option).orElseThrow();
    }

    /** Returns the name of this member. */
    public String name() {
        return get(ConfigSchema.NAME);
    }

    /** Returns the data directory, which may not exist yet. */
    public Path dataDir() {
        return get(ConfigSchema.DATA_DIR);
    }

    /** Returns the client listen URLs. Each host is an IP address or localhost. */
    public List<URI> clientUrls() {
        return get(ConfigSchema.CLIENT_URLS);
    }

    /** Returns the HTTP-only listen URLs; usually empty. */
    public List<URI> clientHttpUrls() {
        return find(ConfigSchema.CLIENT_HTTP_URLS).orElse(List.of());
    }

    /** Returns the URLs that serve only the metrics and the health checks. */
    public List<URI> metricsUrls() {
        return find(EtcdKeys.METRICS_URLS).orElse(List.of());
    }

    /** Returns the advertised client URLs. */
    public List<URI> advertiseClientUrls() {
        return get(ConfigSchema.ADVERTISE_CLIENT_URLS);
    }

    /** Returns the peer listen URLs. Each host is an IP address or localhost. */
    public List<URI> peerUrls() {
        return get(ConfigSchema.PEER_URLS);
    }

    /** Returns the advertised peer URLs. */
    public List<URI> advertisePeerUrls() {
        return get(ConfigSchema.ADVERTISE_PEER_URLS);
    }

    /**
     * Returns the initial members' peer URLs by name, in the order given, or an empty map if
     * discovery is used. Only a member without data uses this value.
     */
    public Map<String, List<String>> initialCluster() {
        return find(ConfigSchema.INITIAL_CLUSTER).orElse(Map.of());
    }

    /** Returns the discovery settings, or empty if the initial cluster is configured statically. */
    public Optional<DiscoverySettings> discovery() {
        Optional<DiscoverySettings> srv =
                find(ConfigSchema.DISCOVERY_SRV)
                        .map(d -> new Srv(d, find(ConfigSchema.DISCOVERY_SRV_NAME)));
        Optional<DiscoverySettings> tokenUrl =
                find(ConfigSchema.DISCOVERY)
                        .map(url ->
                                new TokenUrl(
                                        url,
                                        find(ConfigSchema.DISCOVERY_PROXY),
                                        get(ConfigSchema.DISCOVERY_FALLBACK).equals("proxy")));
        return find(ConfigSchema.DISCOVERY_ENDPOINTS)
                .map(this::registry)
                .or(() -> srv)
                .or(() -> tokenUrl);
    }

    private DiscoverySettings registry(List<String> endpoints) {
        return new Registry(
                endpoints,
                get(ConfigSchema.DISCOVERY_TOKEN),
                discoveryLogin(),
                new Transport(
                        get(ConfigSchema.DISCOVERY_INSECURE_TRANSPORT),
                        get(ConfigSchema.DISCOVERY_INSECURE_SKIP_TLS_VERIFY),
                        find(ConfigSchema.DISCOVERY_CACERT),
                        find(ConfigSchema.DISCOVERY_CERT),
                        find(ConfigSchema.DISCOVERY_KEY)),
                new Timeouts(
                        get(ConfigSchema.DISCOVERY_DIAL_TIMEOUT),
                        get(ConfigSchema.DISCOVERY_REQUEST_TIMEOUT),
                        get(ConfigSchema.DISCOVERY_KEEPALIVE_TIME),
                        get(ConfigSchema.DISCOVERY_KEEPALIVE_TIMEOUT)));
    }

    /**
     * Parses {@code user[:password]}. If {@code discovery-password} is set, the whole value is the
     * user name, as in etcd.
     */
    private Optional<Login> discoveryLogin() {
        Optional<String> password = find(ConfigSchema.DISCOVERY_PASSWORD);
        return find(ConfigSchema.DISCOVERY_USER)
                .map(user -> {
                    int colon = password.isPresent() ? -1 : user.indexOf(':');
                    return colon < 0
                            ? new Login(user, password.orElse(""))
                            : new Login(user.substring(0, colon), user.substring(colon + 1));
                });
    }

    /** Returns {@code new} or {@code existing}. Only a member without data uses this value. */
    public String initialClusterState() {
        return get(ConfigSchema.INITIAL_CLUSTER_STATE);
    }

    /**
     * Returns the client URLs of the cluster to join. Only a member without data uses this value.
     */
    public Optional<List<URI>> join() {
        return find(ConfigSchema.JOIN).filter(urls -> !urls.isEmpty());
    }

    /** Returns whether to reject membership changes that could cause a loss of quorum. */
    public boolean strictReconfigCheck() {
        return get(ConfigSchema.STRICT_RECONFIG_CHECK);
    }

    /** Returns the maximum number of learners in the cluster. */
    public int maxLearners() {
        return Math.toIntExact(get(ConfigSchema.MAX_LEARNERS));
    }

    /**
     * Returns the URLs with host names replaced by IP addresses. A URL whose host does not resolve
     * is unchanged.
     */
    public static Set<String> resolved(Set<String> urls) {
        return ConfigValidator.resolved(urls);
    }

    /** Returns whether to restart as a one-member cluster with the existing data. */
    public boolean forceNewCluster() {
        return get(ConfigSchema.FORCE_NEW_CLUSTER);
    }

    /** Returns the token from which the cluster and member ids are derived. */
    public String initialClusterToken() {
        return get(ConfigSchema.INITIAL_CLUSTER_TOKEN);
    }

    /** Returns whether to run as a plain etcd server, without PD services. */
    public boolean etcdOnly() {
        return get(ConfigSchema.ETCD_ONLY);
    }

    /** Returns whether the leader reads the stores' configuration from their status addresses. */
    public boolean syncStoreConfig() {
        return get(ConfigSchema.SYNC_STORE_CONFIG);
    }

    /** Returns the PD version that this member reports to clients. */
    public String announcedVersion() {
        return get(ConfigSchema.ANNOUNCED_VERSION);
    }

    /** Returns the size limit of the member's history, or 0 if the history is off. */
    public long historySizeBytes() {
        return get(HistoryKeys.SIZE);
    }

    public long historyRetentionMillis() {
        return get(HistoryKeys.RETENTION);
    }

    public boolean tsoFastPath() {
        return get(TuningKeys.TSO_FAST_PATH);
    }

    public boolean unaryFastPath() {
        return get(TuningKeys.UNARY_FAST_PATH);
    }

    public boolean throttleHeartbeats() {
        return get(TuningKeys.THROTTLE_HEARTBEATS);
    }

    /** Returns the name of the storage backend. */
    public String storage() {
        return get(ConfigSchema.STORAGE);
    }

    /** Returns the storage backend's options by name. The backend validates them. */
    public Map<String, String> storageOptions() {
        return find(ConfigSchema.STORAGE_OPTIONS).orElse(Map.of());
    }

    /** Returns the Raft tick interval in milliseconds. */
    public int tickMillis() {
        return Math.toIntExact(get(ConfigSchema.TICK_INTERVAL));
    }

    /** Returns the number of ticks between Raft heartbeats, which is always 1, as in pd-server. */
    public int heartbeatTicks() {
        return HEARTBEAT_TICKS;
    }

    /**
     * Returns the election timeout in ticks, at least 5. Raft randomizes the timeout up to twice
     * this value.
     */
    public int electionTicks() {
        return Math.toIntExact(get(ConfigSchema.ELECTION_INTERVAL) / tickMillis());
    }

    /** Returns whether Raft pre-vote is enabled. */
    public boolean preVote() {
        return get(ConfigSchema.PRE_VOTE);
    }

    /** Returns the PD leader's lease in seconds. */
    public int leaseSeconds() {
        return Math.toIntExact(get(ConfigSchema.LEASE));
    }

    /**
     * Returns how far ahead, in milliseconds, the TSO allocator persists its upper bound ({@code
     * tso-save-interval}).
     */
    public long tsoSaveIntervalMillis() {
        return get(ConfigSchema.TSO_SAVE_INTERVAL);
    }

    /**
     * Returns the interval in milliseconds at which the physical part of timestamps advances,
     * clamped to the allowed range.
     */
    public long tsoUpdateIntervalMillis() {
        return Math.max(
                ConfigSchema.TSO_UPDATE_MILLIS_MIN,
                Math.min(
                        ConfigSchema.TSO_UPDATE_MILLIS_MAX,
                        get(ConfigSchema.TSO_UPDATE_PHYSICAL_INTERVAL)));
    }

    /** Returns the interval between leader priority checks in milliseconds. */
    public long leaderPriorityCheckMillis() {
        return get(ConfigSchema.LEADER_PRIORITY_CHECK_INTERVAL);
    }

    /** Returns whether local TSO is enabled. */
    public boolean localTso() {
        return get(ConfigSchema.ENABLE_LOCAL_TSO);
    }

    /** Returns this member's datacenter, or an empty string if it is not set. */
    public String zone() {
        return find(ConfigSchema.ZONE).orElse("");
    }

    /** Returns this member's labels, including its zone, sorted by key. */
    public Map<String, String> labels() {
        Map<String, String> all = new TreeMap<>(labels);
        if (!zone().isEmpty()) {
            all.put("zone", zone());
        }
        return all;
    }

    /** Returns the number of applied entries between snapshots. */
    public long snapshotCount() {
        long count = get(ConfigSchema.SNAPSHOT_COUNT);
        return count == 0 ? SNAPSHOT_COUNT : count;
    }

    /** Returns the number of log entries to keep after a snapshot. */
    public long snapshotCatchUpEntries() {
        return get(ConfigSchema.SNAPSHOT_CATCH_UP_ENTRIES);
    }

    /** Returns the maximum size of a client request in bytes. */
    public int maxRequestBytes() {
        return Math.toIntExact(get(ConfigSchema.MAX_REQUEST_BYTES));
    }

    /** Returns whether the user set a positive storage quota. */
    public boolean quotaIsSet() {
        return get(ConfigSchema.QUOTA_BACKEND_BYTES) > 0;
    }

    /**
     * Returns the store size in bytes above which writes are rejected. A small heap can lower the
     * effective quota.
     */
    public long quotaBackendBytes() {
        long bytes = get(ConfigSchema.QUOTA_BACKEND_BYTES);
        if (bytes != 0) {
            return bytes < 0 ? Long.MAX_VALUE : bytes;
        }
        return get(ConfigSchema.ETCD_ONLY) ? ETCD_QUOTA_BYTES : DEFAULT_QUOTA_BYTES;
    }

    /**
     * Returns the interval between corruption checks in milliseconds, or 0 if they are disabled.
     */
    public long corruptCheckMillis() {
        return get(ConfigSchema.CORRUPT_CHECK_TIME);
    }

    /** Returns the auto-compaction mode and retention. */
    public AutoCompaction autoCompaction() {
        return AutoCompaction.of(
                get(ConfigSchema.AUTO_COMPACTION_MODE),
                get(ConfigSchema.AUTO_COMPACTION_RETENTION));
    }

    /** Returns the interval between watch progress notifications. */
    public Duration watchProgressInterval() {
        return Duration.ofMillis(get(ConfigSchema.WATCH_PROGRESS_NOTIFY_INTERVAL));
    }

    /** Returns the bcrypt cost factor, or the default if the configured value is out of range. */
    int bcryptCost() {
        long cost = get(ConfigSchema.BCRYPT_COST);
        return cost < BCRYPT_COST_MIN || cost > BCRYPT_COST_MAX ? BCRYPT_COST : (int) cost;
    }

    /** Returns the client authentication settings. */
    public Auth auth() {
        return new Auth(
                AuthToken.of(get(ConfigSchema.AUTH_TOKEN)),
                get(ConfigSchema.AUTH_TOKEN_TTL),
                bcryptCost(),
                get(ConfigSchema.CLIENT_CERT_AUTH));
    }

    /** Returns the proxy mode settings. */
    public Proxy proxy() {
        return new Proxy(
                ProxyMode.valueOf(get(ProxyKeys.PROXY).toUpperCase(Locale.ROOT)),
                find(ProxyKeys.ENDPOINTS).orElse(List.of()),
                Duration.ofMillis(get(ProxyKeys.PROXY_FAILURE_WAIT)),
                Duration.ofMillis(get(ProxyKeys.PROXY_REFRESH_INTERVAL)),
                Duration.ofMillis(get(ProxyKeys.PROXY_DIAL_TIMEOUT)),
                Duration.ofMillis(get(ProxyKeys.PROXY_WRITE_TIMEOUT)),
                Duration.ofMillis(get(ProxyKeys.PROXY_READ_TIMEOUT)));
    }

    /** Returns the allowed CORS origins; {@code *} allows all. */
    public Set<String> cors() {
        return words(ConfigSchema.CORS);
    }

    /** Returns the hosts accepted in HTTP requests without TLS; {@code *} allows all. */
    public Set<String> hostWhitelist() {
        return words(ConfigSchema.HOST_WHITELIST);
    }

    private Set<String> words(ConfigKey<String> option) {
        return Arrays.stream(find(option).orElse("").split(","))
                .map(String::trim)
                .filter(word -> !word.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the TLS files of the client port. Falls back to the peer port's files if no client
     * certificate or key is set.
     */
    public Security security() {
        return find(ConfigSchema.CERT).isPresent() || find(ConfigSchema.KEY).isPresent()
                ? new Security(
                        find(ConfigSchema.CACERT), find(ConfigSchema.CERT), find(ConfigSchema.KEY))
                : new Security(
                        find(ConfigSchema.CACERT).or(() -> find(ConfigSchema.PEER_CACERT)),
                        find(ConfigSchema.PEER_CERT),
                        find(ConfigSchema.PEER_KEY));
    }

    /**
     * Returns the TLS files of the peer port. The CA and the key pair each default to those of the
     * client port.
     */
    public Security peerSecurity() {
        boolean own =
                find(ConfigSchema.PEER_CERT).isPresent() || find(ConfigSchema.PEER_KEY).isPresent();
        return new Security(
                find(ConfigSchema.PEER_CACERT).or(() -> find(ConfigSchema.CACERT)),
                find(own ? ConfigSchema.PEER_CERT : ConfigSchema.CERT),
                find(own ? ConfigSchema.PEER_KEY : ConfigSchema.KEY));
    }

    /** Returns the log level: debug, info, warn, error or fatal. */
    public String logLevel() {
        if (get(EtcdKeys.DEBUG)) {
            return "debug";
        }
        return switch (get(LogKeys.LOG_LEVEL)) {
            case "warning" -> "warn";
            case "panic", "dpanic" -> "fatal";
            default -> get(LogKeys.LOG_LEVEL);
        };
    }

    /** Returns the log file, or empty to log to standard error. */
    public Optional<Path> logFile() {
        return find(LogKeys.LOG_FILE).or(() -> EtcdKeys.logFile(this));
    }

    /** Returns the log format: {@code text} or {@code json}. */
    public String logFormat() {
        return get(LogKeys.LOG_FORMAT).equals("json") ? "json" : "text";
    }

    /**
     * Returns the backend, its options and its encryption. Reads the master key.
     *
     * @throws org.pdtoolkit.storage.StorageException.Incompatible if the key cannot be read
     */
    public StorageChoice storageChoice() {
        return new StorageChoice(storage(), storageOptions(), EncryptionKeys.read(this));
    }

    /**
     * Returns the redaction mode for user data in the log: {@code false}, {@code true} or {@code
     * marker}.
     */
    public String redactInfoLog() {
        return get(LogKeys.REDACT_INFO_LOG);
    }

    /** Returns the size in bytes at which the log file is rotated. */
    public long logFileMaxBytes() {
        return get(LogKeys.LOG_FILE_MAX_SIZE) << 20;
    }

    /** Returns the number of days to keep rotated log files; 0 means forever. */
    public int logFileMaxDays() {
        return Math.toIntExact(get(LogKeys.LOG_FILE_MAX_DAYS));
    }

    /** Returns the number of rotated log files to keep; 0 means all. */
    public int logFileMaxBackups() {
        return Math.toIntExact(get(LogKeys.LOG_FILE_MAX_BACKUPS));
    }

    /** Returns the configured Pushgateway address. Pushing metrics is not implemented. */
    public Optional<String> metricsAddr() {
        return find(LogKeys.METRICS_ADDR);
    }

    /**
     * Returns the reasons why this member cannot bootstrap a cluster: its name or its peer URLs are
     * missing from the initial members.
     *
     * <p>{@link ConfigLoader} reports these as errors only if the data directory is absent or
     * empty, because a member with data ignores the initial cluster. If a non-empty directory turns
     * out to hold no member data, the startup code must call this method again.
     *
     * @param members the peer URLs by name, from {@link #initialCluster} or from discovery
     */
    public List<String> bootstrapProblems(Map<String, List<String>> members) {
        return ConfigValidator.bootstrapProblems(this, members);
    }

    /**
     * Returns the names of the options that differ in {@code other} and require a restart to
     * change.
     */
    public List<String> changesRequiringRestart(NodeConfig other) {
        return ConfigSchema.options().stream()
                .filter(option -> !option.reloadable())
                .filter(option -> !Objects.equals(values.get(option), other.values.get(option)))
                .map(ConfigKey::name)
                .toList();
    }

    /** Returns all values as {@code key=value} lines for the start-up log, with secrets masked. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        values.forEach((option, value) ->
                text.append(option)
                        .append('=')
                        .append(option.secret() ? "***" : value)
                        .append('\n'));
        return text.toString();
    }
}
