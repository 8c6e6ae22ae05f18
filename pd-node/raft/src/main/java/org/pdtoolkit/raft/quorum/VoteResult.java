package org.pdtoolkit.raft.quorum;

/** The outcome of an election, given the responses so far. */
public enum VoteResult {
    /** The outcome depends on votes that are still missing. */
    PENDING,
    /** The votes can no longer reach a quorum. */
    LOST,
    /** A quorum granted its votes. */
    WON
}
