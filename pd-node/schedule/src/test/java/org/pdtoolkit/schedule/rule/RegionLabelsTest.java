package org.pdtoolkit.schedule.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

class RegionLabelsTest {
    private static KeySpan span(String start, String end) {
        return new KeySpan(Bytes.utf8(start), Bytes.utf8(end));
    }

    private static Region region(String start, String end) {
        return Fixture.region(1, start, end, "{1*}");
    }

    @Test
    void theHighestIndexDecidesOnALabel() {
        LabelRule wide = LabelRule.of("wide", "schedule", "allow", span("a", "z"));
        LabelRule narrow =
                new LabelRule(
                        "narrow",
                        2,
                        List.of(
                                LabelRule.Label.of("schedule", "Deny"),
                                LabelRule.Label.of("k", "v")),
                        List.of(span("c", "d"), span("f", "g")));
        RegionLabels labels = RegionLabels.NONE.with(List.of(), List.of(wide, narrow));
        assertTrue(labels.denied(region("c", "d"), "schedule"));
        assertEquals(Map.of("schedule", "Deny", "k", "v"), labels.of(region("f", "g")));
        assertFalse(labels.denied(region("a", "c"), "schedule"));
        assertEquals(Map.of(), labels.of(region("", "")));
        assertEquals(List.of(Bytes.utf8("c"), Bytes.utf8("d")), labels.splitKeys(span("b", "f")));
        assertEquals(List.of(wide), labels.with(List.of("narrow", "x"), List.of()).all());
    }

    @Test
    void aLabelExpiresAfterItsTtl() {
        LabelRule.Label brief = new LabelRule.Label("schedule", "deny", "1s", "", 1_000);
        LabelRule both =
                new LabelRule(
                        "r",
                        0,
                        List.of(brief, LabelRule.Label.of("k", "v")),
                        List.of(span("", "")));
        LabelRule one = new LabelRule("s", 0, List.of(brief), List.of(span("a", "b")));
        RegionLabels labels = RegionLabels.NONE.with(List.of(), List.of(both, one));
        assertEquals(1_000, labels.nextExpiryMillis());
        assertSame(labels, labels.at(1_000));
        RegionLabels left = labels.at(1_001);
        assertEquals(Map.of("k", "v"), left.of(region("", "")));
        assertEquals(1, left.all().size());
        assertEquals(LabelRule.Label.NEVER, left.nextExpiryMillis());
    }
}
