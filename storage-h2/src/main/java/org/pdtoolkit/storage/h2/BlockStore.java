package org.pdtoolkit.storage.h2;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.zip.ZipOutputStream;
import org.h2.mvstore.Chunk;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.FileStore;
import org.h2.mvstore.RandomAccessStore;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.WriteBuffer;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Fuse;

/**
 * Adapts a {@link BlockFile} to the file store interface of MVStore.
 *
 * <p>MVStore repairs an inconsistent file by silently rolling back to an older version, and ignores
 * I/O errors while doing so. A {@code BlockFile} is inconsistent only if it is corrupt, so such a
 * rollback must be detected. This class records the first read failure, and every synced version
 * carries MVStore's clean-shutdown mark. {@link #requireCleanStart} checks both after opening.
 *
 * <p>The class also has the operations on chunks from which garbage collection is built. A chunk
 * holds the pages of one commit. Its space is freed when none of them is live.
 *
 * <p>The threading rules of {@link BlockFile} apply.
 */
final class BlockStore extends RandomAccessStore {
    /** The first block after the two copies of MVStore's header. */
    static final int FIRST_BLOCK = 2;

    private static final String CLEAN = "clean";
    private static final String VERSION = "version";
    private static final VarHandle LAST_CHUNK_ID = lastChunkIdField();

    private final BlockFile file;
    private final Fuse fuse;
    private final boolean isNew;
    private volatile StorageException failure;

    /** The only chunks that MVStore may rewrite, or {@code null} if it chooses them itself. */
    private List<SFChunk> rewriteCandidates;

    BlockStore(BlockFile file, Map<String, Object> config, Fuse fuse) {
        super(config);
        this.file = file;
        this.fuse = fuse;
        this.isNew = file.length() == 0;
    }

