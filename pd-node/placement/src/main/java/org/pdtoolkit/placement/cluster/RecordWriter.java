package org.pdtoolkit.placement.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Writes changes to the cluster metadata atomically, in transactions that are small enough not to
 * delay lease renewals and timestamps.
 *
 * <p>A change that fits in one {@link RecordBatch} is one transaction. A larger change goes through
 * a journal in the KV store: its batches are staged, a commit key is written, and then each batch
 * is applied and removed from the journal in one transaction. A leader that finds the commit key
 * finishes the change; without it, the leader discards the journal.
 *
 * <p>A transaction that timed out may still be applied later. Every transaction therefore compares
 * the revision of a fencing key, which {@link #fence} rewrites to invalidate such transactions.
 *
 * <p>Use only on the "regions" thread, one call at a time. Callbacks receive null on success, or
 * the failure.
 */
final class RecordWriter {
    /**
     * Operations per nested transaction. This is half of the KV store's limit on operations, which
     * leaves the other half for the enclosing transaction.
     */
    private static final int GROUP_SIZE = 64;

    private final OwnerThreadKv kv;
    private final KeyPath keys;
    private final LeaderTerm term;

    private long fenceRevision;

    /**
     * The writes that an interrupted multi-transaction change left staged in the KV store.
     *
     * @param batches the batches to apply; empty if the change was not committed
     */
    record Journal(boolean exists, List<Staged> batches) {}

    /** A batch of writes and the journal key under which it is staged. */
    record Staged(Bytes key, RecordBatch batch) {}

    RecordWriter(OwnerThreadKv kv, KeyPath keys, LeaderTerm term) {
        this.kv = kv;
        this.keys = keys;
        this.term = term;
    }

    /**
     * Reads the journal of staged writes. Also reads the revision of the fencing key (see {@link
     * #fence}), which later transactions compare.
     *
     * @param damaged receives the exception if a batch cannot be decoded; the journal is then
     *     discarded
     */
    Journal open(Consumer<RuntimeException> damaged) {
        KeyValue fence = kv.local().get(keys.recordFence());
        fenceRevision = fence == null ? 0 : fence.modRevision();
        List<KeyValue> staged = new ArrayList<>();
        kv.local().forEach(KeyRange.prefix(keys.journal()), staged::add);
        boolean committed = staged.removeIf(pair -> pair.key().equals(keys.journalCommit()));
        if (!committed) {
            return new Journal(!staged.isEmpty(), List.of());
        }
        try {
            return new Journal(
                    true,
                    staged.stream()
                            .map(pair -> new Staged(pair.key(), RecordBatch.decode(pair.value())))
                            .toList());
        } catch (IllegalArgumentException e) {
            damaged.accept(e);
            return new Journal(true, List.of());
        }
    }

    /**
     * Finishes an interrupted multi-transaction change if it was marked as committed; otherwise
     * discards its staged writes.
     */
    void recover(Journal journal, Consumer<PlacementException> done) {
        run(journal.exists() ? applying(journal.batches()) : List.of(), 0, done);
    }

    /**
     * Writes a change atomically. If the write is interrupted, {@link #recover} finishes or
     * discards it.
     */
    void write(Map<String, Optional<Bytes>> writes, Consumer<PlacementException> done) {
        List<RecordBatch> batches = RecordBatch.split(writes);
        if (batches.size() == 1) {
            run(List.of(grouped(ops(writes))), 0, done);
            return;
        }
        List<Staged> staged = new ArrayList<>();
        List<List<Op>> steps = new ArrayList<>();
        for (RecordBatch batch : batches) {
            Bytes key = keys.journalBatch(staged.size());
            staged.add(new Staged(key, batch));
            steps.add(List.of(Op.Put.of(key, batch.encode())));
        }
        steps.add(List.of(Op.Put.of(keys.journalCommit(), Bytes.EMPTY)));
        steps.addAll(applying(staged));
        run(steps, 0, done);
    }

    private List<List<Op>> applying(List<Staged> batches) {
        List<List<Op>> steps = new ArrayList<>();
        for (Staged staged : batches) {
            List<Op> ops = ops(staged.batch().writes());
            ops.add(Op.Delete.of(staged.key()));
            steps.add(grouped(ops));
        }
        steps.add(List.of(new Op.Delete(KeyRange.prefix(keys.journal()), false)));
        return steps;
    }

    /** Converts record writes to KV put and delete operations. */
    List<Op> ops(Map<String, Optional<Bytes>> writes) {
        List<Op> ops = new ArrayList<>();
        writes.forEach((path, value) -> {
            Bytes key = keys.of(path);
            ops.add(value.isPresent() ? Op.Put.of(key, value.get()) : Op.Delete.of(key));
        });
        return ops;
    }

    /** Splits long lists into nested transactions, to stay within the per-transaction op limit. */
    private static List<Op> grouped(List<Op> ops) {
        if (ops.size() <= GROUP_SIZE) {
            return ops;
        }
        List<Op> groups = new ArrayList<>();
        for (int from = 0; from < ops.size(); from += GROUP_SIZE) {
            int until = Math.min(from + GROUP_SIZE, ops.size());
            groups.add(Op.Txn.when(List.of(), ops.subList(from, until)));
        }
        return groups;
    }

    private void run(List<List<Op>> steps, int index, Consumer<PlacementException> done) {
        if (index == steps.size()) {
            done.accept(null);
            return;
        }
        kv.commit(
                term,
                fenceUnchanged(),
                steps.get(index),
                failure -> {
                    if (failure == null) {
                        run(steps, index + 1, done);
                    } else if (failure.error() == PlacementError.STORE) {
                        String text = "failed to persist cluster metadata: " + failure.getMessage();
                        done.accept(
                                new PlacementException(
                                        PlacementError.STORE, text, failure.getCause()));
                    } else {
                        done.accept(failure);
                    }
                });
    }

    /**
     * Rewrites the fencing key, whose revision every transaction compares. On success, no earlier
     * transaction can still take effect, and this member has applied those that did. The caller
     * must call {@link #open} afterwards.
     *
     * @param done receives whether fencing succeeded
     */
    void fence(Consumer<Boolean> done) {
        kv.txn(
                term,
                fenceUnchanged(),
                List.of(Op.Put.of(keys.recordFence(), Bytes.EMPTY)),
                List.of(Op.Range.of(keys.recordFence())),
                (result, error) ->
                        done.accept(error == null && (result.succeeded() || fenceMoved(result))));
    }

    /**
     * Returns whether the fencing key has changed since it was read, which happens if an earlier
     * {@link #fence} call timed out but was applied.
     */
    private boolean fenceMoved(OpResult.Txn result) {
        KeyValue fence = ((OpResult.Range) result.responses().get(0)).first();
        return (fence == null ? 0 : fence.modRevision()) != fenceRevision;
    }

    private List<Compare> fenceUnchanged() {
        return List.of(Compare.modRevision(keys.recordFence(), fenceRevision));
    }
}
