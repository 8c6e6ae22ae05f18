package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.units.PrivateKeys;
import org.pdtoolkit.units.TlsFileException;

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
        PrivateKey key = parse("--key", keyFile, PemFile::privateKey);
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
        return parse(option, file, PemFile::certificates);
    }

    private static <T> T parse(String option, Path file, Function<PemFile, T> part) {
        try {
            return part.apply(PemFile.of(option + " " + file, read(option, file)));
        } catch (TlsFileException e) {
            throw new CtlException(
                    ExitCode.CANNOT_CONNECT,
                    e.getMessage(),
                    "correct the file, or pass another one",
                    e);
        }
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
        return CtlException.cannotConnect(option + " " + file + " " + what, hint);
    }
}
