package org.pdtoolkit.storage.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;

/**
 * A locked data directory whose backend and format version have been validated.
 *
 * <pre>
 * LOCK      locked while open; contains the PID of the lock holder
 * FORMAT    see {@link StorageFormat}
 * …         the backend's own files
 * </pre>
 *
 * <p>Any thread may use an instance, but only one may close it.
 */
public final class DataDirectory implements AutoCloseable {
    private static final String LOCK = "LOCK";
    private static final int HOLDER_BYTES_MAX = 256;

    /**
     * Directories locked by this process. POSIX releases a process's locks on a file when the
     * process closes any descriptor of that file, so a second attempt in this process must not even
     * open the lock file.
     */
    private static final Set<String> HELD = ConcurrentHashMap.newKeySet();

    /**
     * Upgrades a disk format by one version. A crash can interrupt a migration at any point, after
     * which it runs again, so it must handle its own partial results.
     */
    public interface Migration {
        void run(Path directory) throws IOException;
    }

    /**
     * Describes the disk format versions of a backend.
     *
     * @param backend name of the provider
     * @param migrations the format upgrades, in order: element {@code i} upgrades version {@code i
     *     + 1} to {@code i + 2}, so the current version is {@code migrations.size() + 1}
     * @param unmarked a function that detects the version of a directory without a {@code FORMAT}
     *     file
     */
    public record Formats(String backend, List<Migration> migrations, Unmarked unmarked) {
        StorageFormat current() {
            return new StorageFormat(backend, migrations.size() + 1);
        }
    }

    /**
     * Detects the format version of a directory without a {@code FORMAT} file. Returns 0 if this
     * backend has not written to the directory.
     */
    public interface Unmarked {
        int version(Path directory) throws IOException;
    }

    private final Path path;
    private final String key;
    private final FileChannel lock;

    /** The content of the lock file before it was locked, or {@code null} if there was no file. */
    private final byte[] lockBefore;

    /** Whether the caller may have changed the directory, so that the lock file stays. */
    private boolean used;

    private DataDirectory(Path path, String key, FileChannel lock, byte[] lockBefore) {
        this.path = path;
        this.key = key;
        this.lock = lock;
        this.lockBefore = lockBefore;
    }

    /**
     * Creates the directory if necessary, locks it, and migrates it to the current format. See
     * rules PRV-03 and PRV-05.
     *
     * @throws StorageException.Locked if the directory is in use; the message has the holder's PID
     * @throws StorageException.Incompatible if another backend or a newer version wrote it
     * @throws StorageException.Corrupt if the {@code FORMAT} file is corrupt
     * @throws StorageException.Full if the disk is full
     * @throws StorageException.Failed on an I/O error, or if this user cannot use the directory
     */
    public static DataDirectory open(Path path, Formats formats) {
        return open(path, formats, true);
    }

    /**
     * Like {@link #open}, but leaves the format to {@link #migrate}. Use it only if the backend can
     * read its older formats. The directory may be on a read-only mount.
     */
    public static DataDirectory openUnchanged(Path path, Formats formats) {
        return open(path, formats, false);
    }

    private static DataDirectory open(Path path, Formats formats, boolean migrates) {
        try {
            boolean readOnly =
                    !migrates && Files.isDirectory(path) && FileAccess.isReadOnlyMount(path);
            if (!readOnly) {
                FileAccess.requireWritableDirectory(path);
                DurableFiles.createDirectories(path);
            }
            DataDirectory directory = readOnly ? lockForReading(path) : lock(path);
            boolean ready = false;
            try {
                if (migrates) {
                    directory.migrate(formats);
                } else {
                    directory.version(formats);
                }
                ready = true;
                return directory;
            } finally {
                if (!ready) {
                    directory.close();
                }
            }
        } catch (IOException e) {
            throw openFailure(path, e);
        }
    }

    /** Returns the storage after {@link Storage#finishOpening}, and closes it if that fails. */
    public static Storage finishOpening(Storage unchanged) {
        try {
            unchanged.finishOpening();
            return unchanged;
        } catch (RuntimeException | Error failure) {
            try {
                unchanged.close();
            } catch (RuntimeException second) {
                failure.addSuppressed(second);
            }
            throw failure;
        }
    }

    private static StorageException openFailure(Path path, IOException e) {
        return DurableFiles.isOutOfSpace(path, 0, e)
                ? Fuse.full(path, e)
                : new Fuse().fail("opening", path, e);
    }

