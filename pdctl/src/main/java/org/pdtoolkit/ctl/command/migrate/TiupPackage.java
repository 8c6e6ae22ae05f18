package org.pdtoolkit.ctl.command.migrate;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * The archive from {@code scripts/package --tiup}.
 *
 * @param version the toolkit's version as TiUP writes it, such as v0.10.0
 * @param architecture TiUP's name for the processor that the packaged runtime needs
 */
record TiupPackage(Path file, String version, String architecture, String sha256) {
    private static final Pattern JAVA =
            Pattern.compile("pd-toolkit-(\\d+\\.\\d+\\.\\d+[\\w.-]*)-[0-9a-f]{8}/runtime/bin/java");
    private static final int BLOCK = 512;
    private static final int NAME_BYTES = 100;
    private static final int SIZE_OFFSET = 124;
    private static final int SIZE_BYTES = 12;
    private static final int ELF_MACHINE_OFFSET = 18;
    private static final Map<Integer, String> ARCHITECTURES = Map.of(62, "amd64", 183, "arm64");

    /** Reads the version and the architecture from the archive's content. */
    static TiupPackage read(Path file) {
        try (InputStream in =
                new GZIPInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            byte[] header = in.readNBytes(BLOCK);
            while (header.length == BLOCK && header[0] != 0) {
                Matcher name = JAVA.matcher(field(header, 0, NAME_BYTES));
                if (name.matches()) {
                    return new TiupPackage(
                            file, "v" + name.group(1), architecture(in), sha256(file));
                }
                long size = Long.parseLong(field(header, SIZE_OFFSET, SIZE_BYTES), 8);
                in.skipNBytes((size + BLOCK - 1) / BLOCK * BLOCK);
                header = in.readNBytes(BLOCK);
            }
            throw new IOException("it has no pd-toolkit with a Java runtime");
        } catch (IOException | NumberFormatException e) {
            String reason = Files.exists(file) ? e.getMessage() : "no such file";
            throw CtlException.usage(
                    "cannot use " + file + " as pd-toolkit's TiUP package: " + reason,
                    "'scripts/package --tiup' builds pd-toolkit-VERSION-tiup.tar.gz");
        }
    }

    private static String field(byte[] header, int offset, int length) {
        return new String(header, offset, length, StandardCharsets.ISO_8859_1)
                .split("\0", 2)[0].strip();
    }

    private static String architecture(InputStream program) throws IOException {
        program.skipNBytes(ELF_MACHINE_OFFSET);
        String architecture = ARCHITECTURES.get(program.read() | program.read() << 8);
        if (architecture == null) {
            throw new IOException("its runtime is for neither amd64 nor arm64");
        }
        return architecture;
    }

    static String sha256(Path file) throws IOException {
        try (DigestInputStream in =
                new DigestInputStream(
                        Files.newInputStream(file), MessageDigest.getInstance("SHA-256"))) {
            in.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(in.getMessageDigest().digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    String platform() {
        return "linux/" + architecture;
    }
}
