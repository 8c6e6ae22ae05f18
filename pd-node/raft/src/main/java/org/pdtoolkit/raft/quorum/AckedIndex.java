package org.pdtoolkit.raft.quorum;

/** Looks up the index one voter has acknowledged. */
@FunctionalInterface
public interface AckedIndex {
    /** Returns the index that {@code id} has acknowledged, or 0 if there is none. */
    long ackedIndexOf(long id);
}
