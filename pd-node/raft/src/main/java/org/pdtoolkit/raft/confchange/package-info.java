/**
 * Configuration changes: simple changes, entering and leaving a joint configuration, and restoring
 * a configuration from a snapshot.
 *
 * <p>May import {@code tracker}, {@code quorum}, {@code invariant}. Start with {@link
 * org.pdtoolkit.raft.confchange.Changer}.
 */
package org.pdtoolkit.raft.confchange;
