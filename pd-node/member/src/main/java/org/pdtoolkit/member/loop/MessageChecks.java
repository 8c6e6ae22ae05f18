package org.pdtoolkit.member.loop;

import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.raft.RaftNode;

/** Checks a peer's message before the Raft core gets it. Call on the consensus thread. */
final class MessageChecks {
    private static final Logger LOG = LogManager.getLogger(MessageChecks.class);

    private MessageChecks() {}

    /**
     * Detects lost data that the handshake cannot: that of a member that had not published its
     * client URLs yet, or whose directory is an older copy. A heartbeat's commit index is at most
     * the index that its receiver has acknowledged.
     */
    static boolean showsLostData(Message message, RaftNode raft) {
        return message.type() == MessageType.HEARTBEAT
                && message.term() >= raft.term()
                && message.commit() > raft.lastIndex();
    }

    /**
     * Filters out messages that only a faulty or newer member sends. An undecodable entry would
     * stop every member that applies it. A forwarded leader transfer would let another member be
     * elected while this one is still serving as leader.
     */
    static boolean isAcceptable(Message message, ApplyLoop apply) {
        if (message.type() == MessageType.TRANSFER_LEADER) {
            return false;
        }
        if (message.type() != MessageType.PROP
                || message.entries().stream().allMatch(ApplyLoop::isReadable)) {
            return true;
        }
        LOG.warn(
                "dropped a proposal that cannot be decoded: from={}", apply.nameOf(message.from()));
        return false;
    }
}
