package org.pdtoolkit.units;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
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
import org.apache.commons.io.IOUtils;

/**
 * A parsed PEM file, as written by OpenSSL, cfssl, TiUP or an editor. Surrounding text and
 * unrelated blocks are ignored.
 *
 * @param name the file name, for error messages
 * @param blocks the blocks in file order
 */
public record PemFile(String name, List<Block> blocks) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*+(?:-[^-]++)*+)-----END \\1-");

    /** Matches header lines such as {@code Proc-Type: 4,ENCRYPTED}. */
    private static final Pattern HEADERS = Pattern.compile("(?m)^[A-Za-z-]+:.*$");

    /**
     * A PEM block.
     *
     * @param type the label after BEGIN
     * @param headers the header lines before the data, usually empty
     */
    public record Block(String file, String type, String headers, String base64) {
        /** Decodes the data, and throws {@link TlsFileException} if it is not base64. */
        public byte[] der() {
            try {
                return Base64.getMimeDecoder().decode(base64);
            } catch (IllegalArgumentException e) {
                throw new TlsFileException(file + " contains invalid base64: " + e.getMessage(), e);
            }
        }

        /** Leaves out the data, which may be a private key. */
        @Override
        public String toString() {
            return type + " in " + file;
        }
    }

    /**
     * Reads and parses a file.
     *
     * @throws TlsFileException if the file cannot be read
     */
    public static PemFile read(Path file) {
        return of(file.toString(), bytes(file));
    }

    /** Reads a file, and throws {@link TlsFileException} if that fails. */
    public static byte[] bytes(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new TlsFileException(file + " does not exist", e);
        } catch (IOException e) {
            throw new TlsFileException(file + " cannot be read: " + e, e);
        }
    }

    /**
     * Parses the content of a file. Only ASCII matters, so invalid bytes around a block are
     * ignored.
     */
    public static PemFile of(String name, byte[] content) {
        String text;
        try {
            text = IOUtils.toString(BomText.reader(new ByteArrayInputStream(content)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<Block> blocks = new ArrayList<>();
        for (Matcher found = BLOCK.matcher(text); found.find(); ) {
            Matcher headers = HEADERS.matcher(found.group(2));
            StringBuilder lines = new StringBuilder();
            while (headers.find()) {
                lines.append(headers.group()).append('\n');
            }
            blocks.add(new Block(name, found.group(1), lines.toString(), headers.replaceAll("")));
        }
        return new PemFile(name, blocks);
    }

    /**
     * Returns all certificates in the file.
     *
     * @throws TlsFileException if there is none or one is invalid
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
            throw new TlsFileException(
                    name
                            + " contains an invalid certificate: "
                            + CertificateChains.parsingProblem(e),
                    e);
        }
        if (certificates.isEmpty()) {
            throw new TlsFileException(
                    name
                            + " contains no certificate; expected a PEM block that starts with"
                            + " BEGIN CERTIFICATE");
        }
        return certificates;
    }

    /**
     * Returns the first private key.
     *
     * @throws TlsFileException if there is none, or it is encrypted or of an unsupported type
     */
    public PrivateKey privateKey() {
        return KeyParser.privateKey(this);
    }

    /**
     * Returns the first public key, or else the key of the first certificate.
     *
     * @throws TlsFileException if there is none or it is invalid
     */
    public PublicKey publicKey() {
        return KeyParser.publicKey(this);
    }
}
