package org.pdtoolkit.etcdapi.grpc;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.Identity;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;

/**
 * An {@link EtcdKv} that runs each operation as the caller of the current RPC. A service that
 * continues a call on another thread must first bind the {@link CallIdentity} with {@link #as}.
 */
final class CallerScopedKv implements EtcdKv {
    private final EtcdKv kv;

    CallerScopedKv(EtcdKv kv) {
        this.kv = kv;
    }

    private EtcdKv asCaller() {
        return kv.as(CallIdentity.current());
    }

    @Override
    public EtcdKv as(Identity client) {
        return kv.as(client);
    }

    @Override
    public CompletableFuture<OpResult.Range> range(Op.Range range) {
        return asCaller().range(range);
    }

    @Override
    public CompletableFuture<OpResult.Put> put(Op.Put put) {
        return asCaller().put(put);
    }

    @Override
    public CompletableFuture<OpResult.Delete> delete(Op.Delete delete) {
        return asCaller().delete(delete);
    }

    @Override
    public CompletableFuture<OpResult.Txn> txn(Op.Txn txn) {
        return asCaller().txn(txn);
    }

    @Override
    public CompletableFuture<Lease> leaseGrant(long id, long ttl) {
        return asCaller().leaseGrant(id, ttl);
    }

    @Override
    public CompletableFuture<Lease> leaseRevoke(long id) {
        return asCaller().leaseRevoke(id);
    }

    @Override
    public CompletableFuture<Lease> leaseKeepAlive(long id) {
        return asCaller().leaseKeepAlive(id);
    }

    @Override
    public Watch watch(WatchRequest request, WatchListener listener) {
        return asCaller().watch(request, listener);
    }

    @Override
    public void requireWatch(KeyRange range) {
        asCaller().requireWatch(range);
    }

    @Override
    public void watchProgress(Collection<? extends Watch> watches, LongConsumer then) {
        kv.watchProgress(watches, then);
    }

    @Override
    public CompletableFuture<Void> barrier() {
        return kv.barrier();
    }

    @Override
    public long revision() {
        return kv.revision();
    }

    @Override
    public CompletableFuture<Long> compact(long revision, boolean physical) {
        return asCaller().compact(revision, physical);
    }

    @Override
    public CompletableFuture<LeaseStatus> leaseTimeToLive(long id, boolean withKeys) {
        return asCaller().leaseTimeToLive(id, withKeys);
    }

    @Override
    public List<Long> leases() {
        return asCaller().leases();
    }
}
