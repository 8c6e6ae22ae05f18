package org.pdtoolkit.cluster.access;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.JsonTree;

/**
 * Reads and updates the replicated {@link ServiceMiddlewareConfig}.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class ServiceMiddlewareStore {
    private static final int ATTEMPTS = 5;

    private final PdKv kv;

    /**
     * A configuration and the KV revision at which it was written. The revision is 0 if nothing is
     * stored and the defaults apply.
     */
    public record Versioned(ServiceMiddlewareConfig config, long revision) {}

    public ServiceMiddlewareStore(PdKv kv) {
        this.kv = kv;
    }

    /**
     * Reads the configuration from this member's local KV store. The read needs no quorum and may
     * be stale.
     */
    public CompletableFuture<Versioned> readLocal() {
        return kv.read(Op.Range.of(key()).asSerializable())
                .thenApply(ServiceMiddlewareStore::decode);
    }

    /**
     * Applies {@code edit} on the leader, and retries if another update comes between the read and
     * the write. Fails with a {@link PlacementException} or with the exception from {@code edit}.
     */
    public CompletableFuture<Versioned> update(UnaryOperator<ServiceMiddlewareConfig> edit) {
        return update(edit, ATTEMPTS);
    }

    private CompletableFuture<Versioned> update(
            UnaryOperator<ServiceMiddlewareConfig> edit, int attempts) {
        if (attempts == 0) {
            throw new PlacementException(
                    PlacementError.TXN_CONFLICT,
                    "the service middleware configuration was changed concurrently; try again");
        }
        return kv.read(Op.Range.of(key())).thenCompose(read -> write(decode(read), edit, attempts));
    }

    private CompletableFuture<Versioned> write(
            Versioned current, UnaryOperator<ServiceMiddlewareConfig> edit, int attempts) {
        ServiceMiddlewareConfig next = edit.apply(current.config());
        Op.Txn txn =
                Op.Txn.when(
                        List.of(Compare.modRevision(key(), current.revision())),
                        List.of(Op.Put.of(key(), JsonTree.encode(next.toJson()))));
        return kv.write(txn)
                .thenCompose(result ->
                        result.succeeded()
                                ? CompletableFuture.completedFuture(
                                        new Versioned(next, result.revision()))
                                : update(edit, attempts - 1));
    }

    private static Versioned decode(OpResult.Range read) {
        KeyValue stored = read.first();
        return stored == null
                ? new Versioned(ServiceMiddlewareConfig.DEFAULT, 0)
                : new Versioned(
                        ServiceMiddlewareConfig.decode(stored.value()), stored.modRevision());
    }

    private Bytes key() {
        return kv.key(KeyPath.SERVICE_MIDDLEWARE);
    }
}
