package org.pdtoolkit.ctl.client;

/**
 * The causes of a failure that commands act on; see {@link CtlException#is}. {@link ServerErrors}
 * recognizes those that a server reports.
 */
public enum Reason {
    /** The server does not have the endpoint, as opposed to the requested object. */
    MISSING_ROUTE,
    MISSING_OBJECT,
    NOT_BOOTSTRAPPED,
    NO_LEADER,
    /** The member refused the request before it handled or forwarded it, so nothing was changed. */
    NOT_HANDLED,
    /** etcd has no leader to propose a request to. */
    NO_RAFT_LEADER,
    /** The server gave up waiting, so the request may still take effect. */
    SERVER_TIMEOUT,
    /** A request without TLS reached a TLS port. */
    TLS_REQUIRED,
    /** etcd refuses a membership change because not enough members are connected. */
    UNHEALTHY_CLUSTER,
    /** etcd refuses a membership change because not enough members have started. */
    TOO_FEW_STARTED_MEMBERS,
    TOO_MANY_LEARNERS,
    LEARNER_BEHIND,
    /** The request went to a learner, which does not serve it. */
    SENT_TO_LEARNER,
    REVISION_COMPACTED,
    /** The revision was compacted, or does not exist yet. */
    REVISION_UNAVAILABLE,
    NO_OPERATOR,
    UNKNOWN_SETTING,
    /** A temporary value overrides the setting. */
    TEMPORARY_SETTING,
    /** A value has the wrong type or syntax. */
    UNDECODABLE,
    WHOLE_NUMBER_EXPECTED,
    /** The leader has given up waiting for the log or the regions of its successor. */
    SUCCESSOR_NOT_READY,
    /** A new leader of pd-server has not started a stored scheduler yet. Detected by pdctl. */
    SCHEDULER_NOT_STARTED,
    /** Another member responds at a member's client URL. Detected by pdctl. */
    OTHER_MEMBER,
    /** A response lacks a field, or has one of another type. Detected by pdctl. */
    INVALID_RESPONSE,

    /** A debug bundle lacks the response. Detected by pdctl. */
    NOT_IN_BUNDLE,
    /** A file that the command line names does not exist. Detected by pdctl. */
    MISSING_FILE
}
