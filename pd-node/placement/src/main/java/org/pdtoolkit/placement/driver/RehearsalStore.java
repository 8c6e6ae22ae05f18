package org.pdtoolkit.placement.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;

/**
 * Minimal in-memory KV store for the elections of {@link Rehearsal}. Leases never expire, and
 * watches deliver no events, because there is only one member.
 *
 * <p>Thread: single-threaded.
 */
final class RehearsalStore implements ReplicatedKv {
    private static final Watch NO_WATCH = () -> {};

    private final TreeMap<Bytes, KeyValue> pairs = new TreeMap<>();
    private long revision = 1;

    @Override
    public CompletableFuture<OpResult.Range> range(Op.Range range) {
        return CompletableFuture.completedFuture(read(range));
    }

    @Override
    public CompletableFuture<OpResult.Put> put(Op.Put put) {
        revision++;
        return CompletableFuture.completedFuture(write(put));
    }

    @Override
    public CompletableFuture<OpResult.Delete> delete(Op.Delete delete) {
        revision++;
        return CompletableFuture.completedFuture(remove(delete));
    }

    @Override
    public CompletableFuture<OpResult.Txn> txn(Op.Txn txn) {
        boolean holds = txn.compares().stream().allMatch(this::holds);
        revision++;
        List<OpResult> answers = new ArrayList<>();
        for (Op op : holds ? txn.success() : txn.failure()) {
            if (op instanceof Op.Range range) {
                answers.add(read(range));
            } else if (op instanceof Op.Put put) {
                answers.add(write(put));
            } else if (op instanceof Op.Delete delete) {
                answers.add(remove(delete));
            }
        }
        return CompletableFuture.completedFuture(new OpResult.Txn(revision, holds, answers));
    }

    private OpResult.Range read(Op.Range range) {
        List<KeyValue> found = select(range.range());
        return new OpResult.Range(revision, found, found.size(), false);
    }

    private OpResult.Put write(Op.Put put) {
        KeyValue old = pairs.get(put.key());
        long created = old == null ? revision : old.createRevision();
        long version = old == null ? 1 : old.version() + 1;
        pairs.put(
                put.key(),
                new KeyValue(put.key(), put.value(), created, revision, version, put.lease()));
        return new OpResult.Put(revision, old);
    }

    private OpResult.Delete remove(Op.Delete delete) {
        List<KeyValue> gone = select(delete.range());
        gone.forEach(pair -> pairs.remove(pair.key()));
        return new OpResult.Delete(revision, gone.size(), gone);
    }

    private List<KeyValue> select(KeyRange range) {
        return pairs.tailMap(range.key()).values().stream()
                .takeWhile(pair -> range.contains(pair.key()))
                .toList();
    }

    private boolean holds(Compare compare) {
        KeyValue pair = pairs.get(compare.range().key());
        return switch (compare.target()) {
            case VALUE -> pair != null && pair.value().equals(compare.value());
            case CREATE -> compare.number() == (pair == null ? 0 : pair.createRevision());
            case MOD -> compare.number() == (pair == null ? 0 : pair.modRevision());
            case VERSION -> compare.number() == (pair == null ? 0 : pair.version());
            case LEASE -> compare.number() == (pair == null ? 0 : pair.lease());
        };
    }

    @Override
    public CompletableFuture<Lease> leaseGrant(long id, long ttl) {
        return leaseKeepAlive(id);
    }

    @Override
    public CompletableFuture<Lease> leaseRevoke(long id) {
        pairs.values().removeIf(pair -> pair.lease() == id);
        return leaseKeepAlive(id);
    }

    @Override
    public CompletableFuture<Lease> leaseKeepAlive(long id) {
        return CompletableFuture.completedFuture(new Lease(id, 3, revision));
    }

    @Override
    public Watch watch(WatchRequest request, WatchListener listener) {
        return NO_WATCH;
    }
}
