package org.pdtoolkit.ctl.command.recover;

import java.util.List;
import java.util.Locale;
import org.pdtoolkit.ctl.command.recover.Observations.Log;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.NoResponse.Evidence;

/**
 * What is known about one entry of a member list.
 *
 * @param unit has the member's id as its name if the member was added and has never started
 * @param address the client URL at which the member responds; otherwise empty
 * @param movedTo the member's configured peer URLs if they differ from the stored ones
 * @param log {@code null} if the member has no data, or is unreachable and was not inspected
 * @param evidence whether a process runs at the member's addresses
 * @param damaged whether the member runs, but has left the cluster because of damaged storage
 * @param problem why the member is unreachable or its role unknown; otherwise empty
 */
record Node(
        String id,
        Unit unit,
        String address,
        boolean learner,
        Role role,
        List<String> movedTo,
        Log log,
        Evidence evidence,
        boolean damaged,
        String problem) {

    String name() {
        return unit.name();
    }

    boolean reachable() {
        return role != Role.UNREACHABLE;
    }

    boolean moved() {
        return !movedTo.isEmpty();
    }

    boolean started() {
        return !name().equals(id);
    }

    /** Returns whether the member may be running in a state that pdctl cannot read. */
    boolean unverified() {
        return role == Role.UNKNOWN && !damaged || !reachable() && evidence == Evidence.RUNNING;
    }

    String state() {
        if (!reachable() && log != null) {
            return "stopped";
        }
        return role == Role.UNCONFIRMED ? "unknown" : role.name().toLowerCase(Locale.ROOT);
    }
}
