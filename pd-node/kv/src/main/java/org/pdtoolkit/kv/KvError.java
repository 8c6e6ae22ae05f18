package org.pdtoolkit.kv;

/** Error codes of the KV store. The error catalogue maps them to wire messages and status codes. */
public enum KvError {
    KEY_EMPTY(false),
    KEY_NOT_FOUND(false),
    VALUE_PROVIDED(false),
    LEASE_PROVIDED(false),
    TOO_MANY_OPS(false),
    DUPLICATE_KEY(false),
    COMPACTED(false),
    FUTURE_REVISION(false),
    LEASE_NOT_FOUND(false),
    LEASE_EXISTS(false),
    LEASE_TTL_TOO_LARGE(false),
    REQUEST_TOO_LARGE(false),
    /** The response would exceed this member's memory limit for a single read. */
    ANSWER_TOO_LARGE(false),
    TOO_MANY_REQUESTS(false),
    /** No leader accepted the proposal; nothing was written. */
    NO_LEADER(false),
    /** No leader accepted the proposal before the timeout; nothing was written. */
    NOT_PROPOSED(false),
    /** The request requires the leader, and this member is not the leader. */
    NOT_LEADER(false),
    /** The target of a leader transfer is unknown or not a voter. */
    BAD_TRANSFEREE(false),
    /** No member has that id. */
    MEMBER_NOT_FOUND(false),
    /** The id belongs to an existing or removed member. */
    MEMBER_EXISTS(false),
    /** Another member has one of these peer URLs. */
    PEER_URL_EXISTS(false),
    /** The peer URLs are missing or not of the form {@code scheme://host:port}. */
    MEMBER_URLS_INVALID(false),
    /** Only a learner can be promoted. */
    NOT_LEARNER(false),
    /** The learner has not caught up with the leader. */
    LEARNER_NOT_READY(false),
    TOO_MANY_LEARNERS(false),
    /** The change would leave fewer started members than a quorum. */
    NOT_ENOUGH_STARTED(false),
    /** This member is not connected to enough members for a safe membership change. */
    UNHEALTHY(false),
    /** The proposal was accepted, but not known to be committed before the timeout. */
    TIMEOUT(true),
    /** A TIMEOUT of a request made just before a leader election. */
    TIMEOUT_LEADER_FAILED(true),
    /**
     * A TIMEOUT while this member was disconnected from the leader or, as leader, from its quorum.
     */
    TIMEOUT_CONNECTION_LOST(true),
    /** The leader changed during the request. */
    LEADER_CHANGED(true),
    STOPPED(true),

    /** A member's store has exceeded its quota, or this write would exceed it. */
    NO_SPACE(false),
    /** A member's data differs from the other members' data, so writes are rejected. */
    CORRUPT(false),

    // Authentication is not enabled.
    AUTH_NOT_ENABLED(false),
    AUTH_FAILED(false),
    NO_PASSWORD_USER(false),
    INVALID_AUTH_TOKEN(false),
    /** Users, roles or permissions changed after the request was authenticated. */
    AUTH_OLD_REVISION(false),
    INVALID_AUTH_MANAGEMENT(false),
    PERMISSION_DENIED(false),
    PERMISSION_NOT_GIVEN(false),
    PERMISSION_NOT_GRANTED(false),
    ROOT_USER_MISSING(false),
    ROOT_ROLE_MISSING(false),
    USER_EMPTY(false),
    USER_EXISTS(false),
    USER_NOT_FOUND(false),
    ROLE_EMPTY(false),
    ROLE_EXISTS(false),
    ROLE_NOT_FOUND(false),
    ROLE_NOT_GRANTED(false);

    private final boolean outcomeUnknown;

    KvError(boolean outcomeUnknown) {
        this.outcomeUnknown = outcomeUnknown;
    }

    /** Returns whether a write that failed with this error may still take effect. */
    public boolean outcomeUnknown() {
        return outcomeUnknown;
    }
}
