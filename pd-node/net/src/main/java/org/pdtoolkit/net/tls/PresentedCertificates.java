package org.pdtoolkit.net.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.pdtoolkit.units.CertificateChains;
import org.pdtoolkit.units.CertificateSummary;

/**
 * A bounded record of the certificates that clients have presented (ADR 0036).
 *
 * <p>A client is a subject with its hosts at one address, and its latest certificate replaces the
 * one before. Refused clients have a table of their own, so that they cannot displace accepted
 * ones. Thread-safe.
 */
public final class PresentedCertificates {
    /** A client without a connection is kept this long, which covers a daily job. */
    static final Duration RETENTION = Duration.ofHours(25);

    static final int ACCEPTED_MAX = 4_096;
    static final int REFUSED_MAX = 100;

    /**
     * One client.
     *
     * @param name the common name of its certificate
     * @param refused whether its latest handshake was refused
     * @param presented the time of its latest handshake
     * @param lastSeen the time of its last handshake or disconnection
     */
    public record Client(
            CertificateSummary certificate,
            List<X509Certificate> chain,
            String name,
            String address,
            boolean refused,
            int connections,
            Instant presented,
            Instant lastSeen) {}

    private record Key(X500Principal subject, Set<String> hosts, String address) {
        static Key of(List<X509Certificate> chain, String address) {
            X509Certificate leaf = chain.get(0);
            return new Key(
                    leaf.getSubjectX500Principal(),
                    Set.copyOf(CertificateChains.hosts(leaf)),
                    address);
        }
    }

    private record Use(
            List<X509Certificate> chain,
            String address,
            int connections,
            Instant presented,
            Instant lastSeen) {}

    private final InstantSource clock;

    // Both are ordered by lastSeen.
    private final Map<Key, Use> accepted = new LinkedHashMap<>();
    private final Map<Key, Use> refused = new LinkedHashMap<>();

    PresentedCertificates(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Records a finished handshake. Only then has the client shown that it has the key.
     *
     * @return the task to run when the connection closes
     */
    public Runnable onAccepted(SSLSession session, String address) {
        try {
            return onAccepted(
                    Stream.of(session.getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toList(),
                    address);
        } catch (SSLPeerUnverifiedException e) {
            return () -> {};
        }
    }

    synchronized Runnable onAccepted(List<X509Certificate> chain, String address) {
        refused.computeIfPresent(
                Key.of(chain, ""), (same, use) -> use.address().equals(address) ? null : use);
        Key key = Key.of(chain, address);
        Use before = accepted.remove(key);
        if (accepted.size() >= ACCEPTED_MAX && !evictUnconnected()) {
            return () -> {};
        }
        int connections = before == null ? 1 : before.connections() + 1;
        accepted.put(key, new Use(chain, address, connections, clock.instant(), clock.instant()));
        return () -> onClosed(key);
    }

    private boolean evictUnconnected() {
        for (Iterator<Use> oldestFirst = accepted.values().iterator(); oldestFirst.hasNext(); ) {
            if (oldestFirst.next().connections() == 0) {
                oldestFirst.remove();
                return true;
            }
        }
        return false;
    }

    private synchronized void onClosed(Key key) {
        Use use = accepted.remove(key);
        accepted.put(
                key,
                new Use(
                        use.chain(),
                        use.address(),
                        use.connections() - 1,
                        use.presented(),
                        clock.instant()));
    }

    /**
     * Records a failed handshake of a known client, or of one whose certificate has only expired. A
     * stranger can cause neither.
     */
    public synchronized void onRefused(Throwable failure, String address) {
        if (failure.getCause() instanceof RuleCheckingTrustManager.RefusedClientException refusal
                && (refusal.onlyExpired || accepted.containsKey(Key.of(refusal.chain, address)))) {
            onRefused(refusal.chain, address);
        }
    }

    /** Keeps one address per certificate, because anybody can send a copy of a certificate. */
    synchronized void onRefused(List<X509Certificate> chain, String address) {
        Key key = Key.of(chain, "");
        refused.remove(key);
        if (refused.size() >= REFUSED_MAX) {
            refused.remove(refused.keySet().iterator().next());
        }
        refused.put(key, new Use(chain, address, 0, clock.instant(), clock.instant()));
    }

    /**
     * Returns the clients, the earliest expiry first. A refusal counts only while its cause lasts.
     */
    List<Client> list(
            List<X509Certificate> authorities, Predicate<List<X509Certificate>> stillRefused) {
        Instant now = clock.instant();
        return Stream.concat(
                        current(accepted, now).stream().map(use -> client(use, false, authorities)),
                        current(refused, now).stream()
                                .filter(use -> stillRefused.test(use.chain()))
                                .map(use -> client(use, true, authorities)))
                .sorted(Comparator.comparing(client -> client.certificate().expires()))
                .toList();
    }

    private synchronized List<Use> current(Map<Key, Use> uses, Instant now) {
        uses.values()
                .removeIf(use ->
                        use.connections() == 0 && use.lastSeen().plus(RETENTION).isBefore(now));
        return List.copyOf(uses.values());
    }

    private static Client client(Use use, boolean isRefused, List<X509Certificate> authorities) {
        return new Client(
                CertificateSummary.of(use.chain(), authorities),
                use.chain(),
                CommonName.of(use.chain().get(0)),
                use.address(),
                isRefused,
                use.connections(),
                use.presented(),
                use.lastSeen());
    }
}
