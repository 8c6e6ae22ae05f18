package org.pdtoolkit.placement.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.AllocationLimit;
import org.pdtoolkit.placement.PdRestore;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Raises the stored id and timestamp limits after force-new-cluster. The lost majority may have
 * reserved ids and timestamps in log entries that the survivor never received.
 */
public final class AllocationMargins {
    /**
     * The time to add to each timestamp limit. It is kept short because timestamps may then run
     * this far ahead of the wall clock, at which a restore of an earlier backup would start.
     */
    public static final long TIMESTAMP_SECONDS = 60;

    private static final long TIMESTAMP_NANOS = TIMESTAMP_SECONDS * 1_000_000_000L;

    private AllocationMargins() {}

    /**
     * Adds the margins in one transaction. Repeating the call only skips more values.
     *
     * @return false if a limit changed meanwhile and nothing was written
     */
    public static CompletableFuture<Boolean> add(ReplicatedKv kv) {
        return kv.range(Op.Range.of(KeyPath.CLUSTER_ID))
                .thenCompose(
                        read -> {
                            KeyValue id = read.first();
                            return id == null || id.value().size() != Long.BYTES
                                    ? CompletableFuture.completedFuture(true)
                                    : add(kv, new KeyPath(id.value().toLong()));
                        });
    }

    private static CompletableFuture<Boolean> add(ReplicatedKv kv, KeyPath keys) {
        List<Op.Range> limits =
                List.of(
                        Op.Range.of(keys.allocId()),
                        Op.Range.of(keys.of(KeyPath.KEYSPACE_ALLOC_ID)),
                        Op.Range.of(keys.timestamp()),
                        Op.Range.of(KeyRange.prefix(keys.localTso())));
        return kv.ranges(limits)
                .thenCompose(read -> kv.txn(raise(read)))
                .thenApply(OpResult.Txn::succeeded);
    }

    private static Op.Txn raise(OpResult.Txn read) {
        List<Compare> unchanged = new ArrayList<>();
        List<Op> writes = new ArrayList<>();
        for (OpResult range : read.responses()) {
            for (KeyValue pair : ((OpResult.Range) range).pairs()) {
                Optional<AllocationLimit> limit = AllocationLimit.of(pair.key());
                // Leave an invalid limit as it is: no member becomes PD leader until it is fixed.
                if (limit.isPresent() && pair.value().size() == Long.BYTES) {
                    long raised = raise(limit.get(), pair.value().toLong());
                    unchanged.add(Compare.modRevision(pair.key(), pair.modRevision()));
                    writes.add(Op.Put.of(pair.key(), Bytes.ofLong(raised)));
                }
            }
        }
        return Op.Txn.when(unchanged, writes);
    }

    private static long raise(AllocationLimit limit, long stored) {
        long raised = stored + limit.margin(stored, PdRestore.ID_MARGIN, TIMESTAMP_NANOS);
        return Long.compareUnsigned(raised, stored) < 0 ? -1 : raised;
    }
}
