package org.pdtoolkit.cluster.resource;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.placement.keys.KeyPath;

/** Loads resource groups and service limits, skipping the records that cannot be parsed. */
record GroupLoader(StoreSnapshot store, UnreadableKeys unreadable) {
    private static final Logger LOG = LogManager.getLogger(GroupLoader.class);

    void loadGroups(Map<GroupId, Group> into) {
        for (Bytes prefix :
                List.of(
                        KeyPath.RESOURCE_GROUP_SETTINGS,
                        KeyPath.KEYSPACE_RESOURCE_GROUP_SETTINGS)) {
            load(
                    prefix,
                    "create the resource group again, or delete it",
                    pair -> {
                        GroupId id = GroupId.ofKey(prefix, pair.key());
                        requireKey(id.settingsKey(), pair);
                        Group group = Group.parse(id, pair.value());
                        restore(group, store.get(id.statesKey()));
                        into.put(id, group);
                    });
        }
    }

    /**
     * Restores a group's token balance and consumption statistics. A saved state that cannot be
     * parsed is skipped, and is overwritten after the group is next used.
     */
    private static void restore(Group group, KeyValue state) {
        try {
            if (state != null) {
                group.restore(SavedState.decode(state.value()));
            }
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "ignoring unreadable resource group state: key={} reason={}",
                    state.key(),
                    e.getMessage());
        }
    }

    void loadLimits(Map<Long, ServiceLimit> into, long nowMillis) {
        load(
                KeyPath.KEYSPACE_SERVICE_LIMITS,
                "this service limit is ignored until it is set again",
                pair -> {
                    long keyspace =
                            Long.parseLong(
                                    pair.key()
                                            .toUtf8()
                                            .substring(KeyPath.KEYSPACE_SERVICE_LIMITS.size()));
                    requireKey(GroupId.serviceLimitKey(keyspace), pair);
                    double rate = Double.parseDouble(pair.value().toUtf8());
                    if (!Double.isFinite(rate) || rate < 0) {
                        throw new IllegalArgumentException("invalid service limit: " + rate);
                    }
                    into.put(keyspace, new ServiceLimit(TokenAmounts.quantity(rate), nowMillis));
                });
    }

    /**
     * Rejects a stored key that differs from the key rebuilt from its parsed id, as happens if the
     * key is not valid UTF-8.
     */
    private static void requireKey(Bytes expected, KeyValue pair) {
        if (!expected.equals(pair.key())) {
            throw new IllegalArgumentException("malformed key; delete it with etcdctl");
        }
    }

    private void load(Bytes prefix, String remedy, Consumer<KeyValue> parser) {
        KeyRange keys = KeyRange.prefix(prefix);
        unreadable.remove(keys);
        store.forEach(
                keys,
                pair -> {
                    try {
                        parser.accept(pair);
                    } catch (IllegalArgumentException e) {
                        unreadable.add(pair.key(), e.getMessage() + "; " + remedy);
                    }
                });
    }
}
