package org.pdtoolkit.raft;

import java.util.List;

/**
 * Read access to the durable state. The core never writes: the application persists each {@link
 * Ready}, and the core then reads the result here.
 *
 * <p>Called often and only on the core's thread, so results should come from memory. Errors are
 * thrown as {@link RaftStorageException}.
 */
public interface RaftStorage {
    /** Returns the saved hard state and configuration. Called once, at startup. */
    InitialState initialState();

    /**
     * Returns the entries {@code [from, until)}, limited to {@code bytesMax} encoded bytes but at
     * least one entry. May return fewer.
     *
     * <p>Errors: COMPACTED if {@code from} is below the first index; UNAVAILABLE.
     */
    List<Entry> entries(long from, long until, long bytesMax);

    /**
     * Returns the term of the entry at {@code index}, in {@code [firstIndex - 1, lastIndex]}.
     *
     * <p>Errors: COMPACTED below that range, UNAVAILABLE above it.
     */
    long term(long index);

    /** Returns the index of the first readable entry, which follows the last compacted one. */
    long firstIndex();

    /** Returns the index of the last entry, or {@code firstIndex() - 1} if the log is empty. */
    long lastIndex();

    /**
     * Returns a snapshot for a peer that needs compacted entries. Its index is between {@code
     * firstIndex - 1} and the applied index.
     *
     * <p>Errors: SNAPSHOT_TEMPORARILY_UNAVAILABLE, after which the core retries later.
     */
    Snapshot snapshot();

    /**
     * The persisted state from which a node starts.
     *
     * @param hardState {@link HardState#EMPTY} for a new node
     */
    record InitialState(HardState hardState, ConfState confState) {}
}
