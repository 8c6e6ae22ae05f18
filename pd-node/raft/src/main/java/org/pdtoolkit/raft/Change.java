package org.pdtoolkit.raft;

/**
 * One operation of a {@link ConfChange}.
 *
 * @param nodeId the target node; 0 makes the operation a no-op
 */
public record Change(ChangeType type, long nodeId) {}
