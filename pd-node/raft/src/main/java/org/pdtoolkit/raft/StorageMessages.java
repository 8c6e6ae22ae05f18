package org.pdtoolkit.raft;

import java.util.ArrayList;
import java.util.List;

/** Builds the messages to the append and apply threads, and their responses. */
final class StorageMessages {
    private StorageMessages() {}

    /** Adds the storage work of a Ready to {@code messages}, in asynchronous mode. */
    static void add(
            Raft raft,
            List<Message> messages,
            HardState hardState,
            List<Entry> entries,
            Snapshot snapshot,
            List<Entry> committed) {
        if (!entries.isEmpty()
                || !hardState.isEmpty()
                || !snapshot.isEmpty()
                || !raft.messagesAfterAppend().isEmpty()) {
            messages.add(append(raft, hardState, entries, snapshot));
        }
        if (!committed.isEmpty()) {
            messages.add(apply(raft, committed));
        }
    }

    private static Message append(
            Raft raft, HardState hardState, List<Entry> entries, Snapshot snapshot) {
        List<Message> responses = new ArrayList<>(raft.messagesAfterAppend());
        if (needsAppendResponse(raft, snapshot)) {
            // Add the MsgStorageAppendResp last, because it removes the entries from the unstable
            // log. The leader's own MsgAppResp is then processed while it can still look up their
            // terms there.
            responses.add(appendResponse(raft, snapshot));
        }
        return Message.builder(MessageType.STORAGE_APPEND)
                .to(Message.APPEND_THREAD)
                .from(raft.id())
                .entries(entries)
                .term(hardState.term())
                .vote(hardState.vote())
                .commit(hardState.commit())
                .snapshot(snapshot)
                .responses(responses)
                .build();
    }

    static boolean needsAppendResponse(Raft raft, Snapshot snapshot) {
        return raft.log().unstable().count() > 0 || !snapshot.isEmpty();
    }

    /**
     * Returns the response that marks the whole log as durable. The response carries the current
     * term. If the term changes first, the response is ignored because the entries may have been
     * replaced; the term change then causes another write with its own response.
     */
    static Message appendResponse(Raft raft, Snapshot snapshot) {
        Message.Builder answer =
                Message.builder(MessageType.STORAGE_APPEND_RESP)
                        .to(raft.id())
                        .from(Message.APPEND_THREAD)
                        .term(raft.term())
                        .snapshot(snapshot);
        if (raft.log().unstable().count() > 0) {
            answer.index(raft.log().lastIndex()).logTerm(raft.log().lastTerm());
        }
        return answer.build();
    }

    private static Message apply(Raft raft, List<Entry> committed) {
        return Message.builder(MessageType.STORAGE_APPLY)
                .to(Message.APPLY_THREAD)
                .from(raft.id())
                .entries(committed)
                .responses(List.of(applyResponse(raft, committed)))
                .build();
    }

    /** Returns the response that marks {@code committed} as applied. */
    static Message applyResponse(Raft raft, List<Entry> committed) {
        return Message.builder(MessageType.STORAGE_APPLY_RESP)
                .to(raft.id())
                .from(Message.APPLY_THREAD)
                .entries(committed)
                .build();
    }
}
