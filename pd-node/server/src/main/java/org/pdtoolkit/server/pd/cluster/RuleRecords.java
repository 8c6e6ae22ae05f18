package org.pdtoolkit.server.pd.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.server.rest.JsonTree;

/**
 * Lets the placement rules follow the stored ones. As long as none is stored, the one rule of a new
 * cluster holds, which says what the replication settings do.
 */
public final class RuleRecords implements RecordReader {
    /** Prefix of the rules, JSON, by their group and id in hex with a hyphen between them. */
    private static final String RULES = "rules/";

    /** Prefix of the groups that are more than a name, JSON, by id. */
    private static final String GROUPS = "rule_group/";

    @Override
    public List<String> paths() {
        return List.of(RULES, GROUPS, Records.CONFIG);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        Map<String, Bytes> stored = records.under(RULES);
        if (stored.isEmpty()) {
            return;
        }
        List<Rule> rules = new ArrayList<>();
        stored.values().forEach(record -> rules.add(RuleForm.rule(object(record))));
        List<RuleGroup> groups = new ArrayList<>();
        records.under(GROUPS).values().forEach(r -> groups.add(RuleForm.group(object(r))));
        into.cluster().rules(into.cluster().rules().restored(rules, groups));
    }

    private static Map<?, ?> object(Bytes record) {
        if (JsonTree.parse(record) instanceof Map<?, ?> fields) {
            return fields;
        }
        throw new IllegalArgumentException("a placement rule's record is no object");
    }

    /** Adds what has to be written for a changed set of rules. */
    public static void write(RuleSet changed, Records records, Change.Writes writes) {
        Map<String, Bytes> wanted = new HashMap<>();
        for (Rule rule : changed.all()) {
            wanted.put(path(rule), JsonTree.encode(RuleForm.toJson(rule)));
        }
        for (RuleGroup group : changed.groups()) {
            if (!group.plain()) {
                wanted.put(GROUPS + group.id(), JsonTree.encode(RuleForm.toJson(group)));
            }
        }
        wanted.forEach(
                (path, json) -> {
                    if (!json.equals(records.get(path))) {
                        writes.put(path, json);
                    }
                });
        for (String prefix : List.of(RULES, GROUPS)) {
            for (String path : records.under(prefix).keySet()) {
                if (!wanted.containsKey(path)) {
                    writes.delete(path);
                }
            }
        }
    }

    private static String path(Rule rule) {
        return RULES + Bytes.utf8(rule.groupId()).toHex() + "-" + Bytes.utf8(rule.id()).toHex();
    }
}
