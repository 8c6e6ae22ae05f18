package org.pdtoolkit.member;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Fence;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberState;
import org.pdtoolkit.kv.group.RaftElection;
import org.pdtoolkit.kv.group.RaftState;
import org.pdtoolkit.member.disk.RaftLog;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.member.group.Membership;
import org.pdtoolkit.member.loop.ConsensusLoop;
import org.pdtoolkit.raft.Role;

/**
 * Implements {@link Consensus}, which gives the layers above this module access to the state of the
 * Raft group.
 */
final class GroupView implements Consensus {
    private final long memberId;
    private final GroupState state;
    private final Membership membership;
    private final ConsensusLoop loop;
    private final CompletableFuture<Void> published;
    private final CompletableFuture<Void> removed;
    private volatile boolean stopping;
    private volatile CompletableFuture<Void> caughtUp = CompletableFuture.completedFuture(null);
    private volatile boolean promotedInLog;
    private volatile Supplier<MemberState> regions = () -> MemberState.SERVING;

    GroupView(
            long memberId,
            GroupState state,
            Membership membership,
            ConsensusLoop loop,
            CompletableFuture<Void> published,
            CompletableFuture<Void> removed) {
        this.removed = removed;
        this.memberId = memberId;
        this.state = state;
        this.membership = membership;
        this.loop = loop;
        this.published = published;
    }

    void reportRegions(Supplier<MemberState> source) {
        regions = source;
    }

    void onStopping() {
        stopping = true;
    }

    @Override
    public MemberState memberState() {
        if (storageDamage().isPresent()) {
            return MemberState.DAMAGED;
        }
        if (removed.isDone()) {
            return MemberState.REMOVED;
        }
        if (rival().isPresent()) {
            return MemberState.CONTESTED;
        }
        if (stopping) {
            return MemberState.STOPPING;
        }
        if (loop.isTransferring()) {
            return MemberState.HANDING_OVER;
        }
        MemberState ofRegions = regions.get();
        if (ofRegions == MemberState.LOADING) {
            return ofRegions;
        }
        if (leaderId() == 0) {
            return published.isDone() ? MemberState.SERVING : MemberState.STARTING;
        }
        return published.isDone() && !loop.isInstallingSnapshot()
                ? ofRegions
                : MemberState.CATCHING_UP;
    }

    /**
     * Marks the applied member list as possibly outdated until {@code ready} completes.
     *
     * @param promoted whether the log has a promotion of this member that is not applied yet
     */
    void onRestart(CompletableFuture<Void> ready, boolean promoted) {
        caughtUp = ready;
        promotedInLog = promoted;
    }

    @Override
    public boolean isLearner() {
        return !(promotedInLog && isCatchingUp()) && Consensus.super.isLearner();
    }

    @Override
    public boolean isCatchingUp() {
        return !caughtUp.isDone();
    }

    @Override
    public boolean reachesQuorum(long id) {
        return !state.isPeerCutOff(id);
    }

    @Override
    public Optional<String> storageDamage() {
        return state.storageDamage();
    }

    @Override
    public Optional<String> rival() {
        return state.rival();
    }

    @Override
    public boolean isSlow() {
        return state.isSlow();
    }

    @Override
    public long memberId() {
        return memberId;
    }

    @Override
    public long leaderId() {
        return state.softState().leader();
    }

    @Override
    public long term() {
        return state.softState().term();
    }

    @Override
    public long leaderChanges() {
        return state.leaderChanges();
    }

    @Override
    public boolean leading() {
        return state.leading();
    }

    @Override
    public long candidacy() {
        return state.candidacy();
    }

    @Override
    public Fence fence() {
        return rival().isPresent() ? Fence.CLOSED : state.fence();
    }

    @Override
    public long diskDeadlineNanos() {
        return state.diskDeadlineNanos();
    }

    @Override
    public void retainLease(long id) {
        state.retainedLease(id);
    }

    @Override
    public History history() {
        return state.stamp().lineage().history();
    }

    @Override
    public List<Member> members() {
        return membership.members();
    }

    @Override
    public boolean recentlyActive(long id) {
        return state.activePeers().contains(id);
    }

    @Override
    public boolean isCaughtUp(long id) {
        return state.caughtUpPeers().contains(id);
    }

    @Override
    public boolean holdsRegions(long id) {
        return state.peerHoldsRegions(id);
    }

    @Override
    public void rankSuccessorsWith(Supplier<List<Member>> ranking) {
        state.successors(ranking);
    }

    @Override
    public RaftElection latestElection() {
        return loop.trace().latest();
    }

    RaftState raftState(RaftLog log, long nowNanos) {
        GroupState.SoftState soft = state.softState();
        OptionalLong contact =
                soft.role() == Role.LEADER
                        ? OptionalLong.of(nowNanos)
                        : loop.trace().lastContactNanos();
        RaftLog.Position last = log.last();
        return new RaftState(
                isLearner()
                        ? "learner"
                        : soft.role().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                soft.term(),
                log.vote(),
                last.index(),
                last.term(),
                Math.max(state.committedIndex(), state.appliedIndex()),
                state.appliedIndex(),
                log.snapshotIndex(),
                contact.stream().map(at -> Math.max(0, nowNanos - at) / 1_000_000L).findAny());
    }

    @Override
    public CompletableFuture<Void> transferLeader(long target) {
        return loop.transferLeader(target);
    }
}
