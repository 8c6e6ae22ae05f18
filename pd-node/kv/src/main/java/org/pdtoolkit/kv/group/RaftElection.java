package org.pdtoolkit.kv.group;

import java.util.List;
import java.util.OptionalLong;

/**
 * The Raft election that a member has won, or that is running in its view.
 *
 * @param contactNanos when the member last heard from the previous leader, on the monotonic clock;
 *     empty if it has known no leader since its start
 * @param rounds the latest rounds, oldest first
 * @param omittedRounds the number of earlier rounds that are not kept
 */
public record RaftElection(OptionalLong contactNanos, List<VoteRound> rounds, long omittedRounds) {
    public static final RaftElection NONE = new RaftElection(OptionalLong.empty(), List.of(), 0);

    public RaftElection {
        rounds = List.copyOf(rounds);
    }
}
