package org.pdtoolkit.kv;

/**
 * A change to users, roles or permissions. Each change is validated when it is applied, and fails
 * with the {@link KvError}s listed below, checked in the same order as in etcd.
 */
public sealed interface AuthChange {
    /** Tag for exhaustive switches. The ids are part of the log format. */
    enum Kind {
        ENABLE(1),
        DISABLE(2),
        LOGIN(3),
        USER_ADD(4),
        USER_DELETE(5),
        USER_PASSWORD(6),
        USER_GRANT_ROLE(7),
        USER_REVOKE_ROLE(8),
        ROLE_ADD(9),
        ROLE_DELETE(10),
        ROLE_GRANT(11),
        ROLE_REVOKE(12);

        private final int id;

        Kind(int id) {
            this.id = id;
        }

        public int id() {
            return id;
        }
    }

    Kind kind();

    /** Enables authentication. Fails with ROOT_USER_MISSING or ROOT_ROLE_MISSING. */
    record Enable() implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.ENABLE;
        }
    }

    record Disable() implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.DISABLE;
        }
    }

    /**
     * Replicates a new auth token to every member, without changing persisted state. Fails with
     * AUTH_NOT_ENABLED or AUTH_OLD_REVISION.
     *
     * @param checkedRevision the auth revision at which the password was verified
     * @param tokenPrefix the random part of the token, to which the log index of the login is
     *     appended
     */
    record Login(String user, long checkedRevision, String tokenPrefix) implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.LOGIN;
        }
    }

    /**
     * Adds a user. Fails with USER_EMPTY or USER_EXISTS.
     *
     * @param passwordHash the bcrypt hash of the password
     */
    record UserAdd(String user, String passwordHash, boolean noPassword) implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.USER_ADD;
        }
    }

    /** Deletes a user. Fails with INVALID_AUTH_MANAGEMENT or USER_NOT_FOUND. */
    record UserDelete(String user) implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.USER_DELETE;
        }
    }

    /**
     * Changes a user's password. Has no effect on the password of a user created with the
     * no-password option. Fails with USER_NOT_FOUND.
     */
    record UserPassword(String user, String passwordHash) implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.USER_PASSWORD;
        }
    }

    /** Grants a role to a user. Fails with USER_NOT_FOUND or ROLE_NOT_FOUND. */
    record UserGrantRole(String user, String role) implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.USER_GRANT_ROLE;
        }
    }

    /**
     * Revokes a user's role. Fails with INVALID_AUTH_MANAGEMENT, USER_NOT_FOUND or
     * ROLE_NOT_GRANTED.
     */
    record UserRevokeRole(String user, String role) implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.USER_REVOKE_ROLE;
        }
    }

    /** Adds a role. Fails with ROLE_EMPTY or ROLE_EXISTS. */
    record RoleAdd(String role) implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.ROLE_ADD;
        }
    }

    /**
     * Deletes a role and revokes it from all users. Fails with INVALID_AUTH_MANAGEMENT or
     * ROLE_NOT_FOUND.
     */
    record RoleDelete(String role) implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.ROLE_DELETE;
        }
    }

    /**
     * Grants a permission to a role. Fails with INVALID_AUTH_MANAGEMENT (empty or inverted range)
     * or ROLE_NOT_FOUND.
     */
    record RoleGrant(String role, Permission permission) implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.ROLE_GRANT;
        }
    }

    /**
     * Revokes a role's permission. Fails with ROLE_NOT_FOUND, or PERMISSION_NOT_GRANTED if no
     * permission has exactly this range.
     */
    record RoleRevoke(String role, KeyRange range) implements AuthChange {
        @Override
        public Kind kind() {
            return Kind.ROLE_REVOKE;
        }
    }
}
