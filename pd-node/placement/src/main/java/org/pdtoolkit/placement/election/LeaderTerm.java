package org.pdtoolkit.placement.election;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;

/**
 * One uninterrupted period as PD leader, from acquiring the leader key until stepping down.
 * Distinct from a Raft term. An instance is never reused.
 *
 * <p>Only the "cluster" thread modifies an instance; any thread may read it.
 */
public final class LeaderTerm {
    private final Bytes leaderKey;
    private final long raftTerm;
    private final long revision;
    private final List<Compare> guard;

    /** The values written in the same transaction as the leader key, by key. */
    private final Map<Bytes, Bytes> written;

    /** The lease attached to the leader key. Written only by the "cluster" thread. */
    private volatile long lease;

    /**
     * When the lease expires. Only increases, until {@link #reset} sets it to {@link
     * Long#MIN_VALUE}. Written only by the "cluster" thread.
     */
    private volatile long leaseDeadlineNanos;

    LeaderTerm(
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
        // Compare the leader key's create revision as well as its value, to reject a delayed write
        // from an earlier leadership of this member. PD compares only the value, which is the same
        // each time.
        this.guard =
                List.of(
                        Compare.valueEquals(leaderKey, memberValue),
                        Compare.createRevision(leaderKey, revision));
    }

    public Bytes leaderKey() {
        return leaderKey;
    }

    /** Returns the Raft term in which this member campaigned. */
    public long raftTerm() {
        return raftTerm;
    }

    public long lease() {
        return lease;
    }

    /**
     * Returns the create revision of the leader key, which uniquely identifies this period of
     * leadership.
     */
    public long revision() {
        return revision;
    }

    /**
     * Returns the transaction conditions that are true only while this member still holds this
     * leader key. {@link LeaderWriter} adds them to every write.
     */
    List<Compare> guard() {
        return guard;
    }

    /**
     * Returns the value written to {@code key} together with the leader key, at {@link #revision},
     * or {@code null} if there is none.
     */
    public Bytes written(Bytes key) {
        return written.get(key);
    }

    public long leaseDeadlineNanos() {
        return leaseDeadlineNanos;
    }

    /** Returns whether this member has given up this leadership. */
    public boolean ended() {
        return leaseDeadlineNanos == Long.MIN_VALUE;
    }

    /** Records that the leader key is now attached to another lease. */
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
