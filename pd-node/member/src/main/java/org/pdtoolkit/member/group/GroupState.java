package org.pdtoolkit.member.group;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.pdtoolkit.kv.group.Fence;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.raft.Role;

/**
 * The state of the Raft group that the node's threads share through volatile fields.
 *
 * <p>Each field has one writer, except the fence and the stamp, which are written under this
 * object's lock. Reads of several fields are not atomic, so a decision based on several fields must
 * be safe for any mix of old and new values.
 */
public final class GroupState {
    /** The leader, role and term as of the last Ready. Written only by the consensus thread. */
    public record SoftState(long leader, Role role, long term) {}

    /**
     * The most recent known leader, used to count leader changes. Only the consensus thread
     * accesses this field.
     */
    private long lastLeader;

    private volatile SoftState softState = new SoftState(0, Role.FOLLOWER, 0);
    private volatile Fence fence = Fence.CLOSED;
    private volatile long diskDeadlineNanos = Long.MIN_VALUE;
    private volatile Set<Long> activePeers = Set.of();
    private volatile boolean cutOff;
    private volatile boolean slow;
    private final Set<Long> cutOffPeers = ConcurrentHashMap.newKeySet();
    private volatile Set<Long> caughtUpPeers = Set.of();
    private final Set<Long> peersWithRegions = ConcurrentHashMap.newKeySet();
    private volatile BooleanSupplier holdsRegions = () -> true;
    private volatile Supplier<List<Member>> successors = List::of;
    private volatile long catchUpIndex = Long.MAX_VALUE;
    private volatile long retainedLease;
    private volatile long leaderChanges;
    private volatile String storageDamage;
    private volatile long committedIndex;
    private volatile long appliedIndex;
    private volatile long appliedTerm;
    private volatile HistoryStamp stamp = HistoryStamp.of(Lineage.NONE, 0);
    private final Map<Long, HistoryStamp> peerStamps = new ConcurrentHashMap<>();

    private volatile EntryProof lastCommitted = EntryProof.NONE;

    /** The entries to name in the messages to peers whose logs conflict with this one. */
    private final Map<Long, EntryProof> conflicts = new ConcurrentHashMap<>();

    /** Where each peer's log was last found to differ. Outlasts the peer's process. */
    private final Map<Long, Long> diverged = new ConcurrentHashMap<>();

    private volatile String rival;

    /** When the current leader became known, or {@link Long#MIN_VALUE} before the first leader. */
    private volatile long leaderSinceNanos = Long.MIN_VALUE;

    public SoftState softState() {
        return softState;
    }

