package org.pdtoolkit.placement.election;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.StepDownReason;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.WriteDrain;
import org.pdtoolkit.placement.election.Successors.Obstacle;

/**
 * Gives up the leadership in every planned change (ADR 0030). While this member keeps serving, it
 * chooses the successor, lets the running HTTP writes finish, returns the unused timestamp window
 * and stores the reason. Then it steps down and transfers the Raft leadership.
 *
 * <p>The futures fail with NOT_LEADER if this member is not Raft leader or a transfer is in
 * progress, and with STORE if the transfer does not happen. This member then campaigns again. A new
 * request replaces one that still waits for its successor.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public final class PlannedHandover {
    /** How long a stop waits for its handover, which cannot end without a quorum. */
    public static final long STOP_MILLIS = WriteDrain.WAIT_MILLIS + 1_000;

    private static final long NANOS_PER_MILLI = 1_000_000L;

    /** Below the 30 s after which a follower gives up a request that it has forwarded. */
    private static final long READY_WAIT_SECONDS = 25;

    /** The target that stands for the best member at the time. */
    private static final long ANY = 0;

    /** What a request demands of its successor. */
    private enum Demand {
        /** The successor must be ready, and the request waits for that. */
        READY,
        /** Any successor will do. */
        PRESENT,
        /** This member stops, and steps down even without a successor. */
        NONE
    }

    private record Request(
            long target,
            String reason,
            Demand demand,
            long deadlineNanos,
            CompletableFuture<Void> done) {}

    private final OwnerThreadKv kv;
    private final Consensus consensus;
    private final TimeSource time;
    private final LeaderElection election;
    private final Successors successors;
    private final ElectionHistory history;
    private final WriteDrain writes;

    /** The request that waits for its successor or for the writes, or null. */
    private Request pending;

    /** The request that has passed those waits, or null. */
    private Request running;

    /** Completes when the writes have finished; null unless a request holds new writes back. */
    private CompletableFuture<Void> drained;

    private long drainDeadlineNanos;

    /** The request of {@link #stop}, or null. */
    private Request stop;

    public PlannedHandover(
            OwnerThreadKv kv,
            Consensus consensus,
            TimeSource time,
            LeaderElection election,
            ElectionHistory history,
            WriteDrain writes) {
        this.kv = kv;
        this.consensus = consensus;
        this.time = time;
        this.election = election;
        this.successors = election.successors();
        this.history = history;
        this.writes = writes;
        election.onUnfit(this::abandon);
    }

    /** Hands over to a member once it is ready. */
    public CompletableFuture<Void> transferTo(long target, String reason) {
        return request(target, reason, Demand.READY);
    }

    /** Hands over to the best member that is ready. */
    public CompletableFuture<Void> resign() {
        return request(ANY, "resignation requested", Demand.READY);
    }

    /** Hands over to a voter whether or not it is ready, as etcd's MoveLeader does. */
    public CompletableFuture<Void> moveTo(Member target) {
        return request(target.id(), ElectionHistory.MOVE_REASON, Demand.PRESENT);
    }

    /**
     * Hands over to the best member at once, so that the next leader can remove this member. Fails
     * if none is ready, because a leader that loads its regions removes no member.
     */
    public CompletableFuture<Void> beforeRemoval() {
        if (successors.ranking().stream()
                .noneMatch(one -> successors.obstacleOf(one) == Obstacle.NONE)) {
            return CompletableFuture.failedFuture(
                    new PlacementException(PlacementError.STORE, "no other member is ready"));
        }
        return request(ANY, "removal requested", Demand.PRESENT);
    }

    /**
     * Hands over to the best member at once, if there is one, and accepts no further request. The
     * future completes within {@link #STOP_MILLIS} and never fails. The caller then stops the
     * election.
     */
    public CompletableFuture<Void> stop() {
        if (stop == null) {
            fail(PlacementError.NOT_LEADER, "this member is shutting down");
            stop = newRequest(ANY, ElectionHistory.STOPPED, Demand.NONE, STOP_MILLIS);
            pending = stop;
            tick();
        }
        return stop.done().exceptionally(failure -> null);
    }

    Successors successors() {
        return successors;
    }

    boolean isBusy() {
        return pending != null || running != null;
    }

    private Request newRequest(long target, String reason, Demand demand, long limitMillis) {
        long deadlineNanos = time.monotonicNanos() + limitMillis * NANOS_PER_MILLI;
        return new Request(target, reason, demand, deadlineNanos, new CompletableFuture<>());
    }

    private CompletableFuture<Void> request(long target, String reason, Demand demand) {
        if (running != null || stop != null) {
            return CompletableFuture.failedFuture(notLeader());
        }
        fail(PlacementError.STORE, "a later request has replaced this leader transfer");
        Request request = newRequest(target, reason, demand, READY_WAIT_SECONDS * 1_000);
        pending = request;
        tick();
        return request.done();
    }

    public void tick() {
        if (stop != null && time.monotonicNanos() >= stop.deadlineNanos()) {
            stop.done().complete(null);
        }
        if (pending == null || running != null) {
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
        if (target.isEmpty() && pending.demand() != Demand.NONE) {
            fail(
                    PlacementError.STORE,
                    pending.target() == ANY
                            ? "cannot resign: no other voting member is responding"
                            : "cannot transfer leadership: the member was removed");
            return;
        }
        Obstacle obstacle =
                pending.demand() == Demand.READY
                        ? successors.obstacleOf(target.get())
                        : Obstacle.NONE;
        if (obstacle == Obstacle.NONE) {
            drain(target);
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

    private void drain(Optional<Member> target) {
        long now = time.monotonicNanos();
        if (drained == null) {
            drained = writes.close();
            drainDeadlineNanos = now + WriteDrain.WAIT_MILLIS * NANOS_PER_MILLI;
        }
        if (drained.isDone() || now >= drainDeadlineNanos) {
            running = pending;
            pending = null;
            save(target);
        }
    }

    /** Keeps serving until the reason is committed, so that the next leader can read it. */
    private void save(Optional<Member> target) {
        if (!election.mayTransfer()) {
            finish(notLeader());
            return;
        }
        List<Op> note =
                List.of(
                        running == stop
                                ? history.stopNote()
                                : history.transferNote(target.get().id(), running.reason()));
        LeaderTerm term = election.term();
        // Without a quorum, a stop could only wait for its time limit.
        boolean cutOff = running == stop && !consensus.fence().holdsAt(time.monotonicNanos());
        if (term == null || cutOff) {
            kv.txn(List.of(), note, List.of(), (result, error) -> {});
            transfer(term, cutOff ? Optional.empty() : target);
            return;
        }
        Runnable saveNote =
                () -> kv.txn(term, List.of(), note, List.of(), (r, e) -> transfer(term, target));
        List<Op> last = election.prepareHandover();
        if (last.isEmpty()) {
            saveNote.run();
            return;
        }
        // In this order, the append of the reason carries the commit of the services' writes. A
        // target that had not applied them would fail its first campaign, and need another write.
        kv.txn(
                term,
                List.of(),
                last,
                List.of(),
                (result, error) -> {
                    if (error == null) {
                        saveNote.run();
                    } else {
                        transfer(term, target);
                    }
                });
    }

    private void transfer(LeaderTerm term, Optional<Member> target) {
        if (target.isEmpty()) {
            finish(null);
        } else if (election.mayTransfer()) {
            startTransfer(target.get().id());
        } else {
            election.resign(term, StepDownReason.RAFT_LEADERSHIP_LOST);
            finish(notLeader());
        }
    }

    /** Transfers at once for a leader that cannot serve, and so has no writes to wait for. */
    private void abandon(Member target, String reason) {
        if (running == null && election.mayTransfer()) {
            running = newRequest(target.id(), reason, Demand.PRESENT, 0);
            List<Op> note = List.of(history.transferNote(target.id(), reason));
            kv.txn(List.of(), note, List.of(), (result, error) -> {});
            startTransfer(target.id());
        }
    }

    private void startTransfer(long target) {
        long attempt = election.suspend();
        history.accept(new PlacementEvent.TransferStarted(target, running.reason()));
        kv.deliver(
                consensus.transferLeader(target),
                (none, error) -> onTransferDone(attempt, target, error));
    }

    private void onTransferDone(long attempt, long target, KvException error) {
        if (error != null) {
            history.accept(new PlacementEvent.TransferFailed(target, error.getMessage()));
        }
        election.resume(attempt, error == null);
        finish(
                error == null
                        ? null
                        : new PlacementException(
                                PlacementError.STORE,
                                "failed to transfer leadership: " + error.getMessage(),
                                error));
    }

    /** Ends the running request, with a failure or with null. */
    private void finish(PlacementException failure) {
        CompletableFuture<Void> done = running.done();
        running = null;
        admitWrites();
        if (failure == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(failure);
        }
    }

    /** Fails the waiting request, if there is one. */
    private void fail(PlacementError error, String message) {
        if (pending != null) {
            Request request = pending;
            pending = null;
            admitWrites();
            request.done().completeExceptionally(new PlacementException(error, message));
        }
    }

    private void admitWrites() {
        if (drained != null && stop == null) {
            drained = null;
            writes.open();
        }
    }

    private static PlacementException notLeader() {
        return new PlacementException(
                PlacementError.NOT_LEADER,
                "not leader, or a leader transfer is already in progress");
    }
}
