package org.pdtoolkit.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.net.tls.CipherSuites;
import org.pdtoolkit.net.tls.CommonName;
import org.pdtoolkit.net.tls.OwnCertificate;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.net.tls.TlsRules;

/** Derives the TLS settings for listeners and outgoing connections from a {@link NodeConfig}. */
public final class TlsSettings {
    private TlsSettings() {}

    /** Returns the settings of the client listener, or empty if no certificate is configured. */
    public static Optional<TlsFiles> clientPort(NodeConfig config) {
        return files(
                config.security(),
                rules(
                        config,
                        clientNames(config),
                        TlsKeys.CLIENT_CERT_ALLOWED_HOSTNAME,
                        TlsKeys.CLIENT_CRL_FILE));
    }

    /** Returns whether any port of the node uses TLS. */
    public static boolean listensWithTls(NodeConfig config) {
        return Stream.of(
                        config.clientUrls(),
                        config.clientHttpUrls(),
                        config.metricsUrls(),
                        config.peerUrls())
                .flatMap(List::stream)
                .anyMatch(url -> url.getScheme().equals("https"));
    }

    /** Returns whether other hosts may use plaintext on an http client URL. */
    public static boolean allowsRemotePlaintext(NodeConfig config) {
        return config.security().caCert().isEmpty()
                || config.find(TlsKeys.ALLOW_PLAINTEXT_CLIENTS).orElseThrow();
    }

    /** Returns the settings for outgoing connections to the client ports of other members. */
    public static Optional<TlsFiles> toClientPorts(NodeConfig config) {
        return clientPort(config).map(files -> files.with(files.rules().ofTransport()));
    }

    /** Returns the settings of the peer listener and of outgoing peer connections. */
    public static Optional<TlsFiles> peers(NodeConfig config) {
        return files(
                config.peerSecurity(),
                rules(
                        config,
                        peerNames(config),
                        TlsKeys.PEER_CERT_ALLOWED_HOSTNAME,
                        TlsKeys.PEER_CRL_FILE));
    }

    /**
     * Returns the certificate of the client port. Members of a PD cluster call each other there.
     */
    public static Optional<OwnCertificate> clientCertificate(NodeConfig config) {
        return clientPort(config)
                .map(files ->
                        new OwnCertificate(
                                files,
                                secureHosts(config.advertiseClientUrls()),
                                !config.etcdOnly()));
    }

    /** Returns the certificate of the peer port. */
    public static Optional<OwnCertificate> peerCertificate(NodeConfig config) {
        return peers(config)
                .map(files ->
                        new OwnCertificate(files, secureHosts(config.advertisePeerUrls()), true));
    }

    /**
     * Returns the hosts of the https URLs. A wildcard address is not a host that others connect to.
     */
    private static List<String> secureHosts(List<URI> urls) {
        return urls.stream()
                .filter(url -> url.getScheme().equals("https"))
                .map(url -> MemberUrl.of(url.toString()).host().replaceAll("[\\[\\]]", ""))
                .filter(host -> !host.matches("[0:.]+"))
                .toList();
    }

    /** Returns the allowed common names of member certificates; an empty list allows any name. */
    public static List<String> peerNames(NodeConfig config) {
        return config.find(TlsKeys.PEER_CERT_ALLOWED_CN)
                .or(() -> config.find(TlsKeys.CERT_ALLOWED_CN))
                .orElse(List.of());
    }

    /**
     * Returns the common names to which roles limit the peer port, in addition to {@link #peers}:
     * those in {@code peer-cert-allowed-cn}, or else the members and proxies. An empty list allows
     * any name. It is empty if roles are off, or do not name the certificates of the peer port.
     */
    public static List<String> peerNamesOfRoles(NodeConfig config) {
        if (RoleKeys.grants(config).isEmpty()) {
            return List.of();
        }
        List<String> trusted =
                RoleKeys.certificates(config, List.of(RoleKeys.MEMBER, RoleKeys.PROXY)).toList();
        boolean named =
                config.peerSecurity()
                        .cert()
                        .flatMap(CommonName::ofFile)
                        .filter(trusted::contains)
                        .isPresent();
        return config.find(TlsKeys.PEER_CERT_ALLOWED_CN)
                .filter(names -> !names.isEmpty())
                .orElse(named ? trusted : List.of());
    }

    /**
     * Returns the allowed common names of client certificates. As in PD, {@code cert-allowed-cn}
     * restricts clients only if it lists more than one name. The common name of this member's own
     * {@code cert} is then added, because members use that certificate to call each other's client
     * ports and it may be missing from the list.
     */
    static List<String> clientNames(NodeConfig config) {
        List<String> shared = config.find(TlsKeys.CERT_ALLOWED_CN).orElse(List.of());
        Optional<List<String>> own = config.find(TlsKeys.CLIENT_CERT_ALLOWED_CN);
        if (own.isPresent() || shared.size() <= 1) {
            return own.orElse(List.of());
        }
        List<String> names = new ArrayList<>(shared);
        config.security().cert().flatMap(CommonName::ofFile).ifPresent(names::add);
        return names;
    }

    private static Optional<TlsFiles> files(NodeConfig.Security files, TlsRules rules) {
        return files.cert()
                .flatMap(cert ->
                        files.key().map(key -> new TlsFiles(cert, key, files.caCert(), rules)));
    }

    private static TlsRules rules(
            NodeConfig config,
            List<String> names,
            ConfigKey<List<String>> hosts,
            ConfigKey<Path> revoked) {
        return new TlsRules(
                protocols(config),
                CipherSuites.usable(config.find(TlsKeys.CIPHER_SUITES).orElse(List.of())),
                Set.copyOf(names),
                Set.copyOf(config.find(hosts).orElse(List.of())),
                config.find(revoked));
    }

    /**
     * Returns the enabled TLS protocols, newest first, or an empty list if the minimum version
     * exceeds the maximum.
     */
    static List<String> protocols(NodeConfig config) {
        int oldest =
                ConfigType.TLS_VERSIONS.indexOf(config.find(TlsKeys.TLS_MIN_VERSION).orElseThrow());
        int newest =
                config.find(TlsKeys.TLS_MAX_VERSION)
                        .map(ConfigType.TLS_VERSIONS::indexOf)
                        .orElse(ConfigType.TLS_VERSIONS.size() - 1);
        return ConfigType.TLS_VERSIONS.stream()
                .filter(v ->
                        ConfigType.TLS_VERSIONS.indexOf(v) >= oldest
                                && ConfigType.TLS_VERSIONS.indexOf(v) <= newest)
                .map(v -> v.replace("TLS", "TLSv"))
                .sorted(Comparator.reverseOrder())
                .toList();
    }
}
