package org.pdtoolkit.placement.election;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.RaftElection;
import org.pdtoolkit.kv.group.VoteRound;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PdLeadership.Election;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.Voting;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Persists the recent PD leader elections in the KV store, so that any member can return them, even
 * after a restart.
 *
 * <p>Observes and forwards the events of {@link LeaderElection}. A new leader writes its record
 * after it starts serving, so clients do not wait for the write. After a leader transfer, the
 * record includes the reason stored by {@link PlannedHandover}.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public final class ElectionHistory implements EventSink {
    static final int KEPT_MAX = 50;
    private static final RecordLimit LIMIT = new RecordLimit(KEPT_MAX, KEPT_MAX);

    private static final long NANOS_PER_MILLI = 1_000_000L;
    private static final char SEPARATOR = '\t';
    private static final int FIELDS = 8;
    static final String STOPPED = "stopped";
    static final String HANDED_OVER = "handed over: ";

    /** The reason of etcd's MoveLeader, and of a transfer that left no note. */
    static final String MOVE_REASON = "Raft leader transfer";

    static final String MOVED = HANDED_OVER + MOVE_REASON;

    private static final String GONE = "gone";

    /** The start of the reason in a {@link #stuckNote}. */
    static final String STUCK = "stuck thread ";

    private final OwnerThreadKv kv;
    private final Consensus consensus;
    private final TimeSource time;
    private final KeyPath keys;
    private final EventSink next;

    /** Member id of the previous PD leader, or 0 if unknown. */
    private long previous;

    /** Why the previous leader lost leadership; empty while it is believed to be leader. */
    private String cause = "";

    private long lostNanos;
    private long wonNanos;
    private long recordedTerm;

    public ElectionHistory(
            OwnerThreadKv kv, Consensus consensus, TimeSource time, KeyPath keys, EventSink next) {
        this.kv = kv;
        this.consensus = consensus;
        this.time = time;
        this.keys = keys;
        this.next = next;
    }

    @Override
    public void accept(PlacementEvent event) {
        next.accept(event);
        if (event instanceof PlacementEvent.LeaderFound found) {
            previous = found.memberId();
            cause = "";
        } else if (event instanceof PlacementEvent.LeaderLost lost) {
            onLeaderLost(lost.memberId(), GONE);
        } else if (event instanceof PlacementEvent.StaleLeaderKeyRemoved stale) {
            onLeaderLost(stale.memberId(), GONE);
        } else if (event instanceof PlacementEvent.SteppedDown ended) {
            onLeaderLost(consensus.memberId(), ended.reason().text());

        } else if (event instanceof PlacementEvent.CampaignWon) {
            wonNanos = time.monotonicNanos();
        } else if (event instanceof PlacementEvent.LeaderElected elected) {
            record(elected);
        }
    }

    /** Returns the write from which the next leader learns that this one has not crashed. */
    Op.Put stopNote() {
        return note(keys, STOPPED, name(consensus.memberId()));
    }

    /** Returns the write from which the target of a transfer learns its reason. */
    Op.Put transferNote(long target, String reason) {
        return note(keys, Long.toUnsignedString(target), reason);
    }

    private static Op.Put note(KeyPath keys, String subject, String text) {
        return Op.Put.of(keys.leaderTransfer(), Bytes.utf8(subject + SEPARATOR + text));
    }

    /**
     * Returns the write from which the next leader learns that this one has failed. Thread-safe.
     */
    public static Op.Put stuckNote(KeyPath keys, long heir, String thread, long stalledMillis) {
        String reason = STUCK + thread + ", for " + stalledMillis / 1_000 + " s";
        return note(keys, Long.toUnsignedString(heir), reason);
    }

    /**
     * Records the loss of the leader. Keeps the first reported cause, because the same loss is
     * reported again when the stale leader key is found.
     */
    private void onLeaderLost(long memberId, String reason) {
        if (cause.isEmpty()) {
            previous = memberId;
            cause = reason;
            lostNanos = time.monotonicNanos();
        }
    }

    private void record(PlacementEvent.LeaderElected elected) {
        long now = time.monotonicNanos();
        long begunNanos = now - elected.tookMillis() * NANOS_PER_MILLI;
        RaftElection raft = consensus.latestElection();
        // A PD leader that follows itself in the same Raft term has had no Raft election.
        if (consensus.term() == recordedTerm) {
            raft = RaftElection.NONE;
        }
        recordedTerm = consensus.term();
        long noticedNanos = Math.min(lostNanos, begunNanos);
        long detection =
                cause.isEmpty()
                        ? 0
                        : millis(noticedNanos - raft.contactNanos().orElse(noticedNanos));
        if (cause.equals(GONE) && endsWithTransfer(raft.rounds())) {
            cause = MOVED;
        }
        Election record =
                new Election(
                        time.wallMillis(),
                        consensus.term(),
                        name(consensus.memberId()),
                        previous == 0 ? "" : name(previous),
                        cause.isEmpty() ? "first election" : cause,
                        cause.isEmpty() ? 0 : millis(begunNanos - lostNanos),
                        millis(wonNanos - begunNanos),
                        millis(now - wonNanos),
                        Voting.of(raft, detection, now, this::name));
        previous = consensus.memberId();
        cause = "";
        kv.range(
                Op.Range.of(KeyRange.prefix(keys.elections())),
                (found, error) -> {
                    if (error == null) {
                        write(elected.revision(), record, found.pairs());
                    }
                });
    }

    private static boolean endsWithTransfer(List<VoteRound> rounds) {
        return !rounds.isEmpty() && rounds.getLast().kind() == VoteRound.Kind.TRANSFER;
    }

    private static long millis(long nanos) {
        return Math.max(0, nanos / NANOS_PER_MILLI);
    }

    private String name(long memberId) {
        for (Member member : consensus.members()) {
            if (member.id() == memberId && !member.name().isEmpty()) {
                return member.name();
            }
        }
        return Long.toHexString(memberId);
    }

    /**
     * Appends an election record. If leadership was transferred to this member, the stored transfer
     * reason becomes the record's cause, and so does the previous leader's note of a shutdown.
     */
    private void write(long revision, Election record, List<KeyValue> found) {
        List<Op> writes = new ArrayList<>();
        List<KeyValue> records = new ArrayList<>(found);
        records.removeIf(pair -> pair.key().equals(keys.leaderTransfer()));
        Election told = record;
        if (records.size() < found.size()) {
            String[] order = found.getLast().value().toUtf8().split("\t", 2);
            if (order[0].equals(Long.toUnsignedString(consensus.memberId()))) {
                told = record.with(HANDED_OVER + order[order.length - 1], record.voting());
            } else if (order[0].equals(STOPPED)
                    && order[order.length - 1].equals(record.previous())) {
                told = record.with(STOPPED, record.voting());
            }
            writes.add(Op.Delete.of(keys.leaderTransfer()));
        }
        List<Bytes> elections = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            Bytes stored = records.get(i).key();
            if (i == 0 || !stored.equals(keys.electionRounds(records.get(i - 1).key()))) {
                elections.add(stored);
            }
        }
        Bytes key = keys.election(revision);
        elections.remove(key);
        elections.add(key);
        for (Bytes old : LIMIT.excess(elections, any -> "")) {
            writes.add(Op.Delete.of(old));
            writes.add(Op.Delete.of(keys.electionRounds(old)));
        }
        writes.add(Op.Put.of(key, encode(told)));
        writes.add(Op.Put.of(keys.electionRounds(key), ElectionRounds.encode(told.voting())));
        kv.txn(List.of(), writes, List.of(), (result, error) -> {});
    }

    /** Returns the recent elections from the local store, newest first. */
    public CompletableFuture<List<Election>> last() {
        CompletableFuture<List<Election>> answer = new CompletableFuture<>();
        kv.range(
                Op.Range.of(KeyRange.prefix(keys.elections())).asSerializable(),
                (found, error) -> {
                    if (error == null) {
                        answer.complete(decode(found));
                    } else {
                        answer.completeExceptionally(
                                new PlacementException(
                                        PlacementError.STORE, error.getMessage(), error));
                    }
                });
        return answer;
    }

    private static Bytes encode(Election record) {
        return Bytes.utf8(
                String.join(
                        String.valueOf(SEPARATOR),
                        Long.toString(record.atMillis()),
                        Long.toString(record.term()),
                        record.leader(),
                        record.previous(),
                        Long.toString(record.leaderlessMillis()),
                        Long.toString(record.claimMillis()),
                        Long.toString(record.prepareMillis()),
                        record.cause()));
    }

    /**
     * Decodes the records, newest first. Skips malformed values, which any etcd client can write.
     */
    private List<Election> decode(OpResult.Range found) {
        List<Election> records = new ArrayList<>();
        Map<Bytes, Bytes> values = new HashMap<>();
        found.pairs().forEach(pair -> values.put(pair.key(), pair.value()));
        for (KeyValue pair : found.pairs()) {
            Bytes rounds = values.get(keys.electionRounds(pair.key()));
            String[] fields = pair.value().toUtf8().split("\t", FIELDS);
            if (fields.length == FIELDS) {
                try {
                    records.add(
                            0,
                            new Election(
                                    Long.parseLong(fields[0]),
                                    Long.parseLong(fields[1]),
                                    fields[2],
                                    fields[3],
                                    fields[7],
                                    Long.parseLong(fields[4]),
                                    Long.parseLong(fields[5]),
                                    Long.parseLong(fields[6]),
                                    rounds == null ? Voting.NONE : ElectionRounds.decode(rounds)));
                } catch (NumberFormatException malformed) {
                    // Skip the malformed record. It is deleted later, when it is the oldest in the
                    // history.
                }
            }
        }
        return records;
    }
}
