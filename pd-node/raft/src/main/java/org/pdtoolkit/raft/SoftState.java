package org.pdtoolkit.raft;

/**
 * The volatile state that the core reports to the application.
 *
 * @param leader the leader's id, or 0 if it is unknown
 */
public record SoftState(long leader, Role role) {}
