package org.pdtoolkit.ctl.command.recover;

import java.util.Locale;
import org.pdtoolkit.ctl.client.MemberStates.Role;

/**
 * What is known about one member.
 *
 * @param name the member's name, or its id if it has never started
 * @param host the host for ssh; empty if unknown
 * @param clientUrl empty if the member has never started
 * @param log {@code null} if the member is unreachable and its directory was not inspected
 * @param problem why the member is unreachable; otherwise empty
 */
record Node(
        String name,
        String host,
        String clientUrl,
        boolean learner,
        Role role,
        Log log,
        String problem) {

    /**
     * The end of a member's Raft log.
     *
     * @param lastTerm the term of the last entry; 0 if the member reports only its commit index
     */
    record Log(long lastTerm, long lastIndex, long commitIndex) {
        boolean exact() {
            return lastTerm > 0;
        }

        String text() {
            return exact()
                    ? "term " + lastTerm + ", index " + lastIndex
                    : "commit index " + commitIndex;
        }
    }

    boolean reachable() {
        return role != Role.UNREACHABLE;
    }

    boolean started() {
        return !clientUrl.isEmpty();
    }

    String state() {
        if (!reachable() && log != null) {
            return "stopped";
        }
        return role.name().toLowerCase(Locale.ROOT);
    }

    Unit unit() {
        return new Unit(name, host);
    }
}
