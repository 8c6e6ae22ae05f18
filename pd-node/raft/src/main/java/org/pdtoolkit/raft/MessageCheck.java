package org.pdtoolkit.raft;

import java.util.List;

/** Detects malformed messages that could corrupt the node's state. */
final class MessageCheck {
    private MessageCheck() {}

    /** Returns why an incoming message is malformed, or null if it is valid. */
    static String validate(Message message) {
        return switch (message.type()) {
            case APP -> message.term() == 0 ? "the message has no term" : validateAppend(message);
            case SNAP ->
                    message.term() == 0
                            ? "the message has no term"
                            : message.snapshot().isEmpty() ? "the message has no snapshot" : null;
            case HEARTBEAT, VOTE, PRE_VOTE, VOTE_RESP, PRE_VOTE_RESP ->
                    message.term() == 0 ? "the message has no term" : null;
            case PROP -> message.entries().isEmpty() ? "the proposal has no entries" : null;
            case READ_INDEX ->
                    message.entries().size() != 1
                            ? "a read-index request must have exactly one entry"
                            : null;
            case HUP,
                    BEAT,
                    APP_RESP,
                    HEARTBEAT_RESP,
                    UNREACHABLE,
                    SNAP_STATUS,
                    CHECK_QUORUM,
                    TRANSFER_LEADER,
                    TIMEOUT_NOW,
                    READ_INDEX_RESP,
                    STORAGE_APPEND,
                    STORAGE_APPEND_RESP,
                    STORAGE_APPLY,
                    STORAGE_APPLY_RESP,
                    FORGET_LEADER ->
                    null;
        };
    }

    /** Checks that the entries have consecutive indexes and non-decreasing terms. */
    private static String validateAppend(Message message) {
        List<Entry> entries = message.entries();
        long term = message.logTerm();
        if (message.index() < 0) {
            return "the previous log index is negative: " + message.index();
        }
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.index() != message.index() + i + 1) {
                return "entry indexes are not consecutive: found index "
                        + entry.index()
                        + " at position "
                        + i;
            }
            if (entry.term() < term || entry.term() > message.term()) {
                return "entry terms must not decrease or exceed the message's term: found term "
                        + entry.term()
                        + " after term "
                        + term;
            }
            term = entry.term();
        }
        return null;
    }
}
