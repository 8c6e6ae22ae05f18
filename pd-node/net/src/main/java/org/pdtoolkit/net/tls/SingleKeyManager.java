package org.pdtoolkit.net.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.units.PrivateKeys;
import org.pdtoolkit.units.TlsFileException;

/** A key manager that presents one certificate chain to every peer. */
final class SingleKeyManager extends X509ExtendedKeyManager {
    private static final String ALIAS = "node";

    private final X509Certificate[] chain;
    private final PrivateKey key;

    private SingleKeyManager(X509Certificate[] chain, PrivateKey key) {
        this.chain = chain;
        this.key = key;
    }

    /**
     * Loads a certificate chain and its private key.
     *
     * @throws TlsFileException if a file is invalid or the key does not match the certificate
     */
    static SingleKeyManager of(PemFile certificates, PemFile keys) {
        List<X509Certificate> chain = certificates.certificates();
        PrivateKey key = keys.privateKey();
        if (!PrivateKeys.matches(key, chain.get(0).getPublicKey())) {
            throw new TlsFileException(
                    "private key does not match public key: the key in "
                            + keys.name()
                            + " does not belong to the first certificate in "
                            + certificates.name());
        }
        return new SingleKeyManager(chain.toArray(X509Certificate[]::new), key);
    }

    private String aliasFor(String... keyTypes) {
        return Arrays.asList(keyTypes).contains(key.getAlgorithm()) ? ALIAS : null;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return getServerAliases(keyType, issuers);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return aliasFor(keyType) == null ? null : new String[] {ALIAS};
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return aliasFor(keyTypes);
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return aliasFor(keyType);
    }

    @Override
    public String chooseEngineClientAlias(
            String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyTypes);
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return aliasFor(keyType);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return chain.clone();
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return key;
    }
}
