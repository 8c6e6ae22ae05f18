package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.pdtoolkit.member.content.ContentEncoder;
import org.pdtoolkit.member.content.ContentSink;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * Builds a data directory in a staging directory, verifies it, and renames it atomically.
 *
 * <pre>
 * DIR.importing/
 *   IMPORTING      locked while the command runs
 *   data/          the storage; renamed to DIR at the end
 * </pre>
 *
 * The next command for the same directory deletes the leftovers of a killed command. Not
 * thread-safe.
 */
public final class NewDirectory implements AutoCloseable {
    private static final String MARK = "IMPORTING";
    private static final String DATA = "data";

    private final Path target;
    private final Path stagingDir;
    private final FileChannel lockFile;
    private final StorageChoice choice;

    private NewDirectory(Path target, Path staging, FileChannel mark, StorageChoice choice) {
        this.target = target;
        this.stagingDir = staging;
        this.lockFile = mark;
        this.choice = choice;
    }

    /** Supplies the data for the new data directory. */
    public interface Filler {
        /** Streams the data to {@code target} and returns the digest of that data. */
        String fill(ContentSink target) throws IOException;
    }

    /**
     * Creates and locks the staging directory.
     *
     * @throws OfflineException if the backend is unknown, the target is not empty, or another
     *     import is running
     */
    public static NewDirectory begin(Path path, StorageChoice choice) throws IOException {
        Set<String> found = StorageChoice.available().keySet();
        if (!found.contains(choice.backend())) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    "unknown storage backend '"
                            + choice.backend()
                            + "'; available backends: "
                            + found);
        }
        Path target = requireNew(path);
        Path staging = target.resolveSibling(target.getFileName() + ".importing");
        requireOnlyImportFiles(staging);
        DurableFiles.createDirectories(staging);
        FileChannel mark =
                DurableFiles.open(
                        staging.resolve(MARK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = null;
        try {
            lock = mark.tryLock();
            if (lock == null) {
                throw new OfflineException(
                        ExitCode.IN_USE,
                        staging + ": another import into " + target + " is in progress");
            }
            delete(staging.resolve(DATA));
            return new NewDirectory(target, staging, mark, choice);
        } finally {
            if (lock == null) {
                mark.close();
            }
        }
    }

    private static Path requireNew(Path path) throws IOException {
        Path target = Files.exists(path) ? path.toRealPath() : path.toAbsolutePath().normalize();
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            boolean empty = Files.isDirectory(target) && names(target).isEmpty();
            if (!empty || target.getParent() == null) {
                throw new OfflineException(
                        ExitCode.USAGE,
                        path
                                + ": not an empty directory; nothing was written. Choose one that"
                                + " does not exist yet");
            }
        }
        return target;
    }

    /**
     * Checks that the staging directory is safe to delete: it must be absent or hold only files
     * from an earlier import. Throws otherwise.
     */
    private static void requireOnlyImportFiles(Path staging) throws IOException {
        if (!Files.exists(staging, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        boolean ours =
                Files.isDirectory(staging, LinkOption.NOFOLLOW_LINKS)
                        && Set.of(MARK, DATA).containsAll(names(staging));
        if (!ours) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    staging
                            + ": this staging directory contains unrelated files; nothing was"
                            + " written. Move it away, or choose another data directory");
        }
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString()).toList();
        }
    }

    /**
     * Builds the storage, verifies it by reading it back, and renames it to the target.
     *
     * @return the digest of the stored data
     * @throws OfflineException if the data read back differs from the data written
     */
    public String build(Filler filler) throws IOException {
        Path data = stagingDir.resolve(DATA);
        String given;
        String kept;
        try (Storage storage = openNew(data)) {
            ContentSink builder = new ContentBuilder(storage);
            if (storage.regions() == RegionStore.NONE) {
                ContentEncoder rest = new ContentEncoder();
                given = filler.fill(new WithoutRegions(ContentSink.all(builder, rest)));
                kept = rest.sha256();
            } else {
                given = filler.fill(builder);
                kept = given;
            }
        }
        ContentEncoder readBack = new ContentEncoder();
        try (Storage storage = choice.open(data)) {
            ContentSource.read(storage, readBack);
        }
        if (!readBack.sha256().equals(kept)) {
            throw new OfflineException(
                    ExitCode.FAILED,
                    target
                            + ": the data read back differs from the data written (digest "
                            + readBack.sha256()
                            + " instead of "
                            + kept
                            + "); the directory was not created. Check the disk and the kernel"
                            + " log");
        }
        EtcdLayout.mark(data);
        DurableFiles.rename(data, target);
        DurableFiles.syncDirectory(target.getParent());
        return given;
    }

    private Storage openNew(Path data) {
        try {
            return choice.open(data);
        } catch (StorageException.Incompatible e) {
            throw new OfflineException(ExitCode.USAGE, e.getMessage());
        }
    }

    /** Deletes the staging directory, including any unfinished storage. */
    @Override
    public void close() throws IOException {
        try (lockFile) {
            delete(stagingDir);
        }
    }

    /** Deletes a directory tree without following symbolic links. */
    private static void delete(Path root) throws IOException {
        if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        Files.walkFileTree(
                root,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        Files.delete(file);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult postVisitDirectory(Path directory, IOException failure)
                            throws IOException {
                        if (failure != null) {
                            throw failure;
                        }
                        Files.delete(directory);
                        return FileVisitResult.CONTINUE;
                    }
                });
    }
}
