package org.pdtoolkit.storage.encryption;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;

/** Encrypts the data of log entries, and binds it to their index, term and kind. */
record EncryptedLog(LogStore inner, RecordCipher cipher, Path directory) implements LogStore {
    private static byte[] place(LogRecord entry) {
        return ByteBuffer.allocate(2 + 2 * Long.BYTES)
                .put((byte) 'L')
                .putLong(entry.index())
                .putLong(entry.term())
                .put((byte) entry.kind())
                .array();
    }

    private static LogRecord with(LogRecord entry, Bytes data) {
        return new LogRecord(entry.term(), entry.index(), entry.kind(), data);
    }

    /** Encrypted entries are longer, so the backend may stop before {@code bytesMax} is reached. */
    @Override
    public List<LogRecord> read(long from, long until, long bytesMax) {
        List<LogRecord> entries = new ArrayList<>();
        long left = bytesMax;
        do {
            for (LogRecord entry : inner.read(from + entries.size(), until, left)) {
                Bytes data = cipher.decrypt(entry.data(), place(entry));
                if (data == null) {
                    throw EncryptedStorage.forged(directory, "log entry " + entry.index());
                }
                entries.add(with(entry, data));
                left -= data.size();
            }
        } while (left >= 0 && from + entries.size() < until);
        return entries;
    }

    @Override
    public void append(HardState state, List<LogRecord> entries) {
        List<LogRecord> encrypted = new ArrayList<>(entries.size());
        for (LogRecord entry : entries) {
            encrypted.add(with(entry, cipher.encrypt(entry.data(), place(entry))));
        }
        inner.append(state, encrypted);
    }

    @Override
    public Optional<Bytes> metadata() {
        return inner.metadata();
    }

    @Override
    public void initialize(Bytes metadata) {
        inner.initialize(metadata);
    }

    @Override
    public HardState hardState() {
        return inner.hardState();
    }

    @Override
    public long firstIndex() {
        return inner.firstIndex();
    }

    @Override
    public long lastIndex() {
        return inner.lastIndex();
    }

    @Override
    public long term(long index) {
        return inner.term(index);
    }

    @Override
    public void compact(long index) {
        inner.compact(index);
    }

    @Override
    public void reset(long index, long term, HardState state) {
        inner.reset(index, term, state);
    }

    @Override
    public boolean reclaim(long bytes) {
        return inner.reclaim(bytes);
    }
}
