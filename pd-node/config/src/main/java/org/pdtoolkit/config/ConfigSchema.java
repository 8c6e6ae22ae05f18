package org.pdtoolkit.config;

import static org.pdtoolkit.config.ConfigKey.key;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.config.ConfigKey.Group;
import org.pdtoolkit.units.NodeDefaults;
import org.pdtoolkit.wire.Version;

/**
 * Defines every option of the node, in the order of the help and the man pages.
 *
 * <p>The definitions drive parsing, validation, {@code --help}, {@code pd-node.conf(5)}, {@code
 * pd-node(8)} and the example file. Names and defaults are pd-server's if it has the option, and
 * otherwise etcd's. etcd's names are accepted as aliases. {@link ConfigValidator} checks
 * constraints between options, and {@link UnimplementedOptions} lists the PD and etcd options that
 * are not implemented.
 */
public final class ConfigSchema {
    private static final List<ConfigKey<?>> LIST = new ArrayList<>();
    private static final long MEBIBYTE = 1L << 20;
    private static final long DAY_MILLIS = 86_400_000L;

    // ---- Member

    static final ConfigKey<Path> CONFIG =
            key("config", ConfigType.path("FILE"), Group.MEMBER)
                    .alias("config-file")
                    .notInFile()
                    .doc(
                            "Configuration file, in pd-server's TOML format or etcd's"
                                    + " YAML format.")
                    .register(LIST::add);

    static final ConfigKey<Boolean> CONFIG_CHECK =
            key("config-check", ConfigType.bool(), Group.MEMBER)
                    .defaults("false")
                    .notInFile()
                    .doc("Validate the configuration, print any problems, and exit.")
                    .register(LIST::add);

    public static final ConfigKey<String> NAME =
            key("name", ConfigType.memberName(), Group.MEMBER)
                    .derived("pd-<hostname>")
                    .doc("Name of this member, unique in the cluster.")
                    .register(LIST::add);

    public static final ConfigKey<Path> DATA_DIR =
            key("data-dir", ConfigType.path("DIR"), Group.MEMBER)
                    .derived("default.<name>")
                    .doc("Directory for this member's Raft log, state and snapshots.")
                    .register(LIST::add);

    public static final ConfigKey<List<URI>> CLIENT_URLS =
            key("client-urls", ConfigType.listenUrls(), Group.MEMBER)
                    .alias("listen-client-urls")
                    .defaults("http://127.0.0.1:2379")
                    .doc("URLs to listen on for client traffic. gRPC and HTTP share a port.")
                    .register(LIST::add);

    public static final ConfigKey<List<URI>> CLIENT_HTTP_URLS =
            key("listen-client-http-urls", ConfigType.listenUrls(), Group.MEMBER)
                    .doc(
                            "URLs to listen on for HTTP client traffic only. If this"
                                    + " option is set together with etcd-only, client-urls serve"
                                    + " only gRPC, as in etcd. Without etcd-only, client-urls keep"
                                    + " serving HTTP too, because PD members use them to call each"
                                    + " other.")
                    .register(LIST::add);

    public static final ConfigKey<List<URI>> ADVERTISE_CLIENT_URLS =
            key("advertise-client-urls", ConfigType.urls(), Group.MEMBER)
                    .derived("<client-urls>")
                    .doc("Client URLs of this member to advertise to clients and other members.")
                    .register(LIST::add);

    public static final ConfigKey<List<URI>> PEER_URLS =
            key("peer-urls", ConfigType.listenUrls(), Group.MEMBER)
                    .alias("listen-peer-urls")
                    .defaults("http://127.0.0.1:2380")
                    .doc("URLs to listen on for peer traffic from other members.")
                    .register(LIST::add);

    public static final ConfigKey<List<URI>> ADVERTISE_PEER_URLS =
            key("advertise-peer-urls", ConfigType.urls(), Group.MEMBER)
                    .alias("initial-advertise-peer-urls")
                    .derived("<peer-urls>")
                    .doc("Peer URLs that the other members use to reach this member.")
                    .register(LIST::add);

