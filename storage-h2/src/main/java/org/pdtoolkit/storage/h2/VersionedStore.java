package org.pdtoolkit.storage.h2;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.DataType;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.Fuse;

/**
 * An MVStore on a {@link BlockFile}. {@link #save} makes the contents of all its maps durable
 * atomically.
 *
 * <p>There is no background thread and no auto-commit. The space of old versions is reused as soon
 * as no reader needs them. While the file is larger than twice its live data plus {@code
 * compact-bytes}, saves also do a bounded amount of garbage collection in partly live chunks.
 *
 * <p>Only one thread may write. Any thread may read the maps.
 */
final class VersionedStore {
    private static final int PAGE_BYTES = 4096;
    private static final int WRITE_BUFFER_BYTES = 64 << 10;
    private static final int GARBAGE_FACTOR = 2;
    private static final int FILL_RATE = 90;

    /**
     * The amount of garbage is checked after every {@code compact-bytes} / SLICES bytes written.
     */
    private static final int SLICES = 16;

    /**
     * Each garbage collection step rewrites this multiple of the bytes written since the previous
     * check, so that collection outpaces new writes.
     */
    private static final int SLICE_FACTOR = 2;

    private final BlockFile file;
    private final H2Options options;
    private final long cacheBytes;
    private final Fuse fuse;
    private BlockStore blocks;
    private MVStore store;
    private long writtenAtLastCheck;
    private volatile long liveBytes;
    private Runnable onRewrite = () -> {};

    private VersionedStore(BlockFile file, StoreContext setup, long cacheBytes) {
        this.file = file;
        this.options = setup.options();
        this.cacheBytes = cacheBytes;
        this.fuse = setup.fuse();
    }

    /**
     * Opens the file and builds a store on it. Closes the file again if either step fails.
     *
     * @param loader a function that creates the store and loads its initial state
     * @throws StorageException if the file is corrupt or incompatible, the disk is full, or I/O
     *     fails
     */
    static <T> T open(
            Path path, StoreContext setup, long cacheBytes, Function<VersionedStore, T> loader) {
        BlockFile file;
        try {
            file = BlockFile.open(path, setup.options().journalBytes(), setup.opener());
        } catch (IOException e) {
            throw classify(path, "opening", e, setup.fuse());
        }
        VersionedStore opened = new VersionedStore(file, setup, cacheBytes);
        boolean ready = false;
        try {
            opened.start();
            T loaded = loader.apply(opened);
            ready = true;
            return loaded;
        } catch (RuntimeException e) {
            throw opened.translate("opening", e);
        } finally {
            if (!ready) {
                opened.closeFile();
            }
        }
    }

    private void start() {
        Map<String, Object> config = new HashMap<>();
        config.put("cacheSize", (int) (cacheBytes >> 20));
        config.put("pageSplitSize", PAGE_BYTES);
        blocks = new BlockStore(file, config, fuse);
        // Supply a write buffer, so that H2 does not allocate its default one of 1 MiB.
        blocks.releaseWriteBuffer(new WriteBuffer(WRITE_BUFFER_BYTES));
        try {
            store =
                    new MVStore.Builder()
                            .adoptFileStore(blocks)
                            .autoCommitDisabled()
                            .autoCommitBufferSize(0)
                            .open();
        } catch (RuntimeException e) {
            blocks.requireCleanStart();
            throw translate("opening", e);
        }
        blocks.requireCleanStart();
        store.setVersionsToKeep(0);
        writtenAtLastCheck = 0;
        liveBytes = measureLive();
    }

    /**
     * Sets the task that runs when garbage collection has given the maps new roots, before that
     * version is saved. A reader that registers after the save must not get the old roots, because
     * their pages may be freed.
     */
    void onRewrite(Runnable task) {
        onRewrite = task;
    }

    Path path() {
        return file.path();
    }

    /** Returns the underlying MVStore, for registering readers and removing maps. */
    MVStore store() {
        return store;
    }

    <K, V> MVMap<K, V> map(String name, DataType<K> keys, DataType<V> values) {
        return store.openMap(name, new MVMap.Builder<K, V>().keyType(keys).valueType(values));
    }

    /** Returns the approximate number of bytes that {@link #save} would write. */
    long unsavedBytes() {
        return store.getUnsavedMemory() + file.pendingBytes();
    }

    /** Returns whether the caller should save before making more changes. */
    boolean shouldSave() {
        return unsavedBytes() > options.journalBytes() / 2 || file.pendingBytes() > 0;
    }

    /**
     * Atomically makes the contents of all maps durable.
     *
     * @throws StorageException.Full if the disk is full; the changes stay in memory for the next
     *     call
     * @throws StorageException if I/O fails or the file is corrupt
     */
    void save() {
        try {
            if (store.hasUnsavedChanges()) {
                store.commit();
                blocks.markClean();
            }
            file.force();
            collectGarbage();
        } catch (IOException e) {
            throw classify(file.path(), "write", e, fuse);
        } catch (RuntimeException e) {
            throw translateWriteFailure("saving", e);
        }
    }

