package org.pdtoolkit.etcdapi.grpc;

import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * One caller's attempt to acquire a lock or win an election. Puts the caller's key under the lock's
 * prefix and waits until that key has the lowest create revision. The key is deleted if the attempt
 * fails or is cancelled.
 *
 * <p>Thread-safe.
 */
final class LockWaiter {
    /**
     * An acquired lock or leadership.
     *
     * @param createRevision create revision of the key
     * @param revision store revision at which the key was put or found
     */
    record Held(Bytes key, long lease, long createRevision, long revision) {}

    /** The dependencies shared by all waiters. */
    record Dependencies(
            EtcdKv kv, ReadPool reads, LeaseGrpcService leases, ScheduledExecutorService timer) {
        /** Returns a copy bound to the current caller's identity, for use on any thread. */
        Dependencies asCaller() {
            EtcdKv callers = kv.as(CallIdentity.current());
            return new Dependencies(callers, reads.of(callers), leases, timer);
        }

        CompletableFuture<LockSession> session(long lease) {
            return LockSession.open(kv, lease, leases, timer);
        }
    }

    private final Dependencies tools;
    private final QueueKeys keys;
    private final Bytes value;
    private LockSession session;
    private PredecessorWaiter turn;
    private Held held;
    private boolean cancelled;

    /**
     * Creates a waiter. {@code value} is stored under the key, or is {@code null} if the value is
     * irrelevant.
     */
    LockWaiter(Dependencies tools, Bytes name, Bytes value) {
        this.tools = tools;
        this.keys = new QueueKeys(name);
        this.value = value;
    }

    /**
     * Joins the queue and completes when the caller holds the lock.
     *
     * @param lease the lease to attach to the key, or 0 to grant one
     */
    CompletableFuture<Held> enter(long lease) {
        return tools.session(lease)
                .thenCompose(this::putKey)
                .thenCompose(this::proclaim)
                .thenCompose(this::waitForTurn)
                .whenComplete((result, failure) -> {
                    if (failure == null) {
                        session.close();
                    } else {
                        leave();
                    }
                });
    }

    /** Cancels the attempt. Has no effect if the lock is already held. */
    void cancel() {
        PredecessorWaiter waiting;
        synchronized (this) {
            cancelled = true;
            waiting = turn;
        }
        if (waiting != null) {
            waiting.cancel();
        }
    }

    private CompletableFuture<OpResult.Txn> putKey(LockSession opened) {
        synchronized (this) {
            session = opened;
        }
        checkNotCancelled();
        Bytes own = keys.own(opened.lease());
        Bytes first = Objects.requireNonNullElse(value, Bytes.EMPTY);
        return tools.kv().txn(QueueKeys.enter(own, first, opened.lease()));
    }

    private CompletableFuture<Held> proclaim(OpResult.Txn entered) {
        long lease = session.lease();
        Bytes own = keys.own(lease);
        KeyValue found =
                entered.succeeded() ? null : ((OpResult.Range) entered.responses().get(0)).first();
        long created = found == null ? entered.revision() : found.createRevision();
        Held mine = new Held(own, lease, created, entered.revision());
        synchronized (this) {
            held = mine;
        }
        if (found == null || value == null || found.value().equals(value)) {
            return CompletableFuture.completedFuture(mine);
        }
        return tools.kv()
                .txn(QueueKeys.proclaim(own, created, value, lease))
                .thenApply(done -> {
                    if (!done.succeeded()) {
                        throw ErrorCatalogue.ETCD_ELECTION_NOT_LEADER.status().asRuntimeException();
                    }
                    return mine;
                });
    }

    private CompletableFuture<Held> waitForTurn(Held mine) {
        PredecessorWaiter waiting;
        synchronized (this) {
            checkNotCancelled();
            waiting = new PredecessorWaiter(tools.kv(), tools.reads(), keys, mine.createRevision());
            turn = waiting;
        }
        return waiting.await().thenApply(done -> mine);
    }

    private synchronized void checkNotCancelled() {
        if (cancelled) {
            throw new CancellationException("the client cancelled the call");
        }
    }

    private synchronized void leave() {
        if (held != null) {
            tools.kv().txn(QueueKeys.leave(held.key(), held.createRevision()));
        }
        if (session != null) {
            session.abandon();
        }
    }
}
