package org.pdtoolkit.ctl.model;

import java.time.Duration;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.ShutdownGuard;

/**
 * An etcd lease that shows other hosts whether a {@code store restart} is still running.
 *
 * <p>A key names the lease and outlives it, so a key without its lease proves that pdctl was killed
 * or cut off. Without the key nothing is known: the restart may be that of an older pdctl, or its
 * user may not write to etcd. Failures here therefore never stop a restart.
 */
public final class RestartLease {
    private static final String PREFIX = "/pdctl/store-restart/";
    private static final long TTL_SECONDS = 20;
    private static final long RENEWAL_MILLIS = 3_000;

    private final Connection connection;
    private final String key;
    private final Cancellation renewals = new Cancellation();
    private long id;

    private RestartLease(Connection connection, String owner) {
        this.connection = connection.withTimeout(Duration.ofSeconds(TTL_SECONDS / 4));
        key = PREFIX + owner;
    }

    /** Takes a lease for the owner, and renews it in the background until {@link #release}. */
    public static RestartLease hold(Connection connection, String owner) {
        RestartLease lease = new RestartLease(connection, owner);
        lease.renew();
        Thread thread = new Thread(lease::keepAlive, "pdctl-restart-lease");
        thread.setDaemon(true);
        thread.start();
        return lease;
    }

    private void keepAlive() {
        renewals.enter();
        try {
            do {
                new PdClient(connection).pause(RENEWAL_MILLIS);
            } while (renew());
        } catch (CtlException released) {
            // Only the cancellation gets here.
        }
    }

    /** Renews or replaces the lease. Returns false if the user may not have one. */
    private boolean renew() {
        try {
            if (id == 0
                    || call(connection, "Lease/LeaseKeepAlive", new ProtoMessage().with(1, id))
                                    .number(3)
                            <= 0) {
                long granted =
                        call(
                                        connection,
                                        "Lease/LeaseGrant",
                                        new ProtoMessage().with(1, TTL_SECONDS))
                                .number(2);
                call(
                        connection,
                        "KV/Put",
                        new ProtoMessage().with(1, key).with(2, Long.toString(granted)));
                id = granted;
            }
            return true;
        } catch (CtlException e) {
            Cancellation.check();
            return e.exit() != ExitCode.PERMISSION;
        }
    }

    /** Stops the renewals and deletes the key, also after Ctrl-C. */
    public void release() {
        renewals.cancel();
        ProtoMessage request = new ProtoMessage().with(1, key);
        ShutdownGuard.uninterruptibly(
                () -> Cancellation.orElse(() -> call(connection, "KV/DeleteRange", request), null));
    }

    /** Returns whether the owner's restart is known to have stopped renewing its lease. */
    static boolean hasExpired(PdClient client, String owner) {
        return Cancellation.orElse(() -> lacksLease(client.connection(), PREFIX + owner), false);
    }

    private static boolean lacksLease(Connection connection, String key) {
        String id =
                call(connection, "KV/Range", new ProtoMessage().with(1, key)).message(2).text(5);
        try {
            ProtoMessage request = new ProtoMessage().with(1, Long.parseLong(id));
            return call(connection, "Lease/LeaseTimeToLive", request).number(3) < 0;
        } catch (NumberFormatException noKey) {
            return false;
        }
    }

    /** Tries each member, because repeating any of these calls is harmless. */
    private static ProtoMessage call(Connection connection, String method, ProtoMessage request) {
        return new GrpcCall(connection)
                .askAny("track the restart", "etcdserverpb." + method, request);
    }
}
