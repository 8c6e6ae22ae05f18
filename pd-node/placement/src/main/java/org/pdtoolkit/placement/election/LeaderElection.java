package org.pdtoolkit.placement.election;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.StepDownReason;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * The PD leader election loop of one member (ADR 0002).
 *
 * <p>Only the Raft leader campaigns, so the PD and Raft leader are the same member. It first
 * deletes any existing leader key. This is safe: another member's {@link LeaderFence} expired
 * before this member could be elected, and a key that names this member is left over.
 *
 * <p>Use only on the "cluster" thread. Callbacks of an abandoned election attempt are ignored.
 */
public final class LeaderElection {

    private static final long NANOS_PER_MILLI = 1_000_000L;
    static final String DISK_STALLED = "disk stalled";
    static final String CANNOT_START = "leader initialization failed repeatedly";
    private static final long NEVER = Long.MAX_VALUE;
    private static final long RETRY_NANOS = 200 * NANOS_PER_MILLI;

    /** The number of failed initializations in a row after which the pause begins to double. */
    private static final int PROMPT_PROMOTIONS = 6;

    /** The number of failed campaigns after a Raft election that are repeated without a pause. */
    private static final int PROMPT_RESTARTS = 3;

    private static final int PAUSE_DOUBLINGS_MAX = 6;

    /** A load that ends sooner is not worth a second election, or a half-open leader. */
    private static final long SHORT_LOAD_NANOS = 1_000 * NANOS_PER_MILLI;

    /** The time in which the voters report whether they have the regions. */
    private static final long REPORT_NANOS = 200 * NANOS_PER_MILLI;

    private final OwnerThreadKv kv;
    private final Consensus consensus;
    private final TimeSource time;
    private final LeaderFence fence;
    private final Leadership leadership;
    private final List<LeaderService> duties;
    private final BiConsumer<LeaderTerm, Boolean> publish;
    private final LeaderCampaign campaign;
    private final EventSink events;
    private final CampaignThrottle throttle = new CampaignThrottle();
    private final Bytes leaderKey;

    private final KeyWatch watch;
    private final Successors successors;

    private final Deque<LeaderService> entered = new ArrayDeque<>();

    private ElectionState state = ElectionState.STOPPED;

    /** Incremented when an attempt is abandoned; responses to older attempts are ignored. */
    private long attempt;

    /** Raft term in which the in-flight request was sent. */
    private long attemptRaftTerm;

    /** The last Raft term in which this member campaigned for PD leader as a Raft candidate. */
    private long candidacy;

    /** The number of campaigns that have failed in the Raft term {@link #candidacy}. */
    private int candidacyFailures;

    private long pauseUntilNanos;

    /** Whether the current retry delay ends early if this member becomes Raft leader. */
    private boolean pauseAsFollower;

    /** The number of initializations that have failed since this member last served. */
    private int failedPromotions;

    /** The Raft term whose end also ends the current retry delay; 0 for a short delay. */
    private long longPauseTerm;

    /** This member's period as PD leader; non-null only while ENTERING or LEADING. */
    private LeaderTerm term;

    private BiConsumer<Member, String> unfit = (target, reason) -> {};
    private long startNanos;

    /** A process loads only once. A second handover could keep all members from serving. */
    private boolean handedOverWhileLoading;

    /** Number of leader services that are still starting after this member's election. */
    private int unready;

    private Leadership.KeepAlive keeper;
    private long campaignStartNanos;

    /** When this leader found its disk stalled, or {@link #NEVER} while the disk responds. */
    private long diskStalledNanos;

    /** Id of the known PD leader, or 0. Written only by the "cluster" thread. */
    private volatile long knownLeaderId;

