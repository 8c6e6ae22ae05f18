package org.pdtoolkit.units;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import org.pdtoolkit.units.PemFile.Block;

/**
 * Parses the key formats that OpenSSL writes. The JDK reads only PKCS #8, so PKCS #1 and SEC 1 keys
 * are wrapped in it first.
 */
final class KeyParser {

    /** The PKCS #8 header for RSA: version 0 and the algorithm rsaEncryption without parameters. */
    private static final byte[] RSA_HEAD =
            HexFormat.of().parseHex("020100300d06092a864886f70d0101010500");

    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};
    private static final byte[] EC_PUBLIC_KEY = HexFormat.of().parseHex("06072a8648ce3d0201");

    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;
    private static final int OBJECT_ID = 0x06;

    /** DER tag of the curve parameters in a SEC 1 key. */
    private static final int CURVE = 0xA0;

    private KeyParser() {}

    static PrivateKey privateKey(PemFile file) {
        byte[] curve = null;
        for (Block block : file.blocks()) {
            if (block.headers().contains("ENCRYPTED")
                    || block.type().equals("ENCRYPTED PRIVATE KEY")) {
                throw new TlsFileException(
                        file.name()
                                + " contains an encrypted key, which is not supported; decrypt"
                                + " it with 'openssl pkey -in FILE -out PLAIN'");
            }
            try {
                switch (block.type()) {
                    case "PRIVATE KEY" -> {
                        return PrivateKeys.fromPkcs8(block.der());
                    }
                    case "RSA PRIVATE KEY" -> {
                        return PrivateKeys.fromPkcs8(
                                der(SEQUENCE, RSA_HEAD, der(OCTETS, block.der())));
                    }
                    case "EC PARAMETERS" -> curve = block.der();
                    case "EC PRIVATE KEY" -> {
                        return PrivateKeys.fromPkcs8(wrapEc(block.der(), curve));
                    }
                    default -> {
                        // Skip certificates and other blocks.
                    }
                }
            } catch (GeneralSecurityException | BufferUnderflowException e) {
                throw new TlsFileException(
                        file.name() + " contains an invalid private key: " + e.getMessage(), e);
            }
        }
        throw new TlsFileException(
                file.name()
                        + " contains no private key; expected a PEM block that starts with"
                        + " BEGIN PRIVATE KEY");
    }

    static PublicKey publicKey(PemFile file) {
        for (Block block : file.blocks()) {
            if (block.type().equals("PUBLIC KEY")) {
                for (String algorithm : PrivateKeys.ALGORITHMS) {
                    try {
                        return KeyFactory.getInstance(algorithm)
                                .generatePublic(new X509EncodedKeySpec(block.der()));
                    } catch (GeneralSecurityException e) {
                        // The key is of another type; try the next algorithm.
                        continue;
                    }
                }
                throw new TlsFileException(
                        file.name() + " contains an invalid or unsupported public key");
            }
        }
        if (file.blocks().stream().noneMatch(block -> block.type().contains("CERTIFICATE"))) {
            throw new TlsFileException(file.name() + " contains no public key or certificate");
        }
        return file.certificates().get(0).getPublicKey();
    }

    /**
     * Wraps a SEC 1 key in PKCS #8. The curve comes from the key or from a preceding EC PARAMETERS
     * block.
     */
    private static byte[] wrapEc(byte[] key, byte[] parameters) throws GeneralSecurityException {
        byte[] curve = parameters;
        ByteBuffer content = content(ByteBuffer.wrap(key), SEQUENCE);
        while (content.hasRemaining()) {
            int tag = content.get(content.position()) & 0xFF;
            ByteBuffer part = content(content, tag);
            if (tag == CURVE) {
                curve = new byte[part.remaining()];
                part.get(curve);
            }
        }
        if (curve == null || curve.length == 0 || curve[0] != OBJECT_ID) {
            throw new InvalidKeySpecException("the EC key does not use a named curve");
        }
        return der(SEQUENCE, VERSION_0, der(SEQUENCE, EC_PUBLIC_KEY, curve), der(OCTETS, key));
    }

    /** Returns the contents of the next DER value and advances {@code in} past it. */
    private static ByteBuffer content(ByteBuffer in, int tag) throws GeneralSecurityException {
        if ((in.get() & 0xFF) != tag) {
            throw new InvalidKeySpecException(
                    "the key data does not match the key type in the PEM BEGIN line");
        }
        int length = in.get() & 0xFF;
        if (length >= 0x80) {
            int bytes = length & 0x7F;
            length = 0;
            for (int i = 0; i < bytes; i++) {
                length = length << 8 | in.get() & 0xFF;
            }
        }
        if (length < 0 || length > in.remaining()) {
            throw new InvalidKeySpecException("the key data is truncated");
        }
        ByteBuffer content = in.slice(in.position(), length);
        in.position(in.position() + length);
        return content;
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(length + 6);
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else {
            int bytes = (39 - Integer.numberOfLeadingZeros(length)) / 8;
            out.write(0x80 | bytes);
            for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
                out.write(length >>> shift);
            }
        }
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }
}
