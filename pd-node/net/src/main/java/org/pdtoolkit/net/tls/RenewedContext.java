package org.pdtoolkit.net.tls;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The context that the files give now. They are looked at before a handshake, at most once a
 * second, so that a renewed certificate needs no restart.
 *
 * <p>New files make a new context, because a session that the old one remembers would be taken up
 * again without anybody's certificate. While they are being written, and when they do not fit
 * together, the old ones stay in use. Connections that are open stay open.
 *
 * <p>Thread: any; one of them reads the files now and then, the others go on meanwhile.
 */
final class RenewedContext {
    private static final Logger LOG = LogManager.getLogger(RenewedContext.class);
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Those in use, so that every port and connection of the same files follows them together. */
    private static final Map<Sources, WeakReference<RenewedContext>> IN_USE =
            new ConcurrentHashMap<>();

    /**
     * What a context is made of.
     *
     * @param certificate present if and only if key is; without them this side shows none
     * @param authority without it the machine's authorities are trusted
     * @param rules which must name no common names or hosts if there is no authority
     * @param trustsAnybody for tests only
     */
    record Sources(
            Optional<Path> certificate,
            Optional<Path> key,
            Optional<Path> authority,
            TlsRules rules,
            boolean trustsAnybody) {
        List<Path> files() {
            return Stream.of(certificate, key, authority, rules.revoked())
                    .flatMap(Optional::stream)
                    .toList();
        }
    }

    private final Sources sources;
    private final FollowedFiles files;
    private final ReentrantLock looking = new ReentrantLock();
    private List<byte[]> contents;
    private String complaint = "";
    private volatile long lookedNanos;
    private volatile SSLContext context;

    /**
     * @throws TlsFileException a file is unusable
     */
    RenewedContext(Sources sources, Function<Path, byte[]> reader) {
        this.sources = sources;
        files = new FollowedFiles(sources.files(), reader);
        contents = files.contents();
        context = build(contents);
        lookedNanos = System.nanoTime();
    }

    /**
     * The one that follows these files; a new one if there is none in use.
     *
     * @throws TlsFileException there is none, and a file is unusable
     */
    static RenewedContext of(Sources sources) {
        RenewedContext[] found = new RenewedContext[1];
        IN_USE.compute(
                sources,
                (same, known) -> {
                    found[0] = known == null ? null : known.get();
                    if (found[0] != null) {
                        return known;
                    }
                    found[0] = new RenewedContext(sources, PemFile::bytes);
                    return new WeakReference<>(found[0]);
                });
        IN_USE.values().removeIf(context -> context.get() == null);
        return found[0];
    }

    SSLContext current() {
        if (System.nanoTime() - lookedNanos >= LOOK_NANOS && looking.tryLock()) {
            try {
                poll();
            } finally {
                lookedNanos = System.nanoTime();
                looking.unlock();
            }
        }
        return context;
    }

    private void poll() {
        try {
            List<byte[]> now = files.changed().orElse(contents);
            if (!Arrays.deepEquals(now.toArray(), contents.toArray())) {
                contents = now;
                context = build(now);
                LOG.info("certificates renewed: files={}", sources.files());
            }
            complaint = "";
        } catch (TlsFileException e) {
            if (!complaint.equals(e.getMessage())) {
                complaint = e.getMessage();
                LOG.warn("renewed certificates cannot be used, the old ones stay: {}", complaint);
            }
        }
    }

    private SSLContext build(List<byte[]> contents) {
        List<byte[]> rest = new ArrayList<>(contents);
        KeyManager[] keys = null;
        if (sources.certificate().isPresent()) {
            keys =
                    new KeyManager[] {
                        Identity.of(
                                pem(sources.certificate(), rest.remove(0)),
                                pem(sources.key(), rest.remove(0)))
                    };
        }
        try {
            TrustManager[] trust = null;
            if (sources.trustsAnybody()) {
                trust = InsecureTrustManagerFactory.INSTANCE.getTrustManagers();
            } else if (sources.authority().isPresent()) {
                KeyStore authorities = authorities(pem(sources.authority(), rest.remove(0)));
                trust =
                        CheckedTrust.of(
                                trustManagers(authorities),
                                sources.rules(),
                                sources.rules().revoked().isPresent()
                                        ? Revocations.in(
                                                sources.rules().revoked().get(), rest.remove(0))
                                        : Set.of());
            }
            SSLContext made = SSLContext.getInstance("TLS");
            made.init(keys, trust, null);
            return made;
        } catch (GeneralSecurityException e) {
            throw new TlsFileException(sources.files() + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static PemFile pem(Optional<Path> file, byte[] content) {
        return PemFile.of(file.orElseThrow().toString(), content);
    }

    private static KeyStore authorities(PemFile authorities) throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new IllegalStateException("an empty store needs no disk", e);
        }
        int count = 0;
        for (X509Certificate one : authorities.certificates()) {
            store.setCertificateEntry("authority-" + count++, one);
        }
        return store;
    }

    private static TrustManager[] trustManagers(KeyStore authorities)
            throws GeneralSecurityException {
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(authorities);
        return factory.getTrustManagers();
    }
}
