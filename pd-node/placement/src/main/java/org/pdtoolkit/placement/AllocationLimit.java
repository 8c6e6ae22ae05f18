package org.pdtoolkit.placement;

import java.util.Optional;
import java.util.regex.Matcher;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * The kinds of records that hold the limit up to which values may have been allocated. After a
 * restore or force-new-cluster, the stored limits can be too low and need a safety margin.
 */
public enum AllocationLimit {
    /** The limit of store, region and peer ids. */
    ID,
    /** The last allocated keyspace id. */
    KEYSPACE_ID,
    /** The limit of a global or local TSO allocator, in nanoseconds. */
    TIMESTAMP;

    /** Returns the kind of limit that an etcd key of any PD cluster holds. */
    public static Optional<AllocationLimit> of(Bytes key) {
        if (!key.startsWith(KeyPath.PD_ROOT)) {
            return Optional.empty();
        }
        Matcher limit = KeyPath.ALLOCATION_LIMITS.matcher(key.toUtf8());
        if (!limit.matches()) {
            return Optional.empty();
        }
        if (limit.group("id") != null) {
            return Optional.of(ID);
        }
        return Optional.of(limit.group("keyspace") != null ? KEYSPACE_ID : TIMESTAMP);
    }

    /**
     * Returns the amount to add to a stored limit. The caller must check the sum for overflow.
     *
     * <p>Keyspace ids are scarce: at most {@link PdRestore#KEYSPACE_ID_MARGIN} and half of the
     * remaining ones are skipped, and none if the stored value is invalid.
     *
     * @param ids the number of ids to skip
     * @param nanos the time to skip
     */
    public long margin(long stored, long ids, long nanos) {
        return switch (this) {
            case ID -> ids;
            case TIMESTAMP -> nanos;
            case KEYSPACE_ID -> {
                boolean valid = Long.compareUnsigned(stored, KeyPath.KEYSPACE_ID_MAX) <= 0;
                long half = valid ? (KeyPath.KEYSPACE_ID_MAX - stored) / 2 : 0;
                yield Math.min(half, Math.min(ids, PdRestore.KEYSPACE_ID_MARGIN));
            }
        };
    }
}
