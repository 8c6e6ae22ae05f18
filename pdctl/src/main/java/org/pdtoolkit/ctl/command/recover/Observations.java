package org.pdtoolkit.ctl.command.recover;

import java.time.Instant;
import java.util.List;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.model.NoResponse;

/**
 * The input of {@link Verdict}. The order of the lists has no effect.
 *
 * @param members the running members and the inspected data directories
 * @param silent the client and peer URLs at which no member identified itself
 */
public record Observations(List<Observed> members, List<NoResponse> silent, Instant now) {

    /** The response of a member with a quorum to a request for the PD leader. */
    public enum Service {
        /** No request was sent, or no PD leader served it. */
        NONE,
        /** A PD leader serves, and no store has ever joined. */
        EMPTY,
        SERVING
    }

    /**
     * The end of a member's Raft log.
     *
     * @param lastTerm the term of the last entry; 0 if the member reports only its commit index
     */
    public record Log(long lastTerm, long lastIndex, long commitIndex) {
        boolean exact() {
            return lastTerm > 0;
        }

        String text() {
            return exact()
                    ? "term " + lastTerm + ", index " + lastIndex
                    : "commit index " + commitIndex;
        }
    }

    /**
     * A running member or a data directory.
     *
     * @param removed whether the directory records that its member was removed
     */
    public record Observed(MemberReport report, Log log, Service service, boolean removed) {}
}
