package org.pdtoolkit.net.tls;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The files that configure TLS.
 *
 * @param certificate this node's PEM certificate chain, leaf first
 * @param key the leaf's unencrypted PEM private key
 * @param authority PEM certificates of the trusted CAs; if present, every client must present a
 *     certificate signed by one of them
 * @param rules further restrictions
 */
public record TlsFiles(Path certificate, Path key, Optional<Path> authority, TlsRules rules) {
    public TlsFiles(Path certificate, Path key, Optional<Path> authority) {
        this(certificate, key, authority, TlsRules.NONE);
    }

    /** Returns a copy with different rules. */
    public TlsFiles with(TlsRules others) {
        return new TlsFiles(certificate, key, authority, others);
    }

    @Override
    public String toString() {
        return "certificate "
                + certificate
                + " with key "
                + key
                + authority.map(path -> " and CA file " + path).orElse("")
                + rules.revoked().map(path -> " and revocation list " + path).orElse("");
    }
}