    /**
     * @param publish receives the term in which clients are served, or null when serving ends, and
     *     whether the regions are loaded
     */
    public LeaderElection(
            OwnerThreadKv kv,
            Consensus consensus,
            TimeSource time,
            Leadership leadership,
            KeyPath keys,
            List<LeaderService> duties,
            BiConsumer<LeaderTerm, Boolean> publish,
            PlacementConfig config,
            EventSink events) {
        this.kv = kv;
        this.consensus = consensus;
        this.time = time;
        this.fence = new LeaderFence(consensus, time);
        this.leadership = leadership;
        this.leaderKey = keys.leader();

        this.watch = new KeyWatch(kv, leaderKey, this::keyChanged, revision -> watchCompacted());
        this.successors = new Successors(consensus);
        this.duties = List.copyOf(duties);
        this.publish = publish;
        this.campaign =
                new LeaderCampaign(
                        kv, consensus, leadership, leaderKey, this.duties, config, events);
        this.events = events;
    }

    public Successors successors() {
        return successors;
    }

    /** Returns the known PD leader's id, or 0. Returns this member's id only once it serves. */
    public long knownLeaderId() {
        return knownLeaderId;
    }

    public void start() {
        if (state == ElectionState.STOPPED) {
            startNanos = time.monotonicNanos();
            findLeader();
        }
    }

    /** Steps down, revokes the lease and stops the loop. */
    public void stop() {
        if (term != null) {

            stepDown(StepDownReason.STOPPING);
        }
        attempt++;
        watch.close();
        knownLeaderId = 0;
        moveTo(ElectionState.STOPPED);
    }

    /** Advances the loop and detects the loss of Raft leadership. Must be called frequently. */
    public void tick() {
        long now = time.monotonicNanos();
        if (campaignIfCandidate()) {
            return;
        }
        switch (state) {
            case STOPPED, HANDING_OVER -> {
                // Nothing to do: the loop is stopped, or waits for a leader transfer.
            }
            case SEEKING, CLEARING -> retryIfTermChanged();
            case PAUSING -> pauseTick(now);
            case FOLLOWING -> followTick(now);
            case CAMPAIGNING -> campaignTick();
            case ENTERING, LEADING -> leaderTick(now);
        }
    }

    /**
     * Campaigns for PD leader while this member is still collecting Raft votes, so that its writes
     * as PD leader directly follow its first log entry. Nothing is written if the local store was
     * stale or another member wins.
     */
    private boolean campaignIfCandidate() {
        long standing = consensus.candidacy();
        boolean free =
                term == null
                        && state != ElectionState.STOPPED
                        && state != ElectionState.HANDING_OVER;
        if (!free || standing == 0 || standing == candidacy) {
            return false;
        }
        candidacy = standing;
        candidacyFailures = 0;
        loseLeader();
        campaign(standing);
        return true;
    }

    private void moveTo(ElectionState next) {
        if (!next.mayFollow(state) || next.hasTerm() != (term != null)) {
            throw new IllegalStateException(
                    "invalid election transition from " + state + " to " + next);
        }
        state = next;
    }

    private void loseLeader() {
        if (knownLeaderId != 0) {
            events.accept(new PlacementEvent.LeaderLost(knownLeaderId));
            knownLeaderId = 0;
        }
    }

    // --- finding and following the leader

    private void findLeader() {
        attempt++;
        if (consensus.leaderId() == 0) {
            pause();
            return;
        }
        moveTo(ElectionState.SEEKING);
        attemptRaftTerm = consensus.term();
        long mine = attempt;
        BiConsumer<OpResult.Range, KvException> then =
                (read, error) -> {
                    if (mine != attempt) {
                        return;
                    }
                    if (error != null) {
                        events.accept(
                                new PlacementEvent.StoreRetry(
                                        "reading the leader key", error.getMessage()));
                        pause();
                    } else {
                        onLeaderKeyRead(read);
                    }
                };
        if (consensus.leading()) {
            // The Raft leader has applied all writes of earlier leaders, so read locally.
            kv.readLocal(leaderKey, then);
        } else {
            kv.read(leaderKey, then);
        }
    }

    private void onLeaderKeyRead(OpResult.Range read) {
        watch.open(read.revision() + 1);
        KeyValue pair = read.first();
        if (mayCampaign()) {
            campaign(consensus.term());
            return;
        }
        long holder = pair == null ? 0 : campaign.holderOf(pair);
        if (pair == null) {
            awaitLeader();
        } else if (holder == consensus.memberId()) {
            clear(pair);
        } else {
            follow(holder, pair.modRevision());
        }
    }

