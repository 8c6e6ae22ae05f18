package org.pdtoolkit.raft;

import static org.pdtoolkit.raft.Formats.hex;

import java.util.List;

/**
 * A loggable event in the core. The server logs events and tests assert on them. The messages match
 * those of etcd, with ids in hexadecimal.
 */
public sealed interface RaftEvent {
    /** The log level of an event. */
    enum Level {
        DEBUG,
        INFO,
        WARN,
        ERROR
    }

    /** Returns the log message, without level and timestamp. */
    String text();

    default Level level() {
        return Level.INFO;
    }

    /**
     * For log messages: the last log entry and the current vote of the node that received a vote
     * request.
     */
    record Ballot(long node, long lastTerm, long lastIndex, long vote) {
        @Override
        public String toString() {
            return Formats.format(
                    "%x [logterm: %d, index: %d, vote: %x]", node, lastTerm, lastIndex, vote);
        }
    }

    /** The sender of a vote request and the position of its last entry. */
    record Candidate(MessageType type, long from, long lastTerm, long lastIndex) {
        static Candidate of(Message request) {
            return new Candidate(
                    request.type(), request.from(), request.logTerm(), request.index());
        }

        private String text(Ballot ballot, String verb, String preposition, long term) {
            return Formats.format(
                    "%s %s %s %s %x [logterm: %d, index: %d] at term %d",
                    ballot, verb, type, preposition, from, lastTerm, lastIndex, term);
        }
    }

    /** A node was constructed. */
    record Started(
            long node,
            List<Long> voters,
            long term,
            long commit,
            long applied,
            long lastIndex,
            long lastTerm)
            implements RaftEvent {
        @Override
        public String text() {
            StringBuilder peers = new StringBuilder();
            for (long voter : voters) {
                peers.append(peers.length() == 0 ? "" : ",").append(hex(voter));
            }
            return Formats.format(
                    "newRaft %x [peers: [%s], term: %d, commit: %d, applied: %d, lastindex: %d,"
                            + " lastterm: %d]",
                    node, peers, term, commit, applied, lastIndex, lastTerm);
        }
    }

    /** A new configuration took effect. */
    record ConfigurationSwitched(long node, String configuration) implements RaftEvent {
        @Override
        public String text() {
            return hex(node) + " switched to configuration " + configuration;
        }
    }

    /**
     * The node became follower, pre-candidate, candidate or leader. Also emitted if it already had
     * that role.
     */
    record RoleTaken(long node, Role role, long term) implements RaftEvent {
        @Override
        public String text() {
            String name =
                    switch (role) {
                        case FOLLOWER -> "follower";
                        case PRE_CANDIDATE -> "pre-candidate";
                        case CANDIDATE -> "candidate";
                        case LEADER -> "leader";
                    };
            return hex(node) + " became " + name + " at term " + term;
        }
    }

    /** The node started a campaign. */
    record CampaignStarted(long node, long term) implements RaftEvent {
        @Override
        public String text() {
            return hex(node) + " is starting a new election at term " + term;
        }
    }

