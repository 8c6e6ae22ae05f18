package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;

/**
 * Access to the replicated KV store, for PD data that is not cached in memory.
 *
 * <p>Thread-safe and non-blocking. Futures fail with {@link PlacementException}.
 */
public interface PdKv {
    /** Returns the key {@code /pd/<cluster id>/<path>}. */
    Bytes key(String path);

    /**
     * Reads a range on any member. The read is linearizable unless {@code range} is serializable.
     */
    CompletableFuture<OpResult.Range> read(Op.Range range);

    /**
     * Executes {@code txn} only if this member is still PD leader when it is applied, so a delayed
     * write of a former leader has no effect. The storage quota applies. Fails with NOT_LEADER,
     * NOT_LEADER_ANYMORE or STORE.
     */
    CompletableFuture<OpResult.Txn> write(Op.Txn txn);
}
