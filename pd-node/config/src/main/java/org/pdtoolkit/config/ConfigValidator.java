package org.pdtoolkit.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.storage.support.StorageFormat;
import org.pdtoolkit.units.GoDuration;

/**
 * Validates the constraints that involve more than one option. The checks create no files, bind no
 * ports and write nothing. Messages match those of etcd and pd-server where an equivalent exists.
 */
final class ConfigValidator {
    private static final int ELECTION_TICKS_MIN = 5;
    private static final long ELECTION_MILLIS_MAX = 50_000;

    /** The options that enable discovery of the initial cluster. */
    static final List<ConfigKey<?>> DISCOVERIES =
            List.of(
                    ConfigSchema.DISCOVERY,
                    ConfigSchema.DISCOVERY_ENDPOINTS,
                    ConfigSchema.DISCOVERY_SRV);

    private final NodeConfig config;
    private final Set<ConfigKey<?>> given;
    private final Set<ConfigKey<?>> broken;
    private final Function<ConfigKey<?>, String> spelling;
    private final List<String> problems = new ArrayList<>();
    private final List<String> unsupported = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /**
     * Creates the validator.
     *
     * @param config the parsed values
     * @param given the options set by a flag, the environment or the file
     * @param broken the options whose value did not parse; rules that depend on them are skipped
     * @param spelling returns the flag, variable or file key that set an option
     */
    ConfigValidator(
            NodeConfig config,
            Set<ConfigKey<?>> given,
            Set<ConfigKey<?>> broken,
            Function<ConfigKey<?>, String> spelling) {
        this.config = config;
        this.given = given;
        this.broken = broken;
        this.spelling = spelling;
    }

    List<String> problems() {
        return problems;
    }

    List<String> unsupported() {
        return unsupported;
    }

    List<String> warnings() {
        return warnings;
    }

    void check() {
        bootstrapSources();
        discovery();
        advertisedClientUrls();
        if (allParsed(ConfigSchema.TICK_INTERVAL, ConfigSchema.ELECTION_INTERVAL)) {
            electionTiming();
        }
        if (allParsed(ConfigSchema.AUTO_COMPACTION_MODE, ConfigSchema.AUTO_COMPACTION_RETENTION)) {
            autoCompaction();
        }
        if (allParsed(
                ConfigSchema.CLIENT_URLS,
                ConfigSchema.CLIENT_HTTP_URLS,
                EtcdKeys.METRICS_URLS,
                ConfigSchema.PEER_URLS)) {
            ports();
        }
        if (allParsed(ConfigSchema.BCRYPT_COST)) {
            checkBcryptCost();
        }
        if (allParsed(ConfigSchema.TSO_UPDATE_PHYSICAL_INTERVAL)) {
            checkTsoInterval();
        }
        if (allParsed(ConfigSchema.ENABLE_LOCAL_TSO, ConfigSchema.ZONE)) {
            checkLocalTsoZone();
        }
        if (EncryptionKeys.ROWS.stream().noneMatch(broken::contains)) {
            checkEncryption();
        }
        new SecurityValidator(config, given, broken, problems, warnings).check();
        if (broken.isEmpty()) {
            new RestrictionValidator(config, spelling, problems).check();
        }
        if (RoleKeys.ROWS.stream().noneMatch(broken::contains)
                && TlsKeys.ROWS.stream().noneMatch(broken::contains)
                && allParsed(ConfigSchema.CLIENT_URLS, ConfigSchema.PEER_URLS)) {
            new RoleValidator(config, problems, warnings).check();
        }
        if (allParsed(LogKeys.LOG_FILE, ConfigSchema.DATA_DIR)) {
            logFile();
            if (config.find(ConfigSchema.CONFIG_CHECK).orElse(false)) {
                checkPaths();
            }
        }
        config.metricsAddr()
                .ifPresent(address ->
                        warnings.add(
                                "metrics-addr is ignored: metrics are served at"
                                        + " /metrics on the client port, and pushing them"
                                        + " to "
                                        + address
                                        + " is not supported yet"));
        if (allParsed(
                ConfigSchema.NAME,
                ConfigSchema.DATA_DIR,
                ConfigSchema.INITIAL_CLUSTER,
                ConfigSchema.PEER_URLS,
                ConfigSchema.ADVERTISE_PEER_URLS)) {
            bootstrap();
        }
    }

