package org.pdtoolkit.config;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pdtoolkit.kv.group.MemberUrl;

/** Refuses a configuration that asks for certificates, but would serve other hosts without one. */
final class RestrictionValidator {
    private final NodeConfig config;
    private final Function<ConfigKey<?>, String> spelling;
    private final List<String> problems;

    /** Creates a validator that appends to {@code problems}; see {@link ConfigValidator}. */
    RestrictionValidator(
            NodeConfig config, Function<ConfigKey<?>, String> spelling, List<String> problems) {
        this.config = config;
        this.spelling = spelling;
        this.problems = problems;
    }

    void check() {
        checkClients();
        checkOrigins();
        if (config.find(ProxyKeys.PROXY).orElse("off").equals("off")) {
            checkPeers();
        }
    }

    private void checkClients() {
        if (config.security().caCert().isEmpty()) {
            firstSet(Restrictions.ON_CLIENTS)
                    .or(() ->
                            firstSet(List.of(TlsKeys.CERT_ALLOWED_CN))
                                    .filter(option -> !TlsSettings.clientNames(config).isEmpty()))
                    .ifPresent(this::refuseWithoutCa);
        } else if (!TlsSettings.allowsRemotePlaintext(config)) {
            for (ConfigKey<List<URI>> urls :
                    List.of(ConfigSchema.CLIENT_URLS, ConfigSchema.CLIENT_HTTP_URLS)) {
                requireHttps(
                        ConfigSchema.CACERT, urls, "set allow-plaintext-clients to serve them");
            }
        }
    }

    /** A browser presents its client certificate on the requests and WebSockets of any page. */
    private void checkOrigins() {
        boolean https =
                Stream.of(config.clientUrls(), config.clientHttpUrls(), config.metricsUrls())
                        .flatMap(List::stream)
                        .anyMatch(url -> url.getScheme().equals("https"));
        if (https && config.security().caCert().isPresent() && config.cors().contains("*")) {
            problems.add(
                    spelling.apply(ConfigSchema.CORS)
                            + " allows every origin (*), so any web page could use a browser's"
                            + " client certificate: list the origins that you trust,"
                            + " or remove the setting");
        }
    }

    private void checkPeers() {
        Optional<ConfigKey<?>> restriction = firstSet(Restrictions.ON_PEERS);
        if (config.peerSecurity().caCert().isEmpty()) {
            restriction.ifPresent(this::refuseWithoutCa);
            return;
        }
        // In etcd, trusted-ca-file and ca-file concern only clients.
        boolean onlyClients =
                spelling.apply(ConfigSchema.CACERT)
                        .toLowerCase(Locale.ROOT)
                        .matches("(?s)\\S*ca.file( in .*)?");
        Optional<ConfigKey<?>> forPeers =
                restriction
                        .or(() -> firstSet(List.of(ConfigSchema.PEER_CACERT)))
                        .or(this::firstRoleWithCertificate);
        if (forPeers.isPresent()) {
            requireHttps(forPeers.get(), ConfigSchema.PEER_URLS, "remove that setting");
        } else if (!onlyClients) {
            requireHttps(
                    ConfigSchema.CACERT,
                    ConfigSchema.PEER_URLS,
                    "name the CA with trusted-ca-file instead, which concerns only clients");
        }
    }

    /** The peer port has no roles, so a caller without a certificate would bypass them there. */
    private Optional<ConfigKey<List<String>>> firstRoleWithCertificate() {
        return RoleKeys.ROWS.stream()
                .filter(role -> RoleKeys.certificates(config, List.of(role)).findAny().isPresent())
                .findFirst();
    }

    private Optional<ConfigKey<?>> firstSet(List<ConfigKey<?>> options) {
        return options.stream()
                .filter(option ->
                        config.find(option)
                                .filter(value -> !value.equals(false) && !value.equals(List.of()))
                                .isPresent())
                .findFirst();
    }

    private void refuseWithoutCa(ConfigKey<?> option) {
        String problem =
                spelling.apply(option)
                        + " needs a CA, or no certificate is requested: set cacert"
                        + " (trusted-ca-file), or remove the setting";
        if (!problems.contains(problem)) {
            problems.add(problem);
        }
    }

    /** With an https URL among them, the port itself limits plaintext. */
    private void requireHttps(ConfigKey<?> cause, ConfigKey<List<URI>> option, String otherwise) {
        List<URI> urls = config.find(option).orElse(List.of());
        if (urls.stream().anyMatch(url -> url.getScheme().equals("https"))) {
            return;
        }
        urls.stream()
                .filter(url -> !isLoopback(url))
                .findFirst()
                .ifPresent(url ->
                        problems.add(
                                ("%s requires certificates, but other hosts could"
                                                + " use %s %s without one:"
                                                + " use https or a loopback address, or %s")
                                        .formatted(spelling.apply(cause), option, url, otherwise)));
    }

    private static boolean isLoopback(URI url) {
        try {
            return InetAddress.getByName(MemberUrl.of(url.toString()).host()).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
