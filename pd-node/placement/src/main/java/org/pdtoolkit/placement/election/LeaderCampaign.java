package org.pdtoolkit.placement.election;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementEvent;

/**
 * The writes with which a Raft leader or candidate takes the PD leader key, in one round through
 * the log (ADR 0002). {@link LeaderElection} decides when to campaign.
 *
 * <p>Use only on the "cluster" thread.
 */
final class LeaderCampaign {
    private final OwnerThreadKv kv;
    private final Consensus consensus;
    private final Leadership leadership;
    private final Bytes leaderKey;
    private final List<LeaderService> services;
    private final PlacementConfig config;
    private final EventSink events;

    LeaderCampaign(
            OwnerThreadKv kv,
            Consensus consensus,
            Leadership leadership,
            Bytes leaderKey,
            List<LeaderService> services,
            PlacementConfig config,
            EventSink events) {
        this.kv = kv;
        this.consensus = consensus;
        this.leadership = leadership;
        this.leaderKey = leaderKey;
        this.services = services;
        this.config = config;
        this.events = events;
    }

    /**
     * Deletes the stale leader key, if any, and acquires the key. The same transaction carries the
     * initial writes of the leader services ({@link LeaderService#firstKey}).
     *
     * @param raftTerm the Raft term in which this member is leader or candidate
     * @param wanted false once the caller has abandoned the campaign. No callback runs then, and a
     *     key that was acquired is released.
     * @param proposed receives the revision that the writes are based on, once they are proposed
     */
    void run(
            long raftTerm,
            BooleanSupplier wanted,
            LongConsumer proposed,
            Consumer<Leadership.Outcome> then) {
        List<LeaderService> writing =
                services.stream().filter(service -> service.firstKey() != null).toList();
        List<Op> reads = new ArrayList<>();
        reads.add(Op.Range.of(leaderKey).asSerializable());
        writing.forEach(service -> reads.add(Op.Range.of(service.firstKey()).asSerializable()));
        Consumer<Leadership.Outcome> claimed =
                outcome -> {
                    if (wanted.getAsBoolean()) {
                        then.accept(outcome);
                    } else if (outcome.term() != null) {
                        leadership.reset(outcome.term());
                    }
                };
        kv.txn(
                List.of(),
                reads,
                List.of(),
                (found, error) -> {
                    if (!wanted.getAsBoolean()) {
                        return;
                    }
                    if (error == null) {
                        claim(raftTerm, found, writing, claimed);
                        proposed.accept(found.revision());
                    } else {
                        then.accept(new Leadership.Outcome(null, error.getMessage()));
                    }
                });
    }

    /** Pipelines the stale key's delete, lease grant and put. Fails if {@code found} is stale. */
    private void claim(
            long raftTerm,
            OpResult.Txn found,
            List<LeaderService> writing,
            Consumer<Leadership.Outcome> then) {
        OwnerThreadKv ballot = kv.asLeaderOf(raftTerm);
        KeyValue stale = pair(found, 0);
        if (stale != null) {
            removeStaleKey(ballot, stale, (result, error) -> {});
        }
        List<Compare> unchanged = new ArrayList<>();
        Map<Bytes, Bytes> firstValues = new LinkedHashMap<>();
        for (int i = 0; i < writing.size(); i++) {
            Bytes key = writing.get(i).firstKey();
            KeyValue stored = pair(found, i + 1);
            Bytes value = writing.get(i).firstValue(stored);
            if (value != null) {
                unchanged.add(Compare.modRevision(key, stored == null ? 0 : stored.modRevision()));
                firstValues.put(key, value);
            }
        }
        long lease = Math.max(1, config.entropy().getAsLong() & Long.MAX_VALUE);
        consensus.retainLease(lease);
        leadership.campaignAsRaftLeader(ballot, raftTerm, lease, unchanged, firstValues, then);
    }

    private static KeyValue pair(OpResult.Txn found, int index) {
        return ((OpResult.Range) found.responses().get(index)).first();
    }

    /** Deletes a former leader's key, unless it has changed since {@code pair} was read. */
    void removeStaleKey(
            OwnerThreadKv through, KeyValue pair, BiConsumer<OpResult.Txn, KvException> then) {
        through.txn(
                List.of(Compare.modRevision(leaderKey, pair.modRevision())),
                List.of(Op.Delete.of(leaderKey)),
                List.of(),
                (result, error) -> {
                    if (error == null && result.succeeded()) {
                        events.accept(
                                new PlacementEvent.StaleLeaderKeyRemoved(
                                        holderOf(pair), pair.modRevision()));
                    }
                    then.accept(result, error);
                });
    }

    /** Returns the id of the member that a leader key names, or 0 if its value is invalid. */
    long holderOf(KeyValue pair) {
        return config.memberIdOf().apply(pair.value()).orElse(0);
    }
}
