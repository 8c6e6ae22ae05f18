package org.pdtoolkit.kv.group;

import java.util.Locale;

/** The states of a running member. ADR 0035 has what each serves, and how it ends. */
public enum MemberState {
    /** Has found no leader since its start. */
    STARTING,
    /** Reads its stored regions. */
    LOADING,
    /** Lacks log entries or regions of the leader. */
    CATCHING_UP,
    /** Has what it needs to lead. Whether there is a quorum is not a state of one member. */
    SERVING,
    /** Transfers the leadership. */
    HANDING_OVER,
    /** See {@link Consensus#storageDamage}. */
    DAMAGED,
    /** Passes on the member list until it exits. */
    REMOVED;

    /** The HTTP response header with the {@link #label} of a member that {@link #hasLeft}. */
    public static final String HEADER = "PD-Member-State";

    /** Returns whether this process will follow no further leader, so that clients need another. */
    public boolean hasLeft() {
        return this == DAMAGED || this == REMOVED;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