    // ---- Cluster

    public static final ConfigKey<Map<String, List<String>>> INITIAL_CLUSTER =
            key("initial-cluster", ConfigType.initialCluster(), Group.CLUSTER)
                    .derived("<name>=<advertise-peer-urls>")
                    .doc(
                            "Names and peer URLs of the initial members of a new"
                                    + " cluster. Ignored if the data directory is already"
                                    + " initialized.")
                    .register(LIST::add);

    public static final ConfigKey<String> INITIAL_CLUSTER_STATE =
            key("initial-cluster-state", ConfigType.choice("new", "existing"), Group.CLUSTER)
                    .defaults("new")
                    .doc(
                            "Use new to bootstrap a cluster, or existing to join a"
                                    + " running one. Ignored if the data directory is already"
                                    + " initialized.")
                    .register(LIST::add);

    public static final ConfigKey<String> INITIAL_CLUSTER_TOKEN =
            key("initial-cluster-token", ConfigType.text("TOKEN"), Group.CLUSTER)
                    .secret()
                    .defaults("pd-cluster")
                    .doc(
                            "Token from which the cluster and member ids are derived."
                                    + " Distinguishes clusters that use the same URLs.")
                    .register(LIST::add);

    public static final ConfigKey<List<URI>> JOIN =
            key("join", ConfigType.clientUrls(), Group.CLUSTER)
                    .doc(
                            "Client URLs or peer URLs of a running cluster to join; this member"
                                    + " adds itself to that cluster. Ignored if the data directory"
                                    + " is already initialized.")
                    .register(LIST::add);

    public static final ConfigKey<Boolean> FORCE_NEW_CLUSTER =
            key("force-new-cluster", ConfigType.bool(), Group.CLUSTER)
                    .defaults("false")
                    .doc(
                            "Restart as a one-member cluster after a permanent loss of quorum."
                                    + " Refused beside a member with a leader or newer writes."
                                    + " Stop all other members first. Keeps this member's data;"
                                    + " writes that it never received are lost. Ids and revisions"
                                    + " jump to 16-digit values, timestamps continue 10 minutes"
                                    + " ahead of the clock, watches end, and the GC safe point is"
                                    + " withheld from the stores until GC advances it. Takes effect"
                                    + " only once: later starts ignore the option while"
                                    + " force-new-cluster.done exists in the data directory. To use"
                                    + " it again, delete that file or start once without the"
                                    + " option.")
                    .register(LIST::add);

    public static final ConfigKey<Boolean> STRICT_RECONFIG_CHECK =
            key("strict-reconfig-check", ConfigType.bool(), Group.CLUSTER)
                    .defaults("true")
                    .doc("Reject membership changes that could cause a loss of quorum.")
                    .register(LIST::add);

    public static final ConfigKey<Long> MAX_LEARNERS =
            key("max-learners", ConfigType.integer(0, 100), Group.CLUSTER)
                    .defaults("1")
                    .doc("Maximum number of learners in the cluster.")
                    .register(LIST::add);

    public static final ConfigKey<Boolean> ETCD_ONLY =
            key("etcd-only", ConfigType.bool(), Group.CLUSTER)
                    .defaults("false")
                    .doc(
                            "Run as a plain etcd server, with Raft and the key-value"
                                    + " store but no PD services. Must be the same on all members.")
                    .register(LIST::add);

    public static final ConfigKey<Boolean> SYNC_STORE_CONFIG =
            key("sync-store-config", ConfigType.bool(), Group.CLUSTER)
                    .defaults("true")
                    .doc(
                            "Let the leader fetch region size and bucket settings from a"
                                    + " store's status address (GET /config). If false, the leader"
                                    + " does not connect to stores for these settings.")
                    .register(LIST::add);

    static final ConfigKey<String> ANNOUNCED_VERSION =
            key("announced-version", ConfigType.semanticVersion(), Group.CLUSTER)
                    .defaults(Version.PD_DEFAULT)
                    .doc(
                            "PD version that this member reports to clients. TiDB Lightning"
                                    + " rejects a PD whose major version is above its own. Also"
                                    + " selects the labels of two metrics, for that release's"
                                    + " dashboards. Use the same value on all members. With the"
                                    + " default, a cluster that has moved from a release of"
                                    + " pd-server reports that release.")
                    .register(LIST::add);

