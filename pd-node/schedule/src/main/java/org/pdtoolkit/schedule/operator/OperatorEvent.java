package org.pdtoolkit.schedule.operator;

import java.util.Locale;

/** An event in an operator's life cycle, named as in PD's metric pd_schedule_operators_count. */
public enum OperatorEvent {
    /** The operator entered the waiting queue. */
    PUT,
    /** The operator was taken from the waiting queue. */
    GET,
    START,
    CREATE,
    /** The operator was checked against its region and has unfinished steps. */
    CHECK,
    /** The operator stopped running, for any reason. */
    REMOVE,

    FINISH,
    TIMEOUT,
    CANCEL,
    REPLACE,
    EXPIRE,

    EXCEED_LIMIT,
    NOT_FOUND,
    EPOCH_NOT_MATCH,
    ALREADY_HAVE,
    UNEXPECTED_STATUS,
    EXCEED_MAX_WAITING,
    EXPIRED,
    /** The operator was taken from the waiting queue but can no longer start. */
    CHECK_FAILED,
    DISAPPEAR,

    PROMOTE_ADD,
    PROMOTE_SUCCESS,
    PROMOTE_TIMEOUT,
    PROMOTE_STALE,

    /** The operator's next command is unsafe for the region. PD has no such event. */
    UNSAFE,
    /** A store that the operator needs has been unreachable for too long. PD has no such event. */
    UNAVAILABLE;

    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
