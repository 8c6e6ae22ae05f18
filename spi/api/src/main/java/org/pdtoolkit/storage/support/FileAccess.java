package org.pdtoolkit.storage.support;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Explains the file errors that are set-up mistakes and not disk failures: a wrong owner or mode, a
 * read-only file system, or a file in place of a directory.
 *
 * <p>Thread-safe. No method changes a file.
 */
public final class FileAccess {
    private static final int CAUSES_MAX = 16;

    private FileAccess() {}

    /** A mistake whose message is already the explanation. */
    private static final class Explained extends IOException {
        private static final long serialVersionUID = 1L;

        Explained(String message) {
            super(message);
        }
    }

    /**
     * Returns the path, the cause and the next step if {@code failure} or one of its causes is a
     * set-up mistake. Returns empty for any other failure, such as an I/O error or a full disk.
     */
    public static Optional<String> explain(Throwable failure) {
        return explain(failure, System.getenv());
    }

    static Optional<String> explain(Throwable failure, Map<String, String> environment) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof Explained) {
                return Optional.of(cause.getMessage());
            }
            // A write to an open file fails with a plain IOException. If that says "Read-only file
            // system", the kernel has remounted the disk after an error, which is no mistake.
            if (cause instanceof FileSystemException refused && refused.getFile() != null) {
                Path path = Path.of(refused.getFile());
                return describe(refused, path, Files.isDirectory(path), environment);
            }
            cause = cause.getCause();
        }
        return Optional.empty();
    }

    /**
     * Like {@link Files#exists}, but does not take a path that this user may not reach for a
     * missing one.
     *
     * @throws IOException if a parent directory denies access
     */
    public static boolean exists(Path path) throws IOException {
        if (Files.exists(path)) {
            return true;
        }
        Path parent = nearestExisting(path);
        if (Files.isDirectory(parent)) {
            require(parent, path, false, AccessMode.EXECUTE);
        }
        return false;
    }

    /** Throws if this user may not read the file. A missing file passes. */
    public static void requireReadable(Path file) throws IOException {
        if (exists(file)) {
            require(file, file, false, AccessMode.READ);
        }
    }

    /** Throws if this user can neither list and change the directory nor create it. */
    public static void requireWritableDirectory(Path directory) throws IOException {
        // A simulated disk has no owners or modes.
        if (!directory.getFileSystem().equals(FileSystems.getDefault())) {
            return;
        }
        requireCreatable(directory, true);
        if (Files.exists(directory)) {
            require(directory, directory, true, AccessMode.READ);
        }
    }

    /** Returns whether an existing path is on a read-only mount. */
    public static boolean isReadOnlyMount(Path path) {
        if (!path.getFileSystem().equals(FileSystems.getDefault())) {
            return false;
        }
        try {
            path.getFileSystem().provider().checkAccess(path, AccessMode.WRITE);
            return false;
        } catch (IOException e) {
            return e instanceof FileSystemException refused
                    && "Read-only file system".equals(refused.getReason());
        }
    }

    /** Throws if this user can neither write the file nor create it with its parents. */
    public static void requireWritableFile(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new Explained(isDirectory(file));
        }
        if (Files.exists(file)) {
            require(file, file, false, AccessMode.WRITE);
        } else if (!Files.isSymbolicLink(file)) {
            requireCreatable(file, false);
        }
    }

    /** Returns the path or its nearest ancestor that this user can see, as an absolute path. */
    public static Path nearestExisting(Path path) {
        Path found = path.toAbsolutePath();
        while (found.getParent() != null && !Files.exists(found, LinkOption.NOFOLLOW_LINKS)) {
            found = found.getParent();
        }
        return found;
    }

    private static void requireCreatable(Path path, boolean directory) throws IOException {
        Path existing = nearestExisting(path);
        if (!Files.isDirectory(existing)) {
            throw new Explained(notDirectory(path));
        }
        require(existing, path, directory, AccessMode.WRITE, AccessMode.EXECUTE);
    }

    /** Checks the access to {@code checked}, which is needed in order to use {@code path}. */
    private static void require(Path checked, Path path, boolean directory, AccessMode... modes)
            throws IOException {
        try {
            checked.getFileSystem().provider().checkAccess(checked, modes);
        } catch (FileSystemException e) {
            Optional<String> mistake = describe(e, path, directory, System.getenv());
            throw mistake.isPresent() ? new Explained(mistake.get()) : e;
        }
    }

    private static Optional<String> describe(
            FileSystemException e, Path path, boolean directory, Map<String, String> environment) {
        boolean systemd =
                environment.containsKey("INVOCATION_ID")
                        || environment.containsKey("NOTIFY_SOCKET");
        // The launcher sets the C locale, so these reasons are not translated.
        String reason = String.valueOf(e.getReason());
        if (e instanceof AccessDeniedException || reason.startsWith("Operation not permitted")) {
            return Optional.of(denied(path, systemd));
        }
        if (reason.startsWith("Read-only file system")) {
            return Optional.of(readOnly(path, directory, systemd));
        }
        if (reason.startsWith("Is a directory")) {
            return Optional.of(isDirectory(path));
        }
        boolean noDirectory =
                e instanceof NotDirectoryException
                        || reason.startsWith("Not a directory")
                        || reason.startsWith("Too many levels of symbolic links")
                        || (e instanceof FileAlreadyExistsException && !directory);
        return noDirectory ? Optional.of(notDirectory(path)) : Optional.empty();
    }

    private static String denied(Path path, boolean systemd) {
        Path obstacle = nearestExisting(path);
        // If the file itself is accessible, its directory has refused a rename or a deletion.
        if (Files.isRegularFile(obstacle)
                && Files.isReadable(obstacle)
                && Files.isWritable(obstacle)) {
            obstacle = obstacle.getParent();
        }
        String problem = path + ": permission denied for user " + user() + ownership(obstacle);
        if (systemd && Stream.of("/home", "/root", "/run/user").anyMatch(obstacle::startsWith)) {
            return problem
                    + ". Correct the owner or the mode, or choose a path outside the home"
                    + " directories: the sandbox of pd-node@.service hides them (ProtectHome=),"
                    + " even with ReadWritePaths=";
        }
        return problem
                + ". Correct the owner or the mode with chown or chmod, or run as another user";
    }

    private static String ownership(Path path) {
        try {
            PosixFileAttributes found = Files.readAttributes(path, PosixFileAttributes.class);
            return ": %s has owner %s, group %s and mode %s"
                    .formatted(
                            path,
                            found.owner().getName(),
                            found.group().getName(),
                            PosixFilePermissions.toString(found.permissions()));
        } catch (IOException | UnsupportedOperationException e) {
            return Files.isSymbolicLink(path)
                    ? ": the target of the symbolic link " + path + " is not accessible"
                    : "";
        }
    }

    /** Returns the name of this process's user, or its number if it has no name. */
    private static String user() {
        String name = System.getProperty("user.name", "?");
        try {
            return name.equals("?") ? Files.getOwner(Path.of("/proc/self")).getName() : name;
        } catch (IOException e) {
            return name;
        }
    }

    private static String readOnly(Path path, boolean directory, boolean systemd) {
        String problem = path + ": read-only file system. ";
        if (!systemd) {
            return problem + "Mount it read-write, or choose another path";
        }
        Path absolute = path.toAbsolutePath().normalize();
        Path writable = directory ? absolute : absolute.getParent();
        return problem
                + ("Under systemd, the likely cause is the unit's sandbox (ProtectSystem=). Make"
                                + " sure that %1$s exists and belongs to user %2$s, and add"
                                + " ReadWritePaths=%1$s to [Service] with 'systemctl edit'")
                        .formatted(writable, user());
    }

    private static String notDirectory(Path path) {
        Path obstacle = nearestExisting(path);
        if (Files.isSymbolicLink(obstacle) && !Files.exists(obstacle)) {
            return obstacle
                    + " is a symbolic link whose target is missing, or for which permission is"
                    + " denied for user "
                    + user()
                    + ". Correct the link or its target";
        }
        return obstacle + " exists and is not a directory. Move it away, or choose another path";
    }

    private static String isDirectory(Path path) {
        return path + " is a directory, not a file. Move it away, or choose another path";
    }
}