    // ---- Discovery

    public static final ConfigKey<List<String>> DISCOVERY_ENDPOINTS =
            key("discovery-endpoints", ConfigType.endpoints(), Group.DISCOVERY)
                    .doc(
                            "Client URLs of a running cluster through which the initial"
                                    + " members discover each other, using discovery-token."
                                    + " Ignored if the data directory is already initialized.")
                    .register(LIST::add);

    public static final ConfigKey<String> DISCOVERY_TOKEN =
            key("discovery-token", ConfigType.text("TOKEN"), Group.DISCOVERY)
                    .secret()
                    .doc(
                            "Token that identifies this cluster at discovery-endpoints;"
                                    + " also used as initial-cluster-token. Before starting, write"
                                    + " the number of initial members to"
                                    + " /_etcd/registry/TOKEN/_config/size in the discovery"
                                    + " cluster.")
                    .register(LIST::add);

    public static final ConfigKey<Long> DISCOVERY_DIAL_TIMEOUT =
            discoveryTime(
                    "discovery-dial-timeout",
                    "2s",
                    "Timeout for connecting to a discovery endpoint.");

    public static final ConfigKey<Long> DISCOVERY_REQUEST_TIMEOUT =
            discoveryTime(
                    "discovery-request-timeout",
                    "5s",
                    "Timeout for a request to a discovery endpoint.");

    public static final ConfigKey<Long> DISCOVERY_KEEPALIVE_TIME =
            discoveryTime(
                    "discovery-keepalive-time",
                    "2s",
                    "Idle time after which a discovery endpoint is pinged while waiting"
                            + " for the other members.");

    public static final ConfigKey<Long> DISCOVERY_KEEPALIVE_TIMEOUT =
            discoveryTime(
                    "discovery-keepalive-timeout",
                    "6s",
                    "Timeout for a keepalive ping to a discovery endpoint.");

    public static final ConfigKey<Boolean> DISCOVERY_INSECURE_TRANSPORT =
            key("discovery-insecure-transport", ConfigType.bool(), Group.DISCOVERY)
                    .defaults("true")
                    .doc(
                            "Connect without TLS to discovery endpoints given as"
                                    + " host:port. An https:// endpoint always uses TLS.")
                    .register(LIST::add);

    public static final ConfigKey<Boolean> DISCOVERY_INSECURE_SKIP_TLS_VERIFY =
            key("discovery-insecure-skip-tls-verify", ConfigType.bool(), Group.DISCOVERY)
                    .defaults("false")
                    .doc("Do not verify the certificates of discovery endpoints. For testing only.")
                    .register(LIST::add);

    public static final ConfigKey<Path> DISCOVERY_CACERT =
            discoveryFile(
                    "discovery-cacert",
                    "PEM file with the CA certificates that verify discovery endpoints.");

    public static final ConfigKey<Path> DISCOVERY_CERT =
            discoveryFile(
                    "discovery-cert",
                    "PEM file with the client certificate for discovery endpoints.");

    public static final ConfigKey<Path> DISCOVERY_KEY =
            discoveryFile("discovery-key", "PEM file with the private key for discovery-cert.");

    public static final ConfigKey<String> DISCOVERY_USER =
            key("discovery-user", ConfigType.text("NAME[:PASSWORD]"), Group.DISCOVERY)
                    .secret()
                    .doc("User name for authenticating to discovery endpoints.")
                    .register(LIST::add);

    public static final ConfigKey<String> DISCOVERY_PASSWORD =
            key("discovery-password", ConfigType.text("PASSWORD"), Group.DISCOVERY)
                    .secret()
                    .doc(
                            "Password for discovery-user. Prefer the environment or the"
                                    + " file, because other users of this machine can read command"
                                    + " lines.")
                    .register(LIST::add);

