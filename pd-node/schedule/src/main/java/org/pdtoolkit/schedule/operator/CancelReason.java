package org.pdtoolkit.schedule.operator;

/** The reason why an operator was canceled. Reasons that PD also has use PD's text. */
public enum CancelReason {
    REGION_NOT_FOUND("region not found"),
    EPOCH_NOT_MATCH("epoch not match"),
    ALREADY_EXIST("already exist"),
    ADMIN_STOP("admin stop"),
    NOT_IN_RUNNING_STATE("not in running state"),
    TIMEOUT("timeout"),
    EXPIRED("expired"),
    NOT_IN_CREATE_STATUS("not in create status"),
    STALE_STATUS("stale status"),
    EXCEED_STORE_LIMIT("exceed store limit"),
    EXCEED_WAIT_LIMIT("exceed wait limit"),
    RELATED_MERGE_REGION("related merge region"),
    UNKNOWN("unknown"),

    /** A remaining step needs a store that was removed or sends no heartbeats. */
    STORE_UNAVAILABLE("store unavailable"),
    /**
     * The operator's next command would make the region lose its quorum, a replica or its leader.
     */
    UNSAFE("unsafe"),
    /** The operator's final layout is further from the placement rules than the present one. */
    BREAKS_RULES("breaks placement rules"),
    /** The region needs a repair, which is more urgent. */
    REPAIR_FIRST("gave way to a repair"),
    /** The same operator has just failed on the region, or no peer id is available yet. */
    RETRY_LATER("retry later");

    private final String text;

    CancelReason(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }
}
