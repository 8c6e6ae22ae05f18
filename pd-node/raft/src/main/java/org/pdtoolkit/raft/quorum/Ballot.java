package org.pdtoolkit.raft.quorum;

/** Looks up the vote of one voter. */
@FunctionalInterface
public interface Ballot {
    /** Returns the vote of {@code id}, or {@link Vote#MISSING} if it has not responded. */
    Vote voteOf(long id);
}