    public static final ConfigKey<URI> DISCOVERY_SRV =
            key("discovery-srv", ConfigType.domain(), Group.DISCOVERY)
                    .doc(
                            "DNS domain whose SRV records _etcd-server-ssl._tcp and"
                                    + " _etcd-server._tcp list the peer ports of the initial"
                                    + " members. Use dns://SERVER:PORT/DOMAIN to query a specific"
                                    + " name server. Ignored if the data directory is already"
                                    + " initialized.")
                    .register(LIST::add);

    public static final ConfigKey<String> DISCOVERY_SRV_NAME =
            key("discovery-srv-name", ConfigType.text("NAME"), Group.DISCOVERY)
                    .doc(
                            "Suffix for the SRV service names: look up"
                                    + " _etcd-server-ssl-NAME and _etcd-server-NAME.")
                    .register(LIST::add);

    public static final ConfigKey<URI> DISCOVERY =
            key("discovery", ConfigType.tokenUrl(), Group.DISCOVERY)
                    .secret()
                    .doc(
                            "Token URL of a discovery service that uses etcd's v2 keys"
                                    + " API. Ignored if the data directory is already initialized.")
                    .register(LIST::add);

    public static final ConfigKey<URI> DISCOVERY_PROXY =
            key("discovery-proxy", ConfigType.address(), Group.DISCOVERY)
                    .doc("HTTP proxy for requests to the v2 discovery service.")
                    .register(LIST::add);

    public static final ConfigKey<String> DISCOVERY_FALLBACK =
            key("discovery-fallback", ConfigType.choice("proxy", "exit"), Group.DISCOVERY)
                    .defaults("proxy")
                    .doc(
                            "Action if v2 discovery finds that the cluster is already"
                                    + " full: run as a proxy to that cluster, or exit.")
                    .register(LIST::add);

    // ---- Elections and timestamps

    public static final ConfigKey<Long> TICK_INTERVAL =
            key("tick-interval", ConfigType.durationOrMillis(0, DAY_MILLIS), Group.ELECTION)
                    .alias("heartbeat-interval")
                    .defaults(NodeDefaults.VALUES.get("tick-interval"))
                    .doc("Raft tick interval. The Raft leader sends a heartbeat on every tick.")
                    .register(LIST::add);

    public static final ConfigKey<Long> ELECTION_INTERVAL =
            key("election-interval", ConfigType.durationOrMillis(0, DAY_MILLIS), Group.ELECTION)
                    .alias("election-timeout")
                    .defaults(NodeDefaults.VALUES.get("election-interval"))
                    .doc(
                            "Raft election timeout. A follower starts an election after three"
                                    + " quarters of a timeout if the leader's process or machine is"
                                    + " gone, and after three timeouts if the leader is only"
                                    + " silent."
                                    + " Must be at least 5 ticks and less than 50s.")
                    .register(LIST::add);

    public static final ConfigKey<Boolean> PRE_VOTE =
            key("pre-vote", ConfigType.bool(), Group.ELECTION)
                    .alias("enable-prevote")
                    .inFile("enable-prevote")
                    .defaults("true")
                    .doc(
                            "Enable Raft pre-vote: check that an election can be won"
                                    + " before incrementing the term.")
                    .register(LIST::add);

    public static final ConfigKey<Long> LEASE =
            key("lease", ConfigType.integer(1, 3600), Group.ELECTION)
                    .defaults(NodeDefaults.VALUES.get("lease"))
                    .doc(
                            "Lease of the PD leader and the Local TSO allocators in seconds,"
                                    + " renewed three times per lease period. A late renewal ends"
                                    + " an"
                                    + " allocator's term, but not the PD leader's.")
                    .register(LIST::add);

    public static final ConfigKey<Long> LEADER_PRIORITY_CHECK_INTERVAL =
            key(
                            "leader-priority-check-interval",
                            ConfigType.duration(100, DAY_MILLIS),
                            Group.ELECTION)
                    .defaults("1m")
                    .doc(
                            "Interval at which the leader checks for a member with a"
                                    + " higher leader priority.")
                    .register(LIST::add);

