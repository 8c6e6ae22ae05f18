package org.pdtoolkit.kv.lease;

import java.util.TreeSet;
import org.pdtoolkit.bytes.Bytes;

/** An entry of the {@link LeaseTable}, guarded by the table's monitor. */
final class Lease {
    /**
     * Marks a timer that is not running: this member is not leader, or the lease was just granted.
     */
    static final long UNTIMED = -1;

    final long id;
    final long ttlSeconds;
    final TreeSet<Bytes> keys = new TreeSet<>();

    /** Expiry time in nanoseconds since the table's origin, or {@link #UNTIMED}. */
    long expiryNanos = UNTIMED;

    /** When to next report the lease as expired: at its expiry, then at each retry. */
    long dueNanos = UNTIMED;

    Lease(long id, long ttlSeconds) {
        this.id = id;
        this.ttlSeconds = ttlSeconds;
    }
}
