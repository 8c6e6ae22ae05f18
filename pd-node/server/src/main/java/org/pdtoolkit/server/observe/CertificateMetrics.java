package org.pdtoolkit.server.observe;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.observe.MetricSamples;
import org.pdtoolkit.net.tls.CertificateInUse;
import org.pdtoolkit.net.tls.PresentedCertificates;

/** Registers the metrics of the member's certificates and of its clients'. */
public final class CertificateMetrics {
    private static final String CLIENTS = "pd_tls_client_certificate_expiry_timestamp_seconds";
    private static final int NAMES_MAX = 20;

    /** A client that has left may have shown a new certificate to another member since. */
    private static final Duration RECENT = Duration.ofMinutes(10);

    private CertificateMetrics() {}

    /** Registers the metrics of the port "client" or "peer". */
    public static void register(MetricRegistry metrics, String port, CertificateInUse certificate) {
        metrics.gauge(
                        "pd_tls_certificate_expiry_timestamp_seconds",
                        "Unix time at which the certificate of a TLS port, or one of its issuers,"
                                + " expires.",
                        Map.of("port", port),
                        () -> (double) certificate.summary().expires().getEpochSecond())
                .gauge(
                        "pd_tls_files_refused",
                        "1 if the TLS files of a port are unusable and it still uses the previous"
                                + " ones, 0 otherwise.",
                        Map.of("port", port),
                        () -> certificate.refusesFiles() ? 1 : 0);
    }

    /** Registers the expiry of the certificates that the clients of a port have presented. */
    public static void registerClients(MetricRegistry metrics, Optional<CertificateInUse> port) {
        metrics.gauges(
                CLIENTS,
                "Unix time at which a client's certificate, or one of its issuers, expires; the "
                        + NAMES_MAX
                        + " earliest subjects for each state, accepted or refused.",
                () -> sample(port.map(CertificateInUse::clients).orElse(List.of())));
    }

    private static MetricSamples sample(List<PresentedCertificates.Client> earliestFirst) {
        MetricSamples samples = new MetricSamples();
        Map<String, Set<String>> subjects = new HashMap<>();
        for (PresentedCertificates.Client client : earliestFirst) {
            if (client.connections() == 0
                    && client.lastSeen().plus(RECENT).isBefore(Instant.now())) {
                continue;
            }
            if (client.refused() && client.certificate().expires().isAfter(Instant.now())) {
                // The alert on this state is about expiry.
                continue;
            }
            String state = client.refused() ? "refused" : "accepted";
            String subject = client.certificate().subject();
            Set<String> shown = subjects.computeIfAbsent(state, first -> new HashSet<>());
            if (shown.size() < NAMES_MAX && shown.add(subject)) {
                samples.put(
                        CLIENTS,
                        Map.of("subject", subject, "state", state),
                        (double) client.certificate().expires().getEpochSecond());
            }
        }
        return samples;
    }
}
