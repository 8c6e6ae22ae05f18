package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.units.CertificateSummary;

/**
 * The clock offset and certificate expiry of a member, measured with one ping.
 *
 * @param offsetMillis how far the member's clock is ahead of the local clock
 * @param errorMillis the largest possible error of the offset: the HTTP Date header has whole
 *     seconds, and the member may have written it at any time during the round trip; negative if
 *     the response had no date
 * @param certificateExpiry the earliest expiry of the member's certificate and its issuers; {@code
 *     null} without TLS
 * @param certificate {@code null} without TLS, and in a bundle
 */
public record Probe(
        long offsetMillis,
        long errorMillis,
        Instant certificateExpiry,
        CertificateSummary certificate) {
    private static final Request PING = new Request("ping", MemberApi.PING);
    private static final long HALF_SECOND = 500;

    public Probe(long offsetMillis, long errorMillis, Instant certificateExpiry) {
        this(offsetMillis, errorMillis, certificateExpiry, null);
    }

    /**
     * Probes a member. Any HTTP response counts, also an error, unless a proxy may have sent it.
     *
     * @throws CtlException if the member does not respond
     */
    public static Probe of(Endpoint endpoint, Connection connection) {
        Failures.Failure failure;
        long nanosMax = connection.timeout().toNanos();
        try {
            return connection.transport() == null
                    ? measure(endpoint, connection, nanosMax)
                    : connection.transport().probe(endpoint, nanosMax);
        } catch (Dialer.NotSentException e) {
            Failover.record(endpoint, e);
            failure = Failures.notSent(endpoint, e);
        } catch (IOException e) {
            Failover.record(endpoint, e);
            failure = Failures.noResponse(PING, endpoint, e);
        }
        Cancellation.check();
        throw failure.toException();
    }

    /** Returns whether an address accepts a TCP connection. Sends nothing. */
    public static boolean accepts(Endpoint address, Connection connection) {
        Endpoint plain = new Endpoint("http://" + address.authority(), true);
        long deadline = System.nanoTime() + connection.timeout().toNanos();
        try {
            new Dialer(connection).openTcp(plain, deadline).close();
            return true;
        } catch (IOException e) {
            Cancellation.check();
            return false;
        }
    }

    static Probe measure(Endpoint endpoint, Connection connection, long nanosMax)
            throws IOException {
        long deadline = System.nanoTime() + nanosMax;
        Dialer.Link link = new Dialer(connection).openHttp(endpoint, deadline);
        try (Socket socket = link.socket()) {
            return ping(link, certificate(socket, connection), deadline);
        }
    }

    /** Sends a ping that the member handles itself. */
    static HttpCall send(Dialer.Link link, long deadline) throws IOException {
        ClassicHttpRequest request = link.request("GET", PING.path());
        request.addHeader("PD-Allow-follower-handle", "true");
        return new HttpCall(link.socket(), request, deadline);
    }

    private static Probe ping(Dialer.Link link, CertificateSummary certificate, long deadline)
            throws IOException {
        Instant expiry = certificate == null ? null : certificate.expires();
        long sent = System.currentTimeMillis();
        HttpCall response = send(link, deadline);
        ProxyServer proxy = link.proxy();
        if (proxy != null && response.status() >= 400 && response.error().code().isEmpty()) {
            throw new Dialer.NotSentException(
                    new IOException(proxy + ": HTTP status " + response.status()));
        }
        String date = response.header("Date");
        long halfTrip = (System.currentTimeMillis() - sent + 1) / 2;
        try {
            Instant time =
                    ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
            long offset = time.toEpochMilli() + HALF_SECOND - (sent + halfTrip);
            return new Probe(offset, HALF_SECOND + halfTrip, expiry, certificate);
        } catch (DateTimeParseException e) {
            return new Probe(0, -1, expiry, certificate);
        }
    }

    private static CertificateSummary certificate(Socket socket, Connection connection)
            throws IOException {
        if (!(socket instanceof SSLSocket tls)) {
            return null;
        }
        return CertificateSummary.of(
                Stream.of(tls.getSession().getPeerCertificates())
                        .map(X509Certificate.class::cast)
                        .toList(),
                CertificateFiles.authorities(connection));
    }
}