    public static final ConfigKey<Long> TSO_SAVE_INTERVAL =
            key("tso-save-interval", ConfigType.duration(100, 3_600_000), Group.ELECTION)
                    .defaults(NodeDefaults.VALUES.get("tso-save-interval"))
                    .doc(
                            "Size of the TSO window: how far ahead of the clock the"
                                    + " persisted timestamp limit is set.")
                    .register(LIST::add);

    static final long TSO_UPDATE_MILLIS_MIN = 1;
    static final long TSO_UPDATE_MILLIS_MAX = 10_000;

    public static final ConfigKey<Long> TSO_UPDATE_PHYSICAL_INTERVAL =
            key(
                            "tso-update-physical-interval",
                            ConfigType.durationWithin(TSO_UPDATE_MILLIS_MIN, TSO_UPDATE_MILLIS_MAX),
                            Group.ELECTION)
                    .defaults("50ms")
                    .doc("Interval at which the physical part of TSO timestamps advances.")
                    .register(LIST::add);

    public static final ConfigKey<Boolean> ENABLE_LOCAL_TSO =
            key("enable-local-tso", ConfigType.bool(), Group.ELECTION)
                    .defaults("false")
                    .doc(
                            "Enable local TSO: each datacenter (zone) gets its own"
                                    + " timestamp allocator on one of its members. Must be the"
                                    + " same on all members. See LOCAL-TSO.md in the manual.")
                    .register(LIST::add);

    public static final ConfigKey<String> ZONE =
            key("zone", ConfigType.text("NAME"), Group.ELECTION)
                    .inFile("labels.zone")
                    .defaults("")
                    .doc(
                            "Zone or datacenter of this member, for enable-local-tso and for"
                                    + " pdctl's fault tolerance. The file's table [labels] takes"
                                    + " further labels, such as host and rack. Use the same keys"
                                    + " and values as for the stores.")
                    .register(LIST::add);

    // ---- Storage and limits

    public static final ConfigKey<String> STORAGE =
            key("storage", ConfigType.backendName(), Group.STORAGE)
                    .defaults("file")
                    .doc(
                            "Storage backend: file, h2, or a plugin that 'pd-node storage"
                                    + " backends' lists. A data directory can be opened only"
                                    + " by the backend that created it.")
                    .register(LIST::add);

    public static final ConfigKey<Map<String, String>> STORAGE_OPTIONS =
            key("storage-options", ConfigType.assignments(), Group.STORAGE)
                    .secret()
                    .defaults("")
                    .doc("Options for the storage backend. See STORAGE.md in the manual.")
                    .register(LIST::add);

    public static final ConfigKey<Long> SNAPSHOT_COUNT =
            key("snapshot-count", ConfigType.integer(0, 1_000_000_000L), Group.STORAGE)
                    .defaults("10000")
                    .doc("Take a snapshot after this many applied log entries; 0 means 10000.")
                    .register(LIST::add);

    public static final ConfigKey<Long> SNAPSHOT_CATCH_UP_ENTRIES =
            key("snapshot-catchup-entries", ConfigType.integer(0, 1_000_000_000L), Group.STORAGE)
                    .alias("experimental-snapshot-catch-up-entries")
                    .defaults("5000")
                    .doc(
                            "Number of log entries to keep after a snapshot, so that"
                                    + " slow followers can catch up.")
                    .register(LIST::add);

    public static final ConfigKey<Long> MAX_REQUEST_BYTES =
            key("max-request-bytes", ConfigType.bytes(1024, 150 * MEBIBYTE), Group.STORAGE)
                    .defaults(NodeDefaults.VALUES.get("max-request-bytes"))
                    .doc("Maximum size of a client request.")
                    .register(LIST::add);

    public static final ConfigKey<Long> QUOTA_BACKEND_BYTES =
            key("quota-backend-bytes", ConfigType.quota(), Group.STORAGE)
                    .defaults("0")
                    .doc(
                            "Storage quota: client writes are rejected once the"
                                    + " key-value store exceeds this size. With 0, the quota is"
                                    + " derived from the heap size and capped at 8 GiB (2 GiB with"
                                    + " etcd-only). A negative number removes that cap.")
                    .register(LIST::add);

