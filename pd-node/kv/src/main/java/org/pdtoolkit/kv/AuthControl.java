package org.pdtoolkit.kv;

import java.util.concurrent.CompletableFuture;

/**
 * Reads and changes users, roles and permissions. Thread-safe and non-blocking. Futures complete
 * like those of {@link ReplicatedKv}.
 */
public interface AuthControl {
    /**
     * Returns an {@code AuthControl} that calls {@link #change} with the credentials of {@code
     * client}.
     */
    AuthControl as(Identity client);

    /** Returns the locally applied auth state. */
    AuthView local();

    /** Returns the auth state, using a linearizable read. */
    CompletableFuture<AuthView> current();

    /** Returns the current store revision, for response headers. */
    long storeRevision();

    /**
     * Applies a change. While auth is enabled, every change except a login requires the root role.
     */
    CompletableFuture<Changed> change(AuthChange change);

    /**
     * Result of an auth change.
     *
     * @param storeRevision the store revision, which the change does not advance
     * @param authRevision the auth revision after the change
     * @param token the token for an {@link AuthChange.Login}, otherwise empty
     */
    record Changed(long storeRevision, long authRevision, String token) {}
}
