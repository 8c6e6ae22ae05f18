package org.pdtoolkit.cluster.maintenance;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.PdKv;

/**
 * Cluster-wide flags that restore tools set while they run.
 *
 * <p>Thread: any; never blocks. Futures fail with {@code PlacementException}.
 */
public final class Markers {
    /** Stores are being restored from disk snapshots, and must start in recovery mode. */
    public static final String SNAPSHOT_RECOVERING = "snapshot-recovering";

    /** A point-in-time restore is running. */
    public static final String PITR_RESTORE_MODE = "pitr-restore-mode";

    private static final Bytes SET = Bytes.utf8("on");

    private final PdKv kv;

    public Markers(PdKv kv) {
        this.kv = kv;
    }

    private Bytes key(String name) {
        return kv.key("cluster/markers/" + name);
    }

    /** Returns whether the marker is set. Works on any member. */
    public CompletableFuture<Boolean> marked(String name) {
        return kv.read(Op.Range.of(key(name))).thenApply(found -> found.first() != null);
    }

    public CompletableFuture<Void> mark(String name) {
        return write(Op.Put.of(key(name), SET));
    }

    public CompletableFuture<Void> unmark(String name) {
        return write(Op.Delete.of(key(name)));
    }

    private CompletableFuture<Void> write(Op op) {
        return kv.write(Op.Txn.when(List.of(), List.of(op))).thenApply(done -> null);
    }
}
