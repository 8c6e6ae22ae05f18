package org.pdtoolkit.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.units.TlsFileException;

/** Tests the key formats that OpenSSL, cfssl and TiUP write. */
class PemFileTest {
    private static final byte[] P256 = HexFormat.of().parseHex("06082a8648ce3d030107");

    private static KeyPair rsa;
    private static KeyPair ec;
    private static KeyPair ed;

    @BeforeAll
    static void makeKeys() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        rsa = generator.generateKeyPair();
        generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        ec = generator.generateKeyPair();
        ed = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    }

    private static String block(String type, byte[] der) {
        return "-----BEGIN "
                + type
                + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
                + "\n-----END "
                + type
                + "-----\n";
    }

    private static PemFile file(String text) {
        return PemFile.of("k.pem", text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the PKCS #1 key, which follows the PKCS #8 header. */
    private static byte[] rsaPkcs1() {
        byte[] der = rsa.getPrivate().getEncoded();
        return Arrays.copyOfRange(der, 26, der.length);
    }

    /**
     * Returns a SEC 1 key, optionally with the curve, as "openssl ec" and "openssl ecparam -genkey"
     * write it.
     */
    private static byte[] ecSec1(boolean curve) {
        byte[] der = ec.getPrivate().getEncoded();
        byte[] secret = Arrays.copyOfRange(der, der.length - 32, der.length);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(new byte[] {0x30, (byte) (37 + (curve ? 12 : 0)), 2, 1, 1, 4, 32});
        out.writeBytes(secret);
        if (curve) {
            out.writeBytes(new byte[] {(byte) 0xA0, 10});
            out.writeBytes(P256);
        }
        return out.toByteArray();
    }

    @Test
    void everyFormOfAKeyIsRead() {
        assertEquals(rsa.getPrivate(), file(block("RSA PRIVATE KEY", rsaPkcs1())).privateKey());
        assertEquals(
                rsa.getPrivate(),
                file(block("PRIVATE KEY", rsa.getPrivate().getEncoded())).privateKey());
        assertEquals(
                ec.getPrivate(),
                file(block("PRIVATE KEY", ec.getPrivate().getEncoded())).privateKey());
        BigInteger secret = ((ECPrivateKey) ec.getPrivate()).getS();
        for (String text :
                List.of(
                        block("EC PRIVATE KEY", ecSec1(true)),
                        block("EC PARAMETERS", P256) + block("EC PRIVATE KEY", ecSec1(false)))) {
            assertEquals(secret, ((ECPrivateKey) file(text).privateKey()).getS());
        }
        assertEquals(
                ed.getPrivate(),
                file(block("PRIVATE KEY", ed.getPrivate().getEncoded())).privateKey());
        assertEquals(
                ec.getPublic(), file(block("PUBLIC KEY", ec.getPublic().getEncoded())).publicKey());
    }

    @Test
    void aDamagedUnrelatedBlockOrALostLastDashDoesNotMatter() {
        String key = block("PRIVATE KEY", ec.getPrivate().getEncoded());
        String damaged = "-----BEGIN OTHER-----\nA\n-----END OTHER-----\n";
        assertEquals(ec.getPrivate(), file(damaged + key).privateKey());
        assertEquals(ec.getPrivate(), file(key.substring(0, key.length() - 2)).privateKey());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void whatStandsAroundAKeyDoesNotMatter(String charset) {
        String text =
                "\uFEFFBag Attributes\r\n    localKeyID: 01 - 02\r\nsubject=CN = a-b\r\n"
                        + block("DH PARAMETERS", new byte[] {1, 2, 3}).replace("\n", "\r\n")
                        + "  and --- dashes\r\n"
                        + block("RSA PRIVATE KEY", rsaPkcs1()).replace("\n", "\r\n  ")
                        + "\r\nthe end";

        PemFile file = PemFile.of("k.pem", text.getBytes(Charset.forName(charset)));

        assertEquals(rsa.getPrivate(), file.privateKey());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    TYPE                  | HEADERS                  | SAYS
                    ENCRYPTED PRIVATE KEY | ''                       | encrypted
                    RSA PRIVATE KEY       | 'Proc-Type: 4,ENCRYPTED' | encrypted
                    RSA PRIVATE KEY       | ''                       | invalid private key
                    EC PRIVATE KEY        | ''                       | invalid private key
                    PRIVATE KEY           | ''                       | invalid private key
                    CERTIFICATE           | ''                       | contains no private key
                    """)
    void anUnusableKeyIsRefusedWithTheReason(String type, String headers, String says) {
        String text =
                block(type, new byte[] {1, 2, 3})
                        .replaceFirst("-----\n", "-----\n" + headers + "\n\n");

        TlsFileException refused =
                assertThrows(TlsFileException.class, () -> file(text).privateKey());

        assertTrue(refused.getMessage().startsWith("k.pem "), refused.getMessage());
        assertTrue(refused.getMessage().contains(says), refused.getMessage());
    }
}
