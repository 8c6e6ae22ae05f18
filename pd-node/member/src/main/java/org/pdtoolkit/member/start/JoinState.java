package org.pdtoolkit.member.start;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * The file with the id under which {@code --join} added this node as a learner. The node deletes
 * the file when it is a voter.
 */
public final class JoinState {
    /** Name of the file in the data directory. */
    public static final String FILE = "join.state";

    private JoinState() {}

    /**
     * Returns the id, or 0 if no join is in progress.
     *
     * @throws NodeStartException if the file is unreadable or malformed
     */
    public static long read(Path dataDir) {
        Path file = dataDir.resolve(FILE);
        try {
            return Files.exists(file)
                    ? Long.parseUnsignedLong(Files.readString(file).strip(), 16)
                    : 0;
        } catch (IOException | NumberFormatException e) {
            throw new NodeStartException(
                    "cannot read a member id from %s (%s); check its permissions, or delete it"
                            .formatted(file, e),
                    e);
        }
    }

    /** Replaces the file atomically and durably. */
    public static void write(Path dataDir, long id) throws IOException {
        DurableFiles.replace(
                dataDir.resolve(FILE),
                (Long.toHexString(id) + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
