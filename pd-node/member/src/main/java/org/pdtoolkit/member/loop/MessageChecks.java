package org.pdtoolkit.member.loop;

import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;

/** Checks a peer's message before the Raft core gets it. Call on the consensus thread. */
final class MessageChecks {
    private static final Logger LOG = LogManager.getLogger(MessageChecks.class);

    private MessageChecks() {}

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
                || message.entries().stream().allMatch(EntryCheck::isReadable)) {
            return true;
        }
        LOG.warn(
                "dropped a proposal that cannot be decoded: from={}", apply.nameOf(message.from()));
        return false;
    }
}
