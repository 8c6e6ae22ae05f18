package org.pdtoolkit.cluster.resource;

import java.util.Comparator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.keys.KeyPath;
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

    private static final Comparator<GroupId> ORDER =
            Comparator.comparingLong(GroupId::keyspace).thenComparing(GroupId::name);

    /** Returns the keyspace id of a request, or {@link #NO_KEYSPACE} if none is given. */
    public static long keyspaceOf(boolean given, KeyspaceIDValue id) {
        return given ? Integer.toUnsignedLong(id.getValue()) : NO_KEYSPACE;
    }

    boolean isDefault() {
        return name.equals(DEFAULT);
    }

    /**
     * Returns the storage key of the group's settings, a {@code resource_manager.ResourceGroup}
     * message.
     */
    Bytes settingsKey() {
        return key(KeyPath.RESOURCE_GROUP_SETTINGS, KeyPath.KEYSPACE_RESOURCE_GROUP_SETTINGS);
    }

    /** Returns the storage key of the group's {@link SavedState}. */
    Bytes statesKey() {
        return key(KeyPath.RESOURCE_GROUP_STATES, KeyPath.KEYSPACE_RESOURCE_GROUP_STATES);
    }

    /** Returns the key of a keyspace's {@link ServiceLimit}. */
    static Bytes serviceLimitKey(long keyspace) {
        return KeyPath.KEYSPACE_SERVICE_LIMITS.concat(Bytes.utf8(Long.toString(keyspace)));
    }

    private Bytes key(Bytes prefix, Bytes keyspacePrefix) {
        return keyspace == NO_KEYSPACE
                ? prefix.concat(Bytes.utf8(name))
                : keyspacePrefix.concat(Bytes.utf8(keyspace + "/" + name));
    }

    /**
     * Parses the group id from a settings key that starts with {@code prefix}.
     *
     * @throws IllegalArgumentException if the key has no valid keyspace id
     */
    static GroupId ofKey(Bytes prefix, Bytes key) {
        String rest = key.toUtf8().substring(prefix.size());
        if (prefix.equals(KeyPath.RESOURCE_GROUP_SETTINGS)) {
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
