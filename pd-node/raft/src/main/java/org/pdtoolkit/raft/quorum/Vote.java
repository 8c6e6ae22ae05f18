package org.pdtoolkit.raft.quorum;

/** One voter's response to a vote request. */
public enum Vote {
    MISSING,
    GRANTED,
    REJECTED
}
