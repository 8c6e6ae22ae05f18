package org.pdtoolkit.member.loop;

import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.Role;

/** Which messages promise nothing that has to be on disk before, and so need not wait for it. */
final class EarlyMessages {
    private EarlyMessages() {}

    /**
     * A leader's entries count for the others, not for itself. A candidate asks for votes while it
     * writes down its own, which counts only once it is on disk: if it crashes before, it may vote
     * for another in that term, or ask again in its own name. Answers to the first request may
     * reach it then, so the log that the request boasts of must outlive the crash.
     *
     * @param logWritten whether all of the member's log is on disk
     */
    static boolean mayLeave(Role role, MessageType type, boolean logWritten) {
        return switch (role) {
            case LEADER -> type == MessageType.APP || type == MessageType.HEARTBEAT;
            case CANDIDATE -> type == MessageType.VOTE && logWritten;
            default -> false;
        };
    }
}
