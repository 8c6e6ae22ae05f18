package org.pdtoolkit.storage.tck.plain;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.Fuse;

/**
 * Replaces whole files atomically: writes the content and its CRC-32C to a temporary file, syncs
 * it, renames it, and syncs the directory. A crash leaves either the old or the new content.
 *
 * <p>Every method can throw {@code StorageException.Full} (nothing changed), {@code Failed} (all
 * later calls fail too) or {@code Corrupt}.
 */
final class PlainFiles {
    private static final int CRC_BYTES = 4;

    private final Path directory;
    private final Fuse fuse;
    private final Flaw flaw;

    /** The size of each file when it was last read or written. */
    private final Map<Path, Long> sizes = new ConcurrentHashMap<>();

    PlainFiles(Path directory, Fuse fuse, Flaw flaw) {
        this.directory = directory;
        this.fuse = fuse;
        this.flaw = flaw;
    }

    Flaw flaw() {
        return flaw;
    }

    /** Writes content to an in-memory {@link DataOutputStream}. */
    interface Encoder {
        void to(DataOutputStream out) throws IOException;
    }

    static byte[] encode(Encoder encoder) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            encoder.to(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory", e);
        }
        return bytes.toByteArray();
    }

    static void put(DataOutputStream out, Bytes bytes) throws IOException {
        out.writeInt(bytes.size());
        out.write(bytes.toArray());
    }

    /**
     * Deletes temporary files left by a crash and syncs the directory, because the previous process
     * may have been killed before it did so.
     */
    void recover() {
        run(
                "recovering",
                directory,
                () -> {
                    for (String name : list(DurableFiles.TEMPORARY)) {
                        Files.delete(directory.resolve(name));
                    }
                    if (flaw != Flaw.OPEN_TRUSTS_UNSYNCED_NAMES
                            && flaw != Flaw.READ_ONLY_DISK_TAKEN_FOR_EMPTY) {
                        DurableFiles.syncDirectory(directory);
                    }
                });
    }

    /** Returns the names of the files with this suffix. */
    List<String> list(String suffix) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.endsWith(suffix))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            if (flaw == Flaw.READ_ONLY_DISK_TAKEN_FOR_EMPTY) {
                return List.of();
            }
            throw failed("listing", directory, e);
        }
    }

    /** Returns the content of a file, or {@code null} if it does not exist. */
    byte[] read(String name) {
        Path file = directory.resolve(name);
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            if (flaw == Flaw.FAILED_READ_TAKEN_FOR_EMPTY) {
                return null;
            }
            throw failed("reading", file, e);
        }
        int length = bytes.length - CRC_BYTES;
        boolean checked =
                flaw != Flaw.CHECKSUM_NOT_COMPARED
                        && !(flaw == Flaw.SNAPSHOT_DAMAGE_HANDED_OUT
                                && name.endsWith(PlainSnapshots.SUFFIX));
        // No file is empty, and four zero bytes would pass as an empty one with its checksum.
        if (length <= 0 || checked && ByteBuffer.wrap(bytes).getInt(length) != crc(bytes, length)) {
            if (flaw == Flaw.FAILED_OPEN_DELETES_THE_DAMAGED_FILE) {
                delete(List.of(name));
            }
            throw Fuse.corrupt(file, 0, "a wrong checksum", "the checksum of the content");
        }
        sizes.put(file, (long) bytes.length);
        return Bytes.copyOf(bytes, 0, length).toArray();
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /** Durably replaces the content of a file. */
    void write(String name, byte[] content) {
        Path file = directory.resolve(name);
        ByteBuffer bytes = ByteBuffer.allocate(content.length + CRC_BYTES);
        bytes.put(content).putInt(crc(content, content.length)).flip();
        run("writing", file, () -> replace(file, bytes));
        sizes.put(file, (long) bytes.limit());
    }

    /** Throws if the file has lost its name or its size since it was last read or written. */
    void verifyInPlace(Path file) {
        Long size = sizes.get(file);
        run(
                "checking",
                file,
                () -> {
                    if (size != null
                            && flaw != Flaw.LOST_FILE_NOT_NOTICED
                            && (!Files.exists(file) || Files.size(file) != size)) {
                        throw Fuse.lost(file, "deleted or truncated");
                    }
                });
    }

    Path path(String name) {
        return directory.resolve(name);
    }

    private void replace(Path file, ByteBuffer bytes) throws IOException {
        if (flaw == Flaw.IN_PLACE_UPDATE) {
            fill(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            DurableFiles.syncDirectory(directory);
            return;
        }
        Path made = directory.resolve(file.getFileName() + DurableFiles.TEMPORARY);
        fill(
                made,
                bytes,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE);
        DurableFiles.rename(made, file);
        if (flaw != Flaw.RENAME_WITHOUT_DIRECTORY_SYNC) {
            DurableFiles.syncDirectory(directory);
        }
    }

    private void fill(Path file, ByteBuffer bytes, OpenOption... options) throws IOException {
        try (FileChannel channel = DurableFiles.open(file, options)) {
            if (flaw == Flaw.FORCE_BEFORE_WRITE) {
                channel.force(true);
            }
            do {
                channel.write(bytes);
            } while (bytes.hasRemaining() && flaw != Flaw.SHORT_WRITE_TAKEN_FOR_WHOLE);
            if (flaw == Flaw.IN_PLACE_UPDATE) {
                channel.truncate(bytes.limit());
            }
            boolean forced =
                    flaw != Flaw.NO_FORCE
                            && flaw != Flaw.FORCE_BEFORE_WRITE
                            && !(flaw == Flaw.SNAPSHOT_NOT_FORCED
                                    && file.toString().contains(PlainSnapshots.SUFFIX));
            if (forced) {
                force(channel);
            }
        }
    }

    private void force(FileChannel channel) throws IOException {
        try {
            channel.force(true);
        } catch (IOException e) {
            if (flaw != Flaw.FAILED_FORCE_IGNORED) {
                throw e;
            }
        }
    }

    /** Durably deletes the files in the given order. */
    void delete(List<String> names) {
        run(
                "deleting",
                directory,
                () -> {
                    for (String name : names) {
                        Files.delete(directory.resolve(name));
                    }
                    if (flaw != Flaw.RETAIN_NOT_SYNCED) {
                        DurableFiles.syncDirectory(directory);
                    }
                });
    }

    private interface Change {
        void run() throws IOException;
    }

    private void run(String action, Path file, Change change) {
        try {
            change.run();
        } catch (IOException e) {
            if (DurableFiles.isOutOfSpace(file, 0, e)) {
                throw Fuse.full(file, e);
            }
            throw failed(action, file, e);
        }
    }

    private StorageException failed(String action, Path file, IOException e) {
        Fuse blown = flaw == Flaw.GOES_ON_AFTER_A_FAILURE ? new Fuse() : fuse;
        return blown.fail(action, file, e);
    }
}
