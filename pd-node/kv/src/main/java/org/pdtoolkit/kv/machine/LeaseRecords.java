package org.pdtoolkit.kv.machine;

import java.util.function.BiConsumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.codec.ByteReader;
import org.pdtoolkit.kv.codec.ByteWriter;
import org.pdtoolkit.kv.lease.LeaseTable;
import org.pdtoolkit.kv.mvcc.KeyIndex;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.StorageException;

/**
 * Persists leases in the storage's {@code META} key space. A key consists of a prefix and the
 * 8-byte lease id. A value consists of a format byte and the TTL in seconds. The keys attached to a
 * lease are not stored here, because each key's own record holds its lease id.
 */
final class LeaseRecords {
    private static final Bytes PREFIX = Bytes.utf8("kv/lease/");
    private static final int FORMAT = 1;

    private LeaseRecords() {}

    static void stageGrant(Batch batch, long id, long ttlSeconds) {
        Bytes record = new ByteWriter(16).writeByte(FORMAT).writeVarint(ttlSeconds).toBytes();
        batch.put(Space.META, key(id), record);
    }

    static void stageRevoke(Batch batch, long id) {
        batch.delete(Space.META, key(id));
    }

    /** Loads all leases and their attached keys into an empty {@code table}. */
    static void load(OrderedStore store, KeyIndex index, LeaseTable table) {
        try (OrderedStore.View view = store.view()) {
            load(view, table::grant);
        }
        index.visitAll((key, newest) -> {
            if (newest.lease() != 0) {
                table.move(key, 0, newest.lease());
            }
            return true;
        });
    }

    /** Passes the id and TTL of each stored lease to {@code leases}. */
    static void load(OrderedStore.View view, BiConsumer<Long, Long> leases) {
        view.scan(Space.META, PREFIX, PREFIX.prefixEnd())
                .forEachRemaining(record -> decode(record, leases));
    }

    private static void decode(OrderedStore.Pair pair, BiConsumer<Long, Long> leases) {
        try {
            byte[] key = pair.key().toArray();
            long id = Bytes.copyOf(key, PREFIX.size(), key.length).toLong();
            ByteReader reader = new ByteReader(pair.value());
            int format = reader.readByte();
            long ttlSeconds = reader.readVarint();
            reader.expectEnd();
            if (format != FORMAT || ttlSeconds < 1 || ttlSeconds > KvLimits.LEASE_TTL_SECONDS_MAX) {
                throw new IllegalArgumentException(
                        "unsupported format version or TTL out of range in a lease record: format="
                                + format
                                + " ttl="
                                + ttlSeconds);
            }
            leases.accept(id, ttlSeconds);
        } catch (IllegalArgumentException e) {
            throw new StorageException.Corrupt(
                    "invalid lease record " + pair.key() + ": " + e.getMessage());
        }
    }

    private static Bytes key(long id) {
        return PREFIX.concat(Bytes.ofLong(id));
    }
}
