package org.pdtoolkit.cluster.rule;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.StoredJson;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleChange;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleLimits;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.schedule.rule.RuleSet;

/**
 * Loads and writes placement rules and rule groups incrementally. While no rule is stored, the
 * default rule applies and is derived from the replication settings.
 *
 * <p>An unreadable record stops checkers and schedulers until it is overwritten or deleted.
 * Otherwise they would remove the peers that the missing rule requires.
 */
public final class RuleRecords implements RecordReader {

    private static final String DEFAULT_RULE = path(RuleSet.DEFAULT_RULE);

    @Override
    public List<String> paths() {
        return List.of(KeyPath.RULES, KeyPath.RULE_GROUPS, KeyPath.CONFIG);
    }

    @Override
    public void validate(String path, Bytes value) {
        if (path.startsWith(KeyPath.RULES)) {
            rule(path, value);
        } else if (path.startsWith(KeyPath.RULE_GROUPS)) {
            group(path, value);
        }
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        Cluster cluster = into.cluster();
        Set<String> paths = new TreeSet<>(changed);
        paths.remove(KeyPath.CONFIG);
        int stored = records.under(KeyPath.RULES).size();
        if (stored == 0 && paths.isEmpty()) {
            return;
        }
        // Validate the whole rule set only when all rules are being loaded or the set was already
        // invalid. Other changes come from API requests, which have validated them already.
        boolean unchecked = paths.size() >= stored || cluster.failures().isInvalid(KeyPath.RULES);
        // Always read the default rule too: the one in memory may be derived from the replication
        // settings, and a stored one must override it.
        paths.add(DEFAULT_RULE);
        Map<Rule.Key, Rule> rules = new TreeMap<>();
        Map<String, RuleGroup> groups = new HashMap<>();
        for (String path : paths) {
            Bytes record = records.get(path);
            if (path.startsWith(KeyPath.RULE_GROUPS)) {
                String id = path.substring(KeyPath.RULE_GROUPS.length());
                RuleGroup group = StoredJson.orReport(cluster, path, record, RuleRecords::group);
                groups.put(id, group == null ? RuleGroup.plain(id) : group);
                unchecked |= group == null && cluster.rules().groupOrDefault(id).plain();
            } else {
                Rule.Key key = key(path);
                Rule rule = StoredJson.orReport(cluster, path, record, RuleRecords::rule);
                rules.put(key, rule);
                unchecked |=
                        rule == null
                                && changed.contains(path)
                                && cluster.rules().get(key.groupId(), key.id()) == null;
            }
        }
        if (stored == 0) {
            rules.put(RuleSet.DEFAULT_RULE, RuleSet.defaultRule(cluster.settings()));
        }
        cluster.rules(cluster.rules().with(rules, groups));
        if (unchecked) {
            reportInvalidSet(cluster);
        }
    }

    /**
     * Validates the placement rules as a set, and reports the set if it is invalid. Only the
     * regions in the invalid key range are affected.
     */
    private static void reportInvalidSet(Cluster cluster) {
        try {
            // Skip validation while a rule cannot be parsed. That rule is reported separately, and
            // the set would be invalid without it.
            if (!cluster.failures().blocksScheduling()) {
                cluster.rules().validate();
            }
            cluster.failures().corrected(KeyPath.RULES);
        } catch (RuleRefused e) {
            String effect =
                    "; regions in the affected key range are not scheduled until the"
                            + " rules are corrected";
            cluster.failures().invalidRecord(KeyPath.RULES, e.getMessage() + effect);
        }
    }

    private static Rule rule(String path, Bytes record) {
        Rule rule = RuleJson.parseRule(StoredJson.object(record)).stored();
        StoredJson.requirePath(path, path(rule.key()));
        return rule;
    }

    private static RuleGroup group(String path, Bytes record) {
        RuleGroup group = RuleJson.parseGroup(StoredJson.object(record));
        String id = RuleLimits.wellFormed(group.id());
        StoredJson.requirePath(path, KeyPath.RULE_GROUPS + id);
        return new RuleGroup(id, group.index(), group.override());
    }

    /**
     * Starts a placement rule change. The change can also overwrite or delete stored rules that
     * cannot be parsed.
     */
    static RuleChange change(Cluster cluster) {
        Set<Rule.Key> rules = new TreeSet<>();
        Set<String> groups = new TreeSet<>();
        for (Failures.InvalidRecord record : cluster.failures().invalidRecords()) {
            if (record.blocksScheduling() && record.path().startsWith(KeyPath.RULES)) {
                rules.add(key(record.path()));
            } else if (record.path().startsWith(KeyPath.RULE_GROUPS)) {
                groups.add(record.path().substring(KeyPath.RULE_GROUPS.length()));
            }
        }
        return cluster.rules().change(rules, groups);
    }

    /**
     * Adds the writes that turn the stored rules into {@code changed}, a result of {@link
     * RuleChange#build}.
     */
    public static void write(RuleSet changed, Records records, Change.Writes writes) {
        Set<Rule.Key> keys = new TreeSet<>(changed.editedRules());
        if (records.under(KeyPath.RULES).isEmpty()) {
            keys.add(RuleSet.DEFAULT_RULE);
        }
        for (Rule.Key key : keys) {
            Rule rule = changed.get(key.groupId(), key.id());
            write(path(key), rule == null ? null : RuleApi.PlacementRule.of(rule), records, writes);
        }
        for (String id : changed.editedGroups()) {
            RuleGroup group = changed.groupOrDefault(id);
            write(
                    KeyPath.RULE_GROUPS + id,
                    group.plain() ? null : RuleApi.Group.of(group),
                    records,
                    writes);
        }
    }

    /**
     * Adds the write that stores one rule or rule group.
     *
     * @param json the new value, or null to delete the record
     */
    private static void write(String path, Object json, Records records, Change.Writes writes) {
        Bytes stored = records.get(path);
        if (json != null) {
            Bytes value = Bytes.utf8(ApiJson.write(json));
            if (!value.equals(stored)) {
                writes.put(path, value);
            }
        } else if (stored != null) {
            writes.delete(path);
        }
    }

    private static String path(Rule.Key key) {
        if (key.groupId().isEmpty() && key(KeyPath.RULES + key.id()).equals(key)) {
            return KeyPath.RULES + key.id();
        }
        return KeyPath.rulePath(key.groupId(), key.id());
    }

    /**
     * Returns the group id and rule id encoded in a storage path. A malformed path yields an empty
     * group id, which no real rule has. A request that replaces all rules therefore deletes the
     * malformed entry too.
     */
    private static Rule.Key key(String path) {
        String name = path.substring(KeyPath.RULES.length());
        int hyphen = name.indexOf('-');
        String group = hyphen > 0 ? decoded(name.substring(0, hyphen)) : null;
        String id = decoded(name.substring(hyphen + 1));
        return group == null || id == null ? new Rule.Key("", name) : new Rule.Key(group, id);
    }

    /**
     * Decodes lower-case hex digits to a string. Returns null if the digits are invalid or the
     * bytes are not UTF-8.
     */
    private static String decoded(String hex) {
        if (hex.length() % 2 != 0 || !hex.chars().allMatch(HexFormat::isHexDigit)) {
            return null;
        }
        String text = Bytes.wrap(HexFormat.of().parseHex(hex)).toUtf8();
        return Bytes.utf8(text).toHex().equals(hex) ? text : null;
    }
}
