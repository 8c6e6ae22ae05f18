package org.pdtoolkit.member.loop;

import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.Role;

/** Decides which messages may be sent before the Ready that contains them is persisted. */
final class EarlyMessages {
    private EarlyMessages() {}

    /**
     * Returns whether a message may be sent before the disk write.
     *
     * <p>A leader may send appends and heartbeats, because it counts its own entries only once they
     * are durable.
     *
     * <p>A candidate may request votes while it persists its own vote, because that vote also
     * counts only once it is durable. Its log must already be durable, however: after a crash the
     * member may campaign again in the same term and receive votes that were granted for the log
     * advertised before the crash.
     *
     * @param logWritten whether the member's whole log is on disk
     */
    static boolean maySendEarly(Role role, MessageType type, boolean logWritten) {
        return switch (role) {
            case LEADER -> type == MessageType.APP || type == MessageType.HEARTBEAT;
            case CANDIDATE -> type == MessageType.VOTE && logWritten;
            default -> false;
        };
    }
}
