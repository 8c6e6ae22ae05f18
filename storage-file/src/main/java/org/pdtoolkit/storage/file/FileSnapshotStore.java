package org.pdtoolkit.storage.file;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.support.Fuse;

/**
 * Stores snapshots in {@link SnapshotFormat} as {@code snap/<index>-<term>.snap}, with 16 hex
 * digits for each number. A file is renamed to this name once it is complete and synced.
 *
 * <p>Thread-safe, but only one writer may be open at a time.
 */
final class FileSnapshotStore implements SnapshotStore {
    private static final String SUFFIX = ".snap";
    private static final int NAME_DIGITS = 16;
    private static final String NAME = "[0-9a-f]{16}-[0-9a-f]{16}\\.snap";

    private final FileSystemOps fs;
    private final Path directory;
    private final Fuse fuse;
    private final SecureRandom random = new SecureRandom();
    private FileWriter writing;

    FileSnapshotStore(FileSystemOps fs, Path directory, Fuse fuse) {
        this.fs = fs;
        this.directory = directory;
        this.fuse = fuse;
    }

    /** Removes the leftovers of a crash. Call before the first write. */
    void recover() throws IOException {
        FileNames.prepareDirectory(fs, directory);
        // The previous process may have died between renaming a snapshot and syncing the directory.
        // That snapshot is visible now, so make it durable.
        fs.syncDirectory(directory);
    }

    private Path path(long index, long term) {
        String name = FileNames.name(index, NAME_DIGITS) + "-" + FileNames.name(term, NAME_DIGITS);
        return directory.resolve(name + SUFFIX);
    }

    @Override
    public synchronized Optional<SnapshotId> latest() {
        fuse.check();
        List<SnapshotId> all = newestFirst();
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(0));
    }

    private List<SnapshotId> newestFirst() {
        List<SnapshotId> ids = new ArrayList<>();
        try {
            for (String name : FileNames.list(fs, directory)) {
                if (name.matches(NAME)) {
                    long index = Long.parseUnsignedLong(name.substring(0, NAME_DIGITS), 16);
                    long term =
                            Long.parseUnsignedLong(
                                    name.substring(NAME_DIGITS + 1, 2 * NAME_DIGITS + 1), 16);
                    ids.add(new SnapshotId(index, term, contentBytes(directory.resolve(name))));
                }
            }
        } catch (IOException e) {
            throw fuse.fail("listing", directory, e);
        }
        Comparator<SnapshotId> order =
                (a, b) -> {
                    int byIndex = Long.compareUnsigned(b.index(), a.index());
                    return byIndex != 0 ? byIndex : Long.compareUnsigned(b.term(), a.term());
                };
        ids.sort(order);
        return ids;
    }

    /**
     * Computes the size of the snapshot data from the file size. A truncated file is detected
     * later, when it is read.
     */
    private long contentBytes(Path file) throws IOException {
        try (FileSystemOps.Handle handle = fs.openForRead(file)) {
            return Math.max(0, SnapshotFormat.contentBytes(handle.size()));
        }
    }

    @Override
    public synchronized Writer create(long index, long term) {
        fuse.check();
        if (writing != null) {
            throw new IllegalStateException("another snapshot is being written");
        }
        Path path = path(index, term);
        Path temporary = FileNames.temporary(path);
        FileHeader header =
                new FileHeader(FileHeader.Kind.SNAPSHOT, index, random.nextLong(), term, 0);
        try {
            FileSystemOps.Handle handle = fs.create(temporary);
            try {
                writing = new FileWriter(handle, header, path, temporary);
            } catch (IOException e) {
                handle.close();
                fs.delete(temporary);
                throw e;
            }
        } catch (FileSystemOps.NoSpaceException e) {
            throw Fuse.full(temporary, e);
        } catch (IOException e) {
            throw fuse.fail("creating a snapshot", temporary, e);
        }
        return writing;
    }

    @Override
    public InputStream read(SnapshotId id) {
        fuse.check();
        Path path = path(id.index(), id.term());
        try {
            if (!fs.list(directory).contains(path.getFileName().toString())) {
                throw new IllegalArgumentException(
                        "snapshot " + id + " does not exist; it may have been deleted");
            }
            FileSystemOps.Handle handle = fs.openForRead(path);
            boolean opened = false;
            try {
                FileHeader header =
                        FileHeader.read(handle, path, FileHeader.Kind.SNAPSHOT, id.index());
                if (header.firstSequence() != id.term()) {
                    throw Fuse.corrupt(
                            path,
                            32,
                            "term " + header.firstSequence(),
                            "the term in the file name, " + id.term());
                }
                InputStream content = new SnapshotFormat.Input(handle, path, header);
                opened = true;
                return content;
            } finally {
                if (!opened) {
                    handle.close();
                }
            }
        } catch (IOException e) {
            throw fuse.fail("reading a snapshot", path, e);
        }
    }

    @Override
    public synchronized void retain(int count) {
        fuse.check();
        if (count < 0) {
            throw new IllegalArgumentException(
                    "number of snapshots to retain must not be negative: " + count);
        }
        List<SnapshotId> all = newestFirst();
        if (all.size() <= count) {
            return;
        }
        try {
            // Delete the oldest first, so that a crash cannot make an older snapshot the latest.
            for (int i = all.size() - 1; i >= count; i--) {
                fs.delete(path(all.get(i).index(), all.get(i).term()));
            }
            fs.syncDirectory(directory);
        } catch (IOException e) {
            throw fuse.fail("deleting a snapshot", directory, e);
        }
    }

    /**
     * Closes an unfinished snapshot. Its temporary file is deleted when the store is next opened.
     */
    synchronized void close() throws IOException {
        if (writing != null) {
            writing.handle.close();
        }
    }

    private synchronized void releaseWriter(FileWriter writer) {
        if (writing == writer) {
            writing = null;
        }
    }

    private final class FileWriter extends Writer {
        private final FileSystemOps.Handle handle;
        private final SnapshotFormat.Output output;
        private final Path path;
        private final Path temporary;
        private final FileHeader header;
        private boolean open = true;

        FileWriter(FileSystemOps.Handle handle, FileHeader header, Path path, Path temporary)
                throws IOException {
            this.handle = handle;
            this.header = header;
            this.path = path;
            this.temporary = temporary;
            this.output = new SnapshotFormat.Output(handle, header);
        }

        @Override
        public OutputStream stream() {
            return output;
        }

        @Override
        public SnapshotId publish() {
            fuse.check();
            if (!open) {
                throw new IllegalStateException("snapshot is already published or discarded");
            }
            try {
                long bytes = output.finish();
                handle.force();
                handle.close();
                fs.rename(temporary, path);
                fs.syncDirectory(directory);
                open = false;
                releaseWriter(this);
                return new SnapshotId(header.number(), header.firstSequence(), bytes);
            } catch (FileSystemOps.NoSpaceException e) {
                close();
                throw Fuse.full(temporary, e);
            } catch (IOException e) {
                throw fuse.fail("publishing a snapshot", temporary, e);
            }
        }

        @Override
        public void close() {
            if (!open) {
                return;
            }
            open = false;
            releaseWriter(this);
            try {
                handle.close();
                fs.delete(temporary);
            } catch (IOException e) {
                throw fuse.fail("discarding a snapshot", temporary, e);
            }
        }
    }
}
