package org.pdtoolkit.storage.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * File operations that survive a power loss. New files and directories are accessible only to their
 * owner.
 *
 * <p>Thread-safe. Do not interrupt a calling thread, because an interrupt closes the {@link
 * FileChannel}.
 */
public final class DurableFiles {
    /** With less free space than this, a failed write is attributed to a full disk. */
    private static final long FREE_BYTES_MIN = 1 << 20;

    /** The suffix of incomplete files. Such files can be deleted after a crash. */
    public static final String TEMPORARY = ".tmp";

    private DurableFiles() {}

    /** Durably creates the directory and any missing parents with mode 0700. */
    public static void createDirectories(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (Files.isDirectory(directory)) {
            // Sync the parent even if the directory exists: the previous process may have been
            // killed after creating the directory but before syncing.
            syncIfReadable(parent);
            return;
        }
        if (parent != null) {
            createDirectories(parent);
        }
        try {
            Files.createDirectory(directory, attributes(directory, "rwx------"));
        } catch (FileAlreadyExistsException e) {
            // Members that start together may create a common parent at the same time.
            if (!Files.isDirectory(directory)) {
                throw e;
            }
        }
        if (parent != null) {
            syncDirectory(parent);
        }
    }

    private static void syncIfReadable(Path directory) throws IOException {
        try {
            if (directory != null) {
                syncDirectory(directory);
            }
        } catch (AccessDeniedException e) {
            return; // This process cannot have created an unreadable directory; skip it.
        }
    }

    /** Makes creations, renames and deletions in the directory durable. */
    public static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Opens a file. A newly created file gets mode 0600. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), attributes(file, "rw-------"));
    }

    private static FileAttribute<?>[] attributes(Path path, String permissions) {
        if (!path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return new FileAttribute<?>[0];
        }
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        };
    }

    /** Atomically and durably replaces the content of {@code file}. */
    public static void replace(Path file, byte[] content) throws IOException {
        Path made = file.resolveSibling(file.getFileName() + TEMPORARY);
        try (FileChannel channel =
                open(
                        made,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            ByteBuffer source = ByteBuffer.wrap(content);
            while (source.hasRemaining()) {
                channel.write(source);
            }
            channel.force(true);
        }
        rename(made, file);
        syncDirectory(file.toAbsolutePath().getParent());
    }

    /** Atomically renames {@code from} to {@code to}, replacing any existing file. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Returns whether a write failed because the disk is full. The exception message comes from the
     * C library and may be localized, so the free space is checked as well.
     *
     * @param bytes size of the write, or 0 if unknown
     */
    public static boolean isOutOfSpace(Path file, long bytes, IOException failure) {
        if (FileAccess.explain(failure).isPresent()) {
            return false;
        }
        try {
            Path directory = file.toAbsolutePath().getParent();
            long free = Files.getFileStore(directory).getUsableSpace();
            return isOutOfSpace(failure, free, bytes);
        } catch (IOException unknown) {
            failure.addSuppressed(unknown);
            return isOutOfSpace(failure, Long.MAX_VALUE, bytes);
        }
    }

    static boolean isOutOfSpace(IOException failure, long freeBytes, long bytes) {
        String message = String.valueOf(failure.getMessage());
        if (message.contains("No space left on device")
                || message.contains("Disk quota exceeded")) {
            return true;
        }
        boolean broken = message.contains("Input/output error");
        return !broken && freeBytes < Math.max(bytes, FREE_BYTES_MIN);
    }
}
