package org.pdtoolkit.member.start;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * The file that keeps a removed or superseded member from starting. Its first line is the member
 * id, and the rest is the reason. It is a file beside the data, so that the data stays unchanged
 * and an operator can still use it as the last copy.
 */
public final class RemovalMarker {
    public static final String FILE = "removed";

    /** The file with the id of a restored history that does not supersede this member. */
    public static final String OUTLIVED_FILE = "outlived-restore";

    private RemovalMarker() {}

    public static void write(Path dataDir, long memberId, String reason) throws IOException {
        writeFile(dataDir.resolve(FILE), memberId, reason);
    }

    static void writeFile(Path file, long memberId, String reason) throws IOException {
        String text = Long.toHexString(memberId) + "\n" + reason + "\n";
        DurableFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the reason, or empty if there is no marker or it is that of an earlier member. */
    public static Optional<String> read(Path dataDir, long memberId) {
        return readFile(dataDir.resolve(FILE), memberId);
    }

    static Optional<String> readFile(Path file, long memberId) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            String[] lines =
                    new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\n", 2);
            if (lines.length < 2) {
                return Optional.of("was removed from the cluster");
            }
            return lines[0].equals(Long.toHexString(memberId))
                    ? Optional.of(lines[1].strip())
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
