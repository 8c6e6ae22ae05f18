package org.pdtoolkit.server.settings;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.settings.ConfigView;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.cluster.settings.WholeConfig;
import org.pdtoolkit.config.ConfigSchema;
import org.pdtoolkit.config.EncryptionKeys;
import org.pdtoolkit.config.EtcdKeys;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.units.ByteSize;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.units.LastResult;

/**
 * Builds the response of {@code GET /config} from this member's configuration and the replicated
 * settings. Fields for features that this server lacks have PD's defaults, because some clients
 * decode the whole object.
 */
public final class NodeConfigView implements WholeConfig {
    private static final long MIB = 1L << 20;

    private final NodeConfig node;
    private final Supplier<String> logLevel;

    /** The response by log level, with placeholders that fix the order of the other sections. */
    private final LastResult<String, Map<String, Object>> ofMember =
            new LastResult<>(this::ofMember);

    /**
     * Creates the view.
     *
     * @param logLevel supplies the current log level
     */
    public NodeConfigView(NodeConfig node, Supplier<String> logLevel) {
        this.node = node;
        this.logLevel = logLevel;
    }

    @Override
    public Map<String, Object> whole(ConfigDocument config) {
        Map<String, Object> whole = new LinkedHashMap<>(ofMember.of(logLevel.get()));
        whole.put("schedule", ConfigView.schedule(config));
        for (String section :
                List.of(
                        "replication",
                        "pd-server",
                        "replication-mode",
                        "keyspace",
                        "micro-service")) {
            whole.put(section, ConfigView.section(config, section));
        }
        whole.put("cluster-version", config.clusterVersion().toString());
        whole.put("label-property", ConfigView.labelProperties(config));
        return whole;
    }

    private Map<String, Object> ofMember(String level) {
        Map<String, Object> whole = startupOptions(level);
        whole.putAll(fields("schedule", "replication", "pd-server", "cluster-version"));
        whole.put("labels", node.labels());
        whole.putAll(storage());
        whole.put("security", security());
        whole.putAll(fields("label-property"));
        whole.put(
                "dashboard",
                fields(
                        "tidb-cacert-path",
                        "tidb-cert-path",
                        "tidb-key-path",
                        "public-path-prefix",
                        "temp-dir",
                        "internal-proxy=false",
                        "enable-telemetry=false",
                        "enable-experimental=false",
                        "disable-custom-prom-addr=false"));
        whole.putAll(fields("replication-mode", "keyspace", "micro-service"));
        whole.put("controller", ControllerSettings.defaults());
        whole.put("metering", Map.of());
        return whole;
    }

    private Map<String, Object> startupOptions(String level) {
        Map<String, Object> start = new LinkedHashMap<>();
        start.put("client-urls", joined(node.clientUrls()));
        start.put("peer-urls", joined(node.peerUrls()));
        start.put("advertise-client-urls", joined(node.advertiseClientUrls()));
        start.put("advertise-peer-urls", joined(node.advertisePeerUrls()));
        start.put("name", node.name());
        start.put("data-dir", node.dataDir().toAbsolutePath().toString());
        start.put("force-new-cluster", node.forceNewCluster());
        start.put("enable-grpc-gateway", node.find(EtcdKeys.ENABLE_GRPC_GATEWAY).orElseThrow());
        List<String> members = new ArrayList<>();
        node.initialCluster()
                .forEach((name, urls) -> urls.forEach(url -> members.add(name + "=" + url)));
        start.put("initial-cluster", String.join(",", members));
        start.put("initial-cluster-state", node.initialClusterState());
        start.put("initial-cluster-token", node.initialClusterToken());
        start.put("join", node.join().map(NodeConfigView::joined).orElse(""));
        start.put("lease", (long) node.leaseSeconds());
        start.put("log", log(level));
        start.put("max-concurrent-tso-proxy-streamings", 5_000L);
        start.put("tso-proxy-recv-from-client-timeout", "1h0m0s");
        start.put("tso-save-interval", GoDuration.formatMillis(node.tsoSaveIntervalMillis()));
        start.put(
                "tso-update-physical-interval",
                GoDuration.formatMillis(node.tsoUpdateIntervalMillis()));
        start.put("enable-local-tso", node.localTso());
        Map<String, Object> metric = new LinkedHashMap<>();
        metric.put("job", node.name());
        metric.put("address", node.metricsAddr().orElse(""));
        metric.put("interval", "15s");
        start.put("metric", metric);
        return start;
    }