    /** Returns whether this member is the confirmed Raft leader and its disk is responsive. */
    private boolean mayCampaign() {
        return fence.isConfirmedRaftLeader() && fence.diskResponds();
    }

    private void follow(long holder, long revision) {
        moveTo(ElectionState.FOLLOWING);
        pauseUntilNanos = time.monotonicNanos() + RETRY_NANOS;
        boolean news = knownLeaderId != holder && holder != 0;
        knownLeaderId = holder;
        if (news) {
            events.accept(new PlacementEvent.LeaderFound(holder, revision));
        }
    }

    private void awaitLeader() {
        follow(0, 0);
    }

    /** Retries if the Raft term changed: a request to a dead leader can hang until timeout. */
    private void retryIfTermChanged() {
        if (consensus.term() != attemptRaftTerm) {
            findLeader();
        }
    }

    private void followTick(long now) {
        if (mayCampaign()) {
            findLeader();
        } else if (knownLeaderId != 0 && consensus.leaderId() == 0) {
            // Forget the PD leader: it cannot serve without a Raft leader, even if its key exists.
            loseLeader();
            awaitLeader();
        } else if (knownLeaderId == 0 && now >= pauseUntilNanos && consensus.leaderId() != 0) {
            findLeader();
        }
    }

    private void pause() {
        moveTo(ElectionState.PAUSING);
        knownLeaderId = 0;
        pauseUntilNanos = time.monotonicNanos() + RETRY_NANOS;
        pauseAsFollower = !consensus.leading();
        longPauseTerm = 0;
    }

    /** Slows campaigns that keep failing, as on an invalid record. Each one writes to the log. */
    private void extendPause() {
        int doublings = Math.min(failedPromotions - PROMPT_PROMOTIONS, PAUSE_DOUBLINGS_MAX);
        if (state == ElectionState.PAUSING && doublings > 0) {
            pauseUntilNanos = time.monotonicNanos() + (RETRY_NANOS << doublings);
            longPauseTerm = consensus.term();
        }
    }

    private void pauseTick(long now) {
        if (now >= pauseUntilNanos
                || (pauseAsFollower && consensus.leading())
                || (longPauseTerm != 0 && longPauseTerm != consensus.term())) {
            findLeader();
        }
    }

    /** Deletes a former leader's leftover leader key, unless it has changed since it was read. */
    private void clear(KeyValue pair) {
        attempt++;
        moveTo(ElectionState.CLEARING);
        attemptRaftTerm = consensus.term();
        knownLeaderId = 0;
        long mine = attempt;
        campaign.removeStaleKey(
                kv,
                pair,
                (result, error) -> {
                    if (mine != attempt) {
                        return;
                    }
                    if (error != null) {
                        events.accept(
                                new PlacementEvent.StoreRetry(
                                        "removing a stale leader key", error.getMessage()));
                        pause();
                    } else if (!result.succeeded()) {
                        findLeader();
                    } else if (mayCampaign()) {
                        campaign(consensus.term());
                    } else {
                        awaitLeader();
                    }
                });
    }

    // --- watching the leader key

    private void keyChanged(WatchListener.Event change) {
        KeyValue pair = change.pair();
        switch (change.type()) {
            case DELETE -> {
                if (term != null && pair.modRevision() > term.revision()) {
                    resign(term, StepDownReason.LEADER_KEY_LOST);
                } else if (state == ElectionState.FOLLOWING) {
                    loseLeader();
                    awaitLeader();
                }
            }
            case PUT -> {
                // Only the creation of the key means a new leader; an overwrite does not.
                if (pair.createRevision() == pair.modRevision()) {
                    onLeaderKeyCreated(campaign.holderOf(pair), pair.modRevision());
                }
            }
        }
    }

