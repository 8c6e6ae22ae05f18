package org.pdtoolkit.kv;

import java.util.List;
import java.util.Optional;

/** An immutable snapshot of users, roles and permissions. Thread-safe. */
public interface AuthView {
    /**
     * The name of both the root user, which must exist before auth is enabled, and the root role,
     * which passes every permission check.
     */
    String ROOT = "root";

    boolean enabled();

    /**
     * Returns the auth revision. It starts at 1 and is incremented by every change to users, roles
     * or permissions, and when auth is disabled.
     */
    long revision();

    /** Returns the user names, sorted. */
    List<String> users();

    /** Returns the role names, sorted. */
    List<String> roles();

    Optional<User> user(String name);

    /** Returns a role's permissions in key order. The {@link #ROOT} role has access to all keys. */
    Optional<List<Permission>> role(String name);

    /**
     * A user account.
     *
     * @param passwordHash the bcrypt hash, or empty if there is no password
     * @param roles the role names, sorted
     * @param noPassword whether the user can authenticate only with a client certificate
     */
    record User(String name, String passwordHash, List<String> roles, boolean noPassword) {
        public User {
            roles = List.copyOf(roles);
        }
    }

    /**
     * Checks that the caller has the root role, if auth is enabled.
     *
     * @throws KvException USER_EMPTY, PERMISSION_DENIED
     */
    void requireRoot(Caller caller);

    /**
     * Checks that the caller is authenticated, if auth is enabled.
     *
     * @throws KvException USER_EMPTY
     */
    void requireUser(Caller caller);
}
