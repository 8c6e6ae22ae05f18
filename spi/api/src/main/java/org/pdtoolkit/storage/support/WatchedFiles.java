package org.pdtoolkit.storage.support;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.pdtoolkit.storage.StorageException;

/**
 * Detects that another program has deleted, replaced, truncated or overwritten a backend's files
 * (rule STO-06). Writes to an unlinked file succeed, so nothing else would report the loss.
 *
 * <p>A file is watched from the time it is opened here for writing until it is deleted here. A file
 * with the suffix {@link DurableFiles#TEMPORARY} is not checked before it has been renamed.
 *
 * <p>Thread-safe.
 */
public final class WatchedFiles {
    private final Map<Path, WatchedChannel> files = new ConcurrentSkipListMap<>();
    private volatile boolean reportedLoss;

    /** Like {@link DurableFiles#open}. The channel supports only positional writes. */
    public FileChannel open(Path file, OpenOption... options) throws IOException {
        if (files.isEmpty() && FileAccess.isReadOnlyMount(file)) {
            // Only a directory that stays unchanged can be opened there.
            return DurableFiles.open(file, StandardOpenOption.READ);
        }
        FileChannel channel;
        try {
            channel = DurableFiles.open(file, options);
        } catch (NoSuchFileException e) {
            throw explained(e);
        }
        if (!List.of(options).contains(StandardOpenOption.WRITE)) {
            return channel;
        }
        WatchedChannel watched = null;
        try {
            watched = new WatchedChannel(file, channel);
            files.put(file, watched);
            return watched;
        } finally {
            if (watched == null) {
                channel.close();
            }
        }
    }

    /** Like {@link DurableFiles#rename}. */
    public void rename(Path from, Path to) throws IOException {
        try {
            synchronized (this) {
                DurableFiles.rename(from, to);
                WatchedChannel moved = files.remove(from);
                if (moved == null) {
                    files.remove(to);
                } else {
                    files.put(to, moved);
                }
            }
        } catch (NoSuchFileException e) {
            throw explained(e);
        }
    }

    /** Deletes the file if it exists. */
    public void delete(Path file) throws IOException {
        synchronized (this) {
            files.remove(file);
        }
        Files.deleteIfExists(file);
    }

    /**
     * Reports a lost file as the cause of a missing one. Unlike an I/O error, that leaves the
     * storage readable.
     */
    private NoSuchFileException explained(NoSuchFileException failure) {
        verify();
        return failure;
    }

    /**
     * Checks all files, with one stat call and at most three short reads each. After a loss, the
     * check passes again only if the files were merely moved, and all are back.
     *
     * @throws StorageException.Corrupt if one is lost
     */
    public void verify() {
        files.forEach((file, channel) -> {
            if (!file.toString().endsWith(DurableFiles.TEMPORARY)
                    && channel.fate(file, reportedLoss).isPresent()) {
                confirm(file, channel);
            }
        });
    }

    /** Repeats a failed check while the backend can neither write, rename nor delete the file. */
    private synchronized void confirm(Path file, WatchedChannel channel) {
        if (files.get(file) == channel) {
            Optional<String> fate = channel.fateWithoutWrites(file, reportedLoss);
            if (fate.isPresent()) {
                reportedLoss = true;
                throw Fuse.lost(file, fate.get());
            }
        }
    }

    /** Returns the attributes of a file, or empty if it does not exist. Follows symbolic links. */
    public static Optional<BasicFileAttributes> attributes(Path file) throws IOException {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }
}
