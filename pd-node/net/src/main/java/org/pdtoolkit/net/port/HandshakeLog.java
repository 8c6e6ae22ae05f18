package org.pdtoolkit.net.port;

import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.net.tls.OwnCertificate;
import org.pdtoolkit.net.tls.PresentedCertificates;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * Logs why TLS handshakes on a client port fail: each cause once a minute, and a limited number of
 * causes, because anyone who reaches the port can trigger them. Also records the clients'
 * certificates. Thread-safe.
 */
final class HandshakeLog {
    private static final Logger LOG = LogManager.getLogger(HandshakeLog.class);
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int CAUSES_MAX = 20;

    static final String REMOTE_PLAINTEXT =
            "this member requires client certificates, and accepts plaintext only from loopback;"
                    + " use https, or start the member with --allow-plaintext-clients";

    private final Optional<OwnCertificate> certificate;
    private final Optional<PresentedCertificates> clients;
    private final Set<String> logged = new HashSet<>();
    private long sinceNanos = System.nanoTime();

    HandshakeLog(Optional<TlsFiles> files) {
        certificate = files.map(own -> new OwnCertificate(own, List.of(), false));
        clients = files.map(TlsContexts::clients);
    }

    void onSuccess(Channel channel, SSLSession session) {
        Runnable closed = clients.orElseThrow().onAccepted(session, host(channel.remoteAddress()));
        channel.closeFuture().addListener(done -> closed.run());
    }

    private static String host(SocketAddress remote) {
        return remote instanceof InetSocketAddress inet
                ? NetUtil.toAddressString(inet.getAddress())
                : "";
    }

    /** Logs a failure of TLS, and ignores other failures such as a connection reset. */
    void onFailure(SocketAddress remote, Throwable failure) {
        Throwable cause = failure instanceof SSLException ? failure : failure.getCause();
        if (cause instanceof SSLException && certificate.isPresent()) {
            clients.orElseThrow().onRefused(cause, host(remote));
            log(remote, String.valueOf(cause.getMessage()), () -> certificate.get().explain(cause));
        }
    }

    /** Logs a client that uses TLS on a plaintext port, or the reverse. */
    void onWrongScheme(SocketAddress remote) {
        String cause =
                certificate.isPresent()
                        ? OwnCertificate.PLAINTEXT
                        : "the client uses TLS, but this member's client-urls use http://";
        log(remote, cause, () -> cause);
    }

    void onRemotePlaintext(SocketAddress remote) {
        log(remote, REMOTE_PLAINTEXT, () -> REMOTE_PLAINTEXT);
    }

    private void log(SocketAddress remote, String key, Supplier<String> cause) {
        if (isNew(key)) {
            LOG.warn(
                    "TLS handshake with a client failed: remote={} cause=\"{}\"",
                    remote,
                    cause.get());
        }
    }

    private synchronized boolean isNew(String key) {
        long now = System.nanoTime();
        if (now - sinceNanos >= INTERVAL_NANOS) {
            sinceNanos = now;
            logged.clear();
        }
        return logged.size() < CAUSES_MAX && logged.add(key);
    }
}
