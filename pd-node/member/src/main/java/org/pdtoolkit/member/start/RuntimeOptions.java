package org.pdtoolkit.member.start;

/**
 * Numbers of the runtime.
 *
 * @param tickMillis length of a Raft tick
 * @param heartbeatTicks ticks between heartbeats
 * @param electionTicks election timeout in ticks; each draw is in [electionTicks, 2 ×
 *     electionTicks)
 * @param snapshotCount applied entries after which the log is cut
 * @param catchUpEntries entries kept behind the cut for slow followers
 * @param requestBytesMax bound of one proposal
 * @param compaction what the leader does about old revisions
 * @param corruptCheckMillis pause between two comparisons of the members' checksums; 0 for none
 * @param store how large it may grow
 */
public record RuntimeOptions(
        int tickMillis,
        int heartbeatTicks,
        int electionTicks,
        boolean preVote,
        long snapshotCount,
        long catchUpEntries,
        int requestBytesMax,
        CompactionPolicy compaction,
        long corruptCheckMillis,
        StoreBounds store) {

    /** How long the server waits for its own requests (etcd: 5 s and two election timeouts). */
    public long requestTimeoutMillis() {
        return 5_000 + 2L * electionTicks * tickMillis;
    }

    public long electionTimeoutMillis() {
        return (long) electionTicks * tickMillis;
    }

    /**
     * For how long a voter that has heard from its leader votes for no other member: three quarters
     * of an election timeout. A member that knows sooner that the leader is gone need not wait for
     * all of it; a leader whose heartbeats are answered that late has to stop answering for a
     * moment.
     */
    public long voteWithheldNanos() {
        return electionTimeoutMillis() * 750_000L;
    }

    /**
     * Time after sending a heartbeat that a quorum answered during which none of that quorum votes
     * for another member: the above, less 5 % since clocks drift.
     */
    public int promiseMillis() {
        return (int) (voteWithheldNanos() / 1_000_000L * 95 / 100);
    }

    /** How long a completed fsync counts as recent. */
    public long diskFenceNanos() {
        return 2 * electionTimeoutMillis() * 1_000_000L;
    }
}
