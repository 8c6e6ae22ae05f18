package org.pdtoolkit.schedule.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.units.GoDuration;

class InputTest {
    private static final String ENCODED = "6100000000000000f8";

    /** The fixed current time of these tests: 15 July 2024, 12:30:05 UTC. */
    private static final long NOW = 1_721_046_605_000L;

    private final Cluster cluster = Fixture.cluster();

    private static RuleInput rule(String field, String value) {
        Map<String, String> given = Map.of(field, value);
        String constraint = given.getOrDefault("constraint", "zone in a");
        String[] words = constraint.split(" ", -1);
        return new RuleInput(
                given.getOrDefault("group", "g"),
                given.getOrDefault("id", "r"),
                0,
                false,
                given.getOrDefault("start", ""),
                given.getOrDefault("end", ""),
                given.getOrDefault("role", "voter"),
                given.containsKey("witnesses") || constraint.contains("tiflash"),
                Long.parseLong(given.getOrDefault("count", given.getOrDefault("witnesses", "1"))),
                List.of(new RuleInput.Constraint(words[0], words[1], List.of(words[2]))),
                List.of(),
                "",
                0,
                0);
    }

    @ParameterizedTest(name = "{0} = {1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    group | '' | group ID should not be empty
                    id | '' | ID should not be empty
                    role | x | invalid role x
                    count | 0 | invalid count 0
                    count | -2 | invalid count -2
                    witnesses | 2 | define too many witness by count 2
                    constraint | zone is a | invalid op is
                    constraint | engine in tiflash | witness can't combine with tiflash
                    constraint | zone in b | rule 'r' from rule group 'g' can not match any store
                    """)
    void rejectsARuleWithPdsMessage(String field, String value, String text) {
        Fixture.store(cluster, 1, Map.of("zone", "a"));
        RuleRefused refused =
                assertThrows(
                        RuleRefused.class,
                        () -> rule(field, value).check("", cluster.settings(), cluster.stores()));
        assertEquals(
                "[PD:placement:ErrRuleContent]invalid rule content, " + text, refused.getMessage());
    }

    @ParameterizedTest
    @CsvSource({
        "start, 61, insufficient bytes to decode value",
        "end, 616263646566676803, 'invalid marker byte, group bytes \"abcdefgh\\x03\"'"
    })
    void keysOfTablesAreEncoded(String which, String key, String text) {
        RuleRefused refused =
                assertThrows(
                        RuleRefused.class,
                        () -> rule(which, key).check("", cluster.settings(), cluster.stores()));
        assertEquals(
                "[PD:placement:ErrRuleContent]invalid rule content, "
                        + which
                        + " key should be encoded in table mode: "
                        + text,
                refused.getMessage());
    }

    @Test
    void aBundleGivesItsRulesTheirGroup() {
        Rule rule = rule("group", "").check("b", cluster.settings(), cluster.stores());
        assertEquals("b", rule.groupId());
        RuleRefused refused =
                assertThrows(
                        RuleRefused.class,
                        () -> rule("id", "r").check("b", cluster.settings(), cluster.stores()));
        assertEquals(
                "[PD:placement:ErrRuleContent]invalid rule content, "
                        + "rule group g does not match group ID b",
                refused.getMessage());
    }

    @Test
    void keysAreHexadecimalAndInOrder() {
        Rule rule = rule("start", ENCODED).check("", cluster.settings(), cluster.stores());
        assertEquals(ENCODED, rule.span().start().toHex());
        cluster.settings(cluster.settings().with(Setting.KEY_TYPE, "raw"));
        Rule raw = rule("end", "6D").check("", cluster.settings(), cluster.stores());
        assertEquals(Bytes.utf8("m"), raw.span().end());
        RuleRefused refused =
                assertThrows(
                        RuleRefused.class,
                        () -> rule("end", "123").check("", cluster.settings(), cluster.stores()));
        assertEquals("[PD:hex:ErrHexDecodingString]decode string 123 error", refused.getMessage());
    }

    @ParameterizedTest(name = "{5}")
    @CsvSource({
        "'', k, v, '', key-range, empty rule id",
        "r, '', v, '', key-range, empty region label key",
        "r, k, '', '', key-range, empty region label value",
        "r, k, v, -1s, key-range, region label with expired ttl",
        "r, k, v, '', x, invalid rule type: x",
        "r, k, v, '', key-range, no key ranges"
    })
    void rejectsALabelRuleWithPdsMessage(
            String id, String key, String value, String ttl, String type, String text) {
        LabelInput input =
                new LabelInput(
                        id,
                        0,
                        List.of(new LabelInput.Label(key, value, ttl, "")),
                        type,
                        List.of(),
                        "");
        RuleRefused refused = assertThrows(RuleRefused.class, () -> input.check(NOW));
        assertEquals(
                "[PD:region:ErrRegionRuleContent]invalid region rule content, " + text,
                refused.getMessage());
    }

    @ParameterizedTest
    @CsvSource({
        "zz, time: invalid duration \"zz\"",
        "5, time: missing unit in duration \"5\"",
        "1h5x, time: unknown unit \"x\" in duration \"1h5x\"",
        "1h-5s, time: unknown unit \"h-\" in duration \"1h-5s\"",
        "3000000h, time: invalid duration \"3000000h\""
    })
    void rejectsATtlWithGosMessage(String ttl, String text) {
        IllegalArgumentException refused =
                assertThrows(IllegalArgumentException.class, () -> GoDuration.parseMillis(ttl));
        assertEquals(text, refused.getMessage());
    }

    @Test
    void aLabelIsValidForItsTtl() {
        LabelInput.Label brief = new LabelInput.Label("k", "v", "1h1m1.5s", "");
        LabelInput.Label begun =
                new LabelInput.Label("l", "v", "1h", "Mon Jul 15 21:00:05 JST 2024");
        List<LabelInput.Span> spans = List.of(new LabelInput.Span("61", ""));
        LabelRule rule =
                new LabelInput("r", 0, List.of(brief, begun), "key-range", spans, "").check(NOW);
        assertEquals("Mon Jul 15 12:30:05 UTC 2024", rule.labels().get(0).startAt());
        assertEquals(NOW + 3_661_500, rule.labels().get(0).expiresMillis());
        assertEquals(NOW + 1_800_000, rule.labels().get(1).expiresMillis());
        assertEquals("Fri Mar  1 00:00:00 UTC 2024", GoTime.unixDate(1_709_251_200_000L));
        assertEquals(
                1_709_251_200_000L,
                GoTime.parseUnixDate("Fri Mar  1 00:00:00 UTC 2024", ZoneOffset.UTC));
    }
}
