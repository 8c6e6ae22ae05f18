package org.pdtoolkit.ctl.command.live;

import java.time.LocalTime;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.ctl.client.ClusterState;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * The result of one poll of {@code top}. Nothing in it is carried over from an earlier poll.
 *
 * @param state {@code null} if the poll failed
 * @param failure {@code null} if the poll succeeded
 * @param tsoRate timestamps per second; negative if unknown
 * @param evicted the ids of the stores whose leaders are evicted
 */
record TopSample(
        LocalTime time,
        ClusterState state,
        CtlException failure,
        List<MemberRow> members,
        double tsoRate,
        List<Alert> alerts,
        Set<String> evicted) {

    static final String HEALTHY = "healthy";

    /** The state of a member that is reachable while the cluster does not serve requests. */
    static final String RESPONDS = "responds";

    record MemberRow(String name, String state, String role, String priority, List<String> urls) {}

    /**
     * A line above the tables.
     *
     * @param severe whether requests to the cluster are failing
     */
    record Alert(boolean severe, String text) {}
}
