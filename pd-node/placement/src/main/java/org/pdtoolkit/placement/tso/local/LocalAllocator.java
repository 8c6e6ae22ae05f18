package org.pdtoolkit.placement.tso.local;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementEvent.AllocatorElected;
import org.pdtoolkit.placement.StepDownReason;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.election.Leadership;
import org.pdtoolkit.placement.election.LeaseReplacer;
import org.pdtoolkit.placement.tso.ClusterTime;
import org.pdtoolkit.placement.tso.Suffix;
import org.pdtoolkit.placement.tso.TimestampWindow;

/**
 * The Local TSO allocator of one datacentre on this member: campaigns, serves and steps down.
 *
 * <p>Members of the datacentre campaign as soon as no member holds the allocator's leader key;
 * other members only after a delay. Unlike PD leadership, this leadership is independent of the
 * Raft leader and relies on the lease alone. The winner persists an upper bound above all earlier
 * timestamps and then registers with the PD leader, which from then on synchronizes global
 * timestamps with it.
 *
 * <p>Not thread-safe; use only on the "cluster" thread. Each callback belongs to one election
 * attempt and is ignored once that attempt has ended.
 */
final class LocalAllocator {
    /** TTL of the allocator's lease, the same as PD's defaultAllocatorLeaderLease. */
    static final long LEASE_SECONDS = 3;

    private static final long NANOS_PER_MILLI = 1_000_000L;
    private static final long RETRY_NANOS = 200 * NANOS_PER_MILLI;
    private static final long UNKNOWN_NANOS = 1_000 * NANOS_PER_MILLI;

    /**
     * How long members of other datacentres wait before campaigning for an allocator that has no
     * leader.
     */
    private static final long REMOTE_CAMPAIGN_DELAY_NANOS = 3_000 * NANOS_PER_MILLI;

    /**
     * Timeout for initializing the allocator after winning its election. On timeout the member
     * releases the allocator key.
     */
    private static final long ENTER_NANOS_MAX = 3_000 * NANOS_PER_MILLI;

    private final AllocatorContext tools;
    private final String name;
    private final Leadership leadership;
    private final ClusterTime clusterTime;
    private final Consumer<LocalServingTerm> publish;

    private Datacentre known;
    private long knownRevision;

    /** Incremented when an attempt is abandoned; responses to older attempts are ignored. */
    private long attempt;

    /** Whether a campaign is in flight. */
    private boolean busy;

    private long nextNanos = Long.MIN_VALUE;
    private long freeSinceNanos = Long.MIN_VALUE;
    private long campaignStartNanos;

    /** The member that last ran the allocator, or 0 if this member has seen none. */
    private long previous;

    /** When the allocator was first seen without a leader; this member's failed attempts count. */
    private long leaderlessSinceNanos = Long.MIN_VALUE;

    /**
     * This member's current period as the allocator's leader; null unless it holds the allocator's
     * leader key.
     */
    private LeaderTerm term;

    private LeaseReplacer keeper;
    private TimestampWindow window;
    private boolean serving;

    /** The last logged reason for not serving. */
    private String lastLoggedReason = "";

    /**
     * @param publish receives the state for serving clients, or null when the allocator stops
     */
    LocalAllocator(AllocatorContext tools, String name, Consumer<LocalServingTerm> publish) {
        this.tools = tools;
        this.name = name;
        this.publish = publish;
        this.leadership =
                new Leadership(
                        tools.kv(),
                        tools.time(),
                        tools.keys().allocator(name),
                        tools.config().memberValue(),
                        LEASE_SECONDS);
        this.clusterTime =
                new ClusterTime(
                        tools.kv(),
                        tools.time(),
                        tools.keys().allocatorTimestamp(name),
                        tools.config().tsoSaveIntervalMillis() * NANOS_PER_MILLI);
        clusterTime.start();
    }

    void stop() {
        stepDown(StepDownReason.STOPPING);
        clusterTime.stop();
    }

    /** Updates the datacentre's state, as read from the KV store at {@code revision}. */
    void update(Datacentre datacentre, long revision) {
        known = datacentre;
        knownRevision = revision;
        // This member's own key names an earlier allocator only if it is from before its start.
        if (datacentre.held() && (datacentre.holder() != tools.memberId() || attempt == 0)) {
            previous = datacentre.holder();
            leaderlessSinceNanos = Long.MIN_VALUE;
        } else if (!serving && leaderlessSinceNanos == Long.MIN_VALUE) {
            leaderlessSinceNanos = tools.time().monotonicNanos();
        }
        tick();
    }

