package org.pdtoolkit.member.start;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * The files that keep a member from starting. The first line is the member id, and the rest is the
 * reason. They are files beside the data, so that the data stays unchanged and an operator can
 * still use it as the last copy.
 */
public enum StopMarker {
    /** The member was removed or superseded. */
    REMOVED("removed", "was removed from the cluster"),

    /** The member lacks entries that it has acknowledged; see {@link LostDataGuard}. */
    LOST_DATA("lost-data", "this member has lost data. " + RepairState.ADVICE);

    /** The file with the id of a restored history that does not supersede this member. */
    public static final String OUTLIVED_FILE = "outlived-restore";

    private final String fileName;

    /** The reason if the file is truncated. */
    private final String defaultReason;

    StopMarker(String fileName, String defaultReason) {
        this.fileName = fileName;
        this.defaultReason = defaultReason;
    }

    public String fileName() {
        return fileName;
    }

    public Path in(Path dataDir) {
        return dataDir.resolve(fileName);
    }

    public void write(Path dataDir, long memberId, String reason) throws IOException {
        String text = Long.toHexString(memberId) + "\n" + reason + "\n";
        DurableFiles.replace(in(dataDir), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the reason, or empty if there is no marker or it is that of an earlier member. */
    public Optional<String> read(Path dataDir, long memberId) {
        Path file = in(dataDir);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            String[] lines =
                    new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\n", 2);
            if (lines.length < 2) {
                return Optional.of(defaultReason);
            }
            return lines[0].equals(Long.toHexString(memberId))
                    ? Optional.of(lines[1].strip())
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
