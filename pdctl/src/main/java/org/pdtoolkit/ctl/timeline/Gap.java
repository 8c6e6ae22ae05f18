package org.pdtoolkit.ctl.timeline;

import java.time.ZoneId;
import org.pdtoolkit.ctl.text.TimeRange;
import org.pdtoolkit.ctl.text.Times;

/**
 * A period for which a result is incomplete.
 *
 * @param member the member whose history is missing; empty if there is no single one
 */
public record Gap(TimeRange period, String member, String reason, Cause cause) {
    /** Why a period is missing. */
    public enum Cause {
        /** The period ends where the cluster's history begins. */
        BEFORE_HISTORY,
        /** No member is known to have recorded the period, as without a PD leader. */
        NOT_RECORDED,
        /** Records exist or existed, but are not in the result. */
        UNREAD
    }

    Gap(TimeRange period, String member, String reason) {
        this(period, member, reason, Cause.UNREAD);
    }

    public boolean beforeHistory() {
        return cause == Cause.BEFORE_HISTORY;
    }

    /**
     * Returns whether a command that pd-ctl also has should mention this gap. A script gets a note
     * only about records that could not be read, because pd-ctl prints none for an idle period.
     */
    public boolean deservesNote(boolean terminal) {
        return terminal || cause == Cause.UNREAD;
    }

    /** Returns one sentence with the period and the reason. */
    public String text(ZoneId zone) {
        return beforeHistory()
                ? "the history begins at "
                        + Times.local(period.until(), zone)
                        + " "
                        + Times.zone(period.until(), zone)
                : "missing from " + period.text(zone) + ": " + reason;
    }
}
