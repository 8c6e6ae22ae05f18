package org.pdtoolkit.pdapi.http.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.AFFINITY;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.LABELS;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.NOW;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.RULES;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.affinityGroup;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.join;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.labelRule;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.range;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.rule;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.span;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.store.SchedulingPersister;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.cluster.AffinityGroups;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RuleLimits;

/** Tests the limits on rules, and stored records that are invalid or exceed those limits. */
class RuleRecordsTest {
    private static final String RULE = "rules/67-78";
    private static final String DEFAULT_RULE = "rules/7064-64656661756c74";
    private static final String KEYS = range(1, 2);

    private final RuleFixture pd = new RuleFixture();

    @BeforeEach
    void storeValidRecords() {
        pd.call("POST", RULES, "[" + rule("good", KEYS, "") + "]");
        pd.call("PATCH", LABELS, "{'sets':[" + labelRule("good", KEYS) + "]}");
    }

    private void store(String path, String json) {
        pd.store.with(path, Bytes.utf8(json.replace('\'', '"')));
    }

    private List<String> invalid() {
        return pd.cluster.failures().invalidRecords().stream()
                .map(Failures.InvalidRecord::path)
                .toList();
    }

    /**
     * Test cases: a storage key, an unparsable value stored under it, and the request that corrects
     * the value.
     */
    static Stream<Arguments> unreadableRecords() {
        String label = "v1/config/region-label/rule";
        String bundles = "v1/config/placement-rule";
        String all = "[{'group_id':'pd','rules':[{'id':'default','role':'voter','count':3}]}]";
        String byPrefix = "[{'action':'del','group_id':'g','id':'x','delete_by_id_prefix':true}]";
        String group = "{'affinity_groups':{" + affinityGroup("x", 1, 2) + "}}";
        return Stream.of(
                arguments(RULE, "{", "DELETE", "v1/config/rule/g/x", ""),
                arguments(RULE, "[]", "POST", "v1/config/rule", rule("x", KEYS, "")),
                arguments(RULE, rule("x", "'start_key':7", ""), "POST", RULES + "/batch", byPrefix),
                arguments(RULE, rule("x", range(2, 1), ""), "DELETE", bundles + "/g", ""),
                arguments(RULE, rule("y", KEYS, ""), "DELETE", bundles + "/g.*?regexp", ""),
                arguments(RULE, rule("x", KEYS, ",'count':-1"), "POST", bundles + "/g", "{}"),
                arguments("rules/not hex", "{}", "POST", bundles, all),
                arguments(DEFAULT_RULE, "", "POST", bundles, all),
                arguments("rule_group/x", "7", "DELETE", "v1/config/rule_group/x", ""),
                arguments(
                        "rule_group/x", "{'id':'y'}", "POST", "v1/config/rule_group", "{'id':'x'}"),
                arguments("rule_group/x", "{'id':'x','index':'1'}", "POST", bundles, all),
                arguments("region_label/x", "{", "DELETE", label + "/x", ""),
                arguments("region_label/x", "{'id':'x'}", "PATCH", LABELS, "{'deletes':['x']}"),
                arguments(
                        "region_label/x",
                        labelRule("y", KEYS),
                        "POST",
                        label,
                        labelRule("x", KEYS)),
                arguments("affinity_groups/x", "{'id':7}", "DELETE", AFFINITY + "/x", ""),
                arguments("affinity_groups/x", "null", "POST", AFFINITY, group));
    }

    @ParameterizedTest
    @MethodSource("unreadableRecords")
    void anUnreadableRecordIsSkippedAndCanBeCorrected(
            String path, String value, String method, String route, String body) {
        store(path, value);
        assertEquals(List.of(path), invalid());
        assertEquals(path.startsWith("rule"), pd.cluster.failures().blocksScheduling());
        assertNotNull(pd.cluster.rules().get("g", "good"));
        assertNotNull(pd.cluster.labels().get("good"));
        pd.call("POST", RULES, "[" + rule("unrelated", KEYS, "") + "]");
        assertEquals(List.of(path), invalid(), "another change must not drop the record");
        pd.call(method, route, body);
        assertEquals(List.of(), invalid());
    }

    @Test
    void theRulesMustBeCompleteWhenTheLastUnreadableOneGoes() {
        store(DEFAULT_RULE, "{");
        String response = pd.send("DELETE", "v1/config/rule/pd/default", "");
        assertTrue(response.contains("needs at least one leader or voter"), response);
        assertTrue(pd.cluster.failures().blocksScheduling());
    }

    @Test
    void rulesThatAreInvalidTogetherApplyToNoRegion() {
        store(DEFAULT_RULE, "{");
        pd.store.change(state -> new Change.Writes().delete(DEFAULT_RULE).returning(null)).join();
        assertEquals(List.of("rules/"), invalid());
        assertEquals(List.of(), pd.cluster.rules().of(span(1, 2)), "voters would be orphans");
        pd.call("POST", RULES, "[{'group_id':'pd','id':'default','role':'voter','count':3}]");
        assertEquals(List.of(), invalid());
        assertEquals(2, pd.cluster.rules().of(span(1, 2)).size());
    }

