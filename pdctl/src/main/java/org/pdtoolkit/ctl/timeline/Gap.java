package org.pdtoolkit.ctl.timeline;

import java.time.ZoneId;
import org.pdtoolkit.ctl.client.TimeRange;
import org.pdtoolkit.ctl.client.Times;

/**
 * A period for which a result is incomplete.
 *
 * @param member the member whose history is missing; empty if there is no single one
 * @param beforeHistory whether the period ends where the cluster's history begins, so that nothing
 *     was lost
 */
public record Gap(TimeRange period, String member, String reason, boolean beforeHistory) {
    Gap(TimeRange period, String member, String reason) {
        this(period, member, reason, false);
    }

    /** Returns one sentence with the period and the reason. */
    public String text(ZoneId zone) {
        return beforeHistory
                ? "the history begins at "
                        + Times.local(period.until(), zone)
                        + " "
                        + Times.zone(period.until(), zone)
                : "missing from " + period.text(zone) + ": " + reason;
    }
}