    /**
     * Returns the {@link TimestampWindow} if this member leads the allocator and has initialized
     * it, otherwise null. Use {@link #holds} to check the lease.
     */
    TimestampWindow window() {
        return window != null && window.oracle() != null ? window : null;
    }

    /** Returns whether this member holds the allocator key and its lease is still valid. */
    boolean holds() {
        return term != null && LocalServingTerm.holds(term, tools.time());
    }

    void tick() {
        long now = tools.time().monotonicNanos();
        if (term != null) {
            termTick(now);
        } else if (known != null && !busy && now >= nextNanos) {
            idleTick(now);
        }
    }

    private void termTick(long now) {
        boolean newer = knownRevision > term.revision();
        if (!LocalServingTerm.holds(term, tools.time())) {
            stepDown(StepDownReason.LEASE_LOST);
        } else if (newer && known.holderRevision() != term.revision()) {
            stepDown(StepDownReason.LEADER_KEY_LOST);
        } else if (serving && known.next() != 0 && known.next() != tools.memberId()) {
            stepDown(StepDownReason.HAND_OVER);
        } else if (!serving && now - campaignStartNanos > ENTER_NANOS_MAX) {
            fail("timed out registering with the PD leader");
        } else {
            keeper.tick(now);
            window.tick();
        }
    }

    private void idleTick(long now) {
        if (known.held()) {
            freeSinceNanos = Long.MIN_VALUE;
            if (known.holder() == tools.memberId()) {
                clear();
            }
            return;
        }
        if (freeSinceNanos == Long.MIN_VALUE) {
            freeSinceNanos = now;
        }
        if (mayCampaign(now)) {
            if (known.suffix() == 0) {
                askForSuffix();
            } else {
                campaign();
            }
        }
    }

    private boolean mayCampaign(long now) {
        if (known.next() != 0) {
            return known.next() == tools.memberId();
        }
        return known.members().contains(tools.memberId())
                || now - freeSinceNanos >= REMOTE_CAMPAIGN_DELAY_NANOS;
    }

    /**
     * Deletes the allocator's leader key if it is left over from this member's previous leadership.
     */
    private void clear() {
        pause(RETRY_NANOS);
        Bytes key = tools.keys().allocator(name);
        tools.kv()
                .txn(
                        List.of(Compare.createRevision(key, known.holderRevision())),
                        List.of(Op.Delete.of(key)),
                        List.of(),
                        (result, error) -> {});
    }

    /** Registers the datacentre with the PD leader, which assigns it a suffix. */
    private void askForSuffix() {
        pause(UNKNOWN_NANOS);
        var unused =
                tools.registrar()
                        .register(name)
                        .exceptionally(failure -> {
                            notReady(reason(failure));
                            return null;
                        });
    }

    private void campaign() {
        long mine = ++attempt;
        busy = true;
        campaignStartNanos = tools.time().monotonicNanos();
        Bytes next = tools.keys().nextAllocator(name);
        // Make the campaign also conditional on the key that names the target of an allocator
        // transfer, because a transfer may be requested at any time.
        Compare order =
                known.next() == 0
                        ? Compare.absent(next)
                        : Compare.valueEquals(next, decimal(tools.memberId()));
        int suffix = known.suffix();
        leadership.campaign(
                0,
                List.of(order, Compare.valueEquals(tools.keys().suffix(name), decimal(suffix))),
                () -> mine == attempt,
                outcome -> {
                    if (mine != attempt) {
                        if (outcome.term() != null) {
                            leadership.release(outcome.term());
                        }
                        return;
                    }
                    busy = false;
                    if (outcome.term() == null) {
                        pause(RETRY_NANOS);
                    } else {
                        enter(outcome.term(), suffix);
                    }
                });
    }

    private static Bytes decimal(long number) {
        return Bytes.utf8(Long.toUnsignedString(number));
    }

