package org.pdtoolkit.raft;

import java.util.List;

/**
 * The work that the application must do next, in this order: (1) persist the hard state, the
 * entries (replacing those that they overlap) and the snapshot, with an fsync if {@code mustSync};
 * (2) send the messages; (3) apply the snapshot and then the committed entries, calling {@link
 * RaftNode#applyConfChange} for membership changes; (4) call {@link RaftNode#advance}.
 *
 * <p>Only two kinds of message may be sent before step 1 finishes: a leader's {@code APP}, and a
 * candidate's {@code VOTE} if there are no entries and no snapshot to persist.
 *
 * <p>In asynchronous mode, the messages to the two storage threads carry this work, and the other
 * fields are informational.
 *
 * @param softState null if unchanged
 * @param hardState {@link HardState#EMPTY} if unchanged
 * @param snapshot {@link Snapshot#EMPTY} if there is none
 * @param committedEntries may overlap {@code entries}; empty if there is a snapshot
 * @param mustSync whether the entries, vote or term changed; a new commit index alone needs no sync
 * @param events the events to log since the last Ready, oldest first
 */
public record Ready(
        SoftState softState,
        HardState hardState,
        List<ReadState> readStates,
        List<Entry> entries,
        Snapshot snapshot,
        List<Entry> committedEntries,
        List<Message> messages,
        boolean mustSync,
        List<RaftEvent> events) {
    public Ready {
        readStates = List.copyOf(readStates);
        entries = List.copyOf(entries);
        committedEntries = List.copyOf(committedEntries);
        messages = List.copyOf(messages);
        events = List.copyOf(events);
    }
}
