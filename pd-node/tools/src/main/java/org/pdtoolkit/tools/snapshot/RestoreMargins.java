package org.pdtoolkit.tools.snapshot;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.mvcc.StoredHistory;
import org.pdtoolkit.placement.AllocationLimit;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineException;

/**
 * Adds a safety margin to PD's id and TSO allocation limits in a snapshot that is being restored.
 * The old cluster kept allocating after the snapshot was taken, so the stored limits are too low.
 *
 * <p>Every version of those keys is rewritten in place. Revisions therefore do not change, and the
 * result depends only on the snapshot and the margins, so all members restore the same data.
 */
final class RestoreMargins {

    /**
     * The largest allowed safety margin for the id allocation limit. It leaves most of the id space
     * available.
     */
    static final long IDS_MAX = 1L << 60;

    /** The largest allowed safety margin for the TSO limit: ten years. */
    static final long SECONDS_MAX = 10L * 365 * 24 * 3_600;

    private final long ids;
    private final long nanos;

    RestoreMargins(long ids, long seconds) {
        this.ids = ids;
        this.nanos = TimeUnit.SECONDS.toNanos(seconds);
    }

    /**
     * Adds the safety margin to the value of an MVCC record if its key holds an id or TSO
     * allocation limit. Returns any other record unchanged.
     *
     * @param key the etcd key that the record belongs to
     * @throws OfflineException if the sum overflows
     */
    Pair apply(Bytes key, Pair record) {
        Optional<AllocationLimit> limit = AllocationLimit.of(key);
        Bytes value = limit.isPresent() ? StoredHistory.value(record) : Bytes.EMPTY;
        if (value.size() != Long.BYTES) {
            return record;
        }
        long stored = value.toLong();
        long raised = stored + limit.get().margin(stored, ids, nanos);
        boolean isId = limit.get() != AllocationLimit.TIMESTAMP;
        if (isId ? Long.compareUnsigned(raised, stored) < 0 : raised < stored) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    key.toUtf8()
                            + " is "
                            + Long.toUnsignedString(stored)
                            + " and would overflow if the safety margin were added: choose a"
                            + " smaller "
                            + (isId ? "--id-margin" : "--timestamp-margin"));
        }
        return StoredHistory.withValue(record, Bytes.ofLong(raised));
    }
}
