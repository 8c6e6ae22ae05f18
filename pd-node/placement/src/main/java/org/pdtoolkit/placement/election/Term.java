package org.pdtoolkit.placement.election;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;

/**
 * One term of office as PD leader: from winning the leader key until stepping down. Never reused.
 *
 * <p>Thread: the owner renews, anyone reads.
 */
public final class Term {
    private final Bytes leaderKey;
    private final long raftTerm;
    private final long revision;
    private final List<Compare> guard;

    /** By key, what was written with the leader key. */
    private final Map<Bytes, Bytes> written;

    /** What the leader key hangs on. Single writer: the owner. */
    private volatile long lease;

    /** Only moves forward, {@link Long#MIN_VALUE} once reset. Single writer: the owner. */
    private volatile long leaseDeadlineNanos;

    Term(
            Bytes leaderKey,
            Bytes memberValue,
            long raftTerm,
            long lease,
            long revision,
            long leaseDeadlineNanos,
            Map<Bytes, Bytes> written) {
        this.leaderKey = leaderKey;
        this.raftTerm = raftTerm;
        this.lease = lease;
        this.revision = revision;
        this.leaseDeadlineNanos = leaseDeadlineNanos;
        this.written = Map.copyOf(written);
        // The value is PD's guard. It is the same in every term of this member, so alone
        // it would let a delayed write of an earlier term through; the create revision does not.
        this.guard =
                List.of(
                        Compare.valueEquals(leaderKey, memberValue),
                        Compare.createRevision(leaderKey, revision));
    }

    public Bytes leaderKey() {
        return leaderKey;
    }

    /** Raft term in which this member led the group when it campaigned. */
    public long raftTerm() {
        return raftTerm;
    }

    public long lease() {
        return lease;
    }

    /** Create revision of the leader key; names this term. */
    public long revision() {
        return revision;
    }

    /** What every write of this term has to require. */
    public List<Compare> guard() {
        return guard;
    }

    /**
     * What was written to {@code key} in the transaction that claimed the leader key, so at {@link
     * #revision}; {@code null} for nothing.
     */
    public Bytes written(Bytes key) {
        return written.get(key);
    }

    public long leaseDeadlineNanos() {
        return leaseDeadlineNanos;
    }

    /** The leader key hangs on another lease now. */
    void movedTo(long newLease) {
        lease = newLease;
    }

    void renew(long deadlineNanos) {
        if (leaseDeadlineNanos != Long.MIN_VALUE && deadlineNanos > leaseDeadlineNanos) {
            leaseDeadlineNanos = deadlineNanos;
        }
    }

    void reset() {
        leaseDeadlineNanos = Long.MIN_VALUE;
    }
}
