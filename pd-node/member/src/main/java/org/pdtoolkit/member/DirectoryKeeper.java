package org.pdtoolkit.member;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.Fuse;
import org.pdtoolkit.storage.support.WatchedFiles;

/**
 * Checks that a running member's data directory is in place, and restores {@code LOCK}, {@code
 * FORMAT} and the wrapped data key, which do not change while it runs. Thread-safe.
 */
final class DirectoryKeeper implements AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(DirectoryKeeper.class);

    private final Path directory;
    private final Path lock;
    private final Path format;
    private final boolean dataIsWatched;

    // Each is null if the file did not exist at the start.
    private BasicFileAttributes directoryAtStart;
    private BasicFileAttributes lockAtStart;

    private final Map<Path, byte[]> fixedFiles = new LinkedHashMap<>();

    // The lock file that replaces the backend's own, or null.
    private FileChannel newLock;
    private BasicFileAttributes newLockFile;

    /**
     * @param dataIsWatched whether the backend reports the loss of its own files. If not, the loss
     *     of both {@code LOCK} and {@code FORMAT} is taken for an emptied directory
     */
    DirectoryKeeper(Path directory, boolean dataIsWatched) {
        this.directory = directory;
        this.dataIsWatched = dataIsWatched;
        lock = directory.resolve("LOCK");
        format = directory.resolve("FORMAT");
        try {
            directoryAtStart = WatchedFiles.attributes(directory).orElse(null);
            lockAtStart = WatchedFiles.attributes(lock).orElse(null);
            for (Path file : List.of(directory.resolve(Encryption.KEY_FILE), format)) {
                if (Files.exists(file)) {
                    fixedFiles.put(file, Files.readAllBytes(file));
                }
            }
        } catch (IOException e) {
            LOG.warn("the loss of {} may not be noticed: {}", directory, e.toString());
        }
    }

    /**
     * Restores missing or changed files. Throws {@code StorageException.Corrupt} if the directory
     * is lost, or another process has locked it.
     *
     * @throws IOException if the check has no result
     */
    synchronized void check() throws IOException {
        if (directoryAtStart == null) {
            return;
        }
        // Read the lock first, so that a directory that moves meanwhile is reported as moved.
        Optional<BasicFileAttributes> lockNow = WatchedFiles.attributes(lock);
        Optional<BasicFileAttributes> now = WatchedFiles.attributes(directory);
        if (now.isEmpty()) {
            throw Fuse.lost(directory, "deleted or moved");
        }
        if (lockAtStart != null && !isHeld(lockNow)) {
            if (!isSame(now, directoryAtStart)) {
                throw Fuse.lost(directory, "replaced");
            }
            if (!dataIsWatched && Files.notExists(format)) {
                throw Fuse.lost(directory, "emptied");
            }
            lockAgain();
        }
        for (Map.Entry<Path, byte[]> file : fixedFiles.entrySet()) {
            if (!holds(file.getKey(), file.getValue())) {
                DurableFiles.replace(file.getKey(), file.getValue());
                LOG.warn("{} was deleted or changed, and is written again", file.getKey());
            }
        }
    }

    private static boolean holds(Path file, byte[] content) throws IOException {
        return WatchedFiles.attributes(file).filter(now -> now.size() == content.length).isPresent()
                && Arrays.equals(Files.readAllBytes(file), content);
    }

    private boolean isHeld(Optional<BasicFileAttributes> file) {
        return isSame(file, lockAtStart) || isSame(file, newLockFile);
    }

    private static boolean isSame(Optional<BasicFileAttributes> now, BasicFileAttributes before) {
        return before != null
                && now.isPresent()
                && Objects.equals(now.get().fileKey(), before.fileKey());
    }

    /** A member that cannot lock its directory must leave, or two processes could share it. */
    private void lockAgain() {
        try {
            close();
            newLock = DurableFiles.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (newLock.tryLock() == null) {
                throw Fuse.lost(lock, "taken over by another process");
            }
            newLockFile = Files.readAttributes(lock, BasicFileAttributes.class);
            String holder = ProcessHandle.current().pid() + "\n";
            newLock.truncate(0)
                    .write(ByteBuffer.wrap(holder.getBytes(StandardCharsets.US_ASCII)), 0);
        } catch (IOException | OverlappingFileLockException e) {
            if (newLockFile == null) {
                throw Fuse.lost(lock, "lost and could not be locked again (" + e + ")");
            }
        }
        LOG.warn("{} was deleted or replaced, and is locked again; do not delete it", lock);
    }

    /** Releases the lock that {@link #check} has taken. */
    @Override
    public synchronized void close() throws IOException {
        newLockFile = null;
        if (newLock != null) {
            newLock.close();
        }
    }
}
