package org.pdtoolkit.schedule.rule;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * The set of region label rules. The start and end keys of every rule are region boundaries,
 * whatever its labels: a region that crosses a boundary is split, and regions are never merged
 * across one.
 *
 * <p>Changing m of n key ranges takes O(m log n), and the new version shares all other ranges with
 * the previous version.
 *
 * <p>Immutable and thread-safe.
 */
public final class RegionLabels {
    /** The label that puts a region into an affinity group. */
    public static final String AFFINITY_GROUP = "affinity_group";

    /** One key range of a rule. */
    public record Range(KeySpan span, LabelRule rule) {}

    private record Totals(int rules, int ranges, long nextExpiryMillis) {}

    private static final Totals NOTHING = new Totals(0, 0, LabelRule.Label.NEVER);

    /**
     * An empty key range index. It orders label rules by descending priority ({@link
     * LabelRule#index}), so the first rule that sets a label wins.
     */
    private static final SpanIndex<Range> NO_RANGES =
            new SpanIndex<>(
                    Range::span,
                    Comparator.comparing(
                            Range::rule,
                            Comparator.comparingLong(LabelRule::index)
                                    .reversed()
                                    .thenComparing(LabelRule::id)));

    public static final RegionLabels NONE =
            new RegionLabels(
                    SummaryTree.empty(Comparator.comparing(LabelRule::id), RegionLabels::summarize),
                    Boundaries.NONE,
                    NO_RANGES,
                    Stream.of("schedule", "merge_option", AFFINITY_GROUP)
                            .collect(Collectors.toMap(key -> key, key -> NO_RANGES)));

    private final SummaryTree<LabelRule, Totals> rules;
    private final Boundaries boundaries;
    private final SpanIndex<Range> ranges;

    /**
     * Key range indexes by label key, one for each of the labels that scheduling looks up for every
     * region. They keep the lookup time independent of how many label rules overlap.
     */
    private final Map<String, SpanIndex<Range>> byLabel;

    private RegionLabels(
            SummaryTree<LabelRule, Totals> rules,
            Boundaries boundaries,
            SpanIndex<Range> ranges,
            Map<String, SpanIndex<Range>> byLabel) {
        this.rules = rules;
        this.boundaries = boundaries;
        this.ranges = ranges;
        this.byLabel = byLabel;
    }

    private static Totals summarize(Totals left, LabelRule rule, Totals right) {
        Totals before = left == null ? NOTHING : left;
        Totals after = right == null ? NOTHING : right;
        return new Totals(
                before.rules + 1 + after.rules,
                before.ranges + rule.spans().size() + after.ranges,
                Math.min(
                        rule.nextExpiryMillis(),
                        Math.min(before.nextExpiryMillis, after.nextExpiryMillis)));
    }

    /**
     * Returns a copy with rules deleted and set. A rule that is in both collections is set.
     *
     * @param deleted rule ids; unknown ids are ignored
     */
    public RegionLabels with(Collection<String> deleted, Collection<LabelRule> set) {
        List<LabelRule> removed = new ArrayList<>();
        List<LabelRule> added = new ArrayList<>();
        compare(deleted, set, removed, added);
        if (removed.isEmpty() && added.isEmpty()) {
            return this;
        }
        Map<String, SpanIndex<Range>> indexes = new HashMap<>(byLabel);
        indexes.replaceAll((key, index) -> index.with(ranges(removed, key), ranges(added, key)));
        return new RegionLabels(
                rules.with(removed, added),
                boundaries.with(spans(removed), spans(added)),
                ranges.with(ranges(removed, null), ranges(added, null)),
                indexes);
    }

    /** Collects the rules that a change removes and adds. A replaced rule appears in both lists. */
    private void compare(
            Collection<String> deleted,
            Collection<LabelRule> set,
            List<LabelRule> removed,
            List<LabelRule> added) {
        Map<String, LabelRule> edits = new TreeMap<>();
        deleted.forEach(id -> edits.put(id, null));
        set.forEach(rule -> edits.put(rule.id(), rule));
        edits.forEach((id, rule) -> {
            LabelRule before = get(id);
            if (before != null && !before.equals(rule)) {
                removed.add(before);
            }
            if (rule != null && !rule.equals(before)) {
                added.add(rule);
            }
        });
    }

    private static List<KeySpan> spans(List<LabelRule> rules) {
        return rules.stream().flatMap(rule -> rule.spans().stream()).toList();
    }

    /**
     * Returns the key ranges of the rules.
     *
     * @param label a label key, to include only the rules that set it; null for all rules
     */
    private static List<Range> ranges(List<LabelRule> rules, String label) {
        List<Range> ranges = new ArrayList<>();
        for (LabelRule rule : rules) {
            if (label == null || !rule.value(label).isEmpty()) {
                rule.spans().forEach(span -> ranges.add(new Range(span, rule)));
            }
        }
        return ranges;
    }

