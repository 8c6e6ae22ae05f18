/**
 * Stores this member's history: events, hot regions and key heat. The history is local to the
 * member, outside Raft, the quota and the storage backend.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.history.History}, the interface for appending and
 * scanning, and {@link org.pdtoolkit.cluster.history.HistoryEvent}.
 */
package org.pdtoolkit.cluster.history;
