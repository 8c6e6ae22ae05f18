package org.pdtoolkit.tools.certs;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A CA certificate with its private key. Signs certificates in memory. */
record Authority(X509Certificate certificate, PrivateKey key) {
    /** How long before now a certificate becomes valid, for hosts whose clocks are behind. */
    private static final Duration BACKDATE = Duration.ofHours(1);

    private static final SecureRandom RANDOM = new SecureRandom();

    /** Returns a new ECDSA P-256 key pair. */
    static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }

    /**
     * Encodes a key from {@link #newKeys} as PKCS #8. Unlike the JDK's encoding, this one includes
     * the public key, as OpenSSL's and Go's do; some TLS libraries require it.
     */
    static byte[] pkcs8(KeyPair keys) throws IOException {
        SubjectPublicKeyInfo info = SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded());
        ECPrivateKey key = (ECPrivateKey) keys.getPrivate();
        return new PrivateKeyInfo(
                        info.getAlgorithm(),
                        new org.bouncycastle.asn1.sec.ECPrivateKey(
                                key.getParams().getOrder().bitLength(),
                                key.getS(),
                                info.getPublicKeyData(),
                                null))
                .getEncoded();
    }

    /** Creates a self-signed CA. Its name is unique, so that errors can tell two CAs apart. */
    static Authority create(KeyPair keys, Instant end)
            throws GeneralSecurityException, IOException {
        X500Principal name =
                new X500Principal("CN=PD CA " + HexFormat.of().toHexDigits(RANDOM.nextInt()));
        X509v3CertificateBuilder builder = builder(name, name, keys.getPublic(), end);
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
        builder.addExtension(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        builder.addExtension(Extension.subjectKeyIdentifier, false, identifier(keys.getPublic()));
        return new Authority(sign(builder, keys.getPrivate()), keys.getPrivate());
    }

    /** Signs a new certificate: for a client with clientAuth, otherwise with serverAuth too. */
    X509Certificate issue(Subject subject, PublicKey owner, Instant end)
            throws GeneralSecurityException, IOException {
        X509v3CertificateBuilder builder =
                builder(
                        certificate.getSubjectX500Principal(),
                        new X500Principal("CN=" + subject.name()),
                        owner,
                        end);
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(Extension.subjectKeyIdentifier, false, identifier(owner));
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_clientAuth};
        if (subject.kind() != Subject.Kind.CLIENT) {
            purposes = new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, purposes[0]};
            GeneralName[] hosts =
                    subject.hosts().stream().map(Authority::hostName).toArray(GeneralName[]::new);
            builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(hosts));
        }
        builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
        return signAsIssuer(builder);
    }

    /** Signs a copy of {@code old} with a new serial number and validity, for the same key. */
    X509Certificate renew(X509Certificate old, Instant end)
            throws GeneralSecurityException, IOException {
        X509v3CertificateBuilder builder =
                builder(
                        certificate.getSubjectX500Principal(),
                        old.getSubjectX500Principal(),
                        old.getPublicKey(),
                        end);
        Extensions extensions = new JcaX509CertificateHolder(old).getExtensions();
        if (extensions != null) {
            for (ASN1ObjectIdentifier id : extensions.getExtensionOIDs()) {
                if (!id.equals(Extension.authorityKeyIdentifier)) {
                    builder.addExtension(extensions.getExtension(id));
                }
            }
        }
        return signAsIssuer(builder);
    }

    private X509Certificate signAsIssuer(X509v3CertificateBuilder builder)
            throws GeneralSecurityException, IOException {
        // Copy the identifier instead of computing it: another tool may have made this CA, and
        // verifiers compare the two. The CA's serial number is left out, so that it can be renewed.
        SubjectKeyIdentifier own =
                SubjectKeyIdentifier.fromExtensions(
                        new JcaX509CertificateHolder(certificate).getExtensions());
        if (own != null) {
            builder.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    new AuthorityKeyIdentifier(own.getKeyIdentifier()));
        }
        return sign(builder, key);
    }

    private static GeneralName hostName(String host) {
        return new GeneralName(
                Subject.isAddress(host) ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    private static SubjectKeyIdentifier identifier(PublicKey key) throws GeneralSecurityException {
        return new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key);
    }

    private static X509v3CertificateBuilder builder(
            X500Principal issuer, X500Principal subject, PublicKey key, Instant end) {
        return new JcaX509v3CertificateBuilder(
                issuer,
                new BigInteger(126, RANDOM).setBit(126),
                Date.from(Instant.now().minus(BACKDATE)),
                Date.from(end),
                subject,
                key);
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException {
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "EdDSA" -> "Ed25519";
                    default -> "SHA256with" + key.getAlgorithm();
                };
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(
                            builder.build(new JcaContentSignerBuilder(algorithm).build(key)));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException("cannot sign with " + algorithm, e);
        }
    }
}
