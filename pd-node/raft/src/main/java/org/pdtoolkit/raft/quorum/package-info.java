/**
 * Quorum calculations over one or two sets of voters: election results and the committed index.
 *
 * <p>Pure arithmetic on ids and indexes, with no dependencies. Start with {@link
 * org.pdtoolkit.raft.quorum.JointConfig}.
 */
package org.pdtoolkit.raft.quorum;