    /** The node sent a vote request to {@code to}. */
    record VoteRequested(
            long node, long lastTerm, long lastIndex, MessageType type, long to, long term)
            implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x [logterm: %d, index: %d] sent %s request to %x at term %d",
                    node, lastTerm, lastIndex, type, to, term);
        }
    }

    /** The node received a vote response. */
    record VoteReceived(long node, MessageType type, boolean granted, long from, long term)
            implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x received %s%s from %x at term %d",
                    node, type, granted ? "" : " rejection", from, term);
        }
    }

    /** The vote tally after a response. */
    record VotesCounted(long node, MessageType type, int granted, int rejected)
            implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x has received %d %s votes and %d vote rejections",
                    node, granted, type, rejected);
        }
    }

    /** This node granted a (pre-)vote. */
    record VoteCast(Ballot ballot, Candidate candidate, long term) implements RaftEvent {
        @Override
        public String text() {
            return candidate.text(ballot, "cast", "for", term);
        }
    }

    /** This node rejected a (pre-)vote request. */
    record VoteRejected(Ballot ballot, Candidate candidate, long term) implements RaftEvent {
        @Override
        public String text() {
            return candidate.text(ballot, "rejected", "from", term);
        }
    }

    /** This node ignored a vote request because the leader lease has not expired. */
    record VoteIgnored(Ballot ballot, Candidate candidate, long term, int remainingTicks)
            implements RaftEvent {
        @Override
        public String text() {
            return candidate.text(ballot, "ignored", "from", term)
                    + ": lease is not expired (remaining ticks: "
                    + remainingTicks
                    + ")";
        }
    }

    /** This node received a message with a higher term and became a follower in that term. */
    record HigherTermReceived(long node, long term, MessageType type, long from, long messageTerm)
            implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x [term: %d] received a %s message with higher term from %x [term: %d]",
                    node, term, type, from, messageTerm);
        }
    }

    /** A message of an earlier term was ignored. */
    record LowerTermIgnored(long node, long term, MessageType type, long from, long messageTerm)
            implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x [term: %d] ignored a %s message with lower term from %x [term: %d]",
                    node, term, type, from, messageTerm);
        }
    }

    /** This node was asked to campaign, or timed out, but is not allowed to start an election. */
    record CampaignRefused(long node, String reason) implements RaftEvent {
        @Override
        public String text() {
            return hex(node) + " " + reason;
        }

        @Override
        public Level level() {
            return Level.WARN;
        }
    }

    /** The leader lost contact with a quorum. */
    record QuorumLost(long node) implements RaftEvent {
        @Override
        public String text() {
            return hex(node) + " stepped down to follower since quorum is not active";
        }

        @Override
        public Level level() {
            return Level.WARN;
        }
    }

    /** A follower was told to forget its leader. */
    record LeaderForgotten(long node, long leader, long term) implements RaftEvent {
        @Override
        public String text() {
            return Formats.format("%x forgetting leader %x at term %d", node, leader, term);
        }
    }

    /** A proposal was dropped. The caller also gets an exception. */
    record ProposalDropped(long node, String reason) implements RaftEvent {
        @Override
        public String text() {
            return hex(node) + " " + reason + "; dropping proposal";
        }
    }

    /** The leader started a leader transfer. */
    record TransferStarted(long node, long term, long to) implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x [term %d] starts to transfer leadership to %x", node, term, to);
        }
    }

    /** The leader aborted a leader transfer. */
    record TransferAborted(long node, long term, long to, String reason) implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x [term %d] abort transfer leadership to %x: %s", node, term, to, reason);
        }
    }

    /** The leader sent TimeoutNow immediately because the target's log is up to date. */
    record TimeoutNowSent(long node, long to) implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x sends MsgTimeoutNow to %x immediately as %x already has up-to-date log",
                    node, to, to);
        }
    }

    /** This node received TimeoutNow as the target of a leader transfer. */
    record TimeoutNowReceived(long node, long term, long from) implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x [term %d] received MsgTimeoutNow from %x and starts an election to get"
                            + " leadership.",
                    node, term, from);
        }
    }

    /** An append conflicts with this follower's log. */
    record ConflictFound(long index, long existingTerm, long conflictingTerm) implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "found conflict at index %d [existing term: %d, conflicting term: %d]",
                    index, existingTerm, conflictingTerm);
        }
    }

    /** Unstable entries were replaced, possibly while they were being written. */
    record UnstableReplaced(boolean everything, long index) implements RaftEvent {
        @Override
        public String text() {
            return everything
                    ? "replace the unstable entries from index " + index
                    : "truncate the unstable entries before index " + index;
        }
    }

    /** A stale acknowledgement of a disk write was ignored. */
    record StableIgnored(String entry) implements RaftEvent {
        @Override
        public String text() {
            return "entry at " + entry + "; ignoring";
        }
    }

    /** A snapshot is about to replace the log. */
    record RestoreStarted(String log, long index, long term) implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "log [%s] starts to restore snapshot [index: %d, term: %d]", log, index, term);
        }
    }

    /** A snapshot replaced the log and the configuration. */
    record SnapshotRestored(
            long node, long commit, long lastIndex, long lastTerm, long index, long term)
            implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x [commit: %d, lastindex: %d, lastterm: %d] restored snapshot [index: %d,"
                            + " term: %d]",
                    node, commit, lastIndex, lastTerm, index, term);
        }
    }

    /** A snapshot message was restored or ignored. */
    record SnapshotHandled(long node, long commit, boolean restored, long index, long term)
            implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x [commit: %d] %s snapshot [index: %d, term: %d]",
                    node, commit, restored ? "restored" : "ignored", index, term);
        }
    }

    /** The leader proposed to leave a joint configuration automatically. */
    record AutoLeaveStarted(String configuration) implements RaftEvent {
        @Override
        public String text() {
            return "initiating automatic transition out of joint configuration " + configuration;
        }
    }

    /** A proposed membership change was replaced by an empty entry. */
    record ConfChangeIgnored(long node, ConfChange change, String configuration, String reason)
            implements RaftEvent {
        @Override
        public String text() {
            return Formats.format(
                    "%x ignoring conf change %s at config %s: %s",
                    node, change, configuration, reason);
        }
    }

    /** A free-form diagnostic message. */
    record Note(Level level, String text) implements RaftEvent {}
}
