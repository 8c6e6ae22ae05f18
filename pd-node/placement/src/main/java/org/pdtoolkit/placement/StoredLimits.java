package org.pdtoolkit.placement;

import java.util.Collection;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * The limits up to which recovered data knows that values were allocated. A missing or invalid
 * limit is 0.
 *
 * @param id the unsigned limit of store, region and peer ids
 * @param timestampMillis the highest limit of the global and the local TSO allocators
 * @param previous the latest recovery that the data has been through
 */
public record StoredLimits(
        long revision,
        long id,
        long keyspaceId,
        long timestampMillis,
        Optional<Recovery> previous) {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Extracts the limits from {@code records}, and ignores all other keys. */
    public static StoredLimits of(KeyPath keys, Collection<KeyValue> records, long revision) {
        long id = 0;
        long keyspaceId = 0;
        long nanos = 0;
        Optional<Recovery> previous = Optional.empty();
        for (KeyValue record : records) {
            Bytes key = record.key();
            long number = record.value().size() == Long.BYTES ? record.value().toLong() : 0;
            if (key.equals(keys.allocId())) {
                id = number;
            } else if (key.equals(keys.of(KeyPath.KEYSPACE_ALLOC_ID))) {
                keyspaceId = number;
            } else if (isTimestampLimit(keys, key)) {
                nanos = Math.max(nanos, number);
            } else if (key.equals(keys.of(KeyPath.RECOVERED))) {
                previous = decodeOrEmpty(record.value());
            }
        }
        long millis = nanos / NANOS_PER_MILLI + Long.signum(nanos % NANOS_PER_MILLI);
        return new StoredLimits(revision, id, keyspaceId, millis, previous);
    }

    /** Returns whether a key holds the limit of the global or of a local TSO allocator. */
    public static boolean isTimestampLimit(KeyPath keys, Bytes key) {
        return key.equals(keys.timestamp())
                || (key.startsWith(keys.allocator("")) && KeyPath.isAllocatorTimestamp(key));
    }

    /** An invalid record must not prevent a recovery, which replaces it. */
    private static Optional<Recovery> decodeOrEmpty(Bytes value) {
        try {
            return Optional.of(Recovery.decode(value));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }
}
