package org.pdtoolkit.storage.h2;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.type.LongDataType;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Contract;
import org.pdtoolkit.storage.support.Fuse;

/**
 * Stores the Raft log in {@code log.h2}, as a map of entries and one state record.
 *
 * <pre>
 * entries   index → term, kind, data
 * log       0     → term 8 | vote 8 | commit 8 | base index 8 | base term 8 | metadata
 * </pre>
 *
 * <p>Each write saves both maps as one durable MVStore version. Compaction moves the base
 * immediately and removes the compacted entries incrementally during later writes. If the disk is
 * full, the store rolls back to its last durable version.
 *
 * <p>Not thread-safe: all calls must come from the same thread.
 */
final class H2LogStore implements LogStore {
    private static final long RECORD = 0;
    private static final int METADATA = 40;

    /** Maximum number of compacted entries removed per write. */
    private static final int REMOVED_PER_CALL = 1024;

    /** The number of writes after which their chunks are merged. */
    private static final int MERGE_INTERVAL = 128;

    private final VersionedStore store;
    private final Fuse fuse;

    private MVMap<Long, EntryType.Entry> entries;
    private MVMap<Long, Bytes> records;
    private Log log;
    private long last;
    private long lowestStored;
    private long writes;

    /** The log's metadata, its hard state, and the index and term of the last compacted entry. */
    private record Log(Bytes metadata, HardState hard, long base, long baseTerm) {
        static final Log NEW = new Log(null, HardState.EMPTY, 0, 0);

        Bytes encode() {
            ByteBuffer bytes = ByteBuffer.allocate(METADATA + metadata.size());
            bytes.putLong(hard.term()).putLong(hard.vote()).putLong(hard.commit());
            bytes.putLong(base).putLong(baseTerm).put(metadata.asByteBuffer());
            return Bytes.wrap(bytes.array());
        }

        static Log decode(Bytes encoded) {
            ByteBuffer bytes = encoded.asByteBuffer();
            HardState hard = new HardState(bytes.getLong(), bytes.getLong(), bytes.getLong());
            long base = bytes.getLong();
            long baseTerm = bytes.getLong();
            byte[] metadata = new byte[bytes.remaining()];
            bytes.get(metadata);
            return new Log(Bytes.wrap(metadata), hard, base, baseTerm);
        }
    }

    private H2LogStore(VersionedStore store, Fuse fuse) {
        this.store = store;
        this.fuse = fuse;
    }

    static H2LogStore open(Path path, StoreContext setup, long cacheBytes) {
        return VersionedStore.open(
                path,
                setup,
                cacheBytes,
                VersionedStore.PageSize.SMALL,
                versioned -> {
                    H2LogStore opened = new H2LogStore(versioned, setup.fuse());
                    opened.load();
                    return opened;
                });
    }

    private void load() {
        entries = store.map("entries", LongDataType.INSTANCE, EntryType.INSTANCE);
        records = store.map("log", LongDataType.INSTANCE, BytesType.INSTANCE);
        Bytes encoded = records.get(RECORD);
        log = encoded == null ? Log.NEW : Log.decode(encoded);
        Long highest = entries.lastKey();
        last = highest == null ? log.base() : Math.max(highest, log.base());
        Long lowest = entries.firstKey();
        lowestStored = lowest == null ? last + 1 : lowest;
    }

    @Override
    public Optional<Bytes> metadata() {
        fuse.check();
        return Optional.ofNullable(log.metadata());
    }

    @Override
    public void initialize(Bytes metadata) {
        fuse.check();
        if (log.metadata() != null) {
            throw new IllegalStateException("log is already initialized");
        }
        if (metadata == null) {
            throw new IllegalArgumentException("log metadata must not be null");
        }
        write(new Log(metadata, HardState.EMPTY, 0, 0), 0, () -> {});
    }

    @Override
    public HardState hardState() {
        fuse.check();
        return log.hard();
    }

    @Override
    public long firstIndex() {
        fuse.check();
        return log.base() + 1;
    }

    @Override
    public long lastIndex() {
        fuse.check();
        return last;
    }

