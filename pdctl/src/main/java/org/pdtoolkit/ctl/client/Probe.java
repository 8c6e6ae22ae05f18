package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URL;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.HttpsURLConnection;

/**
 * The clock skew and certificate expiry of a member, measured with one ping.
 *
 * @param skewMillis how far the member's clock is ahead of the local clock, accurate to about 500
 *     ms
 * @param certificateExpiry the earliest expiry in the member's certificate chain; {@code null}
 *     without TLS
 */
public record Probe(long skewMillis, Instant certificateExpiry) {
    private static final int MILLIS_MAX = 3_000;
    // Half a second in milliseconds. It is added to the time in the HTTP Date header, to compensate
    // for that time being rounded down to whole seconds.
    private static final long HALF_SECOND = 500;

    /**
     * Probes a member.
     *
     * @throws IOException if the member does not respond
     */
    public static Probe of(Endpoint endpoint, Connection connection) throws IOException {
        Cancellation.check();
        URL url = new URL(endpoint.base() + "/pd/api/v1/ping");
        HttpURLConnection http = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        if (http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(TlsFiles.context(connection).getSocketFactory());
        }
        int millis = (int) Math.min(MILLIS_MAX, Math.max(1, connection.timeout().toMillis()));
        http.setConnectTimeout(millis);
        http.setReadTimeout(millis);
        http.setRequestProperty("PD-Allow-follower-handle", "true");
        long from = System.currentTimeMillis();
        Cancellation.current().watch(http::disconnect);
        try {
            http.getResponseCode();
            long middle = (from + System.currentTimeMillis()) / 2;
            long date = http.getDate();
            Instant until = null;
            if (http instanceof HttpsURLConnection https) {
                until = earliest(https.getServerCertificates());
            }
            return new Probe(date == 0 ? 0 : date + HALF_SECOND - middle, until);
        } catch (IOException | RuntimeException e) {
            // Check for cancellation first. Ctrl-C closes the socket in the middle of a read, and
            // the JDK may report that as any kind of exception.
            Cancellation.check();
            throw e;
        } finally {
            http.disconnect();
        }
    }

    private static Instant earliest(Certificate[] chain) {
        Instant earliest = Instant.MAX;
        for (Certificate certificate : chain) {
            if (certificate instanceof X509Certificate x509) {
                Instant end = x509.getNotAfter().toInstant();
                earliest = end.isBefore(earliest) ? end : earliest;
            }
        }
        return earliest;
    }
}
