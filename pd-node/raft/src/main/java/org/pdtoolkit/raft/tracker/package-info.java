/**
 * The group's configuration and the leader's replication progress for each node.
 *
 * <p>May import {@code quorum} and {@code invariant}. Start with {@link
 * org.pdtoolkit.raft.tracker.ProgressTracker}, then {@link org.pdtoolkit.raft.tracker.Progress}.
 */
package org.pdtoolkit.raft.tracker;