    private void enter(LeaderTerm won, int suffix) {
        term = won;
        keeper = leadership.replacer(won, () -> lost(won, StepDownReason.LEADER_KEY_LOST));
        window =
                new TimestampWindow(
                        tools.kv(),
                        tools.time(),
                        clusterTime,
                        tools.keys().allocatorTimestamp(name),
                        LongUnaryOperator.identity(),
                        new Suffix(PdDatacentres.SUFFIX_BITS, suffix),
                        tools.config(),
                        tools.events(),
                        this::lost);
        window.startTerm(
                won,
                reason -> {
                    if (term != won) {
                        return;
                    }
                    if (reason == null) {
                        register(won);
                    } else {
                        fail(reason);
                    }
                });
    }

    private void register(LeaderTerm won) {
        var unused =
                tools.registrar()
                        .register(name)
                        .thenCompose(leader ->
                                term == won
                                        ? window.advancePast(leader.timestamp())
                                        : CompletableFuture.completedFuture(0L))
                        .whenComplete((passed, failure) -> {
                            if (term != won) {
                                return;
                            }
                            if (failure == null) {
                                serve(won);
                            } else {
                                fail(reason(failure));
                            }
                        });
    }

    private void serve(LeaderTerm won) {
        serving = true;
        lastLoggedReason = "";
        publish.accept(new LocalServingTerm(name, won, window.oracle(), tools.time()));
        tools.events().accept(elected(won));
        previous = tools.memberId();
        leaderlessSinceNanos = Long.MIN_VALUE;
        if (known.next() == tools.memberId()) {
            // The allocator transfer is complete, so delete the key that names its target.
            Bytes next = tools.keys().nextAllocator(name);
            tools.kv()
                    .txn(
                            List.of(Compare.valueEquals(next, decimal(tools.memberId()))),
                            List.of(Op.Delete.of(next)),
                            List.of(),
                            (result, error) -> {});
        }
    }

    private AllocatorElected elected(LeaderTerm won) {
        long now = tools.time().monotonicNanos();
        boolean remote = !known.members().contains(tools.memberId());
        AllocatorElected.Cause cause;
        if (known.next() != tools.memberId()) {
            cause = previous == 0 ? AllocatorElected.Cause.FIRST : AllocatorElected.Cause.GONE;
        } else if (previous == 0 || remote || known.members().contains(previous)) {
            cause = AllocatorElected.Cause.TRANSFER;
        } else {
            cause = AllocatorElected.Cause.RETURN;
        }
        long since =
                leaderlessSinceNanos == Long.MIN_VALUE ? campaignStartNanos : leaderlessSinceNanos;
        return new AllocatorElected(
                name,
                won.revision(),
                (now - campaignStartNanos) / NANOS_PER_MILLI,
                previous,
                cause,
                remote,
                (now - since) / NANOS_PER_MILLI);
    }

    private void lost(LeaderTerm of, StepDownReason reason) {
        if (term == of) {
            stepDown(reason);
        }
    }

    /** Releases the key after a failed initialization, so that another member can campaign. */
    private void fail(String reason) {
        notReady(reason);
        stepDown(StepDownReason.PROMOTION_FAILED);
        pause(UNKNOWN_NANOS);
    }

    /**
     * Logs why the allocator is not ready, unless that reason was just logged. The same reason
     * recurs for as long as there is no PD leader.
     */
    private void notReady(String reason) {
        if (!reason.equals(lastLoggedReason)) {
            lastLoggedReason = reason;
            tools.events().accept(new PlacementEvent.AllocatorNotReady(name, reason));
        }
    }

    private static String reason(Throwable failure) {
        return String.valueOf(KvException.unwrapped(failure).getMessage());
    }

    /**
     * Gives up the allocator's leadership. Invalidates it first, so that no request is served
     * during the later steps.
     */
    private void stepDown(StepDownReason reason) {
        attempt++;
        busy = false;
        if (term == null) {
            return;
        }
        LeaderTerm ended = term;
        leadership.release(ended);
        publish.accept(null);
        term = null;
        keeper = null;
        window.endTerm();
        window = null;
        if (serving) {
            serving = false;
            tools.events().accept(new PlacementEvent.AllocatorSteppedDown(name, reason));
        }
        pause(RETRY_NANOS);
    }

    private void pause(long nanos) {
        nextNanos = tools.time().monotonicNanos() + nanos;
    }
}
