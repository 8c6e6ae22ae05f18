package org.pdtoolkit.net.tls;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.units.CertificateChains;
import org.pdtoolkit.units.CertificateSummary;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.units.TlsFileException;

/**
 * Holds an SSL context and reloads it when its files change, so that a renewed certificate needs no
 * restart. The files are checked before a handshake, at most once a second.
 *
 * <p>A reload creates a new context, because the old one would resume cached sessions without
 * checking certificates. So does the expiry of a CA or of an accepted certificate. The old context
 * stays in use while the files are being written or do not match, and if others would reject the
 * new certificate. Open connections are not affected.
 *
 * <p>Thread-safe. One thread reloads the files while the others continue with the old context.
 */
final class ReloadingSslContext {
    private static final Logger LOG = LogManager.getLogger(ReloadingSslContext.class);
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int EARLIER_MAX = 100;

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
    private final Set<OwnCertificate> expectations = new CopyOnWriteArraySet<>();
    private final PresentedCertificates clients = new PresentedCertificates(InstantSource.system());

    /** The contents that were last read, which may have been refused. */
    private List<byte[]> onDisk;

    /** The files at the start, or at the last {@link #reload}. */
    private TlsMaterial lastReloaded;

    private List<X509Certificate> anchors = List.of();
    private volatile RuleCheckingTrustManager trust;
    private volatile String lastError = "";
    private volatile long lastCheckNanos;
    private volatile TlsMaterial material;
    private volatile SSLContext context;

    /** The context of the peer port, which may have the same files and rules as the client port. */
    private volatile SSLContext peerPort;

    private volatile Set<String> peerNames = Set.of();

    /** The fingerprints of the certificates that were replaced, the latest first. */
    private volatile List<String> earlier = List.of();

    /**
     * Loads the files.
     *
     * @throws TlsFileException if a file is invalid
     */
    ReloadingSslContext(Sources sources, Function<Path, byte[]> reader) {
        this.sources = sources;
        files = new FileChangeDetector(sources.files(), reader);
        onDisk = files.contents();
        use(new TlsMaterial(sources, onDisk));
        lastReloaded = material;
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

    /** From now on, refuses files with which the port would no longer work. */
    void expect(OwnCertificate own) {
        expectations.add(own);
    }

    /**
     * Loads the files now, even if they were just modified.
     *
     * @param dryRun whether to only judge and compare the files
     * @return whether the files differ from those at the start or at the previous reload. A
     *     handshake may already have picked them up
     * @throws TlsFileException if the files are refused; the old context stays in use
     */
    boolean reload(boolean dryRun) {
        reloadLock.lock();
        try {
            List<byte[]> now = read();
            boolean changed = !lastReloaded.isOf(now);
            TlsMaterial next = accept(now);
            if (!dryRun) {
                onDisk = now;
                replace(next);
                lastReloaded = next;
            }
            return changed;
        } finally {
            reloadLock.unlock();
        }
    }

    private List<byte[]> read() {
        return sources.files().stream().map(PemFile::bytes).toList();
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
        if (trust.isOutdated()) {
            endSessions();
        }
        return context;
    }

    SSLContext currentOfPeerPort() {
        current();
        return peerPort;
    }

    /** Limits later handshakes on the peer port to these common names; empty allows any. */
    synchronized void limitPeerPort(Set<String> names) {
        if (!names.equals(peerNames)) {
            peerNames = names;
            use(material);
        }
    }

    /** Returns the common names that {@link #limitPeerPort} has set. */
    Set<String> peerNames() {
        return peerNames;
    }

    /** Does not wait for the files, which a hung disk could delay. */
    private synchronized void endSessions() {
        if (trust.isOutdated()) {
            use(material);
        }
    }

    /** Returns the files on the disk, or those in use if the former are refused. */
    TlsMaterial present() {
        try {
            return accept(read());
        } catch (TlsFileException e) {
            return material;
        }
    }

    /** Returns the files in use. */
    TlsMaterial material() {
        return material;
    }

    /** Returns whether the last check has refused the files on the disk. */
    boolean refusesFiles() {
        return !lastError.isEmpty();
    }

    List<String> earlier() {
        return earlier;
    }

    PresentedCertificates clients() {
        return clients;
    }

    /** Reads the files, and returns why the port would not work after a restart with them. */
    List<String> restartProblems(OwnCertificate own) {
        try {
            return own.regressions(material, parse(read()), Instant.now());
        } catch (TlsFileException e) {
            return List.of(e.getMessage());
        }
    }

    /** Judges refused files again each time, because a certificate may have become valid. */
    private void poll() {
        try {
            onDisk = files.readIfChanged().orElse(onDisk);
            replace(accept(onDisk));
        } catch (TlsFileException e) {
            if (!lastError.equals(e.getMessage())) {
                lastError = e.getMessage();
                LOG.warn(
                        "cannot reload the TLS certificates; still using the previous ones: {}",
                        lastError);
            }
        }
    }

    private TlsMaterial parse(List<byte[]> contents) {
        TlsMaterial inUse = material;
        return inUse.isOf(contents) ? inUse : new TlsMaterial(sources, contents);
    }

    /** Parses the files, and throws if they are worse than the working ones in use. */
    private TlsMaterial accept(List<byte[]> contents) {
        TlsMaterial next = parse(contents);
        if (next.equals(material)) {
            return material;
        }
        Instant now = Instant.now();
        List<String> problems =
                expectations.stream()
                        .flatMap(own -> own.regressions(material, next, now).stream())
                        .distinct()
                        .toList();
        if (!problems.isEmpty()
                && CertificateChecks.validity(material.chain(), material.authorities(), now)
                        .isEmpty()) {
            throw new TlsFileException(String.join("; ", problems));
        }
        return next;
    }

    private void replace(TlsMaterial next) {
        if (!next.equals(material)) {
            if (!next.chain().equals(material.chain())) {
                String replaced = CertificateSummary.of(material.chain(), List.of()).fingerprint();
                earlier =
                        Stream.concat(Stream.of(replaced), earlier.stream())
                                .distinct()
                                .limit(EARLIER_MAX)
                                .toList();
            }
            use(next);
            LOG.info("TLS certificates reloaded: files={}", sources.files());
        }
        lastError = "";
    }

    private synchronized void use(TlsMaterial next) {
        RuleCheckingTrustManager fresh = next.trustManager();
        List<X509Certificate> valid = next.anchors(Instant.now());
        boolean known = next.equals(material) && valid.equals(anchors);
        context = next.context(fresh);
        peerPort = peerNames.isEmpty() ? context : next.context(fresh.limitedTo(peerNames));
        trust = fresh;
        anchors = valid;
        material = next;
        for (X509Certificate authority : next.authorities()) {
            if (!known && !valid.contains(authority)) {
                LOG.warn(
                        "a CA has expired and is not trusted: subject=\"{}\" expired={} file={}",
                        CertificateChains.subject(authority),
                        CertificateChains.expiry(authority),
                        sources.authority().orElseThrow());
            }
        }
    }
}
