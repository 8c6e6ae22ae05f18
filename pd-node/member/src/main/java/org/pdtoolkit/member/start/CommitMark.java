package org.pdtoolkit.member.start;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.FileAccess;

/**
 * A file that records how far the Raft log has reached, so that a start can detect a log that has
 * lost its end or is missing (ADR 0031). Such a log looks intact to the backend.
 *
 * <p>The file is written after the log's fsync and is never synced. It may therefore be outdated,
 * torn or missing, which only weakens the check, but it is never ahead of the log.
 *
 * @param index a committed entry that was durable in the log. Raft never removes such an entry,
 *     except by compaction
 */
public record CommitMark(ClusterIdentity identity, long index) {
    public static final String NAME = "commit-index";

    private static final int BYTES = 3 * 17 + 9;

    /**
     * Returns the mark, or empty if the file is missing or damaged.
     *
     * @throws StorageException.Failed if access is denied, which would turn the check off for good
     */
    public static Optional<CommitMark> read(Path dataDir) {
        Path file = dataDir.resolve(NAME);
        try {
            if (Files.size(file) != BYTES) {
                return Optional.empty();
            }
            byte[] line = Files.readAllBytes(file);
            String text = new String(line, StandardCharsets.US_ASCII);
            CommitMark mark =
                    new CommitMark(
                            new ClusterIdentity(field(text, 0), field(text, 1)), field(text, 2));
            return Arrays.equals(line, mark.encode()) ? Optional.of(mark) : Optional.empty();
        } catch (AccessDeniedException e) {
            throw new StorageException.Failed(FileAccess.explain(e).orElse(e.toString()), e);
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    private static long field(String line, int number) {
        return Long.parseUnsignedLong(line, 17 * number, 17 * number + 16, 16);
    }

    /** Overwrites the file in place. Does not create the directory. */
    public void write(Path dataDir) throws IOException {
        try (FileChannel file =
                DurableFiles.open(
                        dataDir.resolve(NAME),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(encode()), 0);
            if (file.size() > BYTES) {
                file.truncate(BYTES);
            }
        }
    }

    /** Durably deletes the file, after the loss of entries was accepted. */
    public static void delete(Path dataDir) throws IOException {
        if (Files.deleteIfExists(dataDir.resolve(NAME))) {
            DurableFiles.syncDirectory(dataDir);
        }
    }

    private byte[] encode() {
        HexFormat hex = HexFormat.of();
        String fields =
                String.join(
                        " ",
                        hex.toHexDigits(identity.clusterId()),
                        hex.toHexDigits(identity.memberId()),
                        hex.toHexDigits(index));
        CRC32 checksum = new CRC32();
        checksum.update(fields.getBytes(StandardCharsets.US_ASCII));
        return (fields + " " + hex.toHexDigits((int) checksum.getValue()) + "\n")
                .getBytes(StandardCharsets.US_ASCII);
    }
}
