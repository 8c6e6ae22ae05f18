package org.pdtoolkit.schedule.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/** Compares the incremental indexes with models that scan all rules for every query. */
@Tag("slow")
class RuleModelTest {
    private static final List<String> KEYS =
            List.of("", "a", "b", "c", "d", "e", "f", "g", "h", "i", "j");
    private static final List<String> LABELS =
            List.of("schedule", "merge_option", RegionLabels.AFFINITY_GROUP, "other");

    private final SplittableRandom random = new SplittableRandom(25);

    private record Model(Map<Rule.Key, Rule> rules, Map<String, RuleGroup> groups) {
        RuleGroup group(Rule rule) {
            return groups.getOrDefault(rule.groupId(), RuleGroup.plain(rule.groupId()));
        }

        List<Rule> all() {
            return rules.values().stream()
                    .sorted(
                            Comparator.comparingLong((Rule rule) -> group(rule).index())
                                    .thenComparing(Rule::groupId)
                                    .thenComparingLong(Rule::index))
                    .toList();
        }

        List<Rule> at(Bytes key) {
            return all().stream().filter(rule -> rule.span().contains(key)).toList();
        }

        List<Rule> applied(Bytes key) {
            List<Rule> left = new ArrayList<>();
            for (Rule rule : at(key)) {
                left.removeIf(earlier ->
                        earlier.groupId().equals(rule.groupId())
                                ? rule.override()
                                : group(rule).override());
                left.add(rule);
            }
            return left;
        }

        TreeSet<Bytes> cuts() {
            return boundaries(rules.values().stream().map(Rule::span));
        }

        /** Returns the validation error, or an empty string if the rules are valid. */
        String problem() {
            TreeSet<Bytes> cuts = cuts();
            for (Bytes key : cuts) {
                List<Rule.Role> roles = applied(key).stream().map(Rule::role).toList();
                String problem = roles.isEmpty() ? "no rule" : "needs at least one leader or voter";
                if (roles.indexOf(Rule.Role.LEADER) != roles.lastIndexOf(Rule.Role.LEADER)) {
                    problem = "multiple leader replicas";
                } else if (roles.stream().anyMatch(Rule.Role::mayLead)) {
                    continue;
                }
                String end = cuts.higher(key) == null ? "" : cuts.higher(key).toHex();
                String range = key.toHex() + ", " + end;
                return problem + " for range {" + range.toUpperCase(Locale.ROOT) + "}";
            }
            return cuts.isEmpty() ? "no rule left" : "";
        }
    }

    private static TreeSet<Bytes> boundaries(Stream<KeySpan> spans) {
        TreeSet<Bytes> keys = new TreeSet<>();
        for (KeySpan span : spans.toList()) {
            keys.add(span.start());
            keys.add(span.end().isEmpty() ? span.start() : span.end());
        }
        return keys;
    }

    private static List<Bytes> inside(Set<Bytes> keys, KeySpan span) {
        return keys.stream().filter(k -> span.contains(k) && !k.equals(span.start())).toList();
    }

    private static KeySpan span(int from, int until) {
        String end = until == KEYS.size() ? "" : KEYS.get(until);
        return new KeySpan(Bytes.utf8(KEYS.get(from)), Bytes.utf8(end));
    }

    private KeySpan anySpan() {
        int from = random.nextInt(KEYS.size());
        return span(from, random.nextInt(from, KEYS.size()) + 1);
    }

    private Rule anyRule(String group) {
        Rule.Role role = Rule.Role.values()[random.nextInt(4)];
        return Rule.of(group, "r" + random.nextInt(14), role, 1)
                .withOrder(random.nextInt(3), random.nextInt(4) == 0)
                .withSpan(random.nextInt(5) == 0 ? KeySpan.ALL : anySpan());
    }

    private static List<Rule> unversioned(List<Rule> rules) {
        return rules.stream().map(rule -> rule.stamped(0, 0)).toList();
    }

