package org.pdtoolkit.cluster.support;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.kv.machine.Command;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.kv.machine.Outcome;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.tck.MemoryStorageProvider;

/**
 * The real KV state machine in memory, as a single-member leader. Every call completes, and
 * notifies watches, before it returns.
 */
public final class MemoryKv implements ReplicatedKv, PdKv {
    public static final String ROOT = "/pd/7/";

    private final KvMachine machine =
            new KvMachine(new MemoryStorageProvider().open(Path.of("memory"), Map.of()).ordered());
    private long index;
    private boolean delivering;

    /** Whether this member is PD leader. */
    public volatile boolean leads = true;

    public MemoryKv() {
        machine.watches().onWork(this::deliver);
    }

    private void deliver() {
        if (delivering) {
            return;
        }
        delivering = true;
        while (machine.watches().work()) {
            // Deliver watch events until none are left; each call of work() performs one step.
        }
        delivering = false;
    }

    /** Returns the value of a key, or null if it does not exist. */
    public String get(String key) {
        KeyValue pair = machine.range(Op.Range.of(Bytes.utf8(key))).first();
        return pair == null ? null : pair.value().toUtf8();
    }

    public MemoryKv with(String key, String value) {
        put(Op.Put.of(Bytes.utf8(key), Bytes.utf8(value))).join();
        return this;
    }

    /** Compacts all revisions before the current one. */
    public void compact() {
        apply(new Command.Compact(machine.revision()), Function.identity());
    }

    @Override
    public Bytes key(String path) {
        return Bytes.utf8(ROOT + path);
    }

    @Override
    public CompletableFuture<OpResult.Range> read(Op.Range range) {
        return range(range);
    }

    @Override
    public CompletableFuture<OpResult.Txn> write(Op.Txn txn) {
        return leads
                ? txn(txn)
                : CompletableFuture.failedFuture(
                        new PlacementException(PlacementError.NOT_LEADER, "not leader"));
    }

    @Override
    public CompletableFuture<OpResult.Range> range(Op.Range range) {
        return answered(() -> {
            machine.check(range);
            return machine.range(range);
        });
    }

    @Override
    public CompletableFuture<OpResult.Put> put(Op.Put put) {
        return written(put);
    }

    @Override
    public CompletableFuture<OpResult.Delete> delete(Op.Delete delete) {
        return written(delete);
    }

    @Override
    public CompletableFuture<OpResult.Txn> txn(Op.Txn txn) {
        return written(txn);
    }

    @SuppressWarnings("unchecked")
    private <T extends OpResult> CompletableFuture<T> written(Op op) {
        return answered(() -> {
            machine.check(op);
            return (T) apply(new Command.Write(op), outcome -> ((Outcome.Done) outcome).result());
        });
    }

    private synchronized <T> T apply(Command command, Function<Outcome, T> result) {
        Outcome outcome = machine.apply(new AppliedState(++index, 1, Bytes.EMPTY), command);
        if (outcome instanceof Outcome.Rejected refused) {
            throw new KvException(refused.error());
        }
        return result.apply(outcome);
    }

    private static <T> CompletableFuture<T> answered(Supplier<T> call) {
        try {
            return CompletableFuture.completedFuture(call.get());
        } catch (KvException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    @Override
    public CompletableFuture<Lease> leaseGrant(long id, long ttl) {
        throw new UnsupportedOperationException("no leases here");
    }

    @Override
    public CompletableFuture<Lease> leaseRevoke(long id) {
        throw new UnsupportedOperationException("no leases here");
    }

    @Override
    public CompletableFuture<Lease> leaseKeepAlive(long id) {
        throw new UnsupportedOperationException("no leases here");
    }

    @Override
    public Watch watch(WatchRequest request, WatchListener listener) {
        return machine.watch(request, listener);
    }
}
