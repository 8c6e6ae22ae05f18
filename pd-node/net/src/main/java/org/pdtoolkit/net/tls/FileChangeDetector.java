package org.pdtoolkit.net.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.pdtoolkit.units.TlsFileException;

/**
 * Detects changes to a set of files and reads them once per change. A check costs a few system
 * calls, regardless of file size.
 *
 * <p>Not thread-safe.
 */
final class FileChangeDetector {
    /** A file modified more recently than this may still be partially written. */
    private static final long SETTLED_MILLIS = 1_000;

    /**
     * Identifies a version of a file.
     *
     * @param id the file key (inode), because renewals often replace the file or a symlink
     * @param changed the ctime, because a copy may preserve the original's modification time
     */
    private record Version(Object id, FileTime changed, long size) {}

    private final List<Path> files;
    private final Function<Path, byte[]> reader;

    /**
     * The version of each file at the last read. Left empty if a file had just been modified and
     * might have been incomplete; an empty list forces another read.
     */
    private List<Version> read = List.of();

    FileChangeDetector(List<Path> files, Function<Path, byte[]> reader) {
        this.files = List.copyOf(files);
        this.reader = reader;
    }

    /**
     * Reads the files, even if they were just modified.
     *
     * @throws TlsFileException if a file cannot be read
     */
    List<byte[]> contents() {
        return read(versions());
    }

    /**
     * Returns the contents if a file has changed since the last read and none was modified in the
     * last second.
     *
     * @throws TlsFileException if a file cannot be read
     */
    Optional<List<byte[]>> readIfChanged() {
        List<Version> now = versions();
        return now.equals(read) || !isSettled(now) ? Optional.empty() : Optional.of(read(now));
    }

    /**
     * Reads the files. The caller must obtain {@code versions} before this read, so that a
     * concurrent change is not missed.
     */
    private List<byte[]> read(List<Version> versions) {
        List<byte[]> contents = files.stream().map(reader).toList();
        read = isSettled(versions) ? versions : List.of();
        return contents;
    }

    private List<Version> versions() {
        return files.stream().map(FileChangeDetector::version).toList();
    }

    private static Version version(Path file) {
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            FileTime changed =
                    Files.getFileStore(file).supportsFileAttributeView("unix")
                            ? (FileTime) Files.getAttribute(file, "unix:ctime")
                            : now.lastModifiedTime();
            return new Version(now.fileKey(), changed, now.size());
        } catch (NoSuchFileException e) {
            throw new TlsFileException(file + " does not exist", e);
        } catch (IOException e) {
            throw new TlsFileException(file + " cannot be read: " + e, e);
        }
    }

    private static boolean isSettled(List<Version> versions) {
        long now = System.currentTimeMillis();
        return versions.stream()
                .mapToLong(version -> now - version.changed().toMillis())
                .allMatch(age -> age >= SETTLED_MILLIS || age < 0);
    }
}
