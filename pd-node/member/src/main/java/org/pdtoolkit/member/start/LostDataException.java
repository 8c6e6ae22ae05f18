package org.pdtoolkit.member.start;

/** Signals that a running member lacks log entries that it has acknowledged to the leader. */
public final class LostDataException extends NodeStartException {
    private static final long serialVersionUID = 1L;

    public LostDataException(long acknowledged, long lastIndex) {
        super(
                "this member has lost data: it has acknowledged entry "
                        + acknowledged
                        + " to the leader, but its log ends at "
                        + lastIndex
                        + ". Its data dir was wiped or replaced by an older copy, so it cannot vote"
                        + " safely. "
                        + RepairState.ADVICE);
    }
}
