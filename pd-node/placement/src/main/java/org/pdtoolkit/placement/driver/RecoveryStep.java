package org.pdtoolkit.placement.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.Recovery;
import org.pdtoolkit.placement.RecoveryMargins;
import org.pdtoolkit.placement.RecoveryPlan;
import org.pdtoolkit.placement.StoredLimits;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Keeps this member out of all elections until the limits have been raised after a restore or
 * force-new-cluster. The Raft leader raises them; the other members wait.
 *
 * <p>The step is due while {@link KeyPath#RECOVERY_PENDING} exists, or while {@link
 * KeyPath#RECOVERED} does not name the current forced history. Both are replicated, and change in
 * the transaction that raises the limits, so any leader can finish an interrupted step.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
final class RecoveryStep {
    private static final long RETRY_NANOS = 200_000_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final ReplicatedKv store;
    private final OwnerThreadKv kv;
    private final Consensus consensus;
    private final TimeSource time;
    private final KeyPath keys;
    private final PlacementConfig config;
    private final EventSink events;
    private final Consumer<EventSink> done;

    private boolean busy;
    private long nextTryNanos = Long.MIN_VALUE;

    /**
     * Creates the step. Local reads suffice, because loading the cluster id has brought this member
     * up to date.
     *
     * @param done called once, when the step is not due or no longer due, with the event sink for
     *     the services
     */
    RecoveryStep(
            ReplicatedKv store,
            OwnerThreadKv kv,
            Consensus consensus,
            TimeSource time,
            KeyPath keys,
            PlacementConfig config,
            EventSink events,
            Consumer<EventSink> done) {
        this.store = store;
        this.kv = kv;
        this.consensus = consensus;
        this.time = time;
        this.keys = keys;
        this.config = config;
        this.events = events;
        this.done = done;
    }

    void tick() {
        if (busy || time.monotonicNanos() < nextTryNanos) {
            return;
        }
        busy = true;
        List<Op.Range> ranges = new ArrayList<>();
        for (Bytes key : singleKeys()) {
            ranges.add(Op.Range.of(key).asSerializable());
        }
        ranges.add(Op.Range.of(KeyRange.prefix(keys.allocator(""))).asSerializable());
        then(store.ranges(ranges), this::decide);
    }

    private List<Bytes> singleKeys() {
        return List.of(
                keys.of(KeyPath.RECOVERY_PENDING),
                keys.of(KeyPath.RECOVERED),
                keys.allocId(),
                keys.of(KeyPath.KEYSPACE_ALLOC_ID),
                keys.timestamp());
    }

    private void decide(OpResult.Txn read) {
        Map<Bytes, KeyValue> records = new TreeMap<>();
        for (OpResult range : read.responses()) {
            ((OpResult.Range) range).pairs().forEach(pair -> records.put(pair.key(), pair));
        }
        StoredLimits stored = StoredLimits.of(keys, records.values(), read.revision());
        History history = consensus.history();
        boolean forced =
                history.origin() == History.Origin.FORCED
                        && stored.previous().filter(it -> it.history() == history.id()).isEmpty();
        KeyValue pending = records.get(keys.of(KeyPath.RECOVERY_PENDING));
        if (!forced && pending == null) {
            done.accept(stored.previous().map(this::explainingLead).orElse(events));
            return;
        }
        if (!consensus.leading() || (forced && !history.hasBegun())) {
            busy = false;
            return;
        }
        RecoveryMargins margins;
        try {
            margins =
                    pending == null
                            ? RecoveryMargins.DEFAULT
                            : RecoveryMargins.decode(pending.value());
        } catch (IllegalArgumentException e) {
            retry(pending.key().toUtf8() + " is invalid, so restore again: " + e.getMessage());
            return;
        }
        RecoveryPlan plan =
                RecoveryPlan.of(stored, margins, time.wallMillis(), config.tsoSaveIntervalMillis());
        Recovery recovery =
                new Recovery(
                        forced ? Recovery.Cause.FORCED : Recovery.Cause.RESTORE,
                        history.id(),
                        plan.timestampMillis() - plan.leadMillis(),
                        plan.leadMillis(),
                        stored.id(),
                        plan.id() + 1,
                        plan.keyspaceId() + 1);
        // Skip the revisions first. That can be repeated, whereas the transaction ends the step.
        ReplicatedKv leader = store.asLeaderOf(consensus.term());
        Op.Txn raise = raise(records, plan, recovery);
        then(
                leader.skipRevisions(plan.revision()).thenCompose(skipped -> leader.txn(raise)),
                written -> {
                    if (written.succeeded()) {
                        events.accept(new PlacementEvent.Recovered(recovery, plan));
                    }
                    busy = false;
                    tick();
                });
    }

    /** Returns a sink that does not blame the clock for the lead of the timestamps. */
    private EventSink explainingLead(Recovery last) {
        long saveMillis = config.tsoSaveIntervalMillis();
        return event -> {
            if (event instanceof PlacementEvent.ClockBehind clock) {
                long now = time.wallMillis();
                if (RecoveryPlan.explainsLead(last, now + clock.behindMillis(), now, saveMillis)) {
                    events.accept(new PlacementEvent.RecoveryLead(last, clock.behindMillis()));
                    return;
                }
            }
            events.accept(event);
        };
    }

    private Op.Txn raise(Map<Bytes, KeyValue> records, RecoveryPlan plan, Recovery recovery) {
        long nanos = plan.timestampMillis() * NANOS_PER_MILLI;
        Map<Bytes, Long> limits = new TreeMap<>();
        limits.put(keys.allocId(), plan.id());
        limits.put(keys.of(KeyPath.KEYSPACE_ALLOC_ID), plan.keyspaceId());
        limits.put(keys.timestamp(), nanos);
        records.keySet().stream()
                .filter(key -> StoredLimits.isTimestampLimit(keys, key))
                .forEach(key -> limits.put(key, nanos));

        List<Compare> unchanged = new ArrayList<>();
        for (Bytes key : singleKeys()) {
            KeyValue pair = records.get(key);
            unchanged.add(
                    pair == null
                            ? Compare.absent(key)
                            : Compare.modRevision(key, pair.modRevision()));
        }
        List<Op> writes = new ArrayList<>();
        limits.forEach((key, limit) -> {
            // Leave an invalid limit as it is: its allocator refuses to start.
            if (!records.containsKey(key) || records.get(key).value().size() == Long.BYTES) {
                writes.add(Op.Put.of(key, Bytes.ofLong(limit)));
            }
        });
        writes.add(Op.Put.of(keys.of(KeyPath.RECOVERED), recovery.encode()));
        writes.add(Op.Delete.of(keys.of(KeyPath.RECOVERY_PENDING)));
        return Op.Txn.when(unchanged, writes);
    }

    private <T> void then(CompletableFuture<T> call, Consumer<T> next) {
        kv.deliver(
                call,
                (result, error) -> {
                    if (error == null) {
                        next.accept(result);
                    } else {
                        retry(error.getMessage());
                    }
                });
    }

    private void retry(String reason) {
        busy = false;
        nextTryNanos = time.monotonicNanos() + RETRY_NANOS;
        events.accept(new PlacementEvent.StoreRetry("raising the limits after a recovery", reason));
    }
}