    /**
     * Checks that {@link #with} would stay within the limits.
     *
     * @throws RuleRefused if there would be too many rules or key ranges, or a key is too long
     */
    public void checkLimits(Collection<String> deleted, Collection<LabelRule> set) {
        List<LabelRule> removed = new ArrayList<>();
        List<LabelRule> added = new ArrayList<>();
        compare(deleted, set, removed, added);
        RuleRefused.Kind kind = RuleRefused.Kind.LABEL_CONTENT;
        List<KeySpan> spans = spans(added);
        spans.forEach(span -> RuleLimits.checkKeys(kind, span));
        long ruleCount = (long) size() + added.size() - removed.size();
        long rangeCount = (long) rangeCount() + spans.size() - spans(removed).size();
        RuleLimits.checkTotal(kind, "label rules", size(), ruleCount, RuleLimits.RULES_MAX);
        RuleLimits.checkTotal(
                kind, "key ranges", rangeCount(), rangeCount, RuleLimits.LABEL_RANGES_MAX);
    }

    /** Returns the Unix time at which the next label expires, or {@link LabelRule.Label#NEVER}. */
    public long nextExpiryMillis() {
        return rules.summary(NOTHING).nextExpiryMillis;
    }

    /** Returns the rules that have a label whose TTL has expired at that time. */
    public List<LabelRule> expired(long unixMillis) {
        return rules.select(
                totals -> totals.nextExpiryMillis < unixMillis,
                rule -> rule.nextExpiryMillis() < unixMillis);
    }

    /** Returns a copy without the labels that have expired, or this object if none has. */
    public RegionLabels at(long unixMillis) {
        List<LabelRule> expired = expired(unixMillis);
        return with(
                expired.stream().map(LabelRule::id).toList(),
                expired.stream().flatMap(rule -> rule.at(unixMillis).stream()).toList());
    }

    /**
     * Returns the key ranges covered by the label rules that differ from {@code old}, sorted and
     * disjoint.
     */
    public List<KeySpan> changedSince(RegionLabels old) {
        List<KeySpan> changed = new ArrayList<>();
        rules.addedSince(old.rules, added -> changed.addAll(added.spans()));
        old.rules.addedSince(rules, removed -> changed.addAll(removed.spans()));
        return Spans.union(changed);
    }

    /** Returns the number of rules. */
    public int size() {
        return rules.summary(NOTHING).rules;
    }

    /** Returns the number of key ranges in all rules. */
    public int rangeCount() {
        return rules.summary(NOTHING).ranges;
    }

    /** Returns all rules, ordered by id. */
    public List<LabelRule> all() {
        return rules.all();
    }

    /** Returns the rule, or null if there is none. */
    public LabelRule get(String id) {
        return rules.find(rule -> id.compareTo(rule.id()));
    }

    /** Returns the ranges with the label {@link #AFFINITY_GROUP} that overlap any of the spans. */
    public List<Range> affinityRanges(Collection<KeySpan> spans) {
        return byLabel.get(AFFINITY_GROUP).overlapping(spans);
    }

    /** Returns the start and end keys of label rules that lie inside {@code span}. */
    public List<Bytes> splitKeys(KeySpan span) {
        return boundaries.splitKeys(span);
    }

    /** Returns whether the start or end key of a label rule lies inside {@code span}. */
    public boolean splits(KeySpan span) {
        return boundaries.splits(span);
    }

    /**
     * Returns the region's labels by key. The result is empty if the region crosses the start or
     * end key of a label rule.
     */
    public Map<String, String> of(Region region) {
        TreeMap<String, String> labels = new TreeMap<>();
        if (!splits(region.span())) {
            for (Range range : ranges.at(region.span().start())) {
                range.rule.labels().forEach(one -> labels.putIfAbsent(one.key(), one.value()));
            }
        }
        return labels;
    }

    /** Returns the rules whose ranges contain the start of the region, highest priority first. */
    public List<LabelRule> rulesAt(Region region) {
        return ranges.at(region.span().start()).stream().map(Range::rule).toList();
    }

    /** Returns the value of a label, or an empty string if the region does not have it. */
    public String value(Region region, String key) {
        SpanIndex<Range> index = byLabel.get(key);
        if (index == null) {
            return of(region).getOrDefault(key, "");
        }
        KeySpan span = region.span();
        Range first = index.firstAt(span.start());
        return first == null || splits(span) ? "" : first.rule.value(key);
    }

    /**
     * Returns whether the label ({@code schedule} or {@code merge_option}) has the value {@code
     * deny}.
     */
    public boolean denied(Region region, String key) {
        return value(region, key).equalsIgnoreCase("deny");
    }
}
