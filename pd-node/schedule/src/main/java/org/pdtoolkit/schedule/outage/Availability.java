package org.pdtoolkit.schedule.outage;

import org.pdtoolkit.schedule.store.StoreAssessment.State;

/**
 * Whether a peer counts toward a quorum, and if not, why: its store's state, or its own. The
 * reasons are ordered from the most to the least serious.
 */
enum Availability {
    DOWN(Cause.STORE_DOWN),
    STALLED(Cause.STORE_STALLED),
    LATE(Cause.STORE_SILENT),
    UNKNOWN(Cause.STORE_UNKNOWN),
    MAINTENANCE(Cause.MAINTENANCE),
    FULL(Cause.STORE_FULL),
    /** The store runs, but dr-auto-sync lets no Raft messages reach it. */
    CUT_OFF(Cause.DR_CUT_OFF),
    /** The store is up, but the region's leader reports the peer as down. */
    PEER_DOWN(Cause.DOWN_PEER),
    CATCHING_UP(Cause.STORE_CATCHING_UP),
    /** The store is up, but the peer lags behind or waits for a snapshot. */
    PEER_PENDING(Cause.PENDING_PEER),
    UP(null);

    private final Cause cause;

    Availability(Cause cause) {
        this.cause = cause;
    }

    /** Classifies the result of {@link StoreAssessment#voteObstacle}. */
    static Availability of(State obstacle) {
        if (obstacle == null) {
            return UP;
        }
        return switch (obstacle) {
            case UNREGISTERED, TOMBSTONE, DOWN, SILENT -> DOWN;
            case STALLED -> STALLED;
            case LATE -> LATE;
            case UNHEARD -> UNKNOWN;
            case MAINTENANCE, STOPPING -> MAINTENANCE;
            case FULL -> FULL;
            case CATCHING_UP -> CATCHING_UP;
            case LEAVING, BUSY, LOW_SPACE, SLOW, EVICTED -> UP;
        };
    }

    /** Returns the cause to report if a quorum needs such a peer; null for {@link #UP}. */
    Cause cause() {
        return cause;
    }

    /** Returns whether the peer counts, or usually will soon without an administrator. */
    boolean expected() {
        return storeUp() || this == LATE || this == UNKNOWN;
    }

    /** Returns whether the peer's store accepts writes and is expected to keep running. */
    boolean storeUp() {
        return compareTo(PEER_DOWN) >= 0;
    }
}