    public static final ConfigKey<String> AUTO_COMPACTION_MODE =
            key("auto-compaction-mode", ConfigType.text("periodic|revision"), Group.STORAGE)
                    .defaults("periodic")
                    .doc(
                            "Unit of auto-compaction-retention: periodic for a duration,"
                                    + " or revision for a number of revisions.")
                    .register(LIST::add);

    public static final ConfigKey<String> AUTO_COMPACTION_RETENTION =
            key("auto-compaction-retention", ConfigType.text("DURATION|N"), Group.STORAGE)
                    .defaults("1h")
                    .doc(
                            "Amount of history that auto-compaction keeps: a duration (a"
                                    + " bare number means hours) or a number of revisions. 0"
                                    + " disables auto-compaction.")
                    .register(LIST::add);

    public static final ConfigKey<Long> WATCH_PROGRESS_NOTIFY_INTERVAL =
            key(
                            "watch-progress-notify-interval",
                            ConfigType.duration(100, 365 * DAY_MILLIS),
                            Group.STORAGE)
                    .defaults("10m")
                    .doc(
                            "Interval between progress notifications to idle watches"
                                    + " that request them.")
                    .register(LIST::add);

    public static final ConfigKey<Long> CORRUPT_CHECK_TIME =
            key("corrupt-check-time", ConfigType.duration(0, DAY_MILLIS), Group.STORAGE)
                    .defaults("5m")
                    .doc(
                            "Interval between corruption checks, which compare the"
                                    + " members' data. A mismatch raises the CORRUPT alarm. 0"
                                    + " disables the check.")
                    .register(LIST::add);

    // ---- Security

    public static final ConfigKey<Path> CACERT =
            key("cacert", ConfigType.path("FILE"), Group.SECURITY)
                    .alias("trusted-ca-file", "ca-file")
                    .inFile("trusted-ca-file")
                    .inFile("security.cacert-path")
                    .doc(
                            "PEM file with the CA certificates that verify clients and"
                                    + " peers. If set, both must present a certificate."
                                    + " Under the name trusted-ca-file, the peer URLs may"
                                    + " use http. Renewed"
                                    + " CA, certificate and key files are reloaded without a"
                                    + " restart.")
                    .register(LIST::add);

    public static final ConfigKey<Path> CERT =
            key("cert", ConfigType.path("FILE"), Group.SECURITY)
                    .alias("cert-file")
                    .inFile("security.cert-path")
                    .doc("PEM file with this member's certificate chain.")
                    .register(LIST::add);

    public static final ConfigKey<Path> KEY =
            key("key", ConfigType.path("FILE"), Group.SECURITY)
                    .alias("key-file")
                    .inFile("security.key-path")
                    .doc("PEM file with this member's private key.")
                    .register(LIST::add);

    public static final ConfigKey<Path> PEER_CACERT =
            key("peer-cacert", ConfigType.path("FILE"), Group.SECURITY)
                    .alias("peer-trusted-ca-file", "peer-ca-file")
                    .derived("<cacert>")
                    .doc(
                            "PEM file with the CA certificates that verify other"
                                    + " members, if different from cacert.")
                    .register(LIST::add);

    public static final ConfigKey<Path> PEER_CERT =
            key("peer-cert", ConfigType.path("FILE"), Group.SECURITY)
                    .alias("peer-cert-file")
                    .derived("<cert>")
                    .doc(
                            "PEM file with the certificate chain for peer connections,"
                                    + " if different from cert.")
                    .register(LIST::add);

    public static final ConfigKey<Path> PEER_KEY =
            key("peer-key", ConfigType.path("FILE"), Group.SECURITY)
                    .alias("peer-key-file")
                    .derived("<key>")
                    .doc("PEM file with the private key for peer-cert.")
                    .register(LIST::add);

