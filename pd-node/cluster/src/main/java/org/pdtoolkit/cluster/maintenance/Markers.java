package org.pdtoolkit.cluster.maintenance;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.PdKv;

/**
 * What tools tell the whole cluster for a while: a mark that is there or not.
 *
 * <p>Thread: any; never blocks. Futures fail with a failure of placement.
 */
public final class Markers {
    /** Stores are restored from a snapshot of their disks and must not begin on their own. */
    public static final String SNAPSHOT_RECOVERING = "snapshot-recovering";

    /** A cluster is being restored to a point in time. */
    public static final String PITR_RESTORE_MODE = "pitr-restore-mode";

    private static final Bytes SET = Bytes.utf8("on");

    private final PdKv kv;

    public Markers(PdKv kv) {
        this.kv = kv;
    }

    private Bytes key(String name) {
        return kv.key("cluster/markers/" + name);
    }

    /** On any member. */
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
