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
                        + ") was removed from the cluster and cannot rejoin it. To reuse this"
                        + " machine, add a new member and start it with an empty data dir");
    }
}
