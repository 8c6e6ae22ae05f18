package org.pdtoolkit.etcdapi.grpc;

import io.grpc.Context;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.EtcdKv;

/**
 * The lease attached to a caller's lock or election key. The caller may supply the lease. Otherwise
 * the server grants one, which remains after the call until its TTL expires.
 *
 * <p>Thread-safe.
 */
final class LockSession {
    private static final long TTL_SECONDS = 60;
    private static final long RENEWAL_SECONDS = TTL_SECONDS / 3;

    private final EtcdKv kv;
    private final long lease;
    private final ScheduledFuture<?> renewals;

    private LockSession(EtcdKv kv, long lease, ScheduledFuture<?> renewals) {
        this.kv = kv;
        this.lease = lease;
        this.renewals = renewals;
    }

    /**
     * Opens a session.
     *
     * @param lease the caller's lease, or 0 to grant one
     * @param leases renews a server-granted lease on the timer until the session is closed
     */
    static CompletableFuture<LockSession> open(
            EtcdKv kv, long lease, LeaseGrpcService leases, ScheduledExecutorService timer) {
        if (lease != 0) {
            return CompletableFuture.completedFuture(new LockSession(kv, lease, null));
        }
        Context caller = Context.current();
        return kv.leaseGrant(0, TTL_SECONDS)
                .thenApply(granted ->
                        new LockSession(
                                kv,
                                granted.id(),
                                timer.scheduleWithFixedDelay(
                                        () -> leases.renew(caller, granted.id()),
                                        RENEWAL_SECONDS,
                                        RENEWAL_SECONDS,
                                        TimeUnit.SECONDS)));
    }

    long lease() {
        return lease;
    }

    /** Stops renewing a server-granted lease. The key remains until the lease expires. */
    void close() {
        if (renewals != null) {
            renewals.cancel(false);
        }
    }

    /** Closes the session after a failed call and revokes a server-granted lease. */
    void abandon() {
        close();
        if (renewals != null) {
            kv.leaseRevoke(lease);
        }
    }
}
