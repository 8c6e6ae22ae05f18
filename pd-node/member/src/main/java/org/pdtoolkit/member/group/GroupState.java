package org.pdtoolkit.member.group;

import java.util.Set;
import org.pdtoolkit.raft.Role;

/**
 * What the node's threads tell each other about the Raft group, by volatile fields.
 *
 * <p>Each field has one writer; readers see each on its own, so only what is safe in any mixture
 * may be decided from several.
 */
public final class GroupState {
    /** Roles as of the last Ready. Writer: consensus. */
    public record SoftState(long leader, Role role, long term) {}

    /** Only touched by consensus. */
    private long lastLeader;

    private volatile SoftState softState = new SoftState(0, Role.FOLLOWER, 0);
    private volatile long quorumDeadlineNanos = Long.MIN_VALUE;
    private volatile long diskDeadlineNanos = Long.MIN_VALUE;
    private volatile Set<Long> activePeers = Set.of();
    private volatile long leaderChanges;
    private volatile long committedIndex;
    private volatile long appliedIndex;
    private volatile long appliedTerm;

    /** When the present leader became known; {@link Long#MIN_VALUE} before the first. */
    private volatile long leaderSinceNanos = Long.MIN_VALUE;

    public SoftState softState() {
        return softState;
    }

    /** Writer: consensus. */
    public void softState(SoftState now, long nowNanos) {
        if (now.role() != Role.LEADER || now.term() != softState.term()) {
            // A deadline belongs to the term in which it was earned.
            quorumDeadlineNanos = Long.MIN_VALUE;
        }
        if (now.leader() != 0 && now.leader() != lastLeader) {
            lastLeader = now.leader();
            leaderChanges = leaderChanges + 1;
        }
        if (now.leader() != 0 && now.leader() != softState.leader()) {
            leaderSinceNanos = nowNanos;
        }
        softState = now;
    }

    /**
     * Whether a request begun at that instant met the loss of the leader before the present one: it
     * began within two election timeouts before this one became known.
     */
    public boolean beganUnderLostLeader(long startNanos, long electionTimeoutNanos) {
        long since = leaderSinceNanos;
        return since != Long.MIN_VALUE
                && startNanos < since
                && since - startNanos < 2 * electionTimeoutNanos;
    }

    /** Times that another member was seen to lead. */
    public long leaderChanges() {
        return leaderChanges;
    }

    /**
     * Leader with the first entry of its own term applied. The term is compared, not a flag kept,
     * so that an old leadership cannot be taken for the new one.
     */
    public boolean leading() {
        return leadingTerm() != 0;
    }

    /** The term in which this member leads as {@link #leading} has it; 0 if it does not. */
    public long leadingTerm() {
        SoftState now = softState;
        return now.role() == Role.LEADER && appliedTerm == now.term() ? now.term() : 0;
    }

    /** See {@link org.pdtoolkit.kv.group.Consensus#candidacy}. */
    public long candidacy() {
        SoftState now = softState;
        boolean elected = now.role() == Role.LEADER && appliedTerm != now.term();
        return elected || now.role() == Role.CANDIDATE ? now.term() : 0;
    }

    /** Last index known to be committed. */
    public long committedIndex() {
        return committedIndex;
    }

    /** Writer: consensus. */
    public void committed(long index) {
        committedIndex = index;
    }

    public long quorumDeadlineNanos() {
        return quorumDeadlineNanos;
    }

    public void quorumDeadlineNanos(long deadline) {
        quorumDeadlineNanos = deadline;
    }

    public long diskDeadlineNanos() {
        return diskDeadlineNanos;
    }

    public void diskDeadlineNanos(long deadline) {
        diskDeadlineNanos = deadline;
    }

    /** Members that answered the leader lately; empty until it has looked. */
    public Set<Long> activePeers() {
        return activePeers;
    }

    public void activePeers(Set<Long> active) {
        activePeers = active;
    }

    public long appliedIndex() {
        return appliedIndex;
    }

    /** Writer: apply. */
    public void applied(long index, long term) {
        appliedTerm = term;
        appliedIndex = index;
    }
}