    private static String joined(List<URI> urls) {
        return String.join(",", urls.stream().map(URI::toString).toList());
    }

    private Map<String, Object> log(String level) {
        Map<String, Object> file = new LinkedHashMap<>();
        file.put("filename", text(node.logFile()));
        file.put("max-size", node.logFile().isPresent() ? node.logFileMaxBytes() / MIB : 0L);
        file.put("max-days", (long) node.logFileMaxDays());
        file.put("max-backups", (long) node.logFileMaxBackups());
        Map<String, Object> log = new LinkedHashMap<>();
        log.put("level", level);
        log.put("format", node.logFormat());
        log.put("disable-timestamp", false);
        log.put("file", file);
        log.put("development", false);
        log.put("disable-caller", false);
        log.put("disable-stacktrace", false);
        log.put("disable-error-verbose", true);
        log.put("sampling", null);
        log.put("error-output-path", "");
        return log;
    }

    private static String text(Optional<Path> file) {
        return file.map(path -> path.toAbsolutePath().toString()).orElse("");
    }

    private Map<String, Object> storage() {
        Map<String, Object> storage = new LinkedHashMap<>();
        storage.put("quota-backend-bytes", ByteSize.formatLikePd(node.quotaBackendBytes()));
        storage.put(
                "auto-compaction-mode", node.find(ConfigSchema.AUTO_COMPACTION_MODE).orElse(""));
        storage.put(
                "auto-compaction-retention-v2",
                node.find(ConfigSchema.AUTO_COMPACTION_RETENTION).orElse(""));
        storage.put("tick-interval", GoDuration.formatMillis(node.tickMillis()));
        storage.put(
                "election-interval",
                GoDuration.formatMillis((long) node.tickMillis() * node.electionTicks()));
        storage.put("enable-prevote", node.preVote());
        storage.put("max-request-bytes", (long) node.maxRequestBytes());
        return storage;
    }

    private Map<String, Object> security() {
        NodeConfig.Security files = node.security();
        Map<String, Object> security = new LinkedHashMap<>();
        security.put("cacert-path", text(files.caCert()));
        security.put("cert-path", text(files.cert()));
        security.put("key-path", text(files.key()));
        List<String> names = TlsSettings.peerNames(node);
        security.put("cert-allowed-cn", names.isEmpty() ? null : names);
        for (String name : List.of("SSLCABytes", "SSLCertBytes", "SSLKEYBytes")) {
            security.put(name, null);
        }
        security.put(
                "redact-info-log",
                node.redactInfoLog().equals("marker")
                        ? "MARKER"
                        : Boolean.valueOf(node.redactInfoLog()));
        Map<String, Object> encryption = new LinkedHashMap<>();
        encryption.put("data-encryption-method", node.find(EncryptionKeys.METHOD).orElseThrow());
        encryption.put("data-key-rotation-period", "168h0m0s");
        Optional<Path> key = node.find(EncryptionKeys.PATH);
        String type = key.isEmpty() ? "plaintext" : node.find(EncryptionKeys.TYPE).orElseThrow();
        encryption.put(
                "master-key",
                fields("type=" + type, "key-id", "region", "endpoint", "path=" + text(key)));
        security.put("encryption", encryption);
        return security;
    }

    /** Builds a JSON object from {@code name=value} pairs. A bare name gets an empty string. */
    private static Map<String, Object> fields(String... names) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (String name : names) {
            String[] parts = name.split("=", 2);
            String value = parts.length == 1 ? "" : parts[1];
            fields.put(parts[0], value.equals("false") ? (Object) false : value);
        }
        return Collections.unmodifiableMap(fields);
    }
}
