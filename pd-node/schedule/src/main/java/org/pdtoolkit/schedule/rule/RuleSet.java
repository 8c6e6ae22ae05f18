package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pcollections.TreePMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * All placement rules and rule groups of a cluster. {@link #change()} derives a new set that shares
 * the unchanged parts, so a change of m rules takes O(m log n).
 *
 * <p>Rules apply in the order of group index, group id, rule index and rule id. The start and end
 * keys of all rules divide the key space into segments, and rules apply to a region only if it lies
 * within one segment.
 *
 * <p>Immutable and thread-safe.
 */
public final class RuleSet {
    /** The group and id of the default rule, which a new cluster starts with. */
    public static final Rule.Key DEFAULT_RULE = new Rule.Key("pd", "default");

    private static final RuleSet EMPTY = new RuleSet();

    /**
     * The rules, ordered by group id and rule id. Each tree node also stores the number of rules in
     * its subtree.
     */
    private final SummaryTree<RankedRule, Integer> rules;

    /** The groups that have rules or settings. */
    private final TreePMap<String, RuleGroup> groups;

    private final SpanIndex<RankedRule> index;
    private final Boundaries boundaries;
    private final long lastSerial;
    private final Set<Rule.Key> editedRules;
    private final Set<String> editedGroups;

    private RuleSet() {
        rules =
                SummaryTree.empty(
                        Comparator.comparing(ranked -> ranked.rule().key()),
                        (left, rule, right) ->
                                (left == null ? 0 : left) + 1 + (right == null ? 0 : right));
        groups = TreePMap.empty();
        index = new SpanIndex<>(RankedRule::span, Comparator.naturalOrder());
        boundaries = Boundaries.NONE;
        lastSerial = 0;
        editedRules = Set.of();
        editedGroups = Set.of();
    }

    /** Creates a copy of {@code old} with the edits applied; see {@link #with}. */
    private RuleSet(RuleSet old, Map<Rule.Key, Rule> ruleEdits, Map<String, RuleGroup> groupEdits) {
        editedRules = Collections.unmodifiableSet(new TreeSet<>(ruleEdits.keySet()));
        editedGroups = Collections.unmodifiableSet(new TreeSet<>(groupEdits.keySet()));
        Map<Rule.Key, Rule> edits = new TreeMap<>();
        groupEdits.forEach((id, group) -> {
            if (!group.equals(old.groupOrDefault(id))) {
                old.withPrefix(id, "").forEach(rule -> edits.put(rule.key(), rule));
            }
        });
        edits.putAll(ruleEdits);
        Map<String, RuleGroup> touched = new TreeMap<>(groupEdits);
        List<RankedRule> removed = new ArrayList<>();
        List<RankedRule> added = new ArrayList<>();
        long serial = old.lastSerial;
        for (Map.Entry<Rule.Key, Rule> edit : edits.entrySet()) {
            RuleGroup group = touched.computeIfAbsent(edit.getKey().groupId(), old::groupOrDefault);
            RankedRule before = old.ranked(edit.getKey());
            Rule rule = edit.getValue();
            if (before != null && before.rule().equals(rule) && before.group().equals(group)) {
                continue;
            }
            if (before != null) {
                removed.add(before);
            }
            if (rule != null) {
                added.add(new RankedRule(rule, group, ++serial));
            }
        }
        lastSerial = serial;
        rules = old.rules.with(removed, added);
        index = old.index.with(removed, added);
        boundaries = old.boundaries.with(spans(removed), spans(added));
        TreePMap<String, RuleGroup> kept = old.groups;
        for (RuleGroup group : touched.values()) {
            boolean used = rules.find(one -> group.id().compareTo(one.group().id())) != null;
            kept = used || !group.plain() ? kept.plus(group.id(), group) : kept.minus(group.id());
        }
        groups = kept;
    }

    private static List<KeySpan> spans(List<RankedRule> rules) {
        return rules.stream().map(RankedRule::span).toList();
    }

    /**
     * Returns a set with only the default rule, which covers all keys and follows the replication
     * settings.
     */
    public static RuleSet defaults(Settings settings) {
        return EMPTY.with(Map.of(DEFAULT_RULE, defaultRule(settings)), Map.of());
    }

    /** Returns the one rule that applies while placement rules are disabled. */
    public static RuleSet disabled(Settings settings) {
        Rule rule = defaultRule(settings).withConstraints(LabelConstraint.ANY);
        return EMPTY.with(Map.of(DEFAULT_RULE, rule), Map.of());
    }

    /** Returns the default rule for the given replication settings. */
    public static Rule defaultRule(Settings settings) {
        return Rule.of(DEFAULT_RULE.groupId(), DEFAULT_RULE.id(), Rule.Role.VOTER, 1)
                .withReplicas(
                        (int) settings.count(Setting.MAX_REPLICAS),
                        settings.strings(Setting.LOCATION_LABELS),
                        settings.text(Setting.ISOLATION_LEVEL));
    }

    /**
     * Returns a copy with stored rules and groups applied, without validation.
     *
     * @param ruleEdits a null value deletes the rule
     * @param groupEdits a group with the default configuration deletes the group's settings
     */
    public RuleSet with(Map<Rule.Key, Rule> ruleEdits, Map<String, RuleGroup> groupEdits) {
        return new RuleSet(this, ruleEdits, groupEdits);
    }

    /**
     * Returns the keys of the rules that were set or deleted by the change that produced this set.
     */
    public Set<Rule.Key> editedRules() {
        return editedRules;
    }

    /**
     * Returns the ids of the groups that were set or deleted by the change that produced this set.
     */
    public Set<String> editedGroups() {
        return editedGroups;
    }

    /**
     * Validates all rules.
     *
     * @throws RuleRefused if too many overlap, or a range has no rules or not exactly one leader
     */
    public void validate() {
        checkOverlap(0);
        RuleValidator.validate(index, boundaries, List.of(KeySpan.ALL));
    }

    private void checkOverlap(int before) {
        RuleLimits.checkTotal(
                RuleRefused.Kind.LIST,
                "rules that overlap at one key",
                before,
                boundaries.maxDepth(),
                RuleLimits.OVERLAP_MAX);
    }

    /**
     * Validates the key ranges that the change from {@code old} to this set may have made invalid.
     *
     * @param everywhere whether to validate the whole key space instead, because {@code old} may
     *     itself be invalid
     * @throws RuleRefused if a limit is exceeded, or a range has no rules or not exactly one leader
     */
    void validate(RuleSet old, boolean everywhere) {
        RuleRefused.Kind kind = RuleRefused.Kind.LIST;
        RuleLimits.checkTotal(kind, "rules", old.size(), size(), RuleLimits.RULES_MAX);
        RuleLimits.checkTotal(
                kind, "rule groups", old.groupCount(), groupCount(), RuleLimits.RULES_MAX);
        checkOverlap(old.boundaries.maxDepth());
        Bytes oldFirst = old.boundaries.first();
        List<KeySpan> spans =
                everywhere || oldFirst == null ? List.of(KeySpan.ALL) : atRisk(old, oldFirst);
        RuleValidator.validate(index, boundaries, spans);
    }

    /**
     * Returns the key ranges that the change from {@code old} may have made invalid. Common changes
     * that are always safe are left out, because validating a range reads all its rules, which is
     * expensive for wide ranges.
     */
    private List<KeySpan> atRisk(RuleSet old, Bytes oldFirst) {
        List<KeySpan> spans = new ArrayList<>();
        if (!oldFirst.isEmpty()) {
            spans.add(new KeySpan(Bytes.EMPTY, oldFirst));
        }
        rules.addedSince(
                old.rules,
                added -> {
                    if (!harmless(added) && !sameRole(added, old.ranked(added.rule().key()))) {
                        spans.add(added.span());
                    }
                });
        old.rules.addedSince(
                rules,
                removed -> {
                    boolean needed = removed.rule().role().mayLead() || overrides(removed);
                    if (needed && !sameRole(removed, ranked(removed.rule().key()))) {
                        spans.add(removed.span());
                    }
                });
        return spans;
    }

    /**
     * Returns whether adding the rule cannot make a key range invalid: the rule neither adds a
     * second leader nor overrides the last voter rule.
     */
    private static boolean harmless(RankedRule added) {
        Rule.Role role = added.rule().role();
        return role == Rule.Role.VOTER || (role != Rule.Role.LEADER && !overrides(added));
    }

    private static boolean overrides(RankedRule ranked) {
        return ranked.rule().override() || ranked.group().override();
    }

    /** Returns whether two versions of a rule differ only in replica count and placement. */
    private static boolean sameRole(RankedRule one, RankedRule other) {
        return other != null
                && one.compareTo(other) == 0
                && one.group().equals(other.group())
                && one.span().equals(other.span())
                && one.rule().role() == other.rule().role()
                && one.rule().override() == other.rule().override();
    }

    /**
     * Returns the rules for a region. The list is empty if the region crosses a rule boundary and
     * must be split.
     */
    public List<Rule> of(Region region) {
        return of(region.span());
    }

    /**
     * Returns the rules that apply to all of {@code span}. The list is also empty where the stored
     * rules fail {@link #validate()}, so that nothing is scheduled there.
     */
    public List<Rule> of(KeySpan span) {
        List<Rule> applied = new ArrayList<>(4);
        int groupStart = 0;
        RankedRule previous = null;
        for (RankedRule ranked : covering(span)) {
            if (previous == null || !ranked.inGroupOf(previous)) {
                if (ranked.group().override()) {
                    applied.clear();
                }
                groupStart = applied.size();
            }
            if (ranked.rule().override()) {
                applied.subList(groupStart, applied.size()).clear();
            }
            applied.add(ranked.rule());
            previous = ranked;
        }
        return RuleValidator.isValid(applied) ? Collections.unmodifiableList(applied) : List.of();
    }

    private List<RankedRule> covering(KeySpan span) {
        boolean tooDeep =
                boundaries.maxDepth() > RuleLimits.OVERLAP_MAX
                        && boundaries.depth(span.start()) > RuleLimits.OVERLAP_MAX;
        return tooDeep || boundaries.splits(span) ? List.of() : index.at(span.start());
    }

    /**
     * Returns a hash of the placement rules that cover {@code span}, or 0 if a rule boundary lies
     * inside the span. Hashes from two rule sets are comparable only if one set was derived from
     * the other.
     */
    public int stamp(KeySpan span) {
        long hash = 0;
        for (RankedRule ranked : covering(span)) {
            hash = (hash + ranked.serial()) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 29;
        }
        return hash == 0 ? 0 : Long.hashCode(hash) | Integer.MIN_VALUE;
    }

    /**
     * Returns the key ranges covered by the placement rules that differ from {@code old}, sorted
     * and disjoint.
     */
    public List<KeySpan> changedSince(RuleSet old) {
        List<KeySpan> changed = new ArrayList<>();
        rules.addedSince(old.rules, added -> changed.add(added.span()));
        old.rules.addedSince(rules, removed -> changed.add(removed.span()));
        return Spans.union(changed);
    }

    /** Returns every rule whose range contains the key, including overridden rules. */
    public List<Rule> at(Bytes key) {
        return index.at(key).stream().map(RankedRule::rule).toList();
    }

    /** Returns the rule boundaries inside {@code span}. */
    public List<Bytes> splitKeys(KeySpan span) {
        return boundaries.splitKeys(span);
    }

    /** Returns whether a rule boundary lies inside {@code span}. */
    public boolean splits(KeySpan span) {
        return boundaries.splits(span);
    }

    /** Returns the rule, or null if there is none. */
    public Rule get(String groupId, String id) {
        RankedRule ranked = ranked(new Rule.Key(groupId, id));
        return ranked == null ? null : ranked.rule();
    }

    private RankedRule ranked(Rule.Key key) {
        return rules.find(other -> key.compareTo(other.rule().key()));
    }

    /** Returns the number of rules. */
    public int size() {
        return rules.summary(0);
    }

    /** Returns all rules in the order in which they apply. */
    public List<Rule> all() {
        return rules.all().stream().sorted().map(RankedRule::rule).toList();
    }

    /**
     * Returns a group's rules in the order in which they apply. The list is empty for an unknown
     * group.
     */
    public List<Rule> ofGroup(String groupId) {
        return withPrefix(groupId, "").stream()
                .sorted(Comparator.comparingLong(Rule::index))
                .toList();
    }

    /** Returns the rules of a group whose ids start with a prefix, ordered by id. */
    List<Rule> withPrefix(String groupId, String idPrefix) {
        Rule.Key first = new Rule.Key(groupId, idPrefix);
        return rules
                .range(ranked -> {
                    Rule.Key key = ranked.rule().key();
                    return key.startsWith(first) ? 0 : first.compareTo(key);
                })
                .stream()
                .map(RankedRule::rule)
                .toList();
    }

    /** Returns the group, or null if it has neither rules nor settings. */
    public RuleGroup group(String id) {
        return groups.get(id);
    }

    /** Returns the settings of a group, or the default settings if the group is unknown. */
    public RuleGroup groupOrDefault(String id) {
        RuleGroup group = groups.get(id);
        return group == null ? RuleGroup.plain(id) : group;
    }

    public int groupCount() {
        return groups.size();
    }

    Set<String> groupIds() {
        return groups.keySet();
    }

    /** Returns all groups in the order in which they apply. */
    public List<RuleGroup> groups() {
        return groups.values().stream().sorted(Comparator.comparingLong(RuleGroup::index)).toList();
    }

    /** Starts an atomic change of rules and groups. */
    public RuleChange change() {
        return change(Set.of(), Set.of());
    }

    /**
     * Like {@link #change()}, but the change can also overwrite or delete the given stored rules
     * and groups, which are missing from this set because they could not be parsed.
     */
    public RuleChange change(Set<Rule.Key> unreadableRules, Set<String> unreadableGroups) {
        return new RuleChange(this, unreadableRules, unreadableGroups);
    }

    /**
     * Returns this set with the default rule updated to the new replication settings. The rule is
     * left unchanged if it was edited and no longer matches the old settings.
     */
    public RuleSet withReplicationSettings(Settings old, Settings settings) {
        Rule before = defaultRule(old);
        Rule after = defaultRule(settings);
        Rule rule = get(DEFAULT_RULE.groupId(), DEFAULT_RULE.id());
        if (after.equals(before)
                || rule == null
                || !rule.span().equals(KeySpan.ALL)
                || rule.count() != before.count()
                || !rule.locationLabels().equals(before.locationLabels())
                || !rule.isolationLevel().equals(before.isolationLevel())) {
            return this;
        }
        Rule changed =
                rule.withReplicas(after.count(), after.locationLabels(), after.isolationLevel())
                        .stamped(rule.version() + 1, rule.createdSeconds());
        return with(Map.of(DEFAULT_RULE, changed), Map.of());
    }
}