    private void checkEncryption() {
        int before = problems.size();
        EncryptionKeys.check(config, problems, warnings);
        if (problems.size() == before && config.find(ConfigSchema.CONFIG_CHECK).orElse(false)) {
            try {
                Encryption encryption = EncryptionKeys.read(config);
                if (allParsed(ConfigSchema.NAME, ConfigSchema.DATA_DIR)
                        && !encryption.unlocks(config.dataDir())
                        && encryption.isOn()
                        && StorageFormat.of(config.dataDir()).isPresent()) {
                    warnings.add(
                            config.dataDir()
                                    + " is not encrypted; before the next start, run 'pd-node"
                                    + " storage convert --encrypt-with FILE'");
                }
            } catch (StorageException.Incompatible e) {
                problems.add(e.getMessage());
            } catch (StorageException | IOException e) {
                warnings.add("cannot check the data directory's encryption: " + e.getMessage());
            }
        }
    }

    private void checkBcryptCost() {
        int used = config.bcryptCost();
        long given = config.find(ConfigSchema.BCRYPT_COST).orElse((long) used);
        if (used != given) {
            warnings.add(
                    "bcrypt-cost is out of range; using "
                            + used
                            + " instead: expected 4 to 31, got "
                            + given);
        }
    }

    private void checkTsoInterval() {
        long used = config.tsoUpdateIntervalMillis();
        long given = config.find(ConfigSchema.TSO_UPDATE_PHYSICAL_INTERVAL).orElse(used);
        if (used != given) {
            warnings.add(
                    "tso-update-physical-interval is out of range; using "
                            + GoDuration.formatCompact(used)
                            + " (expected 1ms to 10s)");
        }
    }

    private boolean allParsed(ConfigKey<?>... rows) {
        return Stream.of(rows).noneMatch(broken::contains);
    }

    private void bootstrapSources() {
        List<ConfigKey<?>> exclusive = new ArrayList<>(DISCOVERIES);
        exclusive.add(ConfigSchema.INITIAL_CLUSTER);
        exclusive.add(ConfigSchema.JOIN);
        List<String> sources =
                exclusive.stream().filter(given::contains).map(spelling).sorted().toList();
        if (sources.size() > 1) {
            problems.add(
                    "multiple discovery or bootstrap flags are set. Choose one of"
                            + (given.contains(ConfigSchema.JOIN) ? " \"join\"," : "")
                            + " \"initial-cluster\", \"discovery-endpoints\" or"
                            + " \"discovery-srv\" (set are "
                            + String.join(", ", sources)
                            + ")");
        }
    }

    private void discovery() {
        if (given.contains(ConfigSchema.DISCOVERY_ENDPOINTS)
                != given.contains(ConfigSchema.DISCOVERY_TOKEN)) {
            problems.add("both --discovery-token and --discovery-endpoints must be set");
        }
        warnIfSetWithout(ConfigSchema.DISCOVERY_SRV_NAME, ConfigSchema.DISCOVERY_SRV);
        warnIfSetWithout(ConfigSchema.DISCOVERY_PROXY, ConfigSchema.DISCOVERY);
        warnIfSetWithout(ConfigSchema.DISCOVERY_USER, ConfigSchema.DISCOVERY_ENDPOINTS);
        warnIfSetWithout(ConfigSchema.DISCOVERY_PASSWORD, ConfigSchema.DISCOVERY_USER);
        config.find(ConfigSchema.DISCOVERY_USER)
                .filter(user -> !given.contains(ConfigSchema.DISCOVERY_PASSWORD))
                .filter(user -> user.indexOf(':') < 0)
                .filter(user -> given.contains(ConfigSchema.DISCOVERY_ENDPOINTS))
                .ifPresent(user -> problems.add("discovery-user is set without a password"));
    }

    private void warnIfSetWithout(ConfigKey<?> option, ConfigKey<?> needed) {
        if (given.contains(option) && !given.contains(needed)) {
            warnings.add(option + " is set without " + needed + ", so it has no effect");
        }
    }

    /**
     * Requires {@code advertise-client-urls} if the client listen URLs were set with etcd's flag,
     * {@code listen-client-urls}. Scripts written for etcd rely on this check; pd-server does not
     * have it.
     */
    private void advertisedClientUrls() {
        boolean mayBeProxy =
                !config.find(ProxyKeys.PROXY).orElse("off").equals("off")
                        || (given.contains(ConfigSchema.DISCOVERY)
                                && config.find(ConfigSchema.DISCOVERY_FALLBACK)
                                        .orElse("")
                                        .equals("proxy"));
        String spelled = spelling.apply(ConfigSchema.CLIENT_URLS);
        if ((spelled.equals("--listen-client-urls") || spelled.equals("ETCD_LISTEN_CLIENT_URLS"))
                && !given.contains(ConfigSchema.ADVERTISE_CLIENT_URLS)
                && !mayBeProxy) {
            problems.add(
                    "--advertise-client-urls is required when --listen-client-urls is set"
                            + " explicitly");
        }
    }