    /** Test cases: JSON fields that make a rule exceed a limit, and the expected error. */
    static Stream<Arguments> rulesAboveALimit() {
        String values = ",'label_constraints':[{'key':'k','op':'notIn','values':[%s]}]";
        return Stream.of(
                arguments(",'count':2147483647", "count is 2147483647, expected at most 1024"),
                arguments(",'id':'" + "x".repeat(4_097) + "'", "length of id is 4097"),
                arguments(",'location_labels':[" + join(0, 129, i -> "'l'") + "]", "labels is 129"),
                arguments(values.formatted(join(0, 4_097, i -> "'v'")), "values is 4097"),
                arguments(
                        ",'end_key':'"
                                + "11".repeat(8).concat("ff").repeat(2_000)
                                + "00".repeat(8)
                                + "f7'",
                        "end_key in bytes is 18009"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("rulesAboveALimit")
    void aRuleAboveALimitIsRefusedButLoadsIfItIsStored(String fields, String error) {
        Records before = pd.store.records();
        String rule = rule("x", KEYS, fields);
        String response = pd.send("POST", RULES, "[" + rule("first", KEYS, "") + "," + rule + "]");
        assertTrue(response.startsWith("400 ") && response.contains(error), response);
        assertSame(before, pd.store.records());
        String id = fields.contains("'id'") ? "x".repeat(4_097) : "x";
        store("rules/67-" + Bytes.utf8(id).toHex(), rule);
        assertEquals(List.of(), invalid());
        assertNotNull(pd.cluster.rules().get("g", id));
    }

    @Test
    void aStoredIdWithAnUnpairedSurrogateHasTheIdOfItsKey() {
        store("rules/67-783f", rule("x\\ud800", KEYS, ""));
        store("region_label/x?", labelRule("x\\ud800", KEYS));
        assertEquals(List.of(), invalid());
        assertNotNull(pd.cluster.rules().get("g", "x?"));
        assertNotNull(pd.cluster.labels().get("x?"));
    }

    @Test
    void aLabelRuleAboveALimitIsRefused() {
        Records before = pd.store.records();
        String labels = "'labels':[" + join(0, 128, i -> "{'key':'k','value':'v'}") + ",";
        for (String rule :
                List.of(
                        labelRule("x".repeat(4_097), KEYS),
                        labelRule("x", "'start_key':'','end_key':'" + "11".repeat(20_000) + "'"),
                        labelRule("x", KEYS).replace("'labels':[", labels))) {
            String response =
                    pd.send("PATCH", LABELS, "{'deletes':['good'],'sets':[" + rule + "]}");
            assertTrue(response.startsWith("400 ") && response.contains("at most"), response);
        }
        assertSame(before, pd.store.records());
    }

    @Test
    void tooManyRulesOnOneKeyAreRefusedButCanBeRemoved() {
        int room = RuleLimits.OVERLAP_MAX - 1;
        pd.call("POST", RULES, "[" + join(0, room, i -> rule("r" + i, range(5, 9), "")) + "]");
        String response = pd.send("POST", RULES, "[" + rule("x", range(8, 20), "") + "]");
        assertTrue(
                response.contains("overlap at one key is 1025, expected at most 1024"), response);
        store(RULE, rule("x", range(8, 20), ""));
        store("rules/67-79", rule("y", range(8, 20), ""));
        assertEquals(List.of(), pd.cluster.rules().of(span(8, 9)));
        assertEquals(RuleLimits.OVERLAP_MAX, pd.cluster.rules().of(span(5, 8)).size());
        pd.call("DELETE", "v1/config/rule/g/x", "");
        pd.call("DELETE", "v1/config/rule/g/y", "");
        assertFalse(pd.cluster.rules().of(span(8, 9)).isEmpty());
    }

    @Test
    void anIndexKeepsAllItsBits() {
        pd.call("POST", RULES, "[" + rule("a", KEYS, ",'index':4294967296") + "]");
        assertEquals("a", pd.cluster.rules().ofGroup("g").get(1).id());
    }

    @Test
    void anAffinityPlacementIsOfferedUntilItIsWritten() {
        pd.call("POST", AFFINITY, "{'affinity_groups':{" + affinityGroup("x", 1, 2) + "}}");
        AffinityGroups groups = pd.cluster.affinity();
        List<Peer> peers = List.of(Peer.voter(11, 1), Peer.voter(12, 2), Peer.voter(13, 3));
        groups.offer("x", Region.builder(1).peers(peers).leader(peers.get(0)).build());
        assertEquals(1, groups.unstored().size());
        assertEquals(1, groups.unstored().size(), "the first write may have failed");
        new SchedulingPersister(pd.store, new StoreDirectory(pd.store)).persistChanges().join();
        assertEquals(List.of(), groups.unstored());
        assertTrue(pd.store.records().get("affinity_groups/x").toUtf8().contains("[1,2,3]"));
    }

    @Test
    void anExpiredLabelLeavesSchedulingAndStorage() {
        String brief = labelRule("brief", KEYS).replace("'deny'", "'deny','ttl':'1m'");
        String mixed =
                brief.replace("brief", "mixed").replace("}],", "},{'key':'k','value':'v'}],");
        pd.call("PATCH", LABELS, "{'sets':[" + brief + "," + mixed + "]}");
        SchedulingPersister upkeep =
                new SchedulingPersister(pd.store, new StoreDirectory(pd.store));
        pd.cluster.unixMillis(NOW + 59_000);
        upkeep.persistChanges().join();
        assertNotNull(pd.cluster.labels().get("brief"));
        pd.cluster.unixMillis(NOW + 61_000);
        upkeep.persistChanges().join();
        assertNull(pd.cluster.labels().get("brief"));
        assertNull(pd.store.records().get("region_label/brief"));
        assertEquals(1, pd.cluster.labels().get("mixed").labels().size());
    }

    @Test
    void anInvalidDefaultRuleGetsTheStatusThatPdGivesIt() {
        String learners = "[{'group_id':'pd','id':'default','role':'learner','count':2}]";
        assertEquals(500, pd.reply("POST", RULES, learners).status());
        pd.call(
                "POST",
                RULES,
                "[{'group_id':'pd','id':'default','role':'voter','count':3,"
                        + "'location_labels':['zone']}]");
        assertEquals(400, pd.reply("POST", RULES, learners).status());
    }
}
