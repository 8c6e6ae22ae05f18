package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
import org.pdtoolkit.storage.encryption.RecordCipher;
import org.pdtoolkit.storage.support.Directories;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.FileAccess;

/**
 * Builds a data directory in a staging directory, verifies it, and then puts it in place.
 *
 * <p>A directory that does not exist appears by one rename. One that exists may be a mount point,
 * or lie in a parent that is not writable, so it is filled from within:
 *
 * <pre>
 * DIR.importing/    DIR/
 *   IMPORTING         IMPORTING    locked while the command runs; no member starts beside it
 *   data/             importing/   the storage
 * </pre>
 *
 * Before files move into DIR, their names are written to the marker. The next command for the same
 * directory deletes the leftovers of a killed command, and nothing else. Not thread-safe.
 */
public final class NewDirectory implements AutoCloseable {
    private static final String MARK = EtcdLayout.IMPORTING;
    private static final String DATA_BESIDE = "data";
    private static final String DATA_WITHIN = "importing";

    private final Path target;

    /** The directory of the marker: {@link #target} itself if that exists. */
    private final Path stagingDir;

    private final FileChannel lockFile;
    private final StorageChoice choice;
    private boolean finished;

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

    /** Adds files beside the storage, before the directory is put in place. */
    interface Additions {
        void addTo(Path staging, RecordCipher cipher) throws IOException;
    }

    /**
     * Creates and locks the staging directory.
     *
     * @throws OfflineException if the backend is unknown, the target is not empty, or another
     *     import is running
     */
    public static NewDirectory begin(Path path, StorageChoice choice) throws IOException {
        try {
            choice.provider();
        } catch (StorageException.Incompatible e) {
            throw new OfflineException(ExitCode.USAGE, e.getMessage());
        }
        Path target = Files.exists(path) ? path.toRealPath() : path.toAbsolutePath().normalize();
        Path staging = target;
        if (!Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            staging = target.resolveSibling(target.getFileName() + ".importing");
            requireOnlyImportFiles(staging);
        } else if (Files.isSymbolicLink(target)) {
            // A link that toRealPath has not resolved is broken. This call throws and explains it.
            FileAccess.requireWritableDirectory(target);
        } else if (!Files.isRegularFile(target.resolve(MARK), LinkOption.NOFOLLOW_LINKS)) {
            requireOnly(target, List.of());
        }
        FileAccess.requireWritableDirectory(staging);
        DurableFiles.createDirectories(staging);
        FileChannel mark =
                DurableFiles.open(
                        staging.resolve(MARK),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE);
        NewDirectory directory = null;
        try {
            if (mark.tryLock() == null) {
                throw new OfflineException(
                        ExitCode.IN_USE,
                        staging + ": another import into " + target + " is in progress");
            }
            DurableFiles.syncDirectory(staging);
            NewDirectory locked = new NewDirectory(target, staging, mark, choice);
            locked.takeOver();
            directory = locked;
            return directory;
        } finally {
            if (directory == null) {
                mark.close();
            }
        }
    }

    private boolean fillsTarget() {
        return stagingDir.equals(target);
    }

    private Path data() {
        return stagingDir.resolve(fillsTarget() ? DATA_WITHIN : DATA_BESIDE);
    }

    /** Deletes the leftovers of a killed command, unless the directory holds anything else. */
    private void takeOver() throws IOException {
        if (fillsTarget()) {
            List<String> moved = movedNames();
            if (moved.isEmpty()
                    && !Files.exists(data())
                    && !others(target, List.of(MARK)).isEmpty()) {
                // Another command filled the directory before this one created the marker.
                Files.deleteIfExists(target.resolve(MARK));
            }
            requireOnly(
                    target, Stream.concat(moved.stream(), Stream.of(MARK, DATA_WITHIN)).toList());
        }
        deleteUnfinished();
    }

    private void deleteUnfinished() throws IOException {
        if (fillsTarget()) {
            List<String> moved = movedNames();
            for (String name : others(target, List.of(MARK))) {
                if (moved.contains(name)) {
                    Directories.deleteAll(target.resolve(name));
                }
            }
            DurableFiles.syncDirectory(target);
            lockFile.truncate(0);
        }
        Directories.deleteAll(data());
    }

    private List<String> movedNames() throws IOException {
        // Closing the stream would close the channel, and release the lock.
        byte[] list = Channels.newInputStream(lockFile.position(0)).readAllBytes();
        return new String(list, StandardCharsets.UTF_8).lines().toList();
    }

    private static List<String> others(Path directory, List<String> allowed) throws IOException {
        return names(directory).stream()
                .filter(name -> !name.equals(EtcdLayout.LOST_AND_FOUND) && !allowed.contains(name))
                .sorted()
                .toList();
    }

    private static void requireOnly(Path directory, List<String> allowed) throws IOException {
        boolean isDirectory = Files.isDirectory(directory);
        List<String> others = isDirectory ? others(directory, allowed) : List.of();
        if (!isDirectory || !others.isEmpty()) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    directory
                            + ": not an empty directory"
                            + (isDirectory ? " (it has " + others.get(0) + ")" : "")
                            + "; nothing was written. Move away everything except lost+found, or"
                            + " choose another directory");
        }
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
                        && Set.of(MARK, DATA_BESIDE).containsAll(names(staging));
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
     * Builds the storage, verifies it by reading it back, and moves it to the target.
     *
     * @return the digest of the stored data
     * @throws OfflineException if the data read back differs from the data written
     */
    public String build(Filler filler) throws IOException {
        return build(filler, (staging, cipher) -> {});
    }

    String build(Filler filler, Additions additions) throws IOException {
        Path data = data();
        RecordCipher cipher;
        String given;
        String kept;
        try (Storage storage = openNew(data)) {
            cipher = RecordCipher.of(storage);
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
                            + "); nothing was kept. Check the disk and the kernel"
                            + " log");
        }
        additions.addTo(data, cipher);
        EtcdLayout.mark(data);
        if (fillsTarget()) {
            moveIn(data);
        } else {
            DurableFiles.rename(data, target);
            DurableFiles.syncDirectory(target.getParent());
        }
        return given;
    }

    /** Moves the storage's files into the target. Deleting the marker completes the directory. */
    private void moveIn(Path data) throws IOException {
        requireOnly(target, List.of(MARK, DATA_WITHIN));
        List<String> names = names(data);
        Channels.newOutputStream(lockFile.position(0))
                .write(String.join("\n", names).getBytes(StandardCharsets.UTF_8));
        lockFile.force(true);
        for (String name : names) {
            DurableFiles.rename(data.resolve(name), target.resolve(name));
        }
        Files.delete(data);
        DurableFiles.syncDirectory(target);
        Files.delete(target.resolve(MARK));
        finished = true;
        DurableFiles.syncDirectory(target);
        // A command that has already opened the marker must not take the files for leftovers.
        lockFile.truncate(0);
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
            if (!fillsTarget()) {
                Directories.deleteAll(stagingDir);
            } else if (!finished) {
                deleteUnfinished();
                Files.delete(target.resolve(MARK));
            }
        }
    }
}
