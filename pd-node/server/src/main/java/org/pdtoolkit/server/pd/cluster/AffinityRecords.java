package org.pdtoolkit.server.pd.cluster;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.AffinityGroup;
import org.pdtoolkit.server.rest.JsonTree;

/** Lets the groups of regions that lie together follow the stored ones. */
public final class AffinityRecords implements RecordReader {
    /** Prefix of the groups, JSON, by id. Their keys are those of a label rule. */
    private static final String GROUPS = "affinity_groups/";

    static String path(String id) {
        return GROUPS + id;
    }

    @Override
    public List<String> paths() {
        return List.of(GROUPS);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        for (String path : changed) {
            Bytes record = records.get(path);
            into.cluster()
                    .affinity()
                    .follow(
                            path.substring(GROUPS.length()),
                            record == null ? null : group(JsonTree.parse(record)));
        }
    }

    private static AffinityGroup group(Object json) {
        if (!(json instanceof Map<?, ?> fields)) {
            throw new IllegalArgumentException("an affinity group's record is no object");
        }
        List<Long> voters = new ArrayList<>();
        if (fields.get("voter_store_ids") instanceof List<?> stores) {
            stores.forEach(store -> voters.add(number(store)));
        }
        return new AffinityGroup(
                (String) fields.get("id"),
                number(fields.get("create_timestamp")),
                number(fields.get("leader_store_id")),
                voters);
    }

    private static long number(Object value) {
        return value instanceof Number number ? number.longValue() : 0;
    }

    /** As it is stored, and as the first fields of what is shown. */
    public static Map<String, Object> toJson(AffinityGroup group) {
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

    /** What has to be written for groups that have found a place. */
    static Change.Writes write(List<AffinityGroup> groups, Change.Writes writes) {
        groups.forEach(group -> writes.put(path(group.id()), JsonTree.encode(toJson(group))));
        return writes;
    }
}
