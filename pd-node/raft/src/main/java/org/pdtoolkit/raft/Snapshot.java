package org.pdtoolkit.raft;

import java.util.Arrays;
import java.util.Objects;

/**
 * A snapshot of the state machine, in a format that the application defines.
 *
 * @param index the last entry that the snapshot covers; 0 for no snapshot
 * @param term the term of that entry
 * @param data not copied and never modified; for a large snapshot, a reference to the content
 */
public record Snapshot(long index, long term, ConfState confState, byte[] data) {
    public static final Snapshot EMPTY = new Snapshot(0, 0, ConfState.EMPTY, new byte[0]);

    public Snapshot {
        Objects.requireNonNull(confState, "confState");
        Objects.requireNonNull(data, "data");
    }

    public boolean isEmpty() {
        return index == 0;
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof Snapshot)) {
            return false;
        }
        Snapshot that = (Snapshot) other;
        return index == that.index
                && term == that.term
                && confState.equals(that.confState)
                && Arrays.equals(data, that.data);
    }

    @Override
    public int hashCode() {
        return 31 * Objects.hash(index, term, confState) + Arrays.hashCode(data);
    }

    @Override
    public String toString() {
        return "snapshot " + term + "/" + index + " " + confState + " " + data.length + " bytes";
    }
}
