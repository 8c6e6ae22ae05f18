package org.pdtoolkit.net.tls;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.pdtoolkit.units.CertificateChains;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.units.TlsFileException;

/** The parsed contents of one version of the TLS files. Immutable. */
final class TlsMaterial {
    private final ReloadingSslContext.Sources sources;
    private final List<byte[]> contents;
    private final KeyManager[] keys;
    private final List<X509Certificate> chain;
    private final List<X509Certificate> authorities;
    private final Set<BigInteger> revoked;

    /**
     * Parses the contents of {@link ReloadingSslContext.Sources#files}.
     *
     * @throws TlsFileException if a file is invalid
     */
    TlsMaterial(ReloadingSslContext.Sources sources, List<byte[]> contents) {
        this.sources = sources;
        this.contents = contents;
        Iterator<byte[]> rest = contents.iterator();
        if (sources.certificate().isPresent()) {
            PemFile certificates = pem(sources.certificate(), rest.next());
            keys =
                    new KeyManager[] {
                        SingleKeyManager.of(certificates, pem(sources.key(), rest.next()))
                    };
            chain = certificates.certificates();
        } else {
            keys = null;
            chain = List.of();
        }
        boolean verifies = sources.authority().isPresent() && !sources.trustsAnybody();
        authorities = verifies ? pem(sources.authority(), rest.next()).certificates() : List.of();
        revoked =
                sources.rules()
                        .revoked()
                        .filter(file -> verifies)
                        .map(file -> Revocations.in(file, rest.next()))
                        .orElse(Set.of());
    }

    private static PemFile pem(Optional<Path> file, byte[] content) {
        return PemFile.of(file.orElseThrow().toString(), content);
    }

    boolean isOf(List<byte[]> others) {
        return Arrays.deepEquals(contents.toArray(), others.toArray());
    }

    List<X509Certificate> chain() {
        return chain;
    }

    /** Returns the certificates of the CA file, also those that have expired. */
    List<X509Certificate> authorities() {
        return authorities;
    }

    /** Returns the CAs that have not expired. Unlike Go, the JDK ignores a trust anchor's dates. */
    List<X509Certificate> anchors(Instant now) {
        return authorities.stream()
                .filter(authority -> !now.isAfter(CertificateChains.expiry(authority)))
                .toList();
    }

    /**
     * Creates a context.
     *
     * @throws TlsFileException if the JDK refuses the files
     */
    SSLContext context(RuleCheckingTrustManager trust) {
        try {
            SSLContext made = SSLContext.getInstance("TLS");
            made.init(
                    keys,
                    sources.trustsAnybody()
                            ? InsecureTrustManagerFactory.INSTANCE.getTrustManagers()
                            : new TrustManager[] {trust},
                    null);
            return made;
        } catch (GeneralSecurityException e) {
            throw unusable(e);
        }
    }

    private TlsFileException unusable(Exception cause) {
        return new TlsFileException(
                sources.files() + " cannot be used: " + cause.getMessage(), cause);
    }

    /** Creates a trust manager with the present {@link #anchors}. */
    RuleCheckingTrustManager trustManager() {
        try {
            return new RuleCheckingTrustManager(
                    jdkTrustManager(anchors(Instant.now())), sources.rules(), revoked, authorities);
        } catch (GeneralSecurityException | IOException e) {
            throw unusable(e);
        }
    }

    private X509ExtendedTrustManager jdkTrustManager(List<X509Certificate> anchors)
            throws GeneralSecurityException, IOException {
        // A null key store selects the system's CAs.
        KeyStore store = null;
        if (!authorities.isEmpty()) {
            store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate anchor : anchors) {
                store.setCertificateEntry("authority-" + store.size(), anchor);
            }
        }
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }
}
