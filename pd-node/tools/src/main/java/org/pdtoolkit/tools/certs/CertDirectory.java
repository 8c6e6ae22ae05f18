package org.pdtoolkit.tools.certs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineException;
import org.pdtoolkit.units.PemFile;

/** A directory of NAME.pem and NAME-key.pem files. The CA has the name {@value #CA}. */
record CertDirectory(Path path) {
    static final String CA = "ca";
    private static final String SUFFIX = ".pem";

    Path certificateFile(String name) {
        return path.resolve(name + SUFFIX);
    }

    Path keyFile(String name) {
        return path.resolve(name + "-key" + SUFFIX);
    }

    /** Returns the first certificate in the file of {@code name}. */
    X509Certificate certificate(String name) {
        return PemFile.read(certificateFile(name)).certificates().get(0);
    }

    /** Returns the names of all certificates except the CA's, sorted. */
    List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(SUFFIX))
                    .map(file -> file.substring(0, file.length() - SUFFIX.length()))
                    .filter(name -> Subject.isName(name) && !name.equals(CA))
                    .sorted()
                    .toList();
        }
    }

    /** Loads the CA and checks that it can sign. */
    Authority authority() throws IOException {
        for (Path file : List.of(certificateFile(CA), keyFile(CA))) {
            if (!FileAccess.exists(file)) {
                throw refusal(
                        file
                                + " does not exist; give the directory that has the CA and its key,"
                                + " or create a CA with 'pd-node certs init'");
            }
        }
        TlsContexts.check(new TlsFiles(certificateFile(CA), keyFile(CA), Optional.empty()));
        X509Certificate certificate = certificate(CA);
        if (certificate.getBasicConstraints() < 0) {
            throw refusal(certificateFile(CA) + " is not a CA certificate: it lacks CA:TRUE");
        }
        return new Authority(certificate, PemFile.read(keyFile(CA)).privateKey());
    }

    /** Throws if a file of {@code name} exists. {@code advice} is the next step. */
    void requireUnused(String name, String advice) {
        for (Path file : List.of(keyFile(name), certificateFile(name))) {
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                throw refusal(file + " already exists, so nothing was written; " + advice);
            }
        }
    }

    /** Writes a new key and its certificate. Fails if either file exists. */
    void create(String name, KeyPair keys, X509Certificate certificate)
            throws IOException, GeneralSecurityException {
        Files.createDirectories(path);
        write(keyFile(name), "rw-------", pem("PRIVATE KEY", Authority.pkcs8(keys)));
        try {
            write(certificateFile(name), "rw-r--r--", pem("CERTIFICATE", certificate.getEncoded()));
        } catch (IOException e) {
            Files.delete(keyFile(name));
            throw e;
        }
    }

    /** Replaces the first certificate of a file atomically, and keeps the rest of the file. */
    void replace(String name, X509Certificate certificate)
            throws IOException, GeneralSecurityException {
        Path file = certificateFile(name).toRealPath();
        String old = Files.readString(file, StandardCharsets.ISO_8859_1);
        String renewed =
                old.replaceFirst(
                        "(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----",
                        pem("CERTIFICATE", certificate.getEncoded()).strip());
        if (renewed.equals(old)) {
            throw refusal(file + " has no ASCII block that starts with BEGIN CERTIFICATE");
        }
        Path temporary = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        write(temporary, "rw-------", renewed);
        Files.setPosixFilePermissions(temporary, Files.getPosixFilePermissions(file));
        // A node that reads the file as another user must still be able to read it.
        for (String owner : List.of("unix:uid", "unix:gid")) {
            if (!Files.getAttribute(file, owner).equals(Files.getAttribute(temporary, owner))) {
                Files.setAttribute(temporary, owner, Files.getAttribute(file, owner));
            }
        }
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void write(Path file, String permissions, String content) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        file,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString(permissions)));
        try (channel) {
            ByteBuffer bytes = StandardCharsets.ISO_8859_1.encode(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        } catch (IOException e) {
            Files.delete(file);
            throw new IOException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    private static String pem(String type, byte[] der) {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n";
    }

    static OfflineException refusal(String message) {
        return new OfflineException(ExitCode.USAGE, message);
    }
}