    private void electionTiming() {
        long tick = config.find(ConfigSchema.TICK_INTERVAL).orElseThrow();
        long election = config.find(ConfigSchema.ELECTION_INTERVAL).orElseThrow();
        if (tick <= 0) {
            problems.add("--heartbeat-interval must be >0 (set to " + tick + "ms)");
        } else if (election < ELECTION_TICKS_MIN * tick) {
            problems.add(
                    String.format(
                            "--election-timeout[%dms] should be at least as 5 times as"
                                    + " --heartbeat-interval[%dms]",
                            election, tick));
        }
        if (election >= ELECTION_MILLIS_MAX) {
            problems.add(
                    String.format(
                            "--election-timeout[%dms] is too long, and should be set less than"
                                    + " 50000ms",
                            election));
        }
    }

    /**
     * Validates the zone name for local TSO. The name becomes part of a storage key, and clients
     * use "global" for cluster-wide timestamps.
     */
    private void checkLocalTsoZone() {
        String zone = config.find(ConfigSchema.ZONE).orElse("");
        if (config.find(ConfigSchema.ENABLE_LOCAL_TSO).orElse(false)
                && (zone.indexOf('/') >= 0 || zone.equals("global"))) {
            problems.add(
                    "zone: invalid name \""
                            + zone
                            + "\": with enable-local-tso, a zone must not be \"global\" or"
                            + " contain a slash");
        }
    }

    private void autoCompaction() {
        String retention = config.find(ConfigSchema.AUTO_COMPACTION_RETENTION).orElseThrow();
        try {
            AutoCompaction compaction =
                    AutoCompaction.parse(
                            config.find(ConfigSchema.AUTO_COMPACTION_MODE).orElseThrow(),
                            retention);
            boolean time = !ConfigDuration.isWholeNumber(retention);
            if (compaction.mode() == AutoCompaction.Mode.REVISION && time) {
                warnings.add(
                        "auto-compaction-retention is "
                                + retention
                                + ", but auto-compaction-mode=revision expects a number of"
                                + " revisions; nothing will ever be compacted");
            }
        } catch (ConfigValueException e) {
            problems.add(e.getMessage());
        }
    }

    private void ports() {
        checkDistinctPorts(ConfigSchema.CLIENT_URLS, ConfigSchema.PEER_URLS);
        checkDistinctPorts(ConfigSchema.CLIENT_HTTP_URLS, ConfigSchema.PEER_URLS);
        checkDistinctPorts(ConfigSchema.CLIENT_URLS, ConfigSchema.CLIENT_HTTP_URLS);
        checkDistinctPorts(EtcdKeys.METRICS_URLS, ConfigSchema.CLIENT_URLS);
        checkDistinctPorts(EtcdKeys.METRICS_URLS, ConfigSchema.CLIENT_HTTP_URLS);
        checkDistinctPorts(EtcdKeys.METRICS_URLS, ConfigSchema.PEER_URLS);
        warnIfUnreachable(ConfigSchema.CLIENT_URLS, ConfigSchema.ADVERTISE_CLIENT_URLS);
        warnIfUnreachable(ConfigSchema.PEER_URLS, ConfigSchema.ADVERTISE_PEER_URLS);
    }

    private void checkDistinctPorts(ConfigKey<List<URI>> some, ConfigKey<List<URI>> others) {
        for (URI one : config.find(some).orElse(List.of())) {
            for (URI other : config.find(others).orElse(List.of())) {
                boolean sameHost =
                        one.getHost().equals(other.getHost())
                                || Urls.isUnspecified(one)
                                || Urls.isUnspecified(other);
                // Port 0 never collides, because the OS picks a free port for each listener.
                if (sameHost && one.getPort() == other.getPort() && one.getPort() != 0) {
                    problems.add(
                            some + " and " + others + " use the same port: " + one + ", " + other);
                }
            }
        }
    }

    private void warnIfUnreachable(ConfigKey<List<URI>> listen, ConfigKey<List<URI>> advertise) {
        if (broken.contains(advertise)) {
            return;
        }
        for (URI url : config.find(advertise).orElseThrow()) {
            if (Urls.isUnspecified(url)) {
                warnings.add(
                        String.format(
                                "%s contains the wildcard address %s, which other"
                                        + " machines cannot connect to; set %s to a reachable"
                                        + " address",
                                given.contains(advertise) ? advertise : listen, url, advertise));
            }
        }
    }

