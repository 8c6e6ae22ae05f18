package org.pdtoolkit.cluster.access;

import java.util.Locale;
import java.util.Set;

/** A role on the PD API. Every role includes {@link #READER}, and {@link #ADMIN} includes all. */
public enum Role {
    /** Reads cluster state and metrics. */
    READER,
    /** Changes scheduling, settings and stores, and transfers leadership. */
    OPERATOR,
    /** Calls every endpoint. */
    ADMIN,
    /** Calls what TiKV, TiFlash, TiDB and their tools need. */
    STORE,
    /** A PD member, which joins, changes its own entry and forwards its clients' requests. */
    MEMBER,
    /** A node in proxy mode, which forwards its clients' requests. */
    PROXY;

    /**
     * Returns the role with this name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static Role named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    /** Returns whether this role may call an endpoint that is open to any of {@code needed}. */
    public boolean satisfies(Set<Role> needed) {
        return this == ADMIN || needed.contains(this) || needed.contains(READER);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