    /**
     * Locks an existing directory without reading or migrating it, for a tool that moves its files.
     *
     * @throws StorageException.Locked if the directory is in use
     */
    public static DataDirectory lock(Path path) throws IOException {
        String key = hold(path);
        Path file = path.resolve(LOCK);
        FileChannel channel = null;
        boolean held = false;
        try {
            Optional<BasicFileAttributes> before = WatchedFiles.attributes(file);
            channel =
                    DurableFiles.open(
                            file,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE);
            // The previous holder may have deleted the file after this process had opened it.
            if (channel.tryLock() == null || !isStill(file, before)) {
                throw locked(path, readHolderPid(file));
            }
            ByteBuffer content = ByteBuffer.allocate(HOLDER_BYTES_MAX);
            channel.read(content, 0);
            overwrite(
                    channel,
                    (ProcessHandle.current().pid() + "\n").getBytes(StandardCharsets.US_ASCII));
            held = true;
            return new DataDirectory(
                    path,
                    key,
                    channel,
                    before.isEmpty() ? null : Arrays.copyOf(content.array(), content.position()));
        } finally {
            if (!held) {
                HELD.remove(key);
                if (channel != null) {
                    channel.close();
                }
            }
        }
    }

    private static String hold(Path path) throws IOException {
        String key = path.toRealPath().toUri().toString();
        if (!HELD.add(key)) {
            throw locked(path, Long.toString(ProcessHandle.current().pid()));
        }
        return key;
    }

    /**
     * Takes a shared lock, which excludes a member that uses the directory through another mount.
     */
    private static DataDirectory lockForReading(Path path) throws IOException {
        String key = hold(path);
        Path file = path.resolve(LOCK);
        try {
            FileChannel channel = FileChannel.open(Files.exists(file) ? file : path);
            if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
                channel.close();
                throw locked(path, readHolderPid(file));
            }
            DataDirectory directory = new DataDirectory(path, key, channel, null);
            directory.used = true;
            return directory;
        } catch (IOException | RuntimeException e) {
            HELD.remove(key);
            throw e;
        }
    }

    private static boolean isStill(Path file, Optional<BasicFileAttributes> before)
            throws IOException {
        Optional<BasicFileAttributes> now = WatchedFiles.attributes(file);
        return now.isPresent()
                && (before.isEmpty()
                        || Objects.equals(before.get().fileKey(), now.get().fileKey()));
    }

    /** Writes before it truncates, so that a full disk cannot take the file's block away. */
    private static void overwrite(FileChannel channel, byte[] content) throws IOException {
        if (content.length > 0) {
            channel.write(ByteBuffer.wrap(content), 0);
        }
        channel.truncate(content.length);
    }

    private static StorageException locked(Path path, String holder) {
        return new StorageException.Locked(
                path
                        + ": in use by "
                        + (holder.isEmpty() ? "another process" : "process " + holder)
                        + ". Stop that process, or choose another data directory");
    }

    private static String readHolderPid(Path file) {
        try {
            if (Files.size(file) > HOLDER_BYTES_MAX) {
                return "";
            }
            return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (IOException e) {
            return ""; // The PID is only needed for the error message.
        }
    }

    /** Returns the directory's format version, or 0 if it is new. */
    private int version(Formats formats) throws IOException {
        StorageFormat current = formats.current();
        Optional<StorageFormat> marked = StorageFormat.of(path);
        int version =
                marked.isPresent() ? marked.get().version() : formats.unmarked().version(path);
        if (marked.isPresent() && !marked.get().backend().equals(current.backend())) {
            throw new StorageException.Incompatible(
                    path.resolve(StorageFormat.FILE)
                            + ": the data directory was written by storage \""
                            + marked.get().backend()
                            + "\" and cannot be opened with \""
                            + current.backend()
                            + "\". Start with --storage "
                            + marked.get().backend()
                            + ", or convert the directory");
        }
        if (version > current.version()) {
            throw new StorageException.Incompatible(
                    path.resolve(StorageFormat.FILE)
                            + ": written in "
                            + marked.orElse(current)
                            + ", but this program reads only up to version "
                            + current.version()
                            + ". Use the release that wrote the directory, or a newer one");
        }
        return version;
    }

    /**
     * Brings the directory to the current format, and writes a missing {@code FORMAT} file. Throws
     * what {@link #open} throws.
     */
    public void migrate(Formats formats) {
        try {
            FileAccess.requireWritableDirectory(path);
            StorageFormat current = formats.current();
            int version = version(formats);
            used = true;
            for (; version > 0 && version < current.version(); version++) {
                formats.migrations().get(version - 1).run(path);
                new StorageFormat(current.backend(), version + 1).write(path);
            }
            if (!Files.exists(path.resolve(StorageFormat.FILE))) {
                current.write(path);
            }
        } catch (IOException e) {
            throw openFailure(path, e);
        }
    }

    public Path path() {
        return path;
    }

    /**
     * Releases the lock. Restores the lock file, unless the directory was migrated. Idempotent.
     *
     * @throws StorageException.Failed on an I/O error
     */
    @Override
    public void close() {
        if (lock.isOpen()) {
            try (lock) {
                if (!used) {
                    restoreLockFile();
                }
            } catch (IOException e) {
                throw new Fuse().fail("unlocking", path, e);
            } finally {
                HELD.remove(key);
            }
        }
    }

    private void restoreLockFile() {
        try {
            if (lockBefore == null) {
                Files.deleteIfExists(path.resolve(LOCK));
            } else {
                overwrite(lock, lockBefore);
            }
        } catch (IOException e) {
            return; // The file holds no data, and the next holder overwrites it.
        }
    }
}
