package org.pdtoolkit.net.tls;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Files that turn TLS on.
 *
 * @param certificate PEM chain of this node, leaf first
 * @param key PEM private key of the leaf, not encrypted
 * @param authority PEM certificates of the authorities that sign the others; when present everybody
 *     who calls must show a certificate signed by one of them
 * @param rules what else is demanded
 */
public record TlsFiles(Path certificate, Path key, Optional<Path> authority, TlsRules rules) {
    public TlsFiles(Path certificate, Path key, Optional<Path> authority) {
        this(certificate, key, authority, TlsRules.NONE);
    }

    /** The same files under other rules. */
    public TlsFiles with(TlsRules others) {
        return new TlsFiles(certificate, key, authority, others);
    }

    @Override
    public String toString() {
        return "certificate "
                + certificate
                + " with key "
                + key
                + authority.map(path -> " and authority " + path).orElse("")
                + rules.revoked().map(path -> " and revocation list " + path).orElse("");
    }
}
