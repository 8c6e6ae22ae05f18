package org.pdtoolkit.net.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a PEM file holds, as openssl, cfssl, TiUP and editors write it: other text and other blocks
 * around what is looked for do not matter.
 *
 * @param name for messages
 * @param blocks in the order of the file
 */
public record PemFile(String name, List<Block> blocks) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*+(?:-[^-]++)*+)-----END \\1-----");

    /** Lines such as {@code Proc-Type: 4,ENCRYPTED} in front of the content. */
    private static final Pattern HEADERS = Pattern.compile("(?m)^[A-Za-z-]+:.*$");

    /**
     * @param type what stands after BEGIN
     * @param headers the lines in front of the content, mostly none
     */
    record Block(String type, String headers, byte[] der) {}

    /**
     * @throws TlsFileException it cannot be read
     */
    public static PemFile read(Path file) {
        return of(file.toString(), bytes(file));
    }

    static byte[] bytes(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new TlsFileException(file + " does not exist", e);
        } catch (IOException e) {
            throw new TlsFileException(file + " cannot be read: " + e, e);
        }
    }

    static PemFile of(String name, byte[] content) {
        List<Block> blocks = new ArrayList<>();
        for (Matcher found = BLOCK.matcher(text(content)); found.find(); ) {
            Matcher headers = HEADERS.matcher(found.group(2));
            StringBuilder lines = new StringBuilder();
            while (headers.find()) {
                lines.append(headers.group()).append('\n');
            }
            byte[] der;
            try {
                der = Base64.getMimeDecoder().decode(headers.replaceAll(""));
            } catch (IllegalArgumentException e) {
                throw new TlsFileException(name + " is damaged: " + e.getMessage(), e);
            }
            blocks.add(new Block(found.group(1), lines.toString(), der));
        }
        return new PemFile(name, blocks);
    }

    /** Windows saves text in two bytes a letter; all that counts here is ASCII. */
    private static String text(byte[] content) {
        Charset charset = StandardCharsets.ISO_8859_1;
        if (content.length > 1 && (content[0] & 0xFF) == 0xFF && (content[1] & 0xFF) == 0xFE) {
            charset = StandardCharsets.UTF_16LE;
        } else if (content.length > 1
                && (content[0] & 0xFF) == 0xFE
                && (content[1] & 0xFF) == 0xFF) {
            charset = StandardCharsets.UTF_16BE;
        }
        return new String(content, charset);
    }

    /**
     * All certificates, at least one.
     *
     * @throws TlsFileException there is none, or one is damaged
     */
    public List<X509Certificate> certificates() {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Block block : blocks) {
                if (block.type().equals("CERTIFICATE") || block.type().equals("X509 CERTIFICATE")) {
                    certificates.add(
                            (X509Certificate)
                                    factory.generateCertificate(
                                            new ByteArrayInputStream(block.der())));
                }
            }
        } catch (GeneralSecurityException e) {
            throw new TlsFileException(name + " holds a damaged certificate: " + e.getMessage(), e);
        }
        if (certificates.isEmpty()) {
            throw new TlsFileException(
                    name + " holds no certificate: a PEM file has a line BEGIN CERTIFICATE");
        }
        return certificates;
    }

    /**
     * The first private key.
     *
     * @throws TlsFileException there is none, it is encrypted, or of a kind that is unknown here
     */
    public PrivateKey privateKey() {
        return KeyForms.privateKey(this);
    }

    /**
     * The first public key, or that of the first certificate.
     *
     * @throws TlsFileException there is none, or one is damaged
     */
    public PublicKey publicKey() {
        return KeyForms.publicKey(this);
    }
}
