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

/**
 * Files that are read once for each change. A look at them costs a few system calls, however large
 * they are.
 *
 * <p>Thread: one at a time.
 */
final class FollowedFiles {
    /** Files that changed less than this ago may be half of what is being copied. */
    private static final long SETTLED_MILLIS = 1_000;

    /**
     * Tells one content of a file from the next.
     *
     * @param id of the file behind the name: renewals often put a new file or link in its place
     * @param changed time of the last change of any kind: a copy may keep that of its original
     */
    private record Version(Object id, FileTime changed, long size) {}

    private final List<Path> files;
    private final Function<Path, byte[]> reader;

    /** Of what was read last; empty if that was too young to be relied on. */
    private List<Version> read = List.of();

    FollowedFiles(List<Path> files, Function<Path, byte[]> reader) {
        this.files = List.copyOf(files);
        this.reader = reader;
    }

    /**
     * The contents now, whatever their age.
     *
     * @throws TlsFileException one cannot be read
     */
    List<byte[]> contents() {
        return read(versions());
    }

    /**
     * The contents, if a file has changed since they were read and no process writes to it any
     * more.
     *
     * @throws TlsFileException one cannot be read
     */
    Optional<List<byte[]>> changed() {
        List<Version> now = versions();
        return now.equals(read) || !isSettled(now) ? Optional.empty() : Optional.of(read(now));
    }

    /** Versions are older than the contents, so that a change in between is not missed. */
    private List<byte[]> read(List<Version> versions) {
        List<byte[]> contents = files.stream().map(reader).toList();
        read = isSettled(versions) ? versions : List.of();
        return contents;
    }

    private List<Version> versions() {
        return files.stream().map(FollowedFiles::version).toList();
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