    @Override
    public long term(long index) {
        fuse.check();
        Contract.requireIndex(index, log.base(), last);
        if (index == log.base()) {
            return log.baseTerm();
        }
        try {
            return requireEntry(index, entries.get(index)).term();
        } catch (RuntimeException e) {
            throw store.translate("read", e);
        }
    }

    private EntryType.Entry requireEntry(long index, EntryType.Entry entry) {
        if (entry == null) {
            throw Fuse.corrupt(store.path(), BlockFile.HEADER, "no entry", "log entry " + index);
        }
        return entry;
    }

    @Override
    public List<LogRecord> read(long from, long until, long bytesMax) {
        fuse.check();
        Contract.requireRange(from, until, firstIndex(), last);
        List<LogRecord> read = new ArrayList<>();
        long bytes = 0;
        try {
            Cursor<Long, EntryType.Entry> cursor = entries.cursor(from);
            for (long i = from; i < until && bytes <= bytesMax; i++) {
                boolean there = cursor.hasNext() && cursor.next() == i;
                LogRecord entry = requireEntry(i, there ? cursor.getValue() : null).at(i);
                read.add(entry);
                bytes += entry.data().size();
            }
        } catch (RuntimeException e) {
            throw store.translate("read", e);
        }
        return read;
    }

    @Override
    public void append(HardState state, List<LogRecord> appended) {
        requireInitialised();
        Contract.requireConsecutive(appended, firstIndex(), last);
        if (appended.isEmpty() && state.equals(log.hard()) && lowestStored > log.base()) {
            store.probe(); // The caller only checks that the disk responds.
            return;
        }
        long newLast = appended.isEmpty() ? last : appended.getLast().index();
        write(
                new Log(log.metadata(), state, log.base(), log.baseTerm()),
                newLast,
                () -> {
                    for (LogRecord entry : appended) {
                        AppendingPut.put(entries, entry.index(), EntryType.Entry.of(entry));
                    }
                    for (long i = last; i > newLast; i--) {
                        entries.remove(i);
                    }
                });
    }

    @Override
    public void compact(long index) {
        requireInitialised();
        Contract.requireIndex(index, log.base(), last);
        if (index > log.base()) {
            write(new Log(log.metadata(), log.hard(), index, term(index)), last, () -> {});
        }
    }

    @Override
    public void reset(long index, long term, HardState state) {
        requireInitialised();
        if (index < 0) {
            throw new IllegalArgumentException(
                    "cannot reset the log to a negative index: " + index);
        }
        store.trimWithNextSave();
        write(new Log(log.metadata(), state, index, term), index, entries::clear);
    }

    @Override
    public boolean reclaim(long bytes) {
        fuse.check();
        if (log.metadata() == null) {
            return false;
        }
        if (lowestStored <= log.base()) {
            write(log, last, () -> {});
            return true;
        }
        try {
            return store.reclaim(bytes);
        } catch (StorageException.Full e) {
            store.discard();
            load();
            throw e;
        }
    }

    /** Applies a change and saves it as one durable version. On failure the log is unchanged. */
    private void write(Log next, long newLast, Runnable change) {
        try {
            change.run();
            long lowest = removeCompacted(next.base());
            records.put(RECORD, next.encode());
            if (++writes % MERGE_INTERVAL == 0) {
                store.mergeSmallChunks();
            }
            store.save();
            lowestStored = lowest;
        } catch (StorageException.Full e) {
            store.discard();
            load();
            throw e;
        } catch (RuntimeException e) {
            throw store.translateWriteFailure("write", e);
        }
        log = next;
        last = newLast;
    }

    /**
     * Removes a bounded number of compacted entries and returns the lowest index that may still be
     * stored.
     */
    private long removeCompacted(long base) {
        long until = Math.min(base + 1, lowestStored + REMOVED_PER_CALL);
        for (long i = lowestStored; i < until; i++) {
            entries.remove(i);
        }
        return entries.isEmpty() ? base + 1 : Math.max(lowestStored, until);
    }

    private void requireInitialised() {
        fuse.check();
        if (log.metadata() == null) {
            throw new IllegalStateException("log is not initialized; call initialize first");
        }
    }

    /** Checkpoints and closes the files. Every write is already durable. */
    void close() {
        store.close();
    }
}
