package org.pdtoolkit.cluster.resource;

import java.util.Comparator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.wire.resource_manager.KeyspaceIDValue;

/**
 * Identifies a resource group. Groups in different keyspaces may have the same name.
 *
 * @param keyspace the keyspace id, or {@link #NO_KEYSPACE}
 */
public record GroupId(long keyspace, String name) implements Comparable<GroupId> {
    public static final long NO_KEYSPACE = 0xffff_ffffL;

    /** Name of the group for users who are not assigned to another group. It always exists. */
    public static final String DEFAULT = "default";

    static final String SETTINGS = "resource_group/settings/";
    static final String STATES = "resource_group/states/";
    static final String KEYSPACE_SETTINGS = "resource_group/keyspace/settings/";
    static final String KEYSPACE_STATES = "resource_group/keyspace/states/";

    /** Followed by the keyspace id. */
    static final String SERVICE_LIMITS = "resource_group/keyspace/service_limits/";

    private static final Comparator<GroupId> ORDER =
            Comparator.comparingLong(GroupId::keyspace).thenComparing(GroupId::name);

    /** Returns the keyspace id of a request, or {@link #NO_KEYSPACE} if none is given. */
    public static long keyspaceOf(boolean given, KeyspaceIDValue id) {
        return given ? Integer.toUnsignedLong(id.getValue()) : NO_KEYSPACE;
    }

    boolean isDefault() {
        return name.equals(DEFAULT);
    }

    /** Returns the key of the group's resource_manager.ResourceGroup. */
    Bytes settingsKey() {
        return key(SETTINGS, KEYSPACE_SETTINGS);
    }

    /** Returns the key of the group's {@link SavedState}. */
    Bytes statesKey() {
        return key(STATES, KEYSPACE_STATES);
    }

    /** Returns the key of a keyspace's {@link ServiceLimit}. */
    static Bytes serviceLimitKey(long keyspace) {
        return Bytes.utf8(SERVICE_LIMITS + keyspace);
    }

    private Bytes key(String prefix, String keyspacePrefix) {
        return Bytes.utf8(
                keyspace == NO_KEYSPACE ? prefix + name : keyspacePrefix + keyspace + '/' + name);
    }

    /**
     * Parses the group id from a key that starts with {@code prefix}.
     *
     * @throws IllegalArgumentException if the key has no valid keyspace id
     */
    static GroupId ofKey(String prefix, String key) {
        String rest = key.substring(prefix.length());
        if (prefix.equals(SETTINGS) || prefix.equals(STATES)) {
            return new GroupId(NO_KEYSPACE, rest);
        }
        int slash = rest.indexOf('/');
        return new GroupId(
                Long.parseLong(rest.substring(0, Math.max(0, slash))), rest.substring(slash + 1));
    }

    @Override
    public int compareTo(GroupId other) {
        return ORDER.compare(this, other);
    }
}
