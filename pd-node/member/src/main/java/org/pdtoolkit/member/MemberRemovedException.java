package org.pdtoolkit.member;

import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.StopMarker;

/**
 * Signals that this member was removed or superseded, and must exit. The message is meant for the
 * operator.
 */
public final class MemberRemovedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The reason for a removal within one history, whose other members have the same data. */
    static final String REMOVED = "was removed from the cluster and cannot rejoin it";

    /**
     * @param reason completes a sentence whose subject is the member
     */
    MemberRemovedException(NodeOptions options, long memberId, String reason) {
        super(
                "member "
                        + Long.toHexString(memberId)
                        + " ("
                        + options.name()
                        + ") "
                        + reason
                        + ". To add this node again as a new member, run 'pd-node storage repair"
                        + " DIR --config FILE'"
                        + (reason.equals(REMOVED) ? "" : lastCopy(options)));
    }

    private static String lastCopy(NodeOptions options) {
        return "; after a restore, first move the data out of DIR. The data is unchanged. If that"
                + " is the last good copy, save it with 'pd-node"
                + " storage export', stop the other cluster, delete "
                + StopMarker.REMOVED.in(options.dataDir())
                + " and start again, with --force-new-cluster if no quorum has this data";
    }
}