    private void onLeaderKeyCreated(long holder, long revision) {
        boolean own = holder == consensus.memberId();
        // Use the watch event even while reading the leader key: the event is usually faster.
        boolean looking = state == ElectionState.SEEKING || state == ElectionState.HANDING_OVER;
        if (state == ElectionState.FOLLOWING && own) {
            findLeader(); // This member's abandoned campaign created the key late.
        } else if (state == ElectionState.FOLLOWING || (looking && !own)) {
            attempt++;
            follow(holder, revision);
        }
    }

    private void watchCompacted() {
        if (state == ElectionState.FOLLOWING) {
            findLeader();
        } else {
            // Watch only future changes: if the key was deleted, the leader's next write fails.
            watch.open(0);
        }
    }

    // --- campaigning and leading

    /** Campaigns in the Raft term in which this member is leader or candidate. */
    private void campaign(long raftTerm) {
        attempt++;
        attemptRaftTerm = raftTerm;
        moveTo(ElectionState.CAMPAIGNING);
        knownLeaderId = 0;
        campaignStartNanos = time.monotonicNanos();
        long mine = attempt;
        campaign.run(
                raftTerm,
                () -> mine == attempt,
                revision -> watch.open(revision + 1),
                outcome -> {
                    if (outcome.term() == null) {
                        campaignLost(outcome.reason());
                    } else {
                        beginTerm(outcome.term());
                    }
                });
    }

    private void campaignLost(String reason) {
        if (attemptRaftTerm == candidacy && ++candidacyFailures <= PROMPT_RESTARTS) {
            // Start over: this member lost the Raft election, or campaigned on stale data.
            findLeader();
        } else {
            events.accept(new PlacementEvent.CampaignLost(reason));
            pause();
        }
    }

    private void campaignTick() {
        // Read candidacy before leading(): the opposite order could mistake a Raft win for a loss.
        boolean standing = consensus.candidacy() == attemptRaftTerm;
        if (!standing && !(consensus.leading() && consensus.term() == attemptRaftTerm)) {
            findLeader();
        }
    }

    private void beginTerm(LeaderTerm won) {
        term = won;
        moveTo(ElectionState.ENTERING);
        keeper =
                leadership.keeper(
                        won,
                        () -> resign(won, StepDownReason.LEASE_LOST),
                        (renewed, took, sinceLast, left) ->
                                events.accept(
                                        new PlacementEvent.LeaseRenewal(
                                                renewed, took, sinceLast, left)));
        diskStalledNanos = NEVER;
        events.accept(new PlacementEvent.CampaignWon(won.lease(), won.revision()));
        unready = duties.size();
        for (LeaderService duty : duties) {
            if (term != won) {
                return; // A service failed to start, so this member has stepped down.
            }
            entered.push(duty);
            duty.startTerm(won, reason -> ready(won, duty, reason));
        }
    }

    private void ready(LeaderTerm mine, LeaderService duty, String failure) {
        if (term != mine) {
            return;
        }
        if (failure != null) {
            events.accept(new PlacementEvent.PromotionFailed(duty.name(), failure));
            resign(mine, StepDownReason.PROMOTION_FAILED);
            failedPromotions++;
            extendPause();
            return;
        }
        unready--;
        if (unready == 0) {
            promote(mine);
        }
    }

    private void promote(LeaderTerm mine) {
        moveTo(ElectionState.LEADING);
        failedPromotions = 0;
        publish.accept(mine, true);
        knownLeaderId = consensus.memberId();
        long tookMillis = (time.monotonicNanos() - campaignStartNanos) / NANOS_PER_MILLI;
        events.accept(new PlacementEvent.LeaderElected(mine.lease(), mine.revision(), tookMillis));
    }

    private void leaderTick(long now) {
        // Count from the first sight of the stall: after a pause of the whole process, the last
        // fsync is old although the disk works.
        boolean stalled = !fence.diskResponds() && !fence.isOnlyVoter();
        diskStalledNanos = stalled ? Math.min(diskStalledNanos, now) : NEVER;
        if (!consensus.leading() || consensus.term() != term.raftTerm()) {
            resign(term, StepDownReason.RAFT_LEADERSHIP_LOST);
        } else if (stalled && now - diskStalledNanos > leadership.leaseNanos()) {
            stepDown(StepDownReason.DISK_STALLED);
            transferToAny(DISK_STALLED);
        } else {
            keeper.tick(now);
            if (state == ElectionState.ENTERING
                    && unready == 1
                    && duties.stream().anyMatch(LeaderService::isLoadingRegions)) {
                loadingTick(now);
            }
        }
    }

