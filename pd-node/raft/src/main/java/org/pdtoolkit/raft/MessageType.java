package org.pdtoolkit.raft;

/** The Raft message types. Their numbers are part of the wire format and must not change. */
public enum MessageType {
    /** Election timeout, or an explicit request to campaign. */
    HUP("MsgHup", Kind.LOCAL),
    /** Heartbeat timeout at the leader. */
    BEAT("MsgBeat", Kind.LOCAL),
    /**
     * A proposal to append entries. The message carries no term and may be forwarded to the leader.
     */
    PROP("MsgProp", Kind.REQUEST),
    /** Leader to peer: the entries after (index, logTerm), and the leader's commit index. */
    APP("MsgApp", Kind.REQUEST),
    /** Peer to leader: the logs match up to index, or the append is rejected with a hint. */
    APP_RESP("MsgAppResp", Kind.RESPONSE),
    /**
     * Candidate to voter: a vote request. The index and logTerm fields identify the candidate's
     * last entry.
     */
    VOTE("MsgVote", Kind.REQUEST),
    VOTE_RESP("MsgVoteResp", Kind.RESPONSE),
    /** Leader to peer: a snapshot. */
    SNAP("MsgSnap", Kind.REQUEST),
    /**
     * Leader to peer: a heartbeat. Carries the commit index, capped at the peer's match index, and
     * the sequence number of the latest read-index request.
     */
    HEARTBEAT("MsgHeartbeat", Kind.REQUEST),
    HEARTBEAT_RESP("MsgHeartbeatResp", Kind.RESPONSE),
    /** Reported by the transport: the last message to node {@code from} was not delivered. */
    UNREACHABLE("MsgUnreachable", Kind.LOCAL_RESPONSE),
    /**
     * Reported by the transport: the snapshot sent to node {@code from} arrived, or failed if
     * {@code reject} is set.
     */
    SNAP_STATUS("MsgSnapStatus", Kind.LOCAL),
    /** Tells the leader to check its quorum, once per election timeout. */
    CHECK_QUORUM("MsgCheckQuorum", Kind.LOCAL),
    /** Request to transfer leadership to the node named in the message's {@code from} field. */
    TRANSFER_LEADER("MsgTransferLeader", Kind.REQUEST),
    /** Leader to the transfer target: campaign immediately. */
    TIMEOUT_NOW("MsgTimeoutNow", Kind.REQUEST),
    /**
     * Request for the commit index that a linearizable read must wait for. The message carries no
     * term.
     */
    READ_INDEX("MsgReadIndex", Kind.REQUEST),
    READ_INDEX_RESP("MsgReadIndexResp", Kind.RESPONSE),
    PRE_VOTE("MsgPreVote", Kind.REQUEST),
    PRE_VOTE_RESP("MsgPreVoteResp", Kind.RESPONSE),
    /**
     * Core to append thread: persist the entries, hard state and snapshot in this message, then
     * send its attached responses.
     */
    STORAGE_APPEND("MsgStorageAppend", Kind.LOCAL),
    /** Append thread to core: the log is durable up to (index, logTerm). */
    STORAGE_APPEND_RESP("MsgStorageAppendResp", Kind.LOCAL_RESPONSE),
    /** Core to apply thread: apply these entries, then send the response. */
    STORAGE_APPLY("MsgStorageApply", Kind.LOCAL),
    /** Apply thread to core: these entries were applied. */
    STORAGE_APPLY_RESP("MsgStorageApplyResp", Kind.LOCAL_RESPONSE),
    /** Tells a follower to forget its current leader. */
    FORGET_LEADER("MsgForgetLeader", Kind.REQUEST);

    private enum Kind {
        REQUEST,
        RESPONSE,
        LOCAL,
        LOCAL_RESPONSE
    }

    private static final MessageType[] BY_NUMBER = values();

    private final String text;
    private final Kind kind;

    MessageType(String text, Kind kind) {
        this.text = text;
        this.kind = kind;
    }

    /** Returns the type's number on the wire. */
    public int number() {
        return ordinal();
    }

    /**
     * Returns the type with the given wire number.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static MessageType of(int number) {
        if (number < 0 || number >= BY_NUMBER.length) {
            throw new IllegalArgumentException("unknown raft message type " + number);
        }
        return BY_NUMBER[number];
    }

    /** Returns whether only the node itself or its storage threads may send this type. */
    public boolean isLocal() {
        return kind == Kind.LOCAL || kind == Kind.LOCAL_RESPONSE;
    }

    /** Returns whether this type is a response, which must come from a known peer. */
    public boolean isResponse() {
        return kind == Kind.RESPONSE || kind == Kind.LOCAL_RESPONSE;
    }

    /** Returns the name that etcd uses in its logs. */
    @Override
    public String toString() {
        return text;
    }
}
