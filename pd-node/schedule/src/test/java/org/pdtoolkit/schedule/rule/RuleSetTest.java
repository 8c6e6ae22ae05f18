package org.pdtoolkit.schedule.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.store.StoreInfo;

class RuleSetTest {
    private static final RuleSet FRESH = RuleSet.defaults(Settings.DEFAULTS);

    private static KeySpan span(String start, String end) {
        return new KeySpan(Bytes.utf8(start), Bytes.utf8(end));
    }

    private static Rule rule(String group, String id, int index, boolean override) {
        return Rule.of(group, id, Rule.Role.VOTER, 1).withOrder(index, override);
    }

    private static String ids(List<Rule> rules) {
        return rules.stream().map(Rule::id).collect(Collectors.joining(" "));
    }

    @Test
    void aFreshClusterHasOneRuleForAllKeys() {
        Rule only = FRESH.of(span("a", "b")).get(0);
        assertEquals(List.of(only), FRESH.all());
        assertEquals(Rule.of("pd", "default", Rule.Role.VOTER, 3), only);
        assertEquals(List.of(RuleGroup.plain("pd")), FRESH.groups());
    }

    /**
     * In the table, each rule and rule group is written as id:index. An exclamation mark means that
     * its override flag is set.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ID  | GROUPS               | RULES                        | APPLIED
                    F17 | g3:0                 | g3/a:0 g3/b:2! g3/c:2 g3/d:3 | b c d
                    F18 | g4:0                 | g4/a:0! g4/b:1! g4/c:2!      | c
                    F19 | g1:0 g2:0 g3:1! g4:2 | g1/a:0 g2/b:0 g3/c:0 g4/d:0  | c d
                    """)
    void anOverrideDisablesEarlierRules(String id, String groups, String rules, String applied) {
        RuleChange change = FRESH.change().delete("pd", "default");
        for (String text : groups.split(" ", -1)) {
            String[] parts = text.replace("!", "").split(":", -1);
            change.setGroup(
                    new RuleGroup(parts[0], Integer.parseInt(parts[1]), text.endsWith("!")));
        }
        for (String text : rules.split(" ", -1)) {
            String[] parts = text.replace("!", "").split("[/:]", -1);
            int index = Integer.parseInt(parts[2]);
            change.set(rule(parts[0], parts[1], index, text.endsWith("!")));
        }
        assertEquals(applied, ids(change.build(0).of(KeySpan.ALL)));
    }

    /** No placement rule applies to a range that crosses a rule boundary (scheduling rule F20). */
    @Test
    void rulesCutTheKeySpace() {
        Rule inner = rule("pd", "inner", 1, true).withSpan(span("a1", "a2"));
        RuleSet rules = FRESH.change().set(inner).build(7);
        assertEquals("default", ids(rules.of(span("", "a1"))));
        assertEquals("inner", ids(rules.of(span("a1", "a2"))));
        assertEquals("default", ids(rules.of(span("a2", ""))));
        assertEquals("", ids(rules.of(span("a", "b"))));
        assertEquals("default inner", ids(rules.at(Bytes.utf8("a1x"))));
        assertEquals(List.of(Bytes.utf8("a1"), Bytes.utf8("a2")), rules.splitKeys(KeySpan.ALL));
        assertEquals(List.of(), rules.splitKeys(span("a1", "a2")));
    }

    /**
     * Matches each label constraint against five stores with one label each: {@code engine=e1,
     * k1=v1, $foo=bar, zone=zone1, zone=zone2}.
     */
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "F21, '', k1=v1 zone=zone1 zone=zone2",
        "F21, engine in e1, engine=e1",
        "F21, $foo exists, $foo=bar",
        "F22, zone notIn zone1, k1=v1 zone=zone2",
        "a, K1 exists, k1=v1",
        "b, k1 notExists, zone=zone1 zone=zone2"
    })
    void storesMatchByTheirLabels(String id, String constraint, String matching) {
        String[] words = constraint.split(" ", -1);
        List<LabelConstraint> constraints =
                words.length < 2
                        ? List.of()
                        : List.of(
                                new LabelConstraint(
                                        words[0],
                                        LabelConstraint.Op.of(words[1]).orElseThrow(),
                                        List.of(words).subList(2, words.length)));
        assertEquals(
                matching,
                Stream.of("engine=e1", "k1=v1", "$foo=bar", "zone=zone1", "zone=zone2")
                        .filter(label -> {
                            String[] parts = label.split("=", -1);
                            Map<String, String> labels = Map.of(parts[0], parts[1]);
                            return LabelConstraint.allMatch(
                                    StoreInfo.of(1, "a", labels), constraints);
                        })
                        .collect(Collectors.joining(" ")));
    }

    /**
     * Replaces the default rule with each row's rules and checks the validation error. A rule is
     * written as start key, end key, role and count.
     */
    @ParameterizedTest
    @CsvSource({
        "'', no rule left",
        "':m:voter:1', 'no rule for range {6D, }'",
        "'::learner:1', 'needs at least one leader or voter for range {, }'",
        "'::leader:1 a:b:leader:1', 'multiple leader replicas for range {61, 62}'"
    })
    void everyRangeKeepsOneLeader(String rules, String text) {
        RuleChange change = FRESH.change().delete("pd", "default");
        for (String rule : rules.isEmpty() ? new String[0] : rules.split(" ", -1)) {
            String[] parts = rule.split(":", -1);
            Rule.Role role = Rule.Role.of(parts[2]).orElseThrow();
            change.set(
                    Rule.of("pd", rule, role, Integer.parseInt(parts[3]))
                            .withSpan(span(parts[0], parts[1])));
        }
        RuleRefused refused = assertThrows(RuleRefused.class, () -> change.build(0));
        assertEquals(
                "[PD:placement:ErrBuildRuleList]build rule list failed, " + text,
                refused.getMessage());
    }

    @Test
    void aChangedRuleGetsTheNextVersion() {
        Rule added = rule("g", "r", 0, false);
        RuleSet once = FRESH.change().set(added).build(1_700);
        assertEquals(0, once.get("g", "r").version());
        assertEquals(1_700, once.get("g", "r").createdSeconds());
        RuleSet same = once.change().set(once.get("g", "r")).build(1_800);
        assertSame(once.get("g", "r"), same.get("g", "r"));
        RuleSet twice = once.change().set(added.withOrder(4, false)).build(1_800);
        assertEquals(1, twice.get("g", "r").version());
        assertEquals(1_700, twice.get("g", "r").createdSeconds());
    }

    @Test
    void theDefaultRuleFollowsTheReplicationSettings() {
        Settings five = Settings.DEFAULTS.with(Setting.MAX_REPLICAS, 5L);
        RuleSet rules = FRESH.withReplicationSettings(Settings.DEFAULTS, five);
        assertEquals(5, rules.get("pd", "default").count());
        RuleSet own =
                FRESH.change()
                        .set(rule("pd", "default", 0, false).withReplicas(2, List.of(), ""))
                        .build(0);
        assertSame(own, own.withReplicationSettings(Settings.DEFAULTS, five));
    }
}
