package org.pdtoolkit.member;

/** Signals that this member was removed and must exit. The message is meant for the operator. */
public final class MemberRemovedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MemberRemovedException(String name, long memberId) {
        super(
                "member "
                        + Long.toHexString(memberId)
                        + " ("
                        + name
                        + ") was removed from the cluster and cannot rejoin it. To add this"
                        + " node again as a new member, run 'pd-node storage repair DIR"
                        + " --config FILE'");
    }
}