    @Test
    void placementRulesAgreeWithTheModel() {
        int refused = 0;
        for (int run = 0; run < 100; run++) {
            RuleSet rules = RuleSet.defaults(Settings.DEFAULTS);
            Model model = new Model(Map.of(RuleSet.DEFAULT_RULE, rules.all().get(0)), Map.of());
            for (int step = 0; step < 60; step++) {
                Model next = new Model(new TreeMap<>(model.rules), new TreeMap<>(model.groups));
                RuleChange change = rules.change();
                for (int edits = random.nextInt(1, 4); edits > 0; edits--) {
                    edit(change, model, next);
                }
                String problem = next.problem();
                if (problem.isEmpty()) {
                    RuleSet changed = change.build(0);
                    compare(next, changed, rules);
                    rules = changed;
                    model = next;
                } else {
                    refused++;
                    assertEquals(
                            new RuleRefused(RuleRefused.Kind.LIST, problem).getMessage(),
                            assertThrows(RuleRefused.class, () -> change.build(0)).getMessage());
                }
            }
        }
        assertTrue(refused > 600 && refused < 5_400, "both outcomes occur: " + refused);
    }

    private void edit(RuleChange change, Model old, Model next) {
        String group = List.of("pd", "g", "g1").get(random.nextInt(3));
        RuleGroup settings = new RuleGroup(group, random.nextInt(2), random.nextInt(3) == 0);
        Rule rule = anyRule(group);
        switch (random.nextInt(12)) {
            case 0, 1 -> {
                change.delete(group, rule.id());
                next.rules.remove(rule.key());
            }
            case 2 -> {
                String prefix = List.of("r1", "d", "").get(random.nextInt(3));
                change.deletePrefix(group, prefix);
                deleteOld(old, next, group, prefix);
            }
            case 3 -> {
                change.setGroup(settings);
                next.groups.put(group, settings);
            }
            case 4 -> {
                change.deleteGroup(group);
                next.groups.remove(group);
            }
            case 5 -> {
                change.setBundle(settings, List.of(rule));
                deleteOld(old, next, group, "");
                next.groups.put(group, settings);
                next.rules.put(rule.key(), rule);
            }
            default -> {
                change.set(rule);
                next.rules.put(rule.key(), rule);
            }
        }
    }

    private static void deleteOld(Model old, Model next, String group, String prefix) {
        old.rules.keySet().stream()
                .filter(key -> key.groupId().equals(group) && key.id().startsWith(prefix))
                .forEach(next.rules::remove);
    }

    private void compare(Model model, RuleSet rules, RuleSet before) {
        assertEquals(model.all(), unversioned(rules.all()));
        assertEquals(model.rules.size(), rules.size());
        Set<RuleGroup> groups = new HashSet<>(model.groups.values());
        groups.removeIf(RuleGroup::plain);
        model.rules.values().forEach(rule -> groups.add(model.group(rule)));
        assertEquals(groups, Set.copyOf(rules.groups()));
        List<KeySpan> changed = rules.changedSince(before);
        for (int i = 0; i < KEYS.size(); i++) {
            KeySpan cell = span(i, i + 1);
            assertEquals(model.at(cell.start()), unversioned(rules.at(cell.start())));
            assertEquals(model.applied(cell.start()), unversioned(rules.of(cell)));
            if (!rules.of(cell).equals(before.of(cell))) {
                assertNotEquals(before.stamp(cell), rules.stamp(cell));
            }
            boolean listed = changed.stream().anyMatch(span -> span.covers(cell));
            assertEquals(listed, before.stamp(cell) != rules.stamp(cell));
        }
        KeySpan span = anySpan();
        List<Bytes> cuts = inside(model.cuts(), span);
        assertEquals(cuts, rules.splitKeys(span));
        assertEquals(!cuts.isEmpty(), rules.splits(span));
        assertTrue(cuts.isEmpty() || rules.of(span).isEmpty());
    }

    private LabelRule anyLabelRule(int ids) {
        List<LabelRule.Label> labels = new ArrayList<>();
        for (int i = random.nextInt(2); i < 2; i++) {
            String key = LABELS.get(random.nextInt(LABELS.size()));
            long expires = random.nextInt(4) == 0 ? random.nextInt(100) : LabelRule.Label.NEVER;
            labels.add(new LabelRule.Label(key, "v" + random.nextInt(1_000), "", "", expires));
        }
        List<KeySpan> spans = Stream.generate(this::anySpan).limit(random.nextInt(1, 4)).toList();
        return new LabelRule("l" + random.nextInt(ids), random.nextInt(3), labels, spans);
    }