    /** Publishes the current leader, role and term. Called only on the consensus thread. */
    public synchronized void softState(SoftState now, long nowNanos) {
        if (storageDamage != null) {
            return;
        }
        if (now.role() != Role.LEADER || now.term() != softState.term()) {
            // The role or term has changed, so clear the deadline until which this member may serve
            // as leader. The quorum acknowledgement behind that deadline is valid only in its own
            // term.
            fence = Fence.CLOSED;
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
     * Returns whether a request was probably affected by the failure of the previous leader: it
     * started less than two election timeouts before the current leader became known.
     */
    public boolean beganUnderLostLeader(long startNanos, long electionTimeoutNanos) {
        long since = leaderSinceNanos;
        return since != Long.MIN_VALUE
                && startNanos < since
                && since - startNanos < 2 * electionTimeoutNanos;
    }

    /** Returns the number of leader changes that this member has seen. */
    public long leaderChanges() {
        return leaderChanges;
    }

    /**
     * Returns whether this member is the leader and has applied the first entry of its term. The
     * check compares term numbers instead of reading a flag, so that state left from an earlier
     * term cannot make it true.
     */
    public boolean leading() {
        return leadingTerm() != 0;
    }

    /** Returns the current term if this member is {@link #leading}, otherwise 0. */
    public long leadingTerm() {
        SoftState now = softState;
        return now.role() == Role.LEADER && appliedTerm == now.term() ? now.term() : 0;
    }

    /**
     * Returns the Raft term of this member's current campaign, or 0 if there is none. A campaign
     * lasts from becoming a candidate until {@link #leading} is true. See {@link
     * org.pdtoolkit.kv.group.Consensus#candidacy}.
     */
    public long candidacy() {
        SoftState now = softState;
        boolean elected = now.role() == Role.LEADER && appliedTerm != now.term();
        return elected || now.role() == Role.CANDIDATE ? now.term() : 0;
    }

    /** Returns the last index known to be committed. */
    public long committedIndex() {
        return committedIndex;
    }

    /** Publishes the commit index. Called only on the consensus thread. */
    public void committed(long index) {
        committedIndex = index;
    }

    public EntryProof lastCommitted() {
        return lastCommitted;
    }

    /** Publishes the last committed entry. Called only on the consensus thread. */
    public void lastCommitted(EntryProof entry) {
        lastCommitted = entry;
    }

    /** Returns the proof to send with a message to the peer. */
    public EntryProof proofFor(long peer) {
        return conflicts.isEmpty() ? lastCommitted : conflicts.getOrDefault(peer, lastCommitted);
    }

    /** Returns whether this member ignores the peer because their logs conflict. */
    public boolean hasConflict(long peer) {
        return !conflicts.isEmpty() && conflicts.containsKey(peer);
    }

    /** Records a conflict with the peer's log. Called only on the consensus thread. */
    public void conflict(long peer, EntryProof own) {
        conflicts.put(peer, own);
        if (own.overrules()) {
            diverged.put(peer, own.index());
        }
    }

    public void endConflict(long peer) {
        conflicts.remove(peer);
    }

    /** Records that the peer's committed entries up to the index show no conflict. */
    public void onMatchingLog(long peer, long index) {
        if (!diverged.isEmpty()) {
            diverged.computeIfPresent(peer, (id, at) -> index >= at ? null : at);
        }
    }

    /** Returns whether this member, as leader, has lacked entries of the peer's log. */
    public boolean hasOverruled(long peer) {
        return diverged.containsKey(peer);
    }

    /** Returns why this member refuses its clients in favor of an older cluster, if it does. */
    public Optional<String> rival() {
        return Optional.ofNullable(rival);
    }

    /** Sets the result of {@link #rival}, or clears it with {@code null}. */
    public void rival(String reason) {
        rival = reason;
    }

    public Fence fence() {
        return fence;
    }

    /** Opens or closes the fence. Called only on the consensus thread. */
    public synchronized void fence(Fence next) {
        fence = storageDamage == null ? next : Fence.CLOSED;
    }

    /** Moves the fence forward, unless it was closed or {@code term} has ended. */
    public synchronized void extendFence(long term, Fence later) {
        if (softState.term() == term) {
            fence = fence.extendedTo(later);
        }
    }

    /** Returns the lease that must not expire while this member leads, or 0. */
    public long retainedLease() {
        return retainedLease;
    }

    public void retainedLease(long id) {
        retainedLease = id;
    }

    public long diskDeadlineNanos() {
        return diskDeadlineNanos;
    }

    public void diskDeadlineNanos(long deadline) {
        diskDeadlineNanos = deadline;
    }

    /**
     * Returns the members that recently responded to the leader. Empty before the leader's first
     * tick.
     */
    public Set<Long> activePeers() {
        return activePeers;
    }

    public void activePeers(Set<Long> active) {
        activePeers = active;
    }

    /** Returns whether this follower has connections to too few voters to win an election. */
    public boolean isCutOff() {
        return cutOff;
    }

    public void cutOff(boolean value) {
        cutOff = value;
    }

    /** Returns whether a thread of this member has made no progress for too long to lead. */
    public boolean isSlow() {
        return slow;
    }

    public void slow(boolean value) {
        slow = value;
    }

    /** Returns whether a follower's latest response to this leader said it is cut off or slow. */
    public boolean isPeerCutOff(long peer) {
        return cutOffPeers.contains(peer);
    }

    public void peerCutOff(long peer, boolean value) {
        if (value) {
            cutOffPeers.add(peer);
        } else {
            cutOffPeers.remove(peer);
        }
    }

    /** Returns the members that have the entries which the leader committed a moment ago. */
    public Set<Long> caughtUpPeers() {
        return caughtUpPeers;
    }

    public void caughtUpPeers(Set<Long> caughtUp) {
        caughtUpPeers = caughtUp;
    }

    /**
     * Returns the index after which a follower with a new snapshot needs this leader's log, or
     * {@link Long#MAX_VALUE}.
     */
    public long catchUpIndex() {
        return softState.role() == Role.LEADER ? catchUpIndex : Long.MAX_VALUE;
    }

    public void catchUpIndex(long index) {
        catchUpIndex = index;
    }

    /** Returns whether this member has the leader's regions. True without a PD service. */
    public boolean holdsRegions() {
        return holdsRegions.getAsBoolean();
    }

    public void holdsRegions(BooleanSupplier source) {
        holdsRegions = source;
    }

    /** Returns whether a follower's latest response to this leader said it has the regions. */
    public boolean peerHoldsRegions(long peer) {
        return peersWithRegions.contains(peer);
    }

    public void peerHoldsRegions(long peer, boolean value) {
        if (value) {
            peersWithRegions.add(peer);
        } else {
            peersWithRegions.remove(peer);
        }
    }

    /** Returns the preferred successors, best first. Empty without a PD service. */
    public List<Member> successors() {
        return successors.get();
    }

    public void successors(Supplier<List<Member>> ranking) {
        successors = ranking;
    }

    /** Returns this member's history. The instance changes only when its value does. */
    public HistoryStamp stamp() {
        return stamp;
    }

    /** Changes the history atomically. The consensus thread changes only its proposal. */
    public synchronized void updateStamp(UnaryOperator<HistoryStamp> change) {
        HistoryStamp changed = change.apply(stamp);
        if (!changed.equals(stamp)) {
            stamp = changed;
        }
    }

    /** Returns the history that a peer has announced last, or {@code null}. */
    public HistoryStamp peerStamp(long peer) {
        return peerStamps.get(peer);
    }

    public void peerStamp(long peer, HistoryStamp announced) {
        peerStamps.put(peer, announced);
    }

    public long appliedIndex() {
        return appliedIndex;
    }

    /** Publishes the index and term of the last applied entry. Called only on the apply thread. */
    public void applied(long index, long term) {
        appliedTerm = term;
        appliedIndex = index;
    }

    /** Returns why this member has left the cluster, if its storage is damaged. */
    public Optional<String> storageDamage() {
        return Optional.ofNullable(storageDamage);
    }

    /**
     * Makes this member a follower without a leader for good, whatever the consensus thread still
     * reports. Returns false if damage was already recorded.
     */
    public synchronized boolean storageDamage(String cause) {
        if (storageDamage != null) {
            return false;
        }
        fence = Fence.CLOSED;
        softState = new SoftState(0, Role.FOLLOWER, softState.term());
        storageDamage = cause;
        return true;
    }
}
