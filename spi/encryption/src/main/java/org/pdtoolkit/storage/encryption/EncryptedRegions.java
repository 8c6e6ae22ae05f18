package org.pdtoolkit.storage.encryption;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.RegionStore;

/** Encrypts region records, and binds each to its region id. */
final class EncryptedRegions implements RegionStore {
    private static final int BATCH_BYTES = 256 << 10;
    private static final int BATCHES_MAX = 8;

    private final RegionStore inner;
    private final RecordCipher cipher;
    private final Path directory;

    EncryptedRegions(RegionStore inner, RecordCipher cipher, Path directory) {
        this.inner = inner;
        this.cipher = cipher;
        this.directory = directory;
    }

    private static byte[] place(long id) {
        return ByteBuffer.allocate(1 + Long.BYTES).put((byte) 'R').putLong(id).array();
    }

    /** Skips a record that fails authentication. The region's next heartbeat replaces it. */
    @Override
    public Loaded load(Visitor visitor) {
        Decryption decryption = new Decryption(visitor);
        Loaded stored = inner.load(decryption);
        decryption.passOn(0);
        if (decryption.skipped == 0) {
            return stored;
        }
        String damage =
                directory + ": " + decryption.skipped + " region records fail authentication";
        return new Loaded(
                stored.regions() - decryption.skipped,
                Optional.of(stored.damage().map(other -> other + "; ").orElse("") + damage));
    }

    /**
     * Decrypts batches on other threads, because that takes longer than reading them. The visitor
     * runs on the thread that loads.
     */
    private final class Decryption implements Visitor {
        private final Visitor visitor;
        private final Queue<CompletableFuture<List<Write>>> pending = new ArrayDeque<>();
        private List<Write> batch = new ArrayList<>();
        private long batchBytes;
        private long skipped;

        Decryption(Visitor visitor) {
            this.visitor = visitor;
        }

        @Override
        public void region(long id, Bytes record) {
            batch.add(new Write(id, record));
            batchBytes += record.size();
            if (batchBytes >= BATCH_BYTES) {
                passOn(BATCHES_MAX);
            }
        }

        /** Starts the current batch, and visits the oldest ones until so many are left. */
        void passOn(int batchesLeft) {
            List<Write> records = batch;
            batch = new ArrayList<>();
            batchBytes = 0;
            pending.add(CompletableFuture.supplyAsync(() -> decrypt(records)));
            while (pending.size() > batchesLeft) {
                for (Write region : pending.remove().join()) {
                    if (region.value() == null) {
                        skipped++;
                    } else {
                        visitor.region(region.id(), region.value());
                    }
                }
            }
        }

        private List<Write> decrypt(List<Write> records) {
            records.replaceAll(record ->
                    new Write(record.id(), cipher.decrypt(record.value(), place(record.id()))));
            return records;
        }
    }

    @Override
    public void write(List<Write> writes) {
        List<Write> encrypted = new ArrayList<>(writes.size());
        for (Write write : writes) {
            encrypted.add(
                    write.value() == null
                            ? write
                            : new Write(
                                    write.id(), cipher.encrypt(write.value(), place(write.id()))));
        }
        inner.write(encrypted);
    }

    @Override
    public void sync() {
        inner.sync();
    }

    @Override
    public Usage usage() {
        return inner.usage();
    }
}