    @Test
    void labelRulesAgreeWithTheModel() {
        for (int run = 0; run < 40; run++) {
            int ids = 2 + 3 * run;
            RegionLabels labels = RegionLabels.NONE;
            Map<String, LabelRule> model = new TreeMap<>();
            for (int now = 0; now < 60; now++) {
                List<String> deleted =
                        random.ints(random.nextInt(6), 0, ids).mapToObj(id -> "l" + id).toList();
                List<LabelRule> set =
                        IntStream.range(0, random.nextInt(6))
                                .mapToObj(i -> anyLabelRule(ids))
                                .toList();
                deleted.forEach(model::remove);
                set.forEach(rule -> model.put(rule.id(), rule));
                for (LabelRule rule : List.copyOf(model.values())) {
                    model.remove(rule.id());
                    rule.at(now).ifPresent(left -> model.put(left.id(), left));
                }
                RegionLabels changed = labels.with(deleted, set).at(now);
                compare(List.copyOf(model.values()), changed, labels);
                labels = changed;
            }
        }
    }

    private void compare(List<LabelRule> model, RegionLabels labels, RegionLabels before) {
        assertEquals(model, labels.all());
        List<KeySpan> spans = model.stream().flatMap(rule -> rule.spans().stream()).toList();
        assertEquals(spans.size(), labels.rangeCount());
        List<KeySpan> changed = labels.changedSince(before);
        int cell = random.nextInt(KEYS.size());
        for (KeySpan span : List.of(span(cell, cell + 1), anySpan())) {
            List<Bytes> cuts = inside(boundaries(spans.stream()), span);
            assertEquals(cuts, labels.splitKeys(span));
            Map<String, String> expected = new TreeMap<>();
            model.stream()
                    .filter(r -> cuts.isEmpty() && r.spans().stream().anyMatch(span::overlaps))
                    .sorted(Comparator.comparingLong(LabelRule::index).reversed())
                    .flatMap(rule -> rule.labels().stream())
                    .forEach(label -> expected.putIfAbsent(label.key(), label.value()));
            Region region = Fixture.region(1, span.start().toUtf8(), span.end().toUtf8(), "{1*}");
            assertEquals(expected, labels.of(region));
            for (String key : LABELS) {
                assertEquals(expected.getOrDefault(key, ""), labels.value(region, key));
            }
            assertTrue(
                    expected.equals(before.of(region))
                            || changed.stream().anyMatch(span::overlaps));
        }
        List<KeySpan> asked = List.of(anySpan(), anySpan(), span(cell, cell + 1));
        Set<RegionLabels.Range> overlapping = new HashSet<>();
        for (LabelRule rule : model) {
            rule.spans().stream()
                    .filter(span -> !rule.value(RegionLabels.AFFINITY_GROUP).isEmpty())
                    .filter(span -> asked.stream().anyMatch(span::overlaps))
                    .forEach(span -> overlapping.add(new RegionLabels.Range(span, rule)));
        }
        assertEquals(overlapping, Set.copyOf(labels.affinityRanges(asked)));
        assertEquals(overlapping.size(), labels.affinityRanges(asked).size());
    }

    @Test
    void theTreeStaysBalancedUnderBatchesOfAnySize() {
        SummaryTree<Integer, Void> tree =
                SummaryTree.empty(Comparator.<Integer>naturalOrder(), (left, one, right) -> null);
        TreeSet<Integer> model = new TreeSet<>();
        for (int step = 0; step < 500; step++) {
            List<Integer> removed = run();
            List<Integer> added = run();
            removed.forEach(model::remove);
            model.addAll(added);
            tree = tree.with(removed, added);
            assertEquals(List.copyOf(model), tree.all());
            balancedHeight(tree.root());
        }
    }

    private List<Integer> run() {
        int from = random.nextInt(2_000);
        return random.ints(1 << random.nextInt(10), from, from + 300).boxed().toList();
    }

    private static int balancedHeight(SummaryTree.Node<?, ?> node) {
        if (node == null) {
            return 0;
        }
        int left = balancedHeight(node.left());
        int right = balancedHeight(node.right());
        assertTrue(Math.abs(left - right) <= 1);
        return 1 + Math.max(left, right);
    }
}
