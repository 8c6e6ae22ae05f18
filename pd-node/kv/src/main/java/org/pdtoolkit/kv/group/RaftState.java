package org.pdtoolkit.kv.group;

import java.util.OptionalLong;

/**
 * A member's own Raft state, for display. The fields are not read atomically.
 *
 * @param role leader, follower, pre-candidate, candidate or learner
 * @param vote the member that it has voted for in this term, or 0
 * @param snapshotIndex the last index that is only in the snapshot, and no longer in the log
 * @param contactMillis the time since it last heard from a leader, which is 0 on the leader; empty
 *     if it has known no leader since its start
 */
public record RaftState(
        String role,
        long term,
        long vote,
        long lastIndex,
        long lastTerm,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        OptionalLong contactMillis) {}
