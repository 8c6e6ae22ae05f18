package org.pdtoolkit.server.pd.gc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.gc.GcChange;
import org.pdtoolkit.placement.gc.GcState;

/**
 * Reads and changes the state of one scope. A change is read, decided and written before the next
 * one begins; the revision key makes sure that no other member wrote in between.
 *
 * <p>Thread: any; never blocks. Futures fail with {@link PlacementException}, or with what a
 * decision throws.
 */
final class GcStore {
    private final PdKv kv;
    private final GcRecords records;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    GcStore(PdKv kv) {
        this.kv = kv;
        this.records = new GcRecords(kv);
    }

    CompletableFuture<GcState> state(GcScope scope) {
        return read(records.ranges(scope)).thenApply(found -> records.state(scope, found));
    }

    /** Transaction safe point and GC safe point. */
    CompletableFuture<GcState> safePoints(GcScope scope) {
        return read(records.ranges(scope).subList(0, 2))
                .thenApply(
                        found ->
                                GcState.ofSafePoints(
                                        GcRecords.txnSafePoint(found.get(0)),
                                        GcRecords.gcSafePoint(scope, found.get(1))));
    }

    /** All ranges as they were at one moment. */
    private CompletableFuture<List<OpResult.Range>> read(List<KeyRange> ranges) {
        return kv.read(Op.Range.of(ranges.get(0)))
                .thenCompose(
                        first -> {
                            List<CompletableFuture<OpResult.Range>> reads = new ArrayList<>();
                            reads.add(CompletableFuture.completedFuture(first));
                            for (KeyRange range : ranges.subList(1, ranges.size())) {
                                // This member has seen the revision, so it need not ask others.
                                reads.add(kv.read(at(range, first.revision())));
                            }
                            return all(reads);
                        });
    }

    private static Op.Range at(KeyRange range, long revision) {
        return new Op.Range(
                range,
                revision,
                0,
                Op.SortTarget.KEY,
                Op.SortOrder.NONE,
                false,
                false,
                0,
                0,
                0,
                0,
                true);
    }

    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    <T> CompletableFuture<T> change(GcScope scope, Function<GcState, GcChange<T>> decision) {
        return inTurn(
                () ->
                        changeNow(
                                scope,
                                state -> CompletableFuture.completedFuture(decision.apply(state))));
    }

    /** A change that has to look at more than its scope before it is decided. */
    <T> CompletableFuture<T> changeAfter(
            GcScope scope, Function<GcState, CompletableFuture<GcChange<T>>> decision) {
        return inTurn(() -> changeNow(scope, decision));
    }

    private synchronized <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> change) {
        CompletableFuture<T> next =
                last.handle((result, failure) -> null).thenCompose(done -> change.get());
        last = next;
        return next;
    }

    private <T> CompletableFuture<T> changeNow(
            GcScope scope, Function<GcState, CompletableFuture<GcChange<T>>> decision) {
        List<KeyRange> ranges = new ArrayList<>();
        ranges.add(KeyRange.single(records.revision()));
        ranges.addAll(records.ranges(scope));
        return read(ranges)
                .thenCompose(
                        found -> {
                            GcState before = records.state(scope, found.subList(1, found.size()));
                            return decision.apply(before)
                                    .thenCompose(
                                            change ->
                                                    write(
                                                            found.get(0).first(),
                                                            records.writes(
                                                                    scope, before, change.next()),
                                                            change.answer()));
                        });
    }

    private <T> CompletableFuture<T> write(KeyValue revision, List<Op> writes, T answer) {
        if (writes.isEmpty()) {
            return CompletableFuture.completedFuture(answer);
        }
        Bytes key = records.revision();
        long next = revision == null ? 1 : Long.parseLong(revision.value().toUtf8()) + 1;
        List<Op> all = new ArrayList<>(writes);
        all.add(GcRecords.put(key, Long.toString(next)));
        Compare unchanged = Compare.modRevision(key, revision == null ? 0 : revision.modRevision());
        return kv.write(Op.Txn.when(List.of(unchanged), all))
                .thenApply(
                        result -> {
                            if (!result.succeeded()) {
                                throw new PlacementException(
                                        PlacementError.TXN_CONFLICT,
                                        "someone else changed the state of garbage collection");
                            }
                            return answer;
                        });
    }
}
