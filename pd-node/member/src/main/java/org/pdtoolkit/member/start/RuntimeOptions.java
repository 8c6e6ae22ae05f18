package org.pdtoolkit.member.start;

/**
 * Timing and size settings of a member.
 *
 * @param tickMillis length of a Raft tick
 * @param heartbeatTicks ticks between heartbeats
 * @param electionTicks election timeout in ticks, randomized in [electionTicks, 2 × electionTicks)
 * @param earlyCampaign whether a restarted voter campaigns before its first election timeout
 * @param snapshotCount most applied entries between log compactions
 * @param catchUpEntries most entries kept for slow followers when the log is compacted
 * @param requestBytesMax maximum size of a proposal
 * @param txnOpsMax maximum length of each list in the transaction of an etcd client
 * @param compaction the auto compaction policy
 * @param corruptCheckMillis interval between corruption checks; 0 disables them
 * @param store the size limits of the store
 */
public record RuntimeOptions(
        int tickMillis,
        int heartbeatTicks,
        int electionTicks,
        boolean preVote,
        boolean earlyCampaign,
        long snapshotCount,
        long catchUpEntries,
        int requestBytesMax,
        int txnOpsMax,
        CompactionPolicy compaction,
        long corruptCheckMillis,
        StoreBounds store) {

    /** The part of its no-vote period that a member announces. The rest covers clock drift. */
    public static final int ANNOUNCED_PERCENT = 95;

    /** Returns the request timeout: 5 s plus two election timeouts, as in etcd. */
    public long requestTimeoutMillis() {
        return 5_000 + 2L * electionTicks * tickMillis;
    }

    public long electionTimeoutMillis() {
        return (long) electionTicks * tickMillis;
    }

    /**
     * Returns how long a voter withholds its vote after hearing from its leader: three quarters of
     * an election timeout. This allows a failover before the full timeout. In exchange, a leader
     * whose heartbeats are acknowledged later than this must briefly stop serving.
     */
    public long voteWithheldNanos() {
        return electionTimeoutMillis() * 750_000L;
    }

    /**
     * Returns the no-vote period that this member advertises to its peers: {@link
     * #voteWithheldNanos} less 5% for clock drift. After acknowledging a heartbeat, this member
     * will not vote for another candidate for at least this long.
     */
    public int promiseMillis() {
        return (int) (voteWithheldNanos() / 1_000_000L * ANNOUNCED_PERCENT / 100);
    }

    /**
     * Returns how long a completed fsync counts as proof that the disk works. A leader syncs again
     * after half of this time, so it tolerates an fsync that takes two election timeouts.
     */
    public long diskFenceNanos() {
        return 4 * electionTimeoutMillis() * 1_000_000L;
    }
}
