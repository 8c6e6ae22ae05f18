package org.pdtoolkit.cluster.keyspace;

import static org.pdtoolkit.cluster.record.KeyspaceRows.META_SERVICE_GROUPS;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.GroupErrors;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;

/**
 * The meta-service groups in one snapshot of the stored metadata. A group is an external service
 * that stores metadata for keyspaces. A new keyspace is assigned to the enabled group with the
 * fewest keyspaces. Methods return writes and do not execute them.
 *
 * <p>Source: PD's {@code pkg/keyspace/meta_service_group.go}.
 */
public final class MetaServiceGroups {

    /** Keyspace config key that holds the id of the keyspace's meta-service group. */
    static final String GROUP = "meta_service_group_id";

    /**
     * Keyspace config key that holds the addresses of the keyspace's meta-service group. The entry
     * is added to responses and is never stored.
     */
    static final String ADDRESSES = "meta_service_group_addrs";

    /**
     * A meta-service group.
     *
     * @param keyspaces the number of keyspaces assigned to the group
     */
    public record Group(String id, String addresses, int keyspaces, boolean enabled) {
        private Bytes status() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("assignment_count", (long) keyspaces);
            json.put("enabled", enabled);
            return JsonTree.encode(json);
        }

        Group with(int count) {
            return new Group(id, addresses, Math.max(0, count), enabled);
        }
    }

    private final Records records;
    private final Map<String, Group> groups = new TreeMap<>();

    private MetaServiceGroups(Records records) {
        this.records = records;
        ConfigDocument.of(records)
                .get(META_SERVICE_GROUPS)
                .forEach((id, addresses) -> groups.put(id, group(id, addresses)));
    }

    static MetaServiceGroups of(Records records) {
        return new MetaServiceGroups(records);
    }

    private Group group(String id, Object addresses) {
        Map<?, ?> status = status(records.get(KeyPath.metaServiceGroupPath(id)));
        return new Group(
                id,
                String.valueOf(addresses),
                status.get("assignment_count") instanceof Long count ? count.intValue() : 0,
                Boolean.TRUE.equals(status.get("enabled")));
    }

    /** Parses a group's status. A group whose status is missing or unreadable is disabled. */
    private static Map<?, ?> status(Bytes stored) {
        try {
            return stored == null ? Map.of() : parseStatus(stored);
        } catch (IllegalArgumentException reportedByKeyspaceRecords) {
            return Map.of();
        }
    }

    static Map<?, ?> parseStatus(Bytes stored) {
        if (JsonTree.parse(stored) instanceof Map<?, ?> status) {
            return status;
        }
        throw new IllegalArgumentException("not a JSON object");
    }

    /** Returns all groups, sorted by id. */
    List<Group> all() {
        return List.copyOf(groups.values());
    }

    /**
     * Returns the writes that add, update or remove groups.
     *
     * @param changes the addresses by group id; an empty value removes the group
     */
    Change.Writes change(Map<String, Optional<String>> changes) {
        Change.Writes writes = new Change.Writes();
        Map<String, String> left = new TreeMap<>();
        groups.values().forEach(group -> left.put(group.id(), group.addresses()));
        changes.forEach((id, addresses) -> {
            if (addresses.isPresent()) {
                left.put(id, addresses.get());
            } else {
                requireUnused(id);
                left.remove(id);
                writes.delete(KeyPath.metaServiceGroupPath(id));
            }
        });
        return writes.put(
                KeyPath.CONFIG,
                ConfigDocument.of(records).with(META_SERVICE_GROUPS, left).encode());
    }

    /**
     * Checks that no keyspace uses the group. Does not rely on the group's stored keyspace count,
     * because users can overwrite it.
     */
    private void requireUnused(String id) {
        for (KeyspaceMeta keyspace : new KeyspaceDirectory(() -> records).all()) {
            if (id.equals(keyspace.getConfigMap().get(GROUP))) {
                throw new ApiException(GroupErrors.META_IN_USE, id);
            }
        }
    }

    /** Returns the writes that update a group's status. A null argument keeps the current value. */
    Change.Writes status(String id, Integer keyspaces, Boolean enabled) {
        if (keyspaces != null && keyspaces < 0) {
            throw new ApiException(GroupErrors.META_COUNT);
        }
        Group group = existing(id);
        Group changed =
                new Group(
                        id,
                        group.addresses(),
                        keyspaces == null ? group.keyspaces() : keyspaces,
                        enabled == null ? group.enabled() : enabled);
        return new Change.Writes().put(KeyPath.metaServiceGroupPath(id), changed.status());
    }

    private Group existing(String id) {
        Group group = groups.get(id);
        if (group == null) {
            throw new ApiException(GroupErrors.META_UNKNOWN);
        }
        return group;
    }

    /** Assigns a new keyspace to a meta-service group, if any group is enabled. */
    KeyspaceMeta assigned(KeyspaceMeta created, Change.Writes writes) {
        Group emptiest =
                groups.values().stream()
                        .filter(Group::enabled)
                        .min(Comparator.comparingInt(Group::keyspaces))
                        .orElse(null);
        if (emptiest == null) {
            return created;
        }
        writes.put(
                KeyPath.metaServiceGroupPath(emptiest.id()),
                emptiest.with(emptiest.keyspaces() + 1).status());
        return created.toBuilder().putConfig(GROUP, emptiest.id()).build();
    }

    /**
     * Updates the groups' keyspace counts when a keyspace moves to another group. {@code after} is
     * null if the keyspace is being removed.
     */
    void updateCounts(KeyspaceMeta before, KeyspaceMeta after, Change.Writes writes) {
        String from = before.getConfigMap().get(GROUP);
        String to = after == null ? null : after.getConfigMap().get(GROUP);
        if (Objects.equals(from, to)) {
            return;
        }
        if (to != null && !to.isEmpty()) {
            Group next = existing(to);
            if (!next.enabled()) {
                throw new ApiException(GroupErrors.META_DISABLED);
            }
            writes.put(KeyPath.metaServiceGroupPath(to), next.with(next.keyspaces() + 1).status());
        }
        Group last = from == null ? null : groups.get(from);
        if (last != null) {
            writes.put(
                    KeyPath.metaServiceGroupPath(from), last.with(last.keyspaces() - 1).status());
        }
    }

    /**
     * Adds the group addresses to keyspaces for a response. Skips parsing the configuration in the
     * common case that no keyspace has a group.
     */
    static List<KeyspaceMeta> withAddresses(Records records, List<KeyspaceMeta> keyspaces) {
        if (keyspaces.stream().noneMatch(keyspace -> keyspace.containsConfig(GROUP))) {
            return keyspaces;
        }
        MetaServiceGroups groups = of(records);
        return keyspaces.stream().map(groups::withAddresses).toList();
    }

    KeyspaceMeta withAddresses(KeyspaceMeta keyspace) {
        Group group = groups.get(keyspace.getConfigMap().getOrDefault(GROUP, ""));
        return group == null
                ? keyspace
                : keyspace.toBuilder().putConfig(ADDRESSES, group.addresses()).build();
    }

    /**
     * Returns the keyspace in its stored form, without the meta-service group addresses that
     * responses include.
     */
    static KeyspaceMeta withoutAddresses(KeyspaceMeta shown) {
        return shown.containsConfig(ADDRESSES)
                ? shown.toBuilder().removeConfig(ADDRESSES).build()
                : shown;
    }
}
