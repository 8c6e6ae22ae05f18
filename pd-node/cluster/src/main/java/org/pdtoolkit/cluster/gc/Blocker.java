package org.pdtoolkit.cluster.gc;

import org.pdtoolkit.bytes.Bytes;

/**
 * A GC barrier or TiDB transaction that prevents the txn safe point from advancing.
 *
 * @param id the barrier id, or the id of the TiDB server
 * @param expirySeconds the Unix time of expiry, or {@link Barrier#NEVER}
 */
public record Blocker(Kind kind, Bytes id, long ts, long expirySeconds) {
    public enum Kind {
        BARRIER,
        GLOBAL_BARRIER,
        SESSION
    }

    static Blocker of(Kind kind, Barrier barrier) {
        return new Blocker(kind, barrier.id(), barrier.ts(), barrier.expirySeconds());
    }

    static Blocker of(GcState.Session session) {
        return new Blocker(Kind.SESSION, session.server(), session.startTs(), Barrier.NEVER);
    }
}