    private static VarHandle lastChunkIdField() {
        try {
            return MethodHandles.privateLookupIn(FileStore.class, MethodHandles.lookup())
                    .findVarHandle(FileStore.class, "lastChunkId", int.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("unsupported H2 version: no access to FileStore.lastChunkId", e);
        }
    }

    /** Throws unless MVStore opened the newest version and all its reads succeeded. */
    void requireCleanStart() {
        if (failure != null) {
            throw failure;
        }
        String version = String.valueOf(storeHeader.get(VERSION));
        if (!isNew
                && !(storeHeader.containsKey(CLEAN)
                        && version.equals(Long.toHexString(lastChunkVersion())))) {
            throw Fuse.corrupt(
                    file.path(),
                    BlockFile.HEADER,
                    "an MVStore whose newest version has no clean-shutdown flag",
                    "the flag on version " + version);
        }
    }

    /**
     * Records in MVStore's header that the newest version was shut down cleanly, and truncates the
     * file after the last chunk.
     */
    void markClean() {
        saveChunkLock.lock();
        try {
            writeCleanShutdownMark();
        } finally {
            saveChunkLock.unlock();
        }
    }

    /**
     * Writes the changes of all maps as a new chunk, if there are any. Every commit must go through
     * this method.
     *
     * <p>Chunk ids have 26 bits and wrap. MVStore skips the ids that are still in use, but only
     * while its counter is above {@link Chunk#MAX_ID}, and opening a store resets the counter to
     * the id of the newest chunk. After a wrap and a restart, a new chunk would thus replace a live
     * one. Setting the counter's next higher bit keeps the check on, and does not change the ids.
     */
    void commit() {
        if (hasPersistentData()) {
            int counter = (int) LAST_CHUNK_ID.get(this);
            LAST_CHUNK_ID.set(this, (counter & Chunk.MAX_ID) | (Chunk.MAX_ID + 1));
        }
        getMvStore().commit();
    }

    /** Makes the next commit write a chunk even if no map has changed. */
    void touch() {
        if (hasPersistentData()) {
            getMvStore().executeFilestoreOperation(() -> saveChunkMetadataChanges(lastChunk));
        }
    }

    /** Commits twice, because MVStore does not rewrite the chunks of the last two versions. */
    void ageChunks() {
        for (int i = 0; i < 2; i++) {
            touch();
            commit();
        }
    }

    /** Returns a new map of all chunks by their first block. */
    NavigableMap<Long, SFChunk> chunksByPosition() {
        NavigableMap<Long, SFChunk> sorted = new TreeMap<>();
        getChunks().values().forEach(chunk -> sorted.put(chunk.block, chunk));
        return sorted;
    }

    static long bytesOf(SFChunk chunk) {
        return (long) chunk.len * BlockFile.BLOCK;
    }

    /**
     * Estimates the size of a chunk's live pages. MVStore rounds page sizes up, and counts 2 MiB
     * for any larger page, so its own sums give only the live share.
     */
    private static long liveBytesOf(SFChunk chunk) {
        long bytes = bytesOf(chunk);
        boolean padded = chunk.maxLen < bytes && chunk.maxLen > bytes - BlockFile.BLOCK;
        return padded || chunk.maxLen == 0
                ? chunk.maxLenLive
                : (long) ((double) bytes * chunk.maxLenLive / chunk.maxLen);
    }

    /** Returns whether a chunk has live pages, but less than {@code percent} of its size. */
    static boolean isSparse(SFChunk chunk, int percent) {
        return chunk.maxLenLive > 0 && liveBytesOf(chunk) * 100 < bytesOf(chunk) * percent;
    }

    /** Estimates the size of all live pages. */
    long liveBytes() {
        return getChunks().values().stream().mapToLong(BlockStore::liveBytesOf).sum();
    }

    /** Returns whether chunks of more than one block have no live page, but are not yet freed. */
    boolean hasDeadChunks() {
        return getChunks().values().stream()
                .anyMatch(chunk -> chunk.maxLenLive == 0 && chunk.len > 1);
    }

    /** Frees the chunks that neither the last commit nor a reader needs. A commit must follow. */
    void dropDeadChunks() {
        getMvStore().executeFilestoreOperation(this::dropUnusedChunks);
    }

    /**
     * Takes chunks with about {@code bytes} live bytes from the queue, and marks their live pages
     * as changed. The next commit then leaves these chunks dead.
     */
    void evacuate(Queue<SFChunk> queue, long bytes) {
        List<SFChunk> chosen = new ArrayList<>();
        for (long taken = 0; taken < bytes && !queue.isEmpty(); ) {
            SFChunk chunk = queue.remove();
            if (chunk.maxLenLive > 0) {
                chosen.add(chunk);
                taken += Math.max(BlockFile.BLOCK, liveBytesOf(chunk));
            }
        }
        if (chosen.isEmpty()) {
            return;
        }
        rewriteCandidates = chosen;
        try {
            getMvStore().executeFilestoreOperation(() -> rewriteChunks(Integer.MAX_VALUE, 100));
        } finally {
            rewriteCandidates = null;
        }
    }

    @Override
    public Collection<SFChunk> getRewriteCandidates() {
        return rewriteCandidates;
    }

    /** Returns the first block at which {@code count} blocks are free, maybe the file's end. */
    long firstHole(int count) {
        int bytes = count * BlockFile.BLOCK;
        long position = freeSpace.allocate(bytes);
        freeSpace.free(position, bytes);
        return position / BlockFile.BLOCK;
    }

    /**
     * Moves a chunk to a lower block. The blocks that it does not already occupy there must be
     * free. A commit must follow before the next sync.
     */
    void move(SFChunk chunk, long block) {
        getMvStore().executeFilestoreOperation(() -> moveLocked(chunk, block));
    }

    private void moveLocked(SFChunk chunk, long block) {
        int bytes = Math.toIntExact(bytesOf(chunk));
        long from = chunk.block * BlockFile.BLOCK;
        long to = block * BlockFile.BLOCK;
        long end = file.length();
        ByteBuffer content = readFully(chunk, from, bytes);
        free(from, bytes);
        markUsed(to, bytes);
        if (to + bytes > from) {
            // A reader repeats its read only if the chunk's position has changed, so it needs an
            // intact copy while the old blocks are overwritten. This copy never reaches the disk.
            file.write(end, content.duplicate());
            chunk.block = end / BlockFile.BLOCK;
        }
        writeFully(chunk, to, content);
        chunk.block = block;
        chunk.next = 0;
        file.truncate(end);
        saveChunkMetadataChanges(chunk);
    }

    @Override
    public ByteBuffer readFully(SFChunk chunk, long position, int bytes) {
        try {
            ByteBuffer content =
                    chunk == null ? file.readFrame(position, bytes) : file.read(position, bytes);
            readCount.incrementAndGet();
            readBytes.addAndGet(bytes);
            return content;
        } catch (IOException e) {
            throw failed(fuse.fail("read", file.path(), e));
        } catch (StorageException e) {
            // MVStore repeats a read whose chunk has moved meanwhile, but only after its own
            // exception. VersionedStore.translate unwraps the cause.
            throw DataUtils.newMVStoreException(
                    DataUtils.ERROR_READING_FAILED, "cannot read at {0}", position, failed(e));
        }
    }

    private StorageException failed(StorageException e) {
        if (failure == null) {
            failure = e;
        }
        return e;
    }

    @Override
    protected void writeFully(SFChunk chunk, long position, ByteBuffer source) {
        writeCount.incrementAndGet();
        writeBytes.addAndGet(source.remaining());
        file.write(position, source);
    }

    /**
     * Zeroes a buffer before MVStore reuses it. Otherwise the padding of the next chunk would hold
     * old bytes, and the journal, which omits zeros, would have to store it.
     */
    @Override
    public void releaseWriteBuffer(WriteBuffer buffer) {
        ByteBuffer used = buffer.getBuffer();
        Arrays.fill(used.array(), 0, used.limit(), (byte) 0);
        super.releaseWriteBuffer(buffer);
    }

    /** Returns the total number of bytes written since the store was opened. */
    long bytesWritten() {
        return writeBytes.get();
    }

    @Override
    public long size() {
        return file.length();
    }

    @Override
    protected void truncate(long size) {
        writeCount.incrementAndGet();
        file.truncate(size);
    }

    /**
     * Returns -1, so that MVStore reuses the space of dead chunks immediately. This is safe because
     * overwrites become durable only atomically, through the journal, at the next sync. With 0,
     * MVStore would still wait until the wall clock has reached the time of the chunk.
     */
    @Override
    public int getDefaultRetentionTime() {
        return -1;
    }

    @Override
    public void open(String fileName, boolean readOnly, char[] encryptionKey) {
        throw new UnsupportedOperationException(
                "BlockStore.open is not supported; the constructor opens the store");
    }

    @Override
    public BlockStore open(String fileName, boolean readOnly) {
        throw new UnsupportedOperationException(
                "BlockStore.open is not supported; the constructor opens the store");
    }

    @Override
    public void backup(ZipOutputStream out) {
        throw new UnsupportedOperationException("backup");
    }
}
