package org.pdtoolkit.storage.h2;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.zip.ZipOutputStream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.RandomAccessStore;
import org.h2.mvstore.SFChunk;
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
 * <p>The threading rules of {@link BlockFile} apply.
 */
final class BlockStore extends RandomAccessStore {
    private static final String CLEAN = "clean";
    private static final String VERSION = "version";

    private final BlockFile file;
    private final Fuse fuse;
    private final boolean isNew;
    private volatile StorageException failure;

    BlockStore(BlockFile file, Map<String, Object> config, Fuse fuse) {
        super(config);
        this.file = file;
        this.fuse = fuse;
        this.isNew = file.length() == 0;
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

    @Override
    public ByteBuffer readFully(SFChunk chunk, long position, int bytes) {
        try {
            ByteBuffer content = file.read(position, bytes);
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
     * Returns 0, so that MVStore reuses the space of dead chunks immediately. This is safe because
     * overwrites become durable only atomically, through the journal, at the next sync.
     */
    @Override
    public int getDefaultRetentionTime() {
        return 0;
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
