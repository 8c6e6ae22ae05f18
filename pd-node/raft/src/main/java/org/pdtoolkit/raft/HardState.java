package org.pdtoolkit.raft;

/**
 * The state that must be persisted in addition to the log and the snapshot.
 *
 * @param vote the node that this node voted for in {@code term}, or 0
 * @param commit the highest index known to be committed; may be stale after a crash
 */
public record HardState(long term, long vote, long commit) {
    public static final HardState EMPTY = new HardState(0, 0, 0);

    public boolean isEmpty() {
        return term == 0 && vote == 0 && commit == 0;
    }
}