    private void logFile() {
        config.logFile()
                .ifPresent(file -> {
                    Path data = config.dataDir().toAbsolutePath().normalize();
                    Path directory = file.toAbsolutePath().normalize().getParent();
                    if (directory != null && directory.startsWith(data)) {
                        problems.add(
                                "log directory shouldn't be the subdirectory of data"
                                        + " directory: "
                                        + file
                                        + " is in "
                                        + config.dataDir());
                    }
                });
    }

    /**
     * Checks the paths and the storage backend for {@code --config-check}. A normal start finds
     * these problems when it opens them.
     */
    private void checkPaths() {
        try {
            // A missing directory passes, because systemd creates it when the unit starts.
            if (FileAccess.exists(config.dataDir())
                    || !Files.isDirectory(FileAccess.nearestExisting(config.dataDir()))) {
                FileAccess.requireWritableDirectory(config.dataDir());
            }
        } catch (IOException e) {
            problems.add("data-dir: " + e.getMessage());
        }
        try {
            if (config.logFile().isPresent()) {
                FileAccess.requireWritableFile(config.logFile().get());
            }
        } catch (IOException e) {
            problems.add("log-file: " + e.getMessage());
        }
        if (allParsed(ConfigSchema.STORAGE, ConfigSchema.STORAGE_OPTIONS)) {
            try {
                StorageChoice choice = new StorageChoice(config.storage(), config.storageOptions());
                choice.provider();
                if (!config.storageOptions().isEmpty()) {
                    // The data directory may be in use, or belong to another user.
                    choice.tryIn(Path.of(System.getProperty("java.io.tmpdir")));
                }
            } catch (StorageException.Incompatible e) {
                problems.add(e.getMessage());
            } catch (IOException | StorageException e) {
                warnings.add(
                        "storage-options were not checked in a temporary directory: "
                                + e.getMessage());
            }
        }
    }

    private void bootstrap() {
        if (config.proxy().mode() != NodeConfig.ProxyMode.OFF) {
            return;
        }
        boolean fresh = isAbsentOrEmpty(config.dataDir());
        if (DISCOVERIES.stream().anyMatch(given::contains)) {
            if (fresh && config.initialClusterState().equals("existing")) {
                problems.add(
                        "discovery URL should not be set when joining existing initial cluster");
            }
            return;
        }
        for (String problem : bootstrapProblems(config, config.initialCluster())) {
            if (fresh) {
                problems.add(problem);
            } else {
                warnings.add(
                        problem + "; ignored because " + config.dataDir() + " already holds data");
            }
        }
    }

    private static boolean isAbsentOrEmpty(Path directory) {
        if (!Files.isDirectory(directory)) {
            return true;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.allMatch(entry -> entry.endsWith(EtcdLayout.LOST_AND_FOUND));
        } catch (IOException e) {
            // Treat the directory as non-empty. The storage backend reports the error when it opens
            // the directory.
            return false;
        }
    }

    static List<String> bootstrapProblems(NodeConfig config, Map<String, List<String>> members) {
        List<String> mapped = members.get(config.name());
        if (mapped == null) {
            return List.of(
                    String.format(
                            "couldn't find local name \"%s\" in the initial cluster configuration"
                                    + " (it names %s)",
                            config.name(), String.join(", ", members.keySet())));
        }
        Set<String> inCluster = new TreeSet<>(mapped);
        Set<String> advertised =
                config.advertisePeerUrls().stream()
                        .map(URI::toString)
                        .collect(Collectors.toCollection(TreeSet::new));
        if (inCluster.equals(advertised) || resolved(inCluster).equals(resolved(advertised))) {
            return List.of();
        }
        List<String> problems = new ArrayList<>();
        for (String url : inCluster) {
            if (!advertised.contains(url)) {
                problems.add(
                        String.format(
                                "--initial-cluster has %s=%s but missing from"
                                        + " --initial-advertise-peer-urls=%s",
                                config.name(), url, String.join(",", advertised)));
            }
        }
        for (String url : advertised) {
            if (!inCluster.contains(url)) {
                problems.add(
                        String.format(
                                "--initial-advertise-peer-urls has %s but missing from"
                                        + " --initial-cluster=%s=%s",
                                url, config.name(), String.join(",", inCluster)));
            }
        }
        return problems;
    }

    /**
     * Returns the URLs with host names replaced by IP addresses. A URL whose host does not resolve
     * is unchanged.
     */
    static Set<String> resolved(Set<String> urls) {
        Set<String> resolved = new TreeSet<>();
        for (String text : urls) {
            MemberUrl url = MemberUrl.of(text);
            try {
                String address = InetAddress.getByName(url.host()).getHostAddress();
                resolved.add(new MemberUrl(url.scheme(), address, url.port()).toString());
            } catch (UnknownHostException e) {
                resolved.add(text);
            }
        }
        return resolved;
    }
}