    public static final ConfigKey<Boolean> CLIENT_CERT_AUTH =
            key("client-cert-auth", ConfigType.bool(), Group.SECURITY)
                    .defaults("false")
                    .doc(
                            "If authentication is enabled, use the common name of a"
                                    + " client's certificate as its user name. Requires cacert.")
                    .register(LIST::add);

    static final ConfigKey<Boolean> PEER_CLIENT_CERT_AUTH =
            key("peer-client-cert-auth", ConfigType.bool(), Group.SECURITY)
                    .defaults("false")
                    .doc(
                            "Refuse to start unless peers must present a certificate, as"
                                    + " they must once a CA is set.")
                    .register(LIST::add);

    static {
        LIST.addAll(TlsKeys.ROWS);
        LIST.addAll(RoleKeys.ROWS);
    }

    public static final ConfigKey<String> AUTH_TOKEN =
            key("auth-token", ConfigType.text("simple|jwt,OPTION=VALUE..."), Group.SECURITY)
                    .defaults("simple")
                    .doc(
                            "Type of authentication token: simple (kept in memory on"
                                    + " every member) or jwt (signed). The jwt options are"
                                    + " sign-method, priv-key and pub-key (PEM files), and ttl.")
                    .register(LIST::add);

    public static final ConfigKey<Long> AUTH_TOKEN_TTL =
            key("auth-token-ttl", ConfigType.integer(1, 31_536_000), Group.SECURITY)
                    .defaults("300")
                    .doc("Idle timeout of a simple auth token, in seconds.")
                    .register(LIST::add);

    public static final ConfigKey<Long> BCRYPT_COST =
            key(
                            "bcrypt-cost",
                            ConfigType.integer(Integer.MIN_VALUE, Integer.MAX_VALUE),
                            Group.SECURITY)
                    .defaults("10")
                    .doc(
                            "bcrypt cost factor for password hashes, from 4 to 31. Any"
                                    + " other value means 10.")
                    .register(LIST::add);

    public static final ConfigKey<String> CORS =
            key("cors", ConfigType.text("ORIGIN[,ORIGIN...]"), Group.SECURITY)
                    .doc(
                            "Origins of the web pages that may use the HTTP API and its"
                                    + " WebSockets; * allows all, and is an error if clients need"
                                    + " certificates. A request with any other"
                                    + " Origin than these and the node's own URLs is refused.")
                    .register(LIST::add);

    public static final ConfigKey<String> HOST_WHITELIST =
            key("host-whitelist", ConfigType.text("HOST[,HOST...]"), Group.SECURITY)
                    .defaults("*")
                    .doc(
                            "Host names and addresses accepted in the Host header of"
                                    + " HTTP requests without TLS; * allows all.")
                    .register(LIST::add);

    static {
        LIST.addAll(EncryptionKeys.ROWS);
        LIST.addAll(LogKeys.ROWS);
        LIST.addAll(EtcdKeys.ROWS);
        LIST.addAll(ProxyKeys.ROWS);
        LIST.addAll(HistoryKeys.ROWS);
        LIST.addAll(TuningKeys.ROWS);
    }

    private static final List<ConfigKey<?>> ROWS = Collections.unmodifiableList(LIST);

    private ConfigSchema() {}

    private static ConfigKey<Path> discoveryFile(String name, String doc) {
        return key(name, ConfigType.path("FILE"), Group.DISCOVERY).doc(doc).register(LIST::add);
    }

    private static ConfigKey<Long> discoveryTime(String name, String time, String doc) {
        return key(name, ConfigType.duration(1, DAY_MILLIS), Group.DISCOVERY)
                .defaults(time)
                .doc(doc)
                .register(LIST::add);
    }

    /** Returns all options in the order of the help and the man pages. */
    public static List<ConfigKey<?>> options() {
        return ROWS;
    }

    /** Returns the option with the given flag name or alias, written without leading dashes. */
    static Optional<ConfigKey<?>> byFlag(String spelling) {
        return ROWS.stream()
                .filter(option -> option.etcdFlagNames().contains(spelling))
                .findFirst();
    }
}