    /**
     * Hands over to a member that is ready while only this member's regions are missing, which
     * takes minutes with millions of them. If there is none, serves the calls that need no region
     * (ADR 0006).
     */
    private void loadingTick(long now) {
        if (knownLeaderId != 0
                || now - startNanos < SHORT_LOAD_NANOS
                || now - campaignStartNanos < REPORT_NANOS) {
            return;
        }
        successors.onBootstrapped();
        Optional<Member> ready =
                successors.ranking().stream()
                        .filter(member -> successors.obstacleOf(member) == Successors.Obstacle.NONE)
                        .findFirst();
        if (ready.isPresent() && !handedOverWhileLoading) {
            handedOverWhileLoading = true;
            unfit.accept(ready.get(), "the leader is still loading its regions");
        } else {
            publish.accept(term, false);
            knownLeaderId = consensus.memberId();
        }
    }

    /** Steps down and resumes the election loop, unless leadership {@code of} already ended. */
    public void resign(LeaderTerm of, StepDownReason reason) {
        if (of == null || term != of) {
            return;
        }
        if (reason == StepDownReason.WINDOW_LOST && fence.isOnlyVoter()) {
            return; // No other member could persist the window, so keep retrying.
        }
        boolean servedNobody = state == ElectionState.ENTERING;
        stepDown(reason);
        if (reason == StepDownReason.RAFT_LEADERSHIP_LOST) {
            findLeader();
        } else if (servedNobody && throttle.recordFailure(time.monotonicNanos())) {
            transferToAny(CANNOT_START);
        } else {
            pause();
        }
    }

    /** Ends the PD leadership. Stops serving first, so that no request runs during the cleanup. */
    private void stepDown(StepDownReason reason) {
        attempt++;
        LeaderTerm ended = term;
        publish.accept(null, false);
        consensus.retainLease(0);
        if (reason == StepDownReason.HAND_OVER) {
            // Let the next leader delete the leader key: a write now would delay the transfer.
            ended.reset();
        } else {
            leadership.reset(ended);
        }
        knownLeaderId = 0;
        term = null;
        keeper = null;
        while (!entered.isEmpty()) {
            entered.pop().endTerm();
        }
        events.accept(new PlacementEvent.SteppedDown(reason));
    }

    private void transferToAny(String reason) {
        pause();
        successors.ranking().stream().findFirst().ifPresent(best -> unfit.accept(best, reason));
    }

    // --- for PlannedHandover

    /** Sets the listener that gets a successor and the reason when this member cannot serve. */
    void onUnfit(BiConsumer<Member, String> listener) {
        unfit = listener;
    }

    /** Returns this member's period as PD leader, or null. */
    LeaderTerm term() {
        return term;
    }

    boolean mayTransfer() {
        return state != ElectionState.STOPPED
                && state != ElectionState.HANDING_OVER
                && consensus.leading();
    }

    /** Returns the services' last writes. The caller must then end the term. */
    List<Op> prepareHandover() {
        List<Op> writes = new ArrayList<>();
        entered.forEach(service -> writes.addAll(service.prepareHandover()));
        return writes;
    }

    /** Stops serving and campaigning for a transfer. Returns the argument of {@link #resume}. */
    long suspend() {
        if (term != null) {
            stepDown(StepDownReason.HAND_OVER);
        }
        moveTo(ElectionState.HANDING_OVER);
        knownLeaderId = 0;
        return ++attempt;
    }

    /** Continues the loop after a transfer, unless it has found the next leader meanwhile. */
    void resume(long suspended, boolean transferred) {
        if (suspended == attempt && transferred) {
            findLeader();
        } else if (suspended == attempt) {
            pause();
        }
    }
}
