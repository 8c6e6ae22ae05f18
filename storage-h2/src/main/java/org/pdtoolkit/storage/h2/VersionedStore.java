package org.pdtoolkit.storage.h2;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Function;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.SFChunk;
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
 * as no reader needs them. The file shrinks in three ways:
 *
 * <ul>
 *   <li>While it is larger than twice its live data plus {@code compact-bytes}, saves also do a
 *       bounded amount of garbage collection.
 *   <li>After a bulk deletion, {@link #trim} releases the space that is cheap to release.
 *   <li>{@link #reclaim} rewrites the whole file.
 * </ul>
 *
 * <p>Only one thread may write. Any thread may read the maps.
 */
final class VersionedStore {
    /** A file may be this many times as large as its live data before garbage is collected. */
    static final int GARBAGE_FACTOR = 2;

    private static final int WRITE_BUFFER_BYTES = 64 << 10;
    private static final int FILL_RATE = 90;
    private static final int SEGMENT_BYTES_MIN = 4 << 20;
    private static final int SEGMENTS_MAX = 16;

    /**
     * The amount of garbage is checked after every {@code compact-bytes} / SLICES bytes written.
     */
    private static final int SLICES = 16;

    /**
     * Each garbage collection step rewrites this multiple of the bytes written since the previous
     * check, so that collection outpaces new writes.
     */
    private static final int SLICE_FACTOR = 2;

    /** A smaller step would write more metadata than data. */
    private static final int STEP_BYTES_MIN = 64 << 10;

    /** Trimming rewrites the chunks of which less than this percentage is live. */
    private static final int TRIM_PERCENT = 25;

    /** The header and the last two commits, which no collection can release. */
    private static final int FIXED_BYTES = 4 * BlockFile.BLOCK;

    /** Less garbage is not worth the commits that trimming takes. */
    private static final int TRIM_BYTES_MIN = 2 * FIXED_BYTES;

    /** {@link #mergeSmallChunks} merges the chunks of up to this many blocks. */
    private static final int SMALL_CHUNK_BLOCKS = 2;

    /** Limits the delay that merging adds to a save. */
    private static final int MERGE_BYTES_MAX = 512 << 10;

    /**
     * The size at which a B-tree page is split. Stored pages of another size stay readable.
     *
     * @param bytes the limit of its size in memory
     */
    record PageSize(int bytes, int keys) {
        /** For stores that save many changes at once. */
        static final PageSize LARGE = new PageSize(4096, 48);

        /** For a store that saves each change, and with it a leaf and all its parents. */
        static final PageSize SMALL = new PageSize(2048, 16);
    }

    private final BlockFile file;
    private final H2Options options;
    private final long cacheBytes;
    private final PageSize pageSize;
    private final Fuse fuse;
    private BlockStore blocks;
    private MVStore store;
    private long writtenAtLastCheck;
    private volatile long liveBytes;
    private volatile long oldestVersionInUse;
    private Runnable onRewrite = () -> {};
    private final Map<String, MVMap<?, ?>> maps = new TreeMap<>();
    private Defragmentation defragmentation;
    private ChunkPacker packer;
    private boolean trimDue;

    private VersionedStore(BlockFile file, StoreContext setup, long cacheBytes, PageSize pageSize) {
        this.file = file;
        this.options = setup.options();
        this.cacheBytes = cacheBytes;
        this.pageSize = pageSize;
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
            Path path,
            StoreContext setup,
            long cacheBytes,
            PageSize pageSize,
            Function<VersionedStore, T> loader) {
        BlockFile file;
        try {
            file = setup.open(path);
        } catch (IOException e) {
            throw classify(path, "opening", e, setup.fuse());
        }
        VersionedStore opened = new VersionedStore(file, setup, cacheBytes, pageSize);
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
        // A page is cached only if it fits in one segment, and an append reads the last leaf.
        config.put(
                "cacheConcurrency",
                Integer.highestOneBit(Math.clamp(cacheBytes / SEGMENT_BYTES_MIN, 1, SEGMENTS_MAX)));
        config.put("pageSplitSize", pageSize.bytes());
        blocks = new BlockStore(file, config, fuse);
        // Supply a write buffer, so that H2 does not allocate its default one of 1 MiB.
        blocks.releaseWriteBuffer(new WriteBuffer(WRITE_BUFFER_BYTES));
        try {
            store =
                    new MVStore.Builder()
                            .adoptFileStore(blocks)
                            .keysPerPage(pageSize.keys())
                            .autoCommitDisabled()
                            .autoCommitBufferSize(0)
                            .open();
        } catch (RuntimeException e) {
            blocks.requireCleanStart();
            throw translate("opening", e);
        }
        blocks.requireCleanStart();
        store.setVersionsToKeep(0);
        oldestVersionInUse = store.getCurrentVersion();
        store.setOldestVersionTracker(version -> oldestVersionInUse = version);
        maps.clear();
        defragmentation = null;
        packer = null;
        writtenAtLastCheck = 0;
        liveBytes = blocks.liveBytes();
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
        MVMap<K, V> map =
                store.openMap(name, new MVMap.Builder<K, V>().keyType(keys).valueType(values));
        maps.values().removeIf(MVMap::isClosed);
        maps.put(name, map);
        return map;
    }

    /** Returns the approximate number of bytes that {@link #save} would write. */
    long unsavedBytes() {
        return store.getUnsavedMemory() + file.pendingBytes();
    }

    /** Returns whether the caller should save before making more changes. */
    boolean shouldSave() {
        return unsavedBytes() > options.journalBytes() / 2 || file.pendingBytes() > 0 || trimDue;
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
                blocks.commit();
                blocks.markClean();
            }
            // A crash may have come between an earlier trim and its truncation.
            boolean trimmed = trimDue && (releaseCheapSpace() || file.awaitsTruncation());
            trimDue = false;
            file.force();
            if (trimmed) {
                tryToTruncate();
            } else {
                collectGarbage();
            }
        } catch (IOException e) {
            throw classify(file.path(), "write", e, fuse);
        } catch (RuntimeException e) {
            throw translateWriteFailure("saving", e);
        }
    }

    /**
     * Writes to the disk and syncs it, without saving a version.
     *
     * @throws StorageException if the disk is full or I/O fails
     */
    void probe() {
        try {
            file.appendBatch();
        } catch (IOException e) {
            throw classify(file.path(), "write", e, fuse);
        }
    }

    /**
     * Makes the next save also write the live pages of the small, mostly dead chunks. Single
     * changes leave many such chunks, and every save rewrites a part of the list of chunks.
     */
    void mergeSmallChunks() {
        Queue<SFChunk> small = new ArrayDeque<>();
        for (SFChunk chunk : blocks.chunksByPosition().values()) {
            if (chunk.len <= SMALL_CHUNK_BLOCKS && BlockStore.isSparse(chunk, 50)) {
                small.add(chunk);
            }
        }
        blocks.evacuate(small, MERGE_BYTES_MAX);
        onRewrite.run();
    }

    /**
     * Makes the next save release the space of a bulk deletion. The deletion and the release become
     * durable together, so a crash cannot leave the space behind.
     */
    void trimWithNextSave() {
        trimDue = true;
    }

    /**
     * Saves a bulk deletion, and releases space until the file is at most {@code factor} times its
     * live data, or no more is cheap to release. Writes about as many bytes as it releases, at
     * most. If the disk is full, the next save completes the current step.
     *
     * @throws StorageException if I/O fails or the file is corrupt
     */
    void trim(int factor) {
        try {
            long before;
            do {
                before = file.length();
                trimWithNextSave();
                save();
            } while (file.length() < before && file.length() > liveBytes * factor);
        } catch (StorageException.Full e) {
            // The caller's result does not depend on this save.
        }
    }

    /** Does one step of trimming, unless there is too little garbage, and returns whether. */
    private boolean releaseCheapSpace() {
        liveBytes = blocks.liveBytes();
        if (file.length() - liveBytes <= TRIM_BYTES_MIN) {
            return false;
        }
        blocks.dropDeadChunks();
        blocks.ageChunks();
        Queue<SFChunk> sparse = new ArrayDeque<>();
        for (SFChunk chunk : blocks.chunksByPosition().descendingMap().values()) {
            if (BlockStore.isSparse(chunk, TRIM_PERCENT)) {
                sparse.add(chunk);
            }
        }
        long bytes = stepBytes(Long.MAX_VALUE);
        blocks.evacuate(sparse, bytes);
        onRewrite.run();
        blocks.commit();
        blocks.dropDeadChunks();
        ChunkPacker.moveTail(blocks, bytes);
        blocks.commit();
        finishCollection();
        return true;
    }

    /** Returns the size of a step that fits in the journal with its metadata. */
    private long stepBytes(long wanted) {
        return Math.max(STEP_BYTES_MIN, Math.min(wanted, options.journalBytes() / 2));
    }

    private void finishCollection() {
        blocks.markClean();
        liveBytes = blocks.liveBytes();
        writtenAtLastCheck = blocks.bytesWritten();
    }

    /** Returns the blocks after the last chunk to the file system, which takes a checkpoint. */
    private void tryToTruncate() throws IOException {
        try {
            file.checkpoint();
        } catch (IOException e) {
            ignoreFullDisk(e);
        }
    }

    /** Rethrows an error unless the disk is full. A later save repeats the write that failed. */
    private void ignoreFullDisk(IOException e) throws IOException {
        if (!DurableFiles.isOutOfSpace(file.path(), 0, e)) {
            throw e;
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
        liveBytes = blocks.liveBytes();
        writtenAtLastCheck = blocks.bytesWritten();
        if (file.length() <= FIXED_BYTES + liveBytes * GARBAGE_FACTOR + options.compactBytes()) {
            packer = null;
            return;
        }
        int bytes = (int) Math.min(since * SLICE_FACTOR, options.journalBytes());
        store.compact(FILL_RATE, bytes);
        onRewrite.run();
        blocks.commit();
        blocks.dropDeadChunks();
        if (blocks.getFillRate() <= FILL_RATE) {
            if (packer == null) {
                packer = new ChunkPacker(blocks);
            }
            if (!packer.step(bytes)) {
                packer = null;
            }
        }
        blocks.commit();
        finishCollection();
        try {
            file.force();
        } catch (IOException e) {
            ignoreFullDisk(e);
        }
    }

    /**
     * Saves, and then does one step of a {@link Defragmentation}, which writes about {@code bytes}
     * bytes. Starts one if none is in progress.
     *
     * @return whether the defragmentation needs more steps
     * @throws StorageException if the disk is full, I/O fails or the file is corrupt
     */
    boolean reclaim(long bytes) {
        // A defragmentation that fails is not resumed: its finished phases may be long past.
        Defragmentation running = defragmentation;
        defragmentation = null;
        save();
        try {
            if (running == null) {
                maps.values().removeIf(MVMap::isClosed);
                boolean oldReader = oldestVersionInUse < store.getCurrentVersion();
                running = new Defragmentation(blocks, maps.values(), oldReader, onRewrite);
            }
            boolean more = running.step(stepBytes(bytes));
            finishCollection();
            file.force();
            if (more) {
                defragmentation = running;
            } else {
                file.checkpoint();
            }
            return more;
        } catch (IOException e) {
            throw classify(file.path(), "write", e, fuse);
        } catch (RuntimeException e) {
            throw translateWriteFailure("collecting garbage", e);
        }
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

    static StorageException classify(Path path, String action, IOException e, Fuse fuse) {
        return DurableFiles.isOutOfSpace(path, 0, e)
                ? Fuse.full(path, e)
                : fuse.fail(action, path, e);
    }
}
