package org.pdtoolkit.schedule.scheduler;

import java.util.Map;
import org.pdtoolkit.schedule.cluster.Reason;

/**
 * The current status of a scheduler, with the reasons why it skips stores.
 *
 * @param status the status that PD's diagnostic API returns
 * @param summary the number of skipped stores for each reason
 * @param at the time of the diagnosis, in monotonic milliseconds
 * @param stores the skipped stores, keyed by store id
 */
public record Diagnosis(
        String scheduler, Status status, String summary, long at, Map<Long, Verdict> stores) {

    /** The status of a scheduler. PD's API uses these names in lower case. */
    public enum Status {
        /** The scheduler is not running. */
        DISABLED,
        PAUSED,
        /** All scheduling is halted. */
        HALTED,
        /** The scheduler has created operators. */
        SCHEDULING,
        /** The scheduler is blocked, for example by a schedule limit. */
        PENDING,
        /** The scheduler has nothing to do. */
        NORMAL
    }

    /**
     * The reasons why a store is skipped.
     *
     * @param asSource why the store cannot be a source, or null if it can
     * @param asTarget why the store cannot be a target, or null if it can
     */
    public record Verdict(Reason asSource, Reason asTarget) {}
}
