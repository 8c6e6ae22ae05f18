package org.pdtoolkit.kv.lease;

import java.util.TreeSet;
import org.pdtoolkit.bytes.Bytes;

/** An entry of the {@link LeaseTable}, guarded by the table's monitor. */
final class Lease {
    /**
     * The value of the time fields while the lease's timer is not running, because this member is
     * not leader or the lease was just granted.
     */
    static final long UNTIMED = -1;

    final long id;
    final long ttlSeconds;
    final TreeSet<Bytes> keys = new TreeSet<>();

    /**
     * The expiry time in nanoseconds since the {@link LeaseTable} was promoted (this member became
     * leader), or {@link #UNTIMED}.
     */
    long expiryNanos = UNTIMED;

    /**
     * The time at which {@link LeaseTable#expired} next returns this lease: first its expiry time,
     * then the time of each revocation retry.
     */
    long dueNanos = UNTIMED;

    Lease(long id, long ttlSeconds) {
        this.id = id;
        this.ttlSeconds = ttlSeconds;
    }
}
