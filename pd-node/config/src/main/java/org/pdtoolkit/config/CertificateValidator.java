package org.pdtoolkit.config;

import java.net.URI;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.net.tls.CommonName;
import org.pdtoolkit.net.tls.OwnCertificate;
import org.pdtoolkit.units.CertificateSummary;
import org.pdtoolkit.units.TlsFileException;

/**
 * Finds the reasons for which other members and clients would fail to connect over TLS.
 *
 * <p>They are errors for {@code --config-check}. A start only logs them: the member may work in
 * part, and it picks up a corrected certificate without a restart.
 */
final class CertificateValidator {
    private final NodeConfig config;
    private final Set<String> problems = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    private CertificateValidator(NodeConfig config) {
        this.config = config;
    }

    /** Appends the findings for a configuration whose URLs and TLS options were parsed. */
    static void check(NodeConfig config, List<String> errors, List<String> warnings) {
        CertificateValidator validator = new CertificateValidator(config);
        validator.port(
                "client",
                config.clientUrls(),
                config.advertiseClientUrls(),
                TlsSettings.clientCertificate(config));
        if (config.proxy().mode() == NodeConfig.ProxyMode.OFF) {
            validator.port(
                    "peer",
                    config.peerUrls(),
                    config.advertisePeerUrls(),
                    TlsSettings.peerCertificate(config));
        }
        boolean strict = config.find(ConfigSchema.CONFIG_CHECK).orElse(false);
        (strict ? errors : warnings).addAll(validator.problems);
        warnings.addAll(validator.warnings);
    }

    private void port(
            String port, List<URI> listen, List<URI> advertised, Optional<OwnCertificate> own) {
        Set<String> schemes = new LinkedHashSet<>();
        listen.forEach(url -> schemes.add(url.getScheme()));
        for (URI url : advertised) {
            // Only a warning, because a proxy in front of the port may terminate TLS.
            if (!schemes.contains(url.getScheme())) {
                warnings.add(
                        ("advertise-%1$s-urls has %2$s, but %1$s-urls listens with %3$s;"
                                        + " use the same scheme")
                                .formatted(port, url, String.join(", ", schemes)));
            }
        }
        if (schemes.contains("https")) {
            own.ifPresent(certificate -> certificate(port, certificate));
        }
    }

    private void certificate(String port, OwnCertificate own) {
        Instant now = Instant.now();
        try {
            own.problems(now).forEach(problem -> problems.add(problem + "; see pd-node-certs(8)"));
            CertificateSummary summary = own.summary();
            if (summary.expires().isAfter(now) && summary.isDue(now)) {
                warnings.add(
                        ("the certificate %s or its CA expires soon, at %s; renew it, for"
                                        + " example with 'pd-node certs renew'")
                                .formatted(own.files().certificate(), summary.expires()));
            }
        } catch (TlsFileException e) {
            // SecurityValidator reports files that cannot be loaded.
            return;
        }
        Set<String> allowed = own.files().rules().names();
        String name = CommonName.ofFile(own.files().certificate()).orElse("");
        if (!own.allowsName(name)) {
            // Only a warning, because each member may list only the others.
            warnings.add(
                    ("the common name '%s' of %s is not among the allowed names of the %s"
                                    + " port, %s; members with the same cert-allowed-cn reject"
                                    + " this member")
                            .formatted(
                                    name,
                                    own.files().certificate(),
                                    port,
                                    allowed.stream().sorted().toList()));
        }
    }
}
