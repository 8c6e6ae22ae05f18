package org.pdtoolkit.storage.h2;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.ZipOutputStream;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.RandomAccessStore;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.type.LongDataType;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * Makes a Raft log that has seen millions of commits, and whose first chunks are still in use. The
 * commits are real ones of an unmodified MVStore, but run in memory.
 */
final class AgedLog {
    static final int ENTRIES = 6;
    private static final HardState HARD = new HardState(1, 1, 0);

    private AgedLog() {}

    /** Returns an entry that fills a page, so that later appends leave it in its chunk. */
    static LogRecord entry(long index) {
        byte[] data = new byte[3000];
        Arrays.fill(data, (byte) new Random(index).nextInt());
        return new LogRecord(1, index, 0, Bytes.wrap(data));
    }

    /** Writes a new log, commits until a chunk has the given id, and returns the MVStore file. */
    static byte[] create(Path directory, int chunkId) throws IOException {
        try (Storage storage = new H2StorageProvider().open(directory, Map.of())) {
            storage.log().initialize(Bytes.utf8("aged"));
            for (long i = 1; i <= ENTRIES; i++) {
                storage.log().append(HARD, List.of(entry(i)));
            }
        }
        MemoryStore memory = new MemoryStore(read(directory));
        MVStore store = memory.startStore();
        MVMap<Long, Bytes> records = records(store);
        Bytes record = records.get(0L);
        while (memory.chunkId() != chunkId) {
            records.put(0L, record);
            store.commit();
        }
        return memory.stop(store);
    }

    /** Creates a data directory whose log is the given MVStore file. */
    static void install(Path directory, byte[] content) throws IOException {
        new H2StorageProvider().open(directory, Map.of()).close();
        try (BlockFile file = openLog(directory)) {
            file.write(0, ByteBuffer.wrap(content));
            file.force();
            file.checkpoint();
        }
    }

    /** Returns the MVStore file of the log in a data directory. */
    static byte[] read(Path directory) throws IOException {
        try (BlockFile file = openLog(directory)) {
            return file.read(0, (int) file.length()).array();
        }
    }

    private static BlockFile openLog(Path directory) throws IOException {
        return BlockFile.open(directory.resolve(H2Storage.LOG), 1 << 20, DurableFiles::open);
    }

    static MVMap<Long, Bytes> records(MVStore store) {
        return store.openMap(
                "log",
                new MVMap.Builder<Long, Bytes>()
                        .keyType(LongDataType.INSTANCE)
                        .valueType(BytesType.INSTANCE));
    }

    /** An MVStore file in memory, without the precautions of {@link BlockStore}. */
    static final class MemoryStore extends RandomAccessStore {
        private final byte[] content;
        private int length;

        MemoryStore(byte[] initial) {
            super(new HashMap<>(Map.of("cacheSize", 0)));
            content = Arrays.copyOf(initial, 1 << 20);
            length = initial.length;
        }

        MVStore startStore() {
            MVStore store =
                    new MVStore.Builder()
                            .adoptFileStore(this)
                            .autoCommitDisabled()
                            .autoCommitBufferSize(0)
                            .open();
            store.setVersionsToKeep(0);
            return store;
        }

        /** Closes the store and returns the file. */
        byte[] stop(MVStore store) {
            writeCleanShutdown();
            store.closeImmediately();
            return Arrays.copyOf(content, length);
        }

        int chunkId() {
            return lastChunk.id;
        }

        @Override
        public ByteBuffer readFully(SFChunk chunk, long position, int bytes) {
            return ByteBuffer.wrap(
                    Arrays.copyOfRange(content, (int) position, (int) position + bytes));
        }

        @Override
        protected void writeFully(SFChunk chunk, long position, ByteBuffer source) {
            length = Math.max(length, (int) position + source.remaining());
            source.get(content, (int) position, source.remaining());
        }

        @Override
        public long size() {
            return length;
        }

        @Override
        protected void truncate(long size) {
            length = (int) size;
        }

        @Override
        public int getDefaultRetentionTime() {
            return -1;
        }

        @Override
        public void open(String fileName, boolean readOnly, char[] encryptionKey) {
            throw new UnsupportedOperationException("open");
        }

        @Override
        public MemoryStore open(String fileName, boolean readOnly) {
            throw new UnsupportedOperationException("open");
        }

        @Override
        public void backup(ZipOutputStream out) {
            throw new UnsupportedOperationException("backup");
        }
    }
}
