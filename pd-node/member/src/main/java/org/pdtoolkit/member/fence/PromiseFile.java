package org.pdtoolkit.member.fence;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.zip.CRC32;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.FileAccess;

/**
 * The file with the longest voter promise on which a leader may still rely, as a line of
 * milliseconds and their CRC-32 (ADR 0002).
 */
public final class PromiseFile {
    public static final String NAME = "voter-promise";

    private static final Logger LOG = LogManager.getLogger(PromiseFile.class);

    private final Path file;

    public PromiseFile(Path dataDir) {
        file = dataDir.resolve(NAME);
    }

    /** Returns the period in milliseconds, or empty if the file is missing or damaged. */
    public OptionalLong read() {
        if (!Files.exists(file)) {
            return OptionalLong.empty();
        }
        try {
            String text = Files.readString(file);
            long millis = Long.parseLong(text.split(" ", 2)[0]);
            if (text.equals(encode(millis))) {
                return OptionalLong.of(millis);
            }
            LOG.warn("ignoring {}: wrong checksum", file);
        } catch (AccessDeniedException e) {
            throw new NodeStartException(
                    "cannot read " + file + ": " + FileAccess.explain(e).orElse(e.toString()), e);
        } catch (IOException | NumberFormatException e) {
            LOG.warn("ignoring {}: {}", file, e.toString());
        }
        return OptionalLong.empty();
    }

    /** Stores the period durably, or throws {@link StorageException.Failed}. */
    public void write(long millis) {
        try {
            DurableFiles.replace(file, encode(millis).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new StorageException.Failed(
                    "cannot write "
                            + file
                            + ": "
                            + FileAccess.explain(e)
                                    .orElse(e + "; check the disk and its free space"),
                    e);
        }
    }

    private static String encode(long millis) {
        CRC32 checksum = new CRC32();
        checksum.update(Long.toString(millis).getBytes(StandardCharsets.UTF_8));
        return millis + " " + Long.toHexString(checksum.getValue()) + "\n";
    }
}
