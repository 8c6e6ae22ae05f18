package org.pdtoolkit.ctl.client;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.pdtoolkit.units.PrivateKeys;

/**
 * Extracts certificates and keys from a PEM file, ignoring surrounding text. Java only reads PKCS
 * #8 keys, so the PKCS #1 and SEC 1 keys written by openssl, cfssl and TiUP are converted.
 */
final class PemText {
    private static final String BEGIN = "-----BEGIN ";
    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;
    private static final int OBJECT_ID = 0x06;

    /** The DER tag of the curve parameters in a SEC 1 key. */
    private static final int CURVE = 0xA0;

    private static final byte[] VERSION = {2, 1, 0};

    /**
     * The DER-encoded algorithm identifier of an RSA key (rsaEncryption). {@link #EC} holds the
     * corresponding OID for an EC key (ecPublicKey).
     */
    private static final byte[] RSA = {
        0x30, 13, 6, 9, 0x2a, (byte) 0x86, 0x48, (byte) 0x86, (byte) 0xf7, 13, 1, 1, 1, 5, 0
    };

    private static final byte[] EC = {6, 7, 0x2a, (byte) 0x86, 0x48, (byte) 0xce, 0x3d, 2, 1};

    private final String text;

    PemText(byte[] content) {
        Charset charset = StandardCharsets.ISO_8859_1;
        if (content.length > 1 && content[0] == (byte) 0xFF && content[1] == (byte) 0xFE) {
            charset = StandardCharsets.UTF_16LE;
        } else if (content.length > 1 && content[0] == (byte) 0xFE && content[1] == (byte) 0xFF) {
            charset = StandardCharsets.UTF_16BE;
        }
        text = new String(content, charset);
    }

    boolean isEncrypted() {
        return text.contains(BEGIN + "ENCRYPTED PRIVATE KEY") || text.contains("4,ENCRYPTED");
    }

    /** Returns the decoded contents of all PEM blocks of the given type. */
    private List<byte[]> blocks(String kind) {
        List<byte[]> blocks = new ArrayList<>();
        String begin = BEGIN + kind + "-----";
        for (int at = text.indexOf(begin); at >= 0; at = text.indexOf(begin, at + 1)) {
            int end = text.indexOf("-----END " + kind, at);
            if (end > 0) {
                String base64 = text.substring(at + begin.length(), end);
                blocks.add(Base64.getMimeDecoder().decode(base64));
            }
        }
        return blocks;
    }

    List<Certificate> certificates() throws CertificateException {
        List<Certificate> certificates = new ArrayList<>();
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        for (byte[] der : blocks("CERTIFICATE")) {
            certificates.add(factory.generateCertificate(new ByteArrayInputStream(der)));
        }
        return certificates;
    }

    /** Returns the private key, or {@code null} if the file has no readable key. */
    PrivateKey privateKey() throws GeneralSecurityException {
        try {
            for (byte[] der : blocks("PRIVATE KEY")) {
                return PrivateKeys.fromPkcs8(der);
            }
            for (byte[] der : blocks("RSA PRIVATE KEY")) {
                return PrivateKeys.fromPkcs8(der(SEQUENCE, VERSION, RSA, der(OCTETS, der)));
            }
            for (byte[] der : blocks("EC PRIVATE KEY")) {
                byte[] algorithm = der(SEQUENCE, EC, curve(der));
                return PrivateKeys.fromPkcs8(der(SEQUENCE, VERSION, algorithm, der(OCTETS, der)));
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException | InvalidKeySpecException e) {
            // The block is not valid base64, is truncated, or has an unknown type of key.
            return null;
        }
        return null;
    }

    /** Returns the curve OID, taken from the key itself or from a separate EC PARAMETERS block. */
    private byte[] curve(byte[] key) {
        int at = contentOf(key, 0);
        while (at < key.length) {
            int content = contentOf(key, at);
            int length = lengthOf(key, at);
            if ((key[at] & 0xFF) == CURVE && key[content] == OBJECT_ID) {
                return java.util.Arrays.copyOfRange(key, content, content + length);
            }
            at = content + length;
        }
        return blocks("EC PARAMETERS").get(0);
    }

    /**
     * Returns the offset of the content of the DER value at {@code at}, after its tag and length.
     */
    private static int contentOf(byte[] der, int at) {
        return at + 2 + (der[at + 1] < 0 ? der[at + 1] & 0x7F : 0);
    }

    private static int lengthOf(byte[] der, int at) {
        if (der[at + 1] >= 0) {
            return der[at + 1];
        }
        int length = 0;
        for (int i = at + 2; i < contentOf(der, at); i++) {
            length = length << 8 | der[i] & 0xFF;
        }
        return Math.max(0, length);
    }

    private static byte[] der(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        // Use the shortest encoding of the length, as DER requires. Two length bytes are enough for
        // any key.
        if (content.size() > 0xFF) {
            out.write(0x82);
            out.write(content.size() >>> 8);
        } else if (content.size() > 0x7F) {
            out.write(0x81);
        }
        out.write(content.size());
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }
}
