package org.pdtoolkit.cluster.rule;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.StoredJson;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.AffinityGroup;
import org.pdtoolkit.wire.JsonTree;

/**
 * Loads and writes affinity groups. A group's key ranges are stored separately, in a region label
 * rule.
 */
public final class AffinityRecords implements RecordReader {

    static String path(String id) {
        return KeyPath.AFFINITY_GROUPS + id;
    }

    @Override
    public List<String> paths() {
        return List.of(KeyPath.AFFINITY_GROUPS);
    }

    @Override
    public void validate(String path, Bytes value) {
        group(path, value);
    }

    /**
     * Applies the changed records. If a group's record is invalid, its regions are scheduled as if
     * they had no group.
     */
    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        for (String path : changed) {
            Bytes record = records.get(path);
            AffinityGroup group = null;
            try {
                group = record == null ? null : group(path, record);
            } catch (IllegalArgumentException e) {
                into.cluster().failures().invalidRecord(path, e.getMessage());
            }
            into.cluster()
                    .affinity()
                    .applyStored(path.substring(KeyPath.AFFINITY_GROUPS.length()), group);
        }
    }

    private static AffinityGroup group(String path, Bytes record) {
        Map<?, ?> fields = StoredJson.object(record);
        String id = StoredJson.string(fields, "id");
        StoredJson.requirePath(path, path(id));
        Object leader = fields.get("leader_store_id");
        return new AffinityGroup(
                id,
                StoredJson.integer(fields, "create_timestamp"),
                leader == null ? 0 : storeId(leader),
                StoredJson.list(fields, "voter_store_ids").stream()
                        .map(AffinityRecords::storeId)
                        .toList());
    }

    private static long storeId(Object value) {
        if (value instanceof Long || value instanceof BigInteger) {
            return ((Number) value).longValue();
        }
        throw new IllegalArgumentException("invalid store id: expected an integer");
    }

    /**
     * Returns the stored JSON form of an affinity group. HTTP responses contain the same fields
     * first, followed by others.
     */
    private static Map<String, Object> toJson(AffinityGroup group) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", group.id());
        json.put("create_timestamp", group.createdSeconds());
        if (group.leader() != 0) {
            json.put("leader_store_id", group.leader());
        }
        if (!group.voters().isEmpty()) {
            json.put("voter_store_ids", List.<Object>copyOf(group.voters()));
        }
        return json;
    }

    /** Adds the writes that persist the given groups. */
    public static Change.Writes write(List<AffinityGroup> groups, Change.Writes writes) {
        groups.forEach(group -> writes.put(path(group.id()), JsonTree.encode(toJson(group))));
        return writes;
    }
}
