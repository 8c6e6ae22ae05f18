package org.pdtoolkit.cluster.history;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.keys.KeyPath;

/** Reads PD's cluster id from this member's own replica, which needs no quorum. */
public final class StoredClusterId implements LongSupplier {
    private static final int TIMEOUT_SECONDS = 2;

    private final ReplicatedKv kv;

    public StoredClusterId(ReplicatedKv kv) {
        this.kv = kv;
    }

    /** Returns the id, or 0 if the replica does not have it yet or cannot be read. Blocks. */
    @Override
    public long getAsLong() {
        return CompletableFuture.completedFuture(Op.Range.of(KeyPath.CLUSTER_ID).asSerializable())
                .thenCompose(kv::range)
                .thenApply(found -> parse(found.first()))
                .exceptionally(failure -> 0L)
                .completeOnTimeout(0L, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    private static long parse(KeyValue stored) {
        return stored == null ? 0 : stored.value().toLong();
    }
}
