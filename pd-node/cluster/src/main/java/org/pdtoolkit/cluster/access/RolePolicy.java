package org.pdtoolkit.cluster.access;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The roles granted to certificate names and etcd users. Roles are off while nothing is granted.
 * Immutable.
 */
public final class RolePolicy {
    private static final String ANYONE = "anyone";
    private static final String CERTIFICATE = "cert:";
    private static final String USER = "user:";

    private final Map<String, Set<Role>> byGrantee = new HashMap<>();

    /**
     * Creates a policy.
     *
     * @param grants the grantees of each role, by role name: {@code cert:NAME}, {@code user:NAME}
     *     or {@code anyone}
     */
    public RolePolicy(Map<String, List<String>> grants) {
        grants.forEach((role, grantees) -> {
            for (String grantee : grantees) {
                byGrantee
                        .computeIfAbsent(grantee, name -> EnumSet.noneOf(Role.class))
                        .add(Role.named(role));
            }
        });
    }

    public boolean enabled() {
        return !byGrantee.isEmpty();
    }

    /**
     * Returns the roles of a caller: those of its user, of its certificate, and of {@code anyone}.
     *
     * @param user the verified etcd user, or empty
     * @param certificate the common name of the verified certificate, or empty
     */
    public Set<Role> rolesOf(String user, String certificate) {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        roles.addAll(granted(ANYONE));
        roles.addAll(granted(USER + user));
        roles.addAll(granted(CERTIFICATE + certificate));
        return roles;
    }

    /** Returns whether a certificate is trusted to name the caller of a request it forwards. */
    public boolean mayForward(String certificate) {
        Set<Role> roles = granted(CERTIFICATE + certificate);
        return roles.contains(Role.MEMBER) || roles.contains(Role.PROXY);
    }

    /** Returns whether any caller can be admin, given the etcd users that exist. */
    public boolean hasAdmin(List<String> users) {
        return byGrantee.keySet().stream()
                .filter(grantee -> granted(grantee).contains(Role.ADMIN))
                .anyMatch(grantee ->
                        !grantee.startsWith(USER)
                                || users.contains(grantee.substring(USER.length())));
    }

    private Set<Role> granted(String grantee) {
        return byGrantee.getOrDefault(grantee, Set.of());
    }
}
