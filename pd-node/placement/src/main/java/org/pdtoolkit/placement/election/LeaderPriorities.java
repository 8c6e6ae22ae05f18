package org.pdtoolkit.placement.election;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Moves Raft leadership, and with it PD leadership, to the member with the highest leader priority.
 *
 * <p>In PD the preferred follower requests the transfer. Here the Raft leader initiates it, because
 * the leader must stop serving first (ADR 0002). The target must be a started, responsive voter
 * that reaches a quorum, with a strictly higher priority. After a failed transfer the checks back
 * off.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public final class LeaderPriorities {
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /** Number of checks skipped after a failed transfer. */
    private static final int CHECKS_SKIPPED_AFTER_FAILURE = 10;

    /** Longer than a member takes to notice that a connection to a peer has gone silent. */
    private static final long CONFIRMATION_NANOS = 5_000 * NANOS_PER_MILLI;

    /** Up to this many voters, the leader and any voter that responds to it are a quorum. */
    private static final int VOTERS_WITHOUT_CONFIRMATION = 3;

    private final OwnerThreadKv kv;
    private final Consensus consensus;
    private final TimeSource time;
    private final KeyPath keys;
    private final LeaderElection election;
    private final Successors successors;
    private final EventSink events;
    private final long checkNanos;

    private long nextCheckNanos;
    private boolean checking;

    /** The member that the previous check chose but did not transfer to, or 0. */
    private long unconfirmed;

    public LeaderPriorities(
            OwnerThreadKv kv,
            Consensus consensus,
            TimeSource time,
            KeyPath keys,
            LeaderElection election,
            PlacementConfig config,
            EventSink events) {
        this.kv = kv;
        this.consensus = consensus;
        this.time = time;
        this.keys = keys;
        this.election = election;
        this.successors = new Successors(consensus);
        this.events = events;
        this.checkNanos = config.leaderPriorityCheckMillis() * NANOS_PER_MILLI;
        this.nextCheckNanos = time.monotonicNanos() + checkNanos;
    }

    /** Checks for a member with a higher priority, if a check is due and this member is leader. */
    public void tick() {
        long now = time.monotonicNanos();
        if (now < nextCheckNanos || checking) {
            return;
        }
        nextCheckNanos = now + checkNanos;
        long previous = unconfirmed;
        unconfirmed = 0;
        if (consensus.leading() && consensus.members().size() > 1) {
            check(previous);
        }
    }

    private void check(long previous) {
        checking = true;
        List<Member> members = consensus.members();
        List<Op> reads =
                members.stream()
                        .map(member -> (Op) Op.Range.of(keys.leaderPriority(member.id())))
                        .toList();
        kv.txn(
                List.of(),
                reads,
                List.of(),
                (result, error) -> {
                    checking = false;
                    if (error != null) {
                        events.accept(
                                new PlacementEvent.StoreRetry(
                                        "reading leader priorities", error.getMessage()));
                    } else if (consensus.leading()) {
                        transferToBest(members, result.responses(), previous);
                    }
                });
    }

    private void transferToBest(List<Member> members, List<OpResult> reads, long previous) {
        Member best = null;
        int bestPriority = 0;
        int own = 0;
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            int priority = parse(((OpResult.Range) reads.get(i)).first());
            if (member.id() == consensus.memberId()) {
                own = priority;
            } else if (successors.electable(member) && (best == null || priority > bestPriority)) {
                best = member;
                bestPriority = priority;
            }
        }
        if (best == null || bestPriority <= own) {
            return;
        }
        long voters = members.stream().filter(member -> !member.learner()).count();
        if (voters > VOTERS_WITHOUT_CONFIRMATION && best.id() != previous) {
            // A transfer to a member that has just lost its quorum would cost two elections.
            unconfirmed = best.id();
            nextCheckNanos = time.monotonicNanos() + CONFIRMATION_NANOS;
            return;
        }
        String reason = "leader priority " + bestPriority + " is higher than " + own;
        // Ignore the derived future: a failed transfer is already reported as an event.
        var unused =
                election.transferTo(best.id(), reason)
                        .whenComplete(
                                (none, failure) -> {
                                    if (failure != null) {
                                        nextCheckNanos =
                                                time.monotonicNanos()
                                                        + CHECKS_SKIPPED_AFTER_FAILURE * checkNanos;
                                    }
                                });
    }

    /** Parses a priority, a signed decimal string. Returns 0 if it is absent or invalid. */
    public static int parse(KeyValue pair) {
        if (pair == null) {
            return 0;
        }
        try {
            return Integer.parseInt(pair.value().toUtf8());
        } catch (NumberFormatException notDecimal) {
            return 0; // An invalid priority must not stop the checks.
        }
    }

    /** Sets a member's priority, provided that {@code term} still holds the leader key. */
    public CompletableFuture<Void> set(LeaderTerm term, long memberId, int priority) {
        Bytes text = Bytes.utf8(Integer.toString(priority));
        return write(term, Op.Put.of(keys.leaderPriority(memberId), text));
    }

    /** Deletes a member's priority, which then defaults to 0. */
    public CompletableFuture<Void> delete(LeaderTerm term, long memberId) {
        return write(term, Op.Delete.of(keys.leaderPriority(memberId)));
    }

    private CompletableFuture<Void> write(LeaderTerm term, Op op) {
        try {
            kv.requireSpace(List.of(op));
        } catch (PlacementException full) {
            return CompletableFuture.failedFuture(full);
        }
        CompletableFuture<Void> answer = new CompletableFuture<>();
        kv.txn(
                term,
                List.of(),
                List.of(op),
                List.of(),
                (result, error) -> {
                    if (error != null) {
                        answer.completeExceptionally(
                                new PlacementException(
                                        PlacementError.STORE,
                                        "failed to save the leader priority: " + error.getMessage(),
                                        error));
                    } else if (!result.succeeded()) {
                        answer.completeExceptionally(
                                new PlacementException(
                                        PlacementError.TXN_CONFLICT,
                                        "failed to save the leader priority: the leader changed"));
                    } else {
                        answer.complete(null);
                    }
                });
        return answer;
    }
}
