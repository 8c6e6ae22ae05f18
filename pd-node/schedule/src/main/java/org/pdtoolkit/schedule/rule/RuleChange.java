package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A batch of changes to a {@link RuleSet} that is applied atomically.
 *
 * <p>Not thread-safe.
 */
public final class RuleChange {
    private final RuleSet old;
    private final NavigableSet<Rule.Key> unreadableRules;
    private final Set<String> unreadableGroups;

    /** The changed rules. A null value marks a deletion. */
    private final Map<Rule.Key, Rule> rules = new TreeMap<>();

    private final Map<String, RuleGroup> groups = new TreeMap<>();

    /**
     * The rule id prefixes already passed to {@link #deletePrefix}, kept so that a repeated prefix
     * does not scan the existing rules again.
     */
    private final Set<Rule.Key> deletedPrefixes = new TreeSet<>();

    /**
     * The keys of existing rules that this change has overwritten, kept so that a later {@link
     * #deletePrefix} still deletes them.
     */
    private final NavigableSet<Rule.Key> replaced = new TreeSet<>();

    RuleChange(RuleSet old, Set<Rule.Key> unreadableRules, Set<String> unreadableGroups) {
        this.old = old;
        this.unreadableRules = new TreeSet<>(unreadableRules);
        this.unreadableGroups = unreadableGroups;
    }

    /** Adds a rule, or replaces the rule with the same key. */
    public RuleChange set(Rule rule) {
        rules.put(rule.key(), rule);
        if (old.get(rule.groupId(), rule.id()) != null) {
            replaced.add(rule.key());
        }
        return this;
    }

    /** Deletes a rule. An unknown rule is ignored. */
    public RuleChange delete(String groupId, String id) {
        rules.put(new Rule.Key(groupId, id), null);
        return this;
    }

    /** Deletes the group's rules that have the id prefix and existed before this change. */
    public RuleChange deletePrefix(String groupId, String idPrefix) {
        Rule.Key prefix = new Rule.Key(groupId, idPrefix);
        if (deletedPrefixes.add(prefix)) {
            old.withPrefix(groupId, idPrefix).forEach(rule -> rules.put(rule.key(), null));
            withPrefix(unreadableRules, prefix).forEach(key -> rules.putIfAbsent(key, null));
        }
        for (Rule.Key key : withPrefix(replaced, prefix)) {
            replaced.remove(key);
            rules.put(key, null);
        }
        return this;
    }

    private static List<Rule.Key> withPrefix(NavigableSet<Rule.Key> keys, Rule.Key prefix) {
        List<Rule.Key> found = new ArrayList<>();
        for (Rule.Key key = keys.ceiling(prefix);
                key != null && key.startsWith(prefix);
                key = keys.higher(key)) {
            found.add(key);
        }
        return found;
    }

    /**
     * Sets a group's configuration.
     *
     * @throws RuleRefused if the id of a new group is invalid
     */
    public RuleChange setGroup(RuleGroup group) {
        if (old.group(group.id()) == null) {
            RuleLimits.checkName(RuleRefused.Kind.CONTENT, "the group id", group.id());
        }
        groups.put(group.id(), group);
        return this;
    }

    /** Resets a group to its default configuration. The group exists as long as it has rules. */
    public RuleChange deleteGroup(String id) {
        groups.put(id, RuleGroup.plain(id));
        return this;
    }

    /** Sets a group's configuration and replaces all its rules. */
    public RuleChange setBundle(RuleGroup group, List<Rule> bundle) {
        deletePrefix(group.id(), "");
        setGroup(group);
        bundle.forEach(this::set);
        return this;
    }

    /** Deletes a group with all its rules. */
    public RuleChange deleteBundle(String groupId) {
        return deletePrefix(groupId, "").deleteGroup(groupId);
    }

    /** Deletes the matching groups that existed before this change, with all their rules. */
    public RuleChange deleteBundles(Predicate<String> groupId) {
        Set<String> ids = new TreeSet<>(old.groupIds());
        ids.addAll(unreadableGroups);
        unreadableRules.forEach(key -> ids.add(key.groupId()));
        ids.stream().filter(groupId).forEach(this::deleteBundle);
        return this;
    }

    /**
     * Validates the changes and returns the new set. Modified rules get the next version.
     *
     * @param nowSeconds the Unix time to record as the creation time of new rules
     * @throws RuleRefused if a limit is exceeded, or a range would be left without rules or without
     *     a leader
     */
    public RuleSet build(long nowSeconds) {
        Map<Rule.Key, Rule> stamped = new TreeMap<>(rules);
        stamped.replaceAll((key, rule) -> rule == null ? null : stamped(rule, nowSeconds));
        RuleSet changed = old.with(stamped, groups);
        // Normally only the changed key ranges are validated. Validate the whole key space if this
        // change fixes the last stored rules and groups that could not be parsed, because
        // scheduling then resumes.
        boolean repaired =
                unreadableRules.size() + unreadableGroups.size() > 0
                        && rules.keySet().containsAll(unreadableRules)
                        && groups.keySet().containsAll(unreadableGroups);
        changed.validate(old, repaired);
        return changed;
    }

    private Rule stamped(Rule rule, long nowSeconds) {
        Rule before = old.get(rule.groupId(), rule.id());
        if (before == null) {
            return rule.stamped(0, nowSeconds);
        }
        return rule.equals(before)
                ? before
                : rule.stamped(before.version() + 1, before.createdSeconds());
    }
}
