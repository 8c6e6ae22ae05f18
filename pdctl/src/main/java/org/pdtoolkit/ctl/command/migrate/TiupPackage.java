package org.pdtoolkit.ctl.command.migrate;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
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
    private static final int ELF_MACHINE_OFFSET = 18;
    private static final Map<Integer, String> ARCHITECTURES = Map.of(62, "amd64", 183, "arm64");

    /** Reads the version and the architecture from the archive's content. */
    static TiupPackage read(Path file) {
        try (TarArchiveInputStream in =
                new TarArchiveInputStream(
                        new GZIPInputStream(new BufferedInputStream(Files.newInputStream(file))))) {
            for (ArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Matcher name = JAVA.matcher(entry.getName());
                if (name.matches()) {
                    return new TiupPackage(
                            file, "v" + name.group(1), architecture(in), sha256(file));
                }
            }
            throw new IOException("it has no pd-toolkit with a Java runtime");
        } catch (IOException e) {
            String reason = Files.exists(file) ? e.getMessage() : "no such file";
            throw CtlException.usage(
                    "cannot use " + file + " as pd-toolkit's TiUP package: " + reason,
                    "'scripts/package --tiup' builds pd-toolkit-VERSION-tiup.tar.gz");
        }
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
