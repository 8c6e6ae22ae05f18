package org.pdtoolkit.member.start;

/** Signals that a running member's log has lost entries, or has entries that the quorum lost. */
public final class LostDataException extends NodeStartException {
    private static final long serialVersionUID = 1L;

    private LostDataException(String message) {
        super(message);
    }

    /** Returns the error of a member that lacks entries that it has acknowledged to the leader. */
    public static LostDataException behind(long acknowledged, long lastIndex) {
        return new LostDataException(
                "this member has lost data: it has acknowledged entry "
                        + acknowledged
                        + " to the leader, but its log ends at "
                        + lastIndex
                        + ". Its data dir was wiped or replaced by an older copy, so it cannot vote"
                        + " safely. "
                        + RepairState.ADVICE);
    }

    /** Returns the error of a member whose entries the serving leader lacks. */
    public static LostDataException diverged(String leader, long index) {
        return new LostDataException(
                "this member's log differs at entry "
                        + index
                        + " from that of the leader "
                        + leader
                        + ", because a voter was started from an older copy of its data dir. This"
                        + " member's data is unchanged, and may have acknowledged writes that the"
                        + " cluster has lost. To continue without them, stop this member and run"
                        + " 'pd-node storage repair --force', which keeps the old data aside");
    }
}
