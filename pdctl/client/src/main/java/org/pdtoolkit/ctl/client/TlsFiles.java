package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.pdtoolkit.units.CertificateChains;
import org.pdtoolkit.units.PrivateKeys;

/**
 * Builds an {@code SSLContext} from the PEM files of {@code --cacert}, {@code --cert} and {@code
 * --key}.
 */
final class TlsFiles {
    private static final char[] NO_PASSWORD = new char[0];

    private TlsFiles() {}

    /**
     * Creates the TLS context for a connection.
     *
     * @throws CtlException with {@link ExitCode#CANNOT_CONNECT} if a file is missing or invalid
     */
    static SSLContext context(Connection connection) {
        if (connection.cert().isEmpty() != connection.key().isEmpty()) {
            boolean keyMissing = connection.key().isEmpty();
            throw CtlException.usage(
                    (keyMissing ? "--cert is given without --key" : "--key is given without --cert")
                            + "; a client certificate needs both",
                    "pass --cert and --key together, or set CERT_PATH and KEY_PATH");
        }
        try {
            TrustManager[] trust =
                    trust(
                            connection.cacert().isEmpty()
                                    ? null
                                    : authorities(Path.of(connection.cacert())));
            KeyManager[] keys =
                    connection.cert().isEmpty()
                            ? null
                            : keys(Path.of(connection.cert()), Path.of(connection.key()));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new CtlException(
                    ExitCode.CANNOT_CONNECT,
                    "cannot set up TLS: " + e.getMessage(),
                    "run with --debug to see the cause",
                    e);
        }
    }

    private static KeyStore authorities(Path file) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        int count = 0;
        for (Certificate certificate : certificates("--cacert", file)) {
            store.setCertificateEntry("ca-" + count++, certificate);
        }
        return store;
    }

    /** Trusts the CAs of the store, or those of the system if it is null. */
    private static TrustManager[] trust(KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return new TrustManager[] {
            new ServerTrust((X509ExtendedTrustManager) factory.getTrustManagers()[0], store == null)
        };
    }

    private static KeyManager[] keys(Path certFile, Path keyFile)
            throws GeneralSecurityException, IOException {
        PrivateKey key = privateKey(keyFile);
        Certificate[] chain = certificates("--cert", certFile).toArray(new Certificate[0]);
        if (!PrivateKeys.matches(key, chain[0].getPublicKey())) {
            throw bad(
                    "--key",
                    keyFile,
                    "does not match the certificate",
                    "pass the private key of " + certFile);
        }
        // The store exists only in memory. PKCS12 would spend 0.2 s on encrypting the key.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("client", key, NO_PASSWORD, chain);
        KeyManagerFactory factory =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    static List<X509Certificate> certificates(String option, Path file) {
        try {
            List<Certificate> certificates = new PemText(read(option, file)).certificates();
            if (!certificates.isEmpty()) {
                return certificates.stream().map(X509Certificate.class::cast).toList();
            }
        } catch (CertificateException e) {
            throw bad(
                    option,
                    file,
                    "contains no certificate that Java can read: "
                            + CertificateChains.parsingProblem(e),
                    "replace the file");
        } catch (IllegalArgumentException e) {
            // Fall through to the error below, which says that the file has no certificate.
        }
        throw bad(
                option,
                file,
                "contains no certificate",
                "expected a PEM file with a BEGIN CERTIFICATE line");
    }

    private static PrivateKey privateKey(Path file) throws GeneralSecurityException {
        PemText pem = new PemText(read("--key", file));

        if (pem.isEncrypted()) {
            throw bad(
                    "--key",
                    file,
                    "is encrypted; expected a key without a password",
                    "openssl pkey -in " + file + " -out key-plain.pem; chmod 600 key-plain.pem");
        }
        PrivateKey key = pem.privateKey();
        if (key == null) {
            throw bad(
                    "--key",
                    file,
                    "contains no readable private key",
                    "expected a PEM file with a BEGIN PRIVATE KEY line and an RSA, EC or Ed25519"
                            + " key");
        }
        return key;
    }

    private static byte[] read(String option, Path file) {
        try {
            return CredentialFiles.read(file);
        } catch (NoSuchFileException e) {
            throw bad(option, file, "does not exist", "check the path");
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.CANNOT_CONNECT,
                    option + " " + file + " cannot be read",
                    "check that it is a readable file",
                    e);
        }
    }

    private static CtlException bad(String option, Path file, String what, String hint) {
        return new CtlException(ExitCode.CANNOT_CONNECT, option + " " + file + " " + what, hint);
    }
}