    /**
     * Collects garbage if needed. The result is saved as a separate MVStore version, so the
     * caller's data stays durable even if collection fails.
     */
    private void collectGarbage() throws IOException {
        long since = blocks.bytesWritten() - writtenAtLastCheck;
        if (since < options.compactBytes() / SLICES) {
            return;
        }
        liveBytes = measureLive();
        if (file.length() > liveBytes * GARBAGE_FACTOR + options.compactBytes()) {
            rewrite((int) Math.min(since * SLICE_FACTOR, options.journalBytes()));
            liveBytes = measureLive();
        }
        writtenAtLastCheck = blocks.bytesWritten();
    }

    /**
     * Rewrites about {@code bytes} bytes of saved data, regardless of the amount of garbage.
     *
     * @return whether the call made progress, so that another call may reclaim more
     * @throws StorageException if the disk is full, I/O fails or the file is corrupt
     */
    boolean reclaim(long bytes) {
        try {
            long length = file.length();
            long live = measureLive();
            boolean more = rewrite((int) Math.min(bytes, options.journalBytes()));
            liveBytes = measureLive();
            writtenAtLastCheck = blocks.bytesWritten();
            return more && (file.length() < length || liveBytes > live);
        } catch (IOException e) {
            throw classify(file.path(), "write", e, fuse);
        } catch (RuntimeException e) {
            throw translateWriteFailure("collecting garbage", e);
        }
    }

    /** Compacts about {@code bytes} bytes and returns whether any chunk needed rewriting. */
    private boolean rewrite(int bytes) throws IOException {
        boolean found = store.compact(FILL_RATE, bytes);
        onRewrite.run();
        if (found) {
            store.commit();
        }
        blocks.compactMoveChunks(FILL_RATE, bytes, store);
        if (store.hasUnsavedChanges()) {
            store.commit();
        }
        blocks.markClean();
        try {
            file.force();
        } catch (IOException e) {
            if (!DurableFiles.isOutOfSpace(file.path(), 0, e)) {
                throw e;
            }
            // The disk is full, but the caller's data is durable. The next save retries this write.
        }
        return found;
    }

    private long measureLive() {
        return file.length() / 100 * blocks.getFillRate() / 100 * blocks.getChunksFillRate();
    }

    /** Rolls back to the last durable version. The caller must reopen all maps. */
    void discard() {
        try {
            store.closeImmediately();
            file.discard();
            start();
        } catch (RuntimeException e) {
            throw translateWriteFailure("rolling back", e);
        }
    }

    long liveBytes() {
        return Math.min(liveBytes, file.length());
    }

    long bytesOnDisk() {
        return file.bytesOnDisk();
    }

    /**
     * Checkpoints and closes the files, discarding unsaved changes.
     *
     * @throws StorageException.Failed on an I/O error; the files are still closed
     */
    void close() {
        try {
            if (!fuse.blown()) {
                file.checkpoint();
            }
        } catch (IOException e) {
            if (!DurableFiles.isOutOfSpace(file.path(), 0, e)) {
                throw fuse.fail("write", file.path(), e);
            }
            // The disk is full, but the journal holds the data and the next open replays it.
        } finally {
            store.closeImmediately();
            closeFile();
        }
    }

    /** Closes the files without writing. */
    void closeFile() {
        try {
            file.close();
        } catch (IOException e) {
            throw fuse.fail("close", file.path(), e);
        }
    }

    /**
     * Translates an exception from H2 or the block file into the exception that the SPI specifies.
     */
    RuntimeException translate(String action, RuntimeException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof StorageException sorted) {
                return sorted;
            }
            if (cause instanceof Error error) {
                throw error;
            }
        }
        if (!(e instanceof MVStoreException store)) {
            return e;
        }
        return switch (store.getErrorCode()) {
            case DataUtils.ERROR_CLOSED -> {
                fuse.check();
                yield new IllegalStateException("storage is closed", e);
            }
            case DataUtils.ERROR_FILE_CORRUPT,
                    DataUtils.ERROR_CHUNK_NOT_FOUND,
                    DataUtils.ERROR_READING_FAILED ->
                    Fuse.corrupt(
                            file.path(), BlockFile.HEADER, e.getMessage(), "a consistent MVStore");
            default -> fuse.fail(action, file.path(), new IOException(e));
        };
    }

    /**
     * Translates the exception from a write, like {@link #translate}. The write may be partly
     * applied, so this also makes all later calls fail, unless the cause is a full disk.
     */
    RuntimeException translateWriteFailure(String action, RuntimeException e) {
        RuntimeException translated = translate(action, e);
        if (!(translated instanceof StorageException.Full) && !fuse.blown()) {
            StorageException stop = fuse.fail(action, file.path(), new IOException(translated));
            return translated instanceof StorageException ? translated : stop;
        }
        return translated;
    }

    private static StorageException classify(Path path, String action, IOException e, Fuse fuse) {
        return DurableFiles.isOutOfSpace(path, 0, e)
                ? Fuse.full(path, e)
                : fuse.fail(action, path, e);
    }
}
