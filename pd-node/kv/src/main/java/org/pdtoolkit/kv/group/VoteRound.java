package org.pdtoolkit.kv.group;

import java.util.List;

/**
 * One round of vote requests, as one member saw it. The candidate sees every vote, and a voter only
 * its own.
 *
 * @param term the term that the candidate asked for
 * @param startNanos when the requests were sent or received, on the monotonic clock
 */
public record VoteRound(long candidate, Kind kind, long term, long startNanos, List<Vote> votes) {
    public VoteRound {
        votes = List.copyOf(votes);
    }

    /** The kind of the requests. */
    public enum Kind {
        PRE_VOTE("pre-vote"),
        VOTE("vote"),
        /** A vote that the leader has asked for, which needs no pre-vote. */
        TRANSFER("transfer");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    /** What became of a request. The texts are stored in election records. */
    public enum Result {
        NO_RESPONSE("no response", ""),
        GRANTED("granted", ""),
        /** Refused by a release that gives no reason. */
        REFUSED("refused", ""),
        NEWER_LOG("refused", "its log is newer"),
        HIGHER_TERM("refused", "its term is higher"),
        VOTED_FOR_ANOTHER("refused", "it has voted for another member"),
        HAS_LEADER("refused", "it has a leader"),
        WITHHELD("withheld", "it has just heard from the leader");

        private final String text;
        private final String reason;

        Result(String text, String reason) {
            this.text = text;
            this.reason = reason;
        }

        public String text() {
            return text;
        }

        /** Returns why the voter did not grant the request, or an empty string. */
        public String reason() {
            return reason;
        }
    }

    /**
     * The result of one request.
     *
     * @param nanos when the result was known; the round's start without a response
     */
    public record Vote(long voter, Result result, long nanos) {}
}
