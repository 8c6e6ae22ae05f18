package org.pdtoolkit.cluster.maintenance;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Cluster-wide flags that restore tools set while they run.
 *
 * <p>Thread-safe; no method blocks. Futures fail with {@code PlacementException}.
 */
public final class RestoreMarkers {
    /** The flags that a restore tool can set. */
    public enum Marker {
        /** Stores are being restored from disk snapshots, and must start in recovery mode. */
        SNAPSHOT_RECOVERING(KeyPath.SNAPSHOT_RECOVERING),

        /** A point-in-time restore is running. */
        PITR_RESTORE_MODE(KeyPath.PITR_RESTORE_MODE);

        private final String path;

        Marker(String path) {
            this.path = path;
        }
    }

    private static final Bytes SET = Bytes.utf8("on");

    private final PdKv kv;

    public RestoreMarkers(PdKv kv) {
        this.kv = kv;
    }

    private Bytes key(Marker marker) {
        return kv.key(marker.path);
    }

    /** Returns whether the marker is set. Works on any member. */
    public CompletableFuture<Boolean> marked(Marker marker) {
        return kv.read(Op.Range.of(key(marker))).thenApply(found -> found.first() != null);
    }

    public CompletableFuture<Void> mark(Marker marker) {
        return write(Op.Put.of(key(marker), SET));
    }

    public CompletableFuture<Void> unmark(Marker marker) {
        return write(Op.Delete.of(key(marker)));
    }

    private CompletableFuture<Void> write(Op op) {
        return kv.write(Op.Txn.when(List.of(), List.of(op))).thenApply(done -> null);
    }
}
