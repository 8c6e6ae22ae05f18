package org.pdtoolkit.net.support;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.net.tls.TlsFiles;

/** The supported types of keys. Each has a CA of the same type, if the builder can make one. */
public enum KeyType {
    RSA("RSA", 2048, Algorithm.rsa2048),
    RSA_PSS("RSASSA-PSS", 2048, Algorithm.rsa2048),
    P_256("EC", 256, Algorithm.ecp256),
    P_384("EC", 384, Algorithm.ecp384),
    P_521("EC", 521, Algorithm.ecp384),
    ED25519("Ed25519", 255, Algorithm.ed25519),
    ED448("Ed448", 448, Algorithm.ed448);

    private final String algorithm;
    private final int bits;
    private final Algorithm issuer;

    KeyType(String algorithm, int bits, Algorithm issuer) {
        this.algorithm = algorithm;
        this.bits = bits;
        this.issuer = issuer;
    }

    /** Writes a certificate for loopback with each type of key, and one file with all the CAs. */
    public static Map<KeyType, TlsFiles> issueAll(Path directory) throws Exception {
        Map<KeyType, TlsFiles> all = new EnumMap<>(KeyType.class);
        Path ca = directory.resolve("ca.pem");
        StringBuilder authorities = new StringBuilder();
        for (KeyType type : values()) {
            X509Bundle authority =
                    new CertificateBuilder()
                            .algorithm(type.issuer)
                            .subject("CN=authority of " + type)
                            .setIsCertificateAuthority(true)
                            .buildSelfSigned();
            authorities.append(authority.getRootCertificatePEM());
            KeyPairGenerator generator = KeyPairGenerator.getInstance(type.algorithm);
            generator.initialize(type.bits);
            KeyPair pair = generator.generateKeyPair();
            X509Bundle leaf =
                    new CertificateBuilder()
                            .publicKey(pair.getPublic())
                            .subject("CN=" + type)
                            .addSanIpAddress("127.0.0.1")
                            .buildIssuedBy(authority);
            Path certificate = directory.resolve(type + ".pem");
            Path key = directory.resolve(type + ".key");
            Files.writeString(certificate, leaf.getCertificatePEM());
            Files.writeString(
                    key,
                    "-----BEGIN PRIVATE KEY-----\n"
                            + Base64.getMimeEncoder().encodeToString(pair.getPrivate().getEncoded())
                            + "\n-----END PRIVATE KEY-----\n");
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
            all.put(type, new TlsFiles(certificate, key, Optional.of(ca)));
        }
        Files.writeString(ca, authorities);
        return all;
    }
}
