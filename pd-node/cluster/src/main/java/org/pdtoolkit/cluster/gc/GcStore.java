package org.pdtoolkit.cluster.gc;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.pdtoolkit.cluster.record.SerialQueue;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;

/**
 * Reads and changes GC state. Changes run one at a time from a bounded queue. Each change commits
 * only if the GC revision counter is unchanged since its read, so it cannot overwrite another
 * member's write.
 *
 * <p>Thread-safe; no method blocks. Futures fail with {@link PlacementException}, or with the
 * exception of the caller's function.
 */
final class GcStore {
    static final int WAITING_MAX = 4_096;

    /**
     * The number of operations per nested transaction. A KV transaction allows at most 128
     * operations along any one nesting path, so a large write is split into nested transactions of
     * this size.
     */
    private static final int GROUP_OPS = 64;

    /**
     * The maximum number of barrier deletions per batch. Keeps a batch to about 1 MiB, even with
     * the longest barrier ids.
     */
    private static final int PURGE_OPS = 4 * GROUP_OPS;

    private final PdKv kv;
    private final Executor reader;
    private final UnreadableKeys unreadable;
    private final GcRecords records;
    private final SerialQueue changes = new SerialQueue(WAITING_MAX);

    /** A snapshot of the GC state of every {@link GcScope} at one KV revision. */
    record View(GcRecords records, StoreSnapshot store) {
        GcState state(GcScope scope, BarrierSelection selection) {
            return records.state(scope, selection, store);
        }

        Optional<GcHold> hold(GcScope scope) {
            return records.hold(scope, store);
        }

        long gcSafePoint(GcScope scope) {
            return records.readGcSafePoint(scope, store);
        }

        long txnSafePoint(GcScope scope) {
            return records.readTxnSafePoint(scope, store);
        }
    }

    /**
     * @param reader the executor for reads and for the callers' functions, which may be too slow to
     *     run on the Raft apply thread
     */
    GcStore(PdKv kv, Executor reader, UnreadableKeys unreadable) {
        this.kv = kv;
        this.reader = reader;
        this.unreadable = unreadable;
        this.records = new GcRecords(kv::key, unreadable);
    }

    /** Runs a query on a linearizable snapshot of the GC state. */
    <T> CompletableFuture<T> read(Function<View, T> query) {
        return kv.read(Op.Range.of(records.revision()))
                .thenApply(found -> new StoreSnapshot(kv::read, found.revision()))
                .thenApplyAsync(store -> query.apply(new View(records, store)), this::execute);
    }

    private void execute(Runnable task) {
        try {
            reader.execute(task);
        } catch (RejectedExecutionException full) {
            throw SerialQueue.busy();
        }
    }

    /**
     * Reads the safe points and selected barriers of a {@link GcScope}, computes the new state with
     * {@code decision}, and persists the difference.
     */
    <T> CompletableFuture<T> change(
            GcScope scope,
            BarrierSelection selection,
            BiFunction<GcState, View, GcChange<T>> decision) {
        Function<View, CompletableFuture<T>> apply =
                view -> {
                    GcState before = view.state(scope, selection);
                    GcChange<T> change = decision.apply(before, view);
                    KeyValue revision = view.store().get(records.revision());
                    return write(
                                    revision,
                                    records.writes(scope, before, change.next(), view.store()))
                            .thenApply(written -> change.result());
                };
        return changes.submit(() -> read(apply).thenCompose(written -> written));
    }

    /** Ends the {@link GcHold} of all scopes. */
    CompletableFuture<Void> releaseHold() {
        Function<View, CompletableFuture<Void>> apply =
                view -> write(view.store().get(records.revision()), records.release(view.store()));
        return changes.submit(() -> read(apply).thenCompose(written -> written));
    }

    /**
     * Persists the writes and increments the GC revision counter. If there are too many writes for
     * one transaction, the deletions of expired barriers are committed first, in batches. That is
     * safe because expired barriers protect no data. The last transaction moves the safe point.
     */
    private CompletableFuture<Void> write(KeyValue revision, List<Op> writes) {
        CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
        if (writes.isEmpty()) {
            return written;
        }
        List<Op> last = new ArrayList<>(writes);
        if (writes.size() > GROUP_OPS) {
            List<Op> deletes = writes.stream().filter(Op.Delete.class::isInstance).toList();
            for (List<Op> batch : batches(deletes, PURGE_OPS)) {
                written = written.thenCompose(done -> commit(revision, batch));
            }
            last.removeIf(Op.Delete.class::isInstance);
        }
        last.add(GcRecords.put(records.revision(), Long.toString(counter(revision) + 1)));
        return written.thenCompose(done -> commit(revision, last));
    }

    private static List<List<Op>> batches(List<Op> ops, int size) {
        List<List<Op>> batches = new ArrayList<>();
        for (int from = 0; from < ops.size(); from += size) {
            batches.add(ops.subList(from, Math.min(from + size, ops.size())));
        }
        return batches;
    }

    /**
     * Returns the value of the GC revision counter, or the key's version if the value cannot be
     * parsed. The fallback is safe, because conflicts are detected by the key's mod revision, not
     * by its value.
     */
    private static long counter(KeyValue revision) {
        try {
            return revision == null ? 0 : Long.parseLong(revision.value().toUtf8());
        } catch (NumberFormatException e) {
            return revision.version();
        }
    }

    private CompletableFuture<Void> commit(KeyValue revision, List<Op> writes) {
        Compare unchanged =
                Compare.modRevision(
                        records.revision(), revision == null ? 0 : revision.modRevision());
        List<Op> groups = new ArrayList<>();
        batches(writes, GROUP_OPS).forEach(group -> groups.add(Op.Txn.when(List.of(), group)));
        return kv.write(Op.Txn.when(List.of(unchanged), groups))
                .thenAccept(result -> {
                    if (!result.succeeded()) {
                        throw new PlacementException(
                                PlacementError.TXN_CONFLICT,
                                "the GC state was changed concurrently; retry the request");
                    }
                    writes.forEach(unreadable::written);
                });
    }
}
