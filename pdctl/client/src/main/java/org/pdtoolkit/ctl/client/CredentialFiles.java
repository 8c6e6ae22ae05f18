package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.Map;

/** Reads certificates, keys and passwords from regular files and from pipes. */
public final class CredentialFiles {
    // Far above any CA bundle. The limit stops an endless input such as /dev/zero.
    private static final int BYTES_MAX = 16 << 20;

    // A pipe can be read only once, but every connection needs the content. Regular files are not
    // cached, so that a long session picks up a renewed certificate.
    private static final Map<Path, byte[]> PIPES = new HashMap<>();

    private CredentialFiles() {}

    static synchronized byte[] read(Path file) throws IOException {
        byte[] content = PIPES.get(file);
        if (content != null) {
            return content;
        }
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(BYTES_MAX + 1);
        }
        if (content.length > BYTES_MAX) {
            throw new IOException("the file is larger than 16 MiB");
        }
        if (!Files.isRegularFile(file)) {
            PIPES.put(file, content);
        }
        return content;
    }

    /**
     * Returns whether the name refers to a file descriptor of this process, as {@code /dev/stdin}
     * and a shell's {@code <(command)} do. Such a name is useless to a later command.
     */
    public static boolean isDescriptor(String name) {
        return name.equals("/dev/stdin")
                || name.startsWith("/dev/fd/")
                || name.startsWith("/proc/self/fd/");
    }

    /** Returns whether the name refers to a regular file whose mode lets all users read it. */
    public static boolean isWorldReadable(String name) {
        try {
            Path file = Path.of(name);
            return Files.isRegularFile(file)
                    && Files.getPosixFilePermissions(file)
                            .contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | InvalidPathException | UnsupportedOperationException e) {
            // An unreadable file is reported when it is used.
            return false;
        }
    }
}
