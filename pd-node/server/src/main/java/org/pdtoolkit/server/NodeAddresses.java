package org.pdtoolkit.server;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.net.rest.AccessRules;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;

/** Derives socket addresses and TLS settings from the configured URLs. */
final class NodeAddresses {
    private NodeAddresses() {}

    /**
     * Returns the TLS files for connecting to other members' client ports. Empty if the files are
     * unusable and no URL uses https.
     */
    static Optional<TlsFiles> tls(NodeConfig config) {
        boolean needed =
                secure(config.clientUrls())
                        || secure(config.clientHttpUrls())
                        || secure(config.peerUrls());
        return TlsSettings.toClientPorts(config)
                .filter(files -> needed || TlsContexts.canUse(files));
    }

    /**
     * Returns the TLS files of the client port. Empty if its URLs use http, even if files are
     * configured.
     */
    static Optional<TlsFiles> portTls(NodeConfig config) {
        return portTls(config, config.clientUrls());
    }

    /** Returns the TLS files for a client port that listens on {@code urls}. */
    static Optional<TlsFiles> portTls(NodeConfig config, List<URI> urls) {
        return TlsSettings.clientPort(config).filter(files -> secure(urls));
    }

    /** Counts the URLs at which other hosts avoid the client certificate that cacert requires. */
    static long urlsWithoutCertificate(NodeConfig config) {
        List<List<URI>> options = List.of(config.clientUrls(), config.clientHttpUrls());
        if (config.security().caCert().isEmpty() || !TlsSettings.allowsRemotePlaintext(config)) {
            return 0;
        }
        List<URI> plain =
                options.stream()
                        .flatMap(List::stream)
                        .filter(url -> url.getScheme().equals("http"))
                        .toList();
        return addresses(plain).stream()
                .filter(address ->
                        address.isUnresolved() || !address.getAddress().isLoopbackAddress())
                .count();
    }

    /** Returns the rules for HTTP requests. The node's own URLs count as allowed origins. */
    static AccessRules accessRules(NodeConfig config) {
        Set<String> origins = new HashSet<>(config.cors());
        Stream.of(
                        config.clientUrls(),
                        config.advertiseClientUrls(),
                        config.clientHttpUrls(),
                        config.metricsUrls())
                .forEach(urls -> origins.addAll(strings(urls)));
        return new AccessRules(
                origins,
                config.hostWhitelist(),
                Stream.concat(config.clientUrls().stream(), config.clientHttpUrls().stream())
                        .allMatch(url -> url.getScheme().equals("https")));
    }

    static boolean secure(List<URI> urls) {
        return urls.stream().anyMatch(url -> url.getScheme().equals("https"));
    }

    static List<InetSocketAddress> addresses(List<URI> urls) {
        return urls.stream()
                .map(url -> MemberUrl.of(url.toString()))
                .map(url -> new InetSocketAddress(url.host(), url.port()))
                .toList();
    }

    static List<String> strings(List<URI> urls) {
        return urls.stream().map(URI::toString).toList();
    }
}
