/**
 * The Raft core: a deterministic state machine that takes ticks, messages and requests, and returns
 * the state to persist, the messages to send and the entries to apply.
 *
 * <p>The core uses no I/O, clock, thread, logger, global randomness or hash order. The subpackages
 * ({@code quorum}, {@code tracker}, {@code confchange}, {@code invariant}) do not depend on this
 * package. Start with {@link org.pdtoolkit.raft.RaftNode}, then {@link org.pdtoolkit.raft.Ready}.
 * Internally, {@code Raft} holds the state and the term rules, and {@code RaftLog} holds the log.
 * {@code Elections}, {@code LeaderRole}, {@code FollowerRole} and {@code Membership} handle the
 * messages.
 *
 * <p>To follow an election, read {@code Raft.tick} for the timeout, {@code Elections} for
 * requesting, granting and counting votes, {@code Raft.step} for higher and lower terms, and {@code
 * Raft.becomeLeader}. {@code ElectionTest} has a table for each rule. {@code StuckNodeTest} shows
 * the three scenarios that require responses to stale messages.
 *
 * <p>Based on Ongaro's thesis and the observable behaviour of etcd's raft.
 */
package org.pdtoolkit.raft;
