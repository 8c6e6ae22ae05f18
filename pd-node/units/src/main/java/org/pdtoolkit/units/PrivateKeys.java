package org.pdtoolkit.units;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;

/** The types of private keys that the members and pdctl accept. */
public final class PrivateKeys {
    /** The JDK's names of these types. */
    public static final List<String> ALGORITHMS =
            List.of("RSA", "EC", "EdDSA", "RSASSA-PSS", "DSA");

    private static final byte[] SAMPLE = {1, 2, 3};

    private PrivateKeys() {}

    /**
     * Parses a key in the format PKCS #8.
     *
     * @throws InvalidKeySpecException if the key is invalid or of another type
     */
    public static PrivateKey fromPkcs8(byte[] der) throws GeneralSecurityException {
        GeneralSecurityException reason =
                new InvalidKeySpecException("not an RSA, EC, EdDSA or DSA key");
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm)
                        .generatePrivate(new PKCS8EncodedKeySpec(der));
            } catch (InvalidKeySpecException e) {
                // The key is of another type; try the next algorithm.
                reason.addSuppressed(e);
            }
        }
        throw reason;
    }

    /** Returns whether a private key belongs to a public key. */
    public static boolean matches(PrivateKey secret, PublicKey open) {
        if (!open.getAlgorithm().equals(secret.getAlgorithm())) {
            return false;
        }
        if (open instanceof RSAKey one && secret instanceof RSAKey other) {
            return one.getModulus().equals(other.getModulus());
        }
        String algorithm =
                switch (secret.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "DSA" -> "SHA256withDSA";
                    default -> secret.getAlgorithm();
                };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(secret);
            signature.update(SAMPLE);
            byte[] signed = signature.sign();
            signature.initVerify(open);
            signature.update(SAMPLE);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
