package org.pdtoolkit.net.tls;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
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
 * Holds an SSL context and reloads it when its files change, so that a renewed certificate needs no
 * restart. The files are checked before a handshake, at most once a second.
 *
 * <p>A reload creates a new context, because the old one would resume cached sessions without
 * checking certificates. The old context stays in use while the files are being written or do not
 * match. Open connections are not affected.
 *
 * <p>Thread-safe. One thread reloads the files while the others continue with the old context.
 */
final class ReloadingSslContext {
    private static final Logger LOG = LogManager.getLogger(ReloadingSslContext.class);
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The live instances, so that all ports and connections that use the same files reload
     * together.
     */
    private static final Map<Sources, WeakReference<ReloadingSslContext>> IN_USE =
            new ConcurrentHashMap<>();

    /**
     * The files and rules from which a context is built.
     *
     * @param certificate the certificate file; present if and only if {@code key} is. Without them
     *     no certificate is presented
     * @param authority the CA certificates; if empty, the system trust store is used
     * @param rules further restrictions; must not restrict common names or hosts if there is no CA
     *     file
     * @param trustsAnybody disables certificate verification; for tests only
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
    private final FileChangeDetector files;
    private final ReentrantLock reloadLock = new ReentrantLock();
    private List<byte[]> contents;

    /** The contents at the start, or at the last {@link #reload}. */
    private List<byte[]> lastReloaded;

    private String lastError = "";
    private volatile long lastCheckNanos;
    private volatile SSLContext context;
    private volatile Instant expiry = Instant.MAX;

    /**
     * Loads the files.
     *
     * @throws TlsFileException if a file is invalid
     */
    ReloadingSslContext(Sources sources, Function<Path, byte[]> reader) {
        this.sources = sources;
        files = new FileChangeDetector(sources.files(), reader);
        contents = files.contents();
        lastReloaded = contents;
        context = build(contents);
        lastCheckNanos = System.nanoTime();
    }

    /**
     * Returns the shared instance for these files, creating it if necessary.
     *
     * @throws TlsFileException if a new instance is needed and a file is invalid
     */
    static ReloadingSslContext of(Sources sources) {
        ReloadingSslContext[] found = new ReloadingSslContext[1];
        IN_USE.compute(
                sources,
                (same, known) -> {
                    found[0] = known == null ? null : known.get();
                    if (found[0] != null) {
                        return known;
                    }
                    found[0] = new ReloadingSslContext(sources, PemFile::bytes);
                    return new WeakReference<>(found[0]);
                });
        IN_USE.values().removeIf(context -> context.get() == null);
        return found[0];
    }

    /** Returns the shared instance for these files, if a port or a client uses one. */
    static Optional<ReloadingSslContext> inUse(Sources sources) {
        return Optional.ofNullable(IN_USE.get(sources)).map(WeakReference::get);
    }

    /**
     * Loads the files now, even if they were just modified.
     *
     * @param dryRun whether to only compare the files
     * @return whether the files differ from those at the start or at the previous reload. A
     *     handshake may already have picked them up
     * @throws TlsFileException if a file is invalid; the old context stays in use
     */
    boolean reload(boolean dryRun) {
        reloadLock.lock();
        try {
            List<byte[]> now = sources.files().stream().map(PemFile::bytes).toList();
            boolean changed = !Arrays.deepEquals(now.toArray(), lastReloaded.toArray());
            if (!dryRun) {
                if (!Arrays.deepEquals(now.toArray(), contents.toArray())) {
                    context = build(now);
                    contents = now;
                    LOG.info("TLS certificates reloaded: files={}", sources.files());
                }
                lastReloaded = now;
            }
            return changed;
        } finally {
            reloadLock.unlock();
        }
    }

    SSLContext current() {
        if (System.nanoTime() - lastCheckNanos >= CHECK_INTERVAL_NANOS && reloadLock.tryLock()) {
            try {
                poll();
            } finally {
                lastCheckNanos = System.nanoTime();
                reloadLock.unlock();
            }
        }
        return context;
    }

    /** Returns when the certificate in use, or one of its issuers, expires. */
    Instant expiry() {
        current();
        return expiry;
    }

    private void poll() {
        try {
            List<byte[]> now = files.readIfChanged().orElse(contents);
            if (!Arrays.deepEquals(now.toArray(), contents.toArray())) {
                contents = now;
                context = build(now);
                LOG.info("TLS certificates reloaded: files={}", sources.files());
            }
            lastError = "";
        } catch (TlsFileException e) {
            if (!lastError.equals(e.getMessage())) {
                lastError = e.getMessage();
                LOG.warn(
                        "cannot reload the TLS certificates; still using the previous ones: {}",
                        lastError);
            }
        }
    }

    private SSLContext build(List<byte[]> contents) {
        List<byte[]> rest = new ArrayList<>(contents);
        KeyManager[] keys = null;
        List<X509Certificate> chain = List.of();
        List<X509Certificate> trusted = List.of();
        if (sources.certificate().isPresent()) {
            PemFile certificates = pem(sources.certificate(), rest.remove(0));
            keys =
                    new KeyManager[] {
                        SingleKeyManager.of(certificates, pem(sources.key(), rest.remove(0)))
                    };
            chain = certificates.certificates();
        }
        try {
            TrustManager[] trust;
            if (sources.trustsAnybody()) {
                trust = InsecureTrustManagerFactory.INSTANCE.getTrustManagers();
            } else if (sources.authority().isPresent()) {
                trusted = pem(sources.authority(), rest.remove(0)).certificates();
                KeyStore authorities = authorities(trusted);
                trust =
                        RuleCheckingTrustManager.of(
                                trustManagers(authorities),
                                sources.rules(),
                                sources.rules().revoked().isPresent()
                                        ? Revocations.in(
                                                sources.rules().revoked().get(), rest.remove(0))
                                        : Set.of());
            } else {
                // A null key store selects the system's CAs.
                trust = RuleCheckingTrustManager.of(trustManagers(null), sources.rules(), Set.of());
            }
            SSLContext made = SSLContext.getInstance("TLS");
            made.init(keys, trust, null);
            expiry = chain.isEmpty() ? Instant.MAX : CertificateChecks.expiry(chain, trusted);
            return made;
        } catch (GeneralSecurityException e) {
            throw new TlsFileException(sources.files() + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static PemFile pem(Optional<Path> file, byte[] content) {
        return PemFile.of(file.orElseThrow().toString(), content);
    }

    private static KeyStore authorities(List<X509Certificate> authorities)
            throws GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        try {
            store.load(null, null);
        } catch (IOException e) {
            throw new IllegalStateException("cannot create an empty key store", e);
        }
        int count = 0;
        for (X509Certificate one : authorities) {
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
