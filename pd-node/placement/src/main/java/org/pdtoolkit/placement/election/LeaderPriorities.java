package org.pdtoolkit.placement.election;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PdLeadership.Election;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.Succession;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Moves Raft leadership, and with it PD leadership, to the member with the highest leader priority.
 *
 * <p>In PD the preferred follower requests the transfer. Here the Raft leader initiates it, because
 * the leader must stop serving first (ADR 0002). The target must be ready ({@link Successors}) and
 * have a strictly higher priority. After a failed transfer the checks back off, and a member that
 * keeps failing as leader waits longer each time ({@link LeaderFailures}).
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
    private final PlannedHandover handover;
    private final ElectionHistory history;
    private final Successors successors;
    private final EventSink events;
    private final long checkNanos;

    private long nextCheckNanos;
    private boolean checking;

    /** The member that the previous check chose but did not transfer to, or 0. */
    private long unconfirmed;

    /** The Raft term in which the priorities were loaded, and when that term was first seen. */
    private long loadedTerm;

    private long termStartNanos;

    public LeaderPriorities(
            OwnerThreadKv kv,
            Consensus consensus,
            TimeSource time,
            KeyPath keys,
            PlannedHandover handover,
            ElectionHistory history,
            PlacementConfig config,
            EventSink events) {
        this.kv = kv;
        this.consensus = consensus;
        this.time = time;
        this.keys = keys;
        this.successors = handover.successors();
        this.handover = handover;
        this.history = history;
        this.events = events;
        this.checkNanos = config.leaderPriorityCheckMillis() * NANOS_PER_MILLI;
        this.nextCheckNanos = time.monotonicNanos() + checkNanos;
    }

    /** Checks for a member with a higher priority, if a check is due and this member is leader. */
    public void tick() {
        long now = time.monotonicNanos();
        if (consensus.leading() && consensus.term() != loadedTerm) {
            loadedTerm = consensus.term();
            termStartNanos = now;
            load(loaded -> {});
        }
        if (now < nextCheckNanos || checking) {
            return;
        }
        nextCheckNanos = now + checkNanos;
        long previous = unconfirmed;
        unconfirmed = 0;
        if (consensus.leading() && consensus.members().size() > 1) {
            checking = true;
            withElections(elections -> {
                checking = false;
                if (elections.isPresent() && consensus.leading() && !handover.isBusy()) {
                    transferToBest(elections.get(), previous);
                }
            });
        }
    }

    /** Passes the stored priorities to {@link Successors}. The Raft leader's store is current. */
    private void load(Consumer<Boolean> then) {
        List<Member> members = consensus.members();
        List<Op> reads =
                members.stream()
                        .map(member -> keys.leaderPriority(member.id()))
                        .map(key -> (Op) Op.Range.of(key).asSerializable())
                        .toList();
        kv.txn(
                List.of(),
                reads,
                List.of(),
                (result, error) -> {
                    if (error == null) {
                        Map<Long, Integer> priorities = new HashMap<>();
                        for (int i = 0; i < members.size(); i++) {
                            KeyValue pair = ((OpResult.Range) result.responses().get(i)).first();
                            priorities.put(members.get(i).id(), parse(pair));
                        }
                        successors.setPriorities(priorities);
                    } else {
                        events.accept(
                                new PlacementEvent.StoreRetry(
                                        "reading leader priorities", error.getMessage()));
                    }
                    then.accept(error == null);
                });
    }

    /** Loads the priorities, and passes on the election history; empty if a read has failed. */
    private void withElections(Consumer<Optional<List<Election>>> then) {
        load(loaded -> {
            CompletableFuture<List<Election>> unused =
                    history.last()
                            .whenComplete((elections, failure) ->
                                    then.accept(
                                            Optional.ofNullable(elections).filter(all -> loaded)));
        });
    }

    private Succession.Candidate assess(Member member, List<Election> elections) {
        int failures = LeaderFailures.inARow(member.name(), elections, time.wallMillis());
        long untilNanos = termStartNanos + LeaderFailures.checksToWait(failures) * checkNanos;
        return new Succession.Candidate(
                member.name().isEmpty() ? Long.toHexString(member.id()) : member.name(),
                successors.priorityOf(member.id()),
                successors.obstacleOf(member).text(),
                failures,
                millisUntil(untilNanos));
    }

    private long millisUntil(long nanos) {
        return Math.max(0, nanos - time.monotonicNanos()) / NANOS_PER_MILLI;
    }

    /** Returns the state of the other members. Meaningful only on the Raft leader. */
    public CompletableFuture<Succession> succession() {
        CompletableFuture<Succession> answer = new CompletableFuture<>();
        withElections(elections -> {
            List<Member> ranked = new ArrayList<>(successors.ranking());
            ranked.addAll(consensus.members());
            answer.complete(
                    new Succession(
                            successors.priorityOf(consensus.memberId()),
                            ranked.stream()
                                    .distinct()
                                    .filter(other -> other.id() != consensus.memberId())
                                    .map(other -> assess(other, elections.orElse(List.of())))
                                    .toList(),
                            millisUntil(nextCheckNanos)));
        });
        return answer;
    }

    private void transferToBest(List<Election> elections, long previous) {
        int own = successors.priorityOf(consensus.memberId());
        Member best = null;
        for (Member member : successors.ranking()) {
            Succession.Candidate candidate = assess(member, elections);
            if (candidate.obstacle().isEmpty() && candidate.heldBackMillis() == 0) {
                best = member;
                break;
            }
        }
        if (best == null || successors.priorityOf(best.id()) <= own) {
            return;
        }
        long voters = consensus.members().stream().filter(member -> !member.learner()).count();
        if (voters > VOTERS_WITHOUT_CONFIRMATION && best.id() != previous) {
            // A transfer to a member that has just lost its quorum would cost two elections.
            unconfirmed = best.id();
            nextCheckNanos = time.monotonicNanos() + CONFIRMATION_NANOS;
            return;
        }
        String reason =
                "leader priority " + successors.priorityOf(best.id()) + " is higher than " + own;
        // Ignore the derived future: a failed transfer is already reported as an event.
        CompletableFuture<Void> unused =
                handover.transferTo(best.id(), reason)
                        .whenComplete((none, failure) -> {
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
                        load(loaded -> answer.complete(null));
                    }
                });
        return answer;
    }
}
