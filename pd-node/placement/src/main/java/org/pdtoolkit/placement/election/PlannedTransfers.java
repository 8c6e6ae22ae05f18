package org.pdtoolkit.placement.election;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.WriteDrain;
import org.pdtoolkit.placement.election.Successors.Obstacle;

/**
 * Prepares a planned leader transfer while this member keeps serving: waits until the successor is
 * ready, and then until the HTTP writes in progress have finished (ADR 0030). A new request
 * replaces one that still waits for its successor.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public final class PlannedTransfers {
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /** Below the 30 s after which a follower gives up a request that it has forwarded. */
    private static final long READY_WAIT_SECONDS = 25;

    /** The target of a resignation, which is the best member at the time. */
    private static final long ANY = 0;

    private record Request(
            long target, String reason, long deadlineNanos, CompletableFuture<Void> done) {}

    private final Consensus consensus;
    private final TimeSource time;
    private final LeaderElection election;
    private final Successors successors;
    private final WriteDrain writes;

    /** The request that has not reached {@link LeaderElection} yet, or null. */
    private Request pending;

    /** Completes when the writes have finished; null unless {@link #pending} waits for that. */
    private CompletableFuture<Void> drained;

    private long drainDeadlineNanos;
    private boolean transferring;

    public PlannedTransfers(
            Consensus consensus, TimeSource time, LeaderElection election, WriteDrain writes) {
        this.consensus = consensus;
        this.time = time;
        this.election = election;
        this.successors = election.successors();
        this.writes = writes;
    }

    /** Transfers the leadership to a member; see {@link LeaderElection#transferTo}. */
    public CompletableFuture<Void> transferTo(long target, String reason) {
        if (transferring) {
            return CompletableFuture.failedFuture(
                    new PlacementException(
                            PlacementError.NOT_LEADER,
                            "not leader, or a leader transfer is already in progress"));
        }
        fail(PlacementError.STORE, "a later request has replaced this leader transfer");
        long deadlineNanos = time.monotonicNanos() + READY_WAIT_SECONDS * 1_000 * NANOS_PER_MILLI;
        Request request = new Request(target, reason, deadlineNanos, new CompletableFuture<>());
        pending = request;
        tick();
        return request.done();
    }

    /** Transfers the leadership to the best member that is ready. */
    public CompletableFuture<Void> resign() {
        return transferTo(ANY, "resignation requested");
    }

    Successors successors() {
        return successors;
    }

    boolean isBusy() {
        return pending != null || transferring;
    }

    public void tick() {
        if (pending == null) {
            return;
        }
        if (!consensus.leading()) {
            fail(PlacementError.NOT_LEADER, "not leader");
            return;
        }
        Optional<Member> target =
                pending.target() == ANY
                        ? successors.ranking().stream().findFirst()
                        : consensus.members().stream()
                                .filter(member -> member.id() == pending.target())
                                .findFirst();
        if (target.isEmpty()) {
            fail(
                    PlacementError.STORE,
                    pending.target() == ANY
                            ? "cannot resign: no other voting member is responding"
                            : "cannot transfer leadership: the member was removed");
            return;
        }
        Obstacle obstacle = successors.obstacleOf(target.get());
        if (obstacle == Obstacle.NONE) {
            drainAndTransfer(target.get());
        } else if (!obstacle.isElectable() || time.monotonicNanos() >= pending.deadlineNanos()) {
            fail(PlacementError.STORE, refusal(target.get(), obstacle));
        } else {
            admitWrites();
        }
    }

    private static String refusal(Member target, Obstacle obstacle) {
        String start = "cannot transfer leadership: member " + target.name() + " ";
        return switch (obstacle) {
            case LEARNER -> start + obstacle.text() + "; promote it first";
            case SILENT, UNFIT, NONE -> start + obstacle.text();
            case BEHIND, NO_REGIONS ->
                    start
                            + obstacle.text()
                            + " after "
                            + READY_WAIT_SECONDS
                            + " s; try again when its /pd/api/v2/ready responds with 200";
        };
    }

    private void drainAndTransfer(Member target) {
        long now = time.monotonicNanos();
        if (drained == null) {
            drained = writes.close();
            drainDeadlineNanos = now + WriteDrain.WAIT_MILLIS * NANOS_PER_MILLI;
        }
        if (!drained.isDone() && now < drainDeadlineNanos) {
            return;
        }
        Request request = pending;
        pending = null;
        transferring = true;
        CompletableFuture<Void> unused =
                election.transferTo(target.id(), request.reason())
                        .whenComplete(
                                (none, failure) -> {
                                    transferring = false;
                                    admitWrites();
                                    if (failure == null) {
                                        request.done().complete(null);
                                    } else {
                                        request.done().completeExceptionally(failure);
                                    }
                                });
    }

    private void admitWrites() {
        if (drained != null) {
            drained = null;
            writes.open();
        }
    }

    /** Fails the waiting request, if there is one. */
    public void stop() {
        fail(PlacementError.NOT_LEADER, "this member is shutting down");
    }

    private void fail(PlacementError error, String message) {
        if (pending != null) {
            Request request = pending;
            pending = null;
            admitWrites();
            request.done().completeExceptionally(new PlacementException(error, message));
        }
    }
}
