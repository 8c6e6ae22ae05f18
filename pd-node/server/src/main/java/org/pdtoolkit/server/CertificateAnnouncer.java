package org.pdtoolkit.server;

import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLHandshakeException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.net.tls.OwnCertificate;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * Connects to the members after this member's TLS files have changed. They would otherwise list the
 * old certificate, and a refusal would stay unseen, for as long as the open connections last.
 *
 * <p>One thread calls {@link #poll}; {@link #failures} is thread-safe.
 */
final class CertificateAnnouncer {
    private static final Logger LOG = LogManager.getLogger(CertificateAnnouncer.class);
    private static final int TIMEOUT_MILLIS = 5_000;

    /** A refusal under TLS 1.3 can arrive as a reset, so other failures are tried again too. */
    private static final int ATTEMPTS = 3;

    private final TlsFiles files;
    private final Predicate<String> isOwn;
    private final Map<String, Integer> attemptsLeft = new HashMap<>();
    private final Map<String, String> failures = new ConcurrentSkipListMap<>();

    /**
     * Creates the announcer.
     *
     * @param isOwn whether a URL is this member's, which works without accepting its own calls
     */
    CertificateAnnouncer(TlsFiles files, Predicate<String> isOwn) {
        this.files = files;
        this.isOwn = isOwn;
    }

    /** Connects to all URLs if the files have changed, and again to those that have failed. */
    void poll(List<String> urls, boolean changed) {
        if (changed) {
            urls.forEach(url -> attemptsLeft.put(url, ATTEMPTS));
        }
        attemptsLeft.keySet().retainAll(urls);
        List.copyOf(attemptsLeft.keySet()).forEach(this::announce);
        attemptsLeft.values().removeIf(left -> left <= 0);
        failures.keySet().retainAll(attemptsLeft.keySet());
    }

    /** Describes the handshakes that still fail. */
    List<String> failures() {
        return List.copyOf(failures.values());
    }

    private void announce(String url) {
        if (isOwn.test(url)) {
            attemptsLeft.remove(url);
            try {
                connect(url);
            } catch (IOException | IllegalArgumentException e) {
                LOG.debug("cannot connect to this member's own URL {}", url, e);
            }
            return;
        }
        try {
            connect(url);
            attemptsLeft.remove(url);
        } catch (SSLHandshakeException e) {
            String text =
                    "a new connection to "
                            + url
                            + " fails: "
                            + new OwnCertificate(files, List.of(), true).explain(e);
            attemptsLeft.put(url, ATTEMPTS);
            if (!text.equals(failures.put(url, text))) {
                LOG.warn("{}", text);
            }
        } catch (IOException | IllegalArgumentException e) {
            if (attemptsLeft.merge(url, -1, Integer::sum) == 0) {
                LOG.warn("cannot connect to {} with the new TLS files: {}", url, e.toString());
            }
        }
    }

    private void connect(String url) throws IOException {
        HttpsURLConnection connection =
                (HttpsURLConnection)
                        URI.create(url + "/livez").toURL().openConnection(Proxy.NO_PROXY);
        connection.setSSLSocketFactory(TlsContexts.jdkClient(files).getSocketFactory());
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        try {
            connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}
