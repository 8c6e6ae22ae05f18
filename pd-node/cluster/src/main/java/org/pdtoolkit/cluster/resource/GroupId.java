package org.pdtoolkit.cluster.resource;

import java.util.Comparator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.wire.resource_manager.KeyspaceIDValue;

/**
 * Names a group; groups of different keyspaces may have the same name.
 *
 * <p>TiDB watches the keys of settings, so they are part of the contract.
 *
 * @param keyspace {@link #NO_KEYSPACE} for those that belong to none
 */
public record GroupId(long keyspace, String name) implements Comparable<GroupId> {
    public static final long NO_KEYSPACE = 0xffff_ffffL;

    /** The group of everyone who was given no other. It is always there. */
    public static final String DEFAULT = "default";

    static final String SETTINGS = "resource_group/settings/";
    static final String STATES = "resource_group/states/";
    static final String KEYSPACE_SETTINGS = "resource_group/keyspace/settings/";
    static final String KEYSPACE_STATES = "resource_group/keyspace/states/";

    /** Followed by the keyspace id. */
    static final String SERVICE_LIMITS = "resource_group/keyspace/service_limits/";

    private static final Comparator<GroupId> ORDER =
            Comparator.comparingLong(GroupId::keyspace).thenComparing(GroupId::name);

    /** The keyspace that a request names. */
    public static long keyspaceOf(boolean given, KeyspaceIDValue id) {
        return given ? Integer.toUnsignedLong(id.getValue()) : NO_KEYSPACE;
    }

    boolean isDefault() {
        return name.equals(DEFAULT);
    }

    /** Value: resource_manager.ResourceGroup. */
    Bytes settingsKey() {
        return key(SETTINGS, KEYSPACE_SETTINGS);
    }

    /** Value: JSON, see {@link SavedState}. */
    Bytes statesKey() {
        return key(STATES, KEYSPACE_STATES);
    }

    /** Value: JSON, see {@link ServiceLimit}. */
    static Bytes serviceLimitKey(long keyspace) {
        return Bytes.utf8(SERVICE_LIMITS + keyspace);
    }

    private Bytes key(String prefix, String keyspacePrefix) {
        return Bytes.utf8(
                keyspace == NO_KEYSPACE ? prefix + name : keyspacePrefix + keyspace + '/' + name);
    }

    /**
     * The group that a key below one of the prefixes belongs to.
     *
     * @throws IllegalArgumentException it does not name one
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
