package org.pdtoolkit.pdapi.http.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.range;
import static org.pdtoolkit.pdapi.http.rule.RuleFixture.span;

import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Region;

/** Tests what a label rule holds back that is stored but cannot be loaded. */
class InvalidLabelRuleTest {
    private final RuleFixture pd = new RuleFixture();

    private boolean denied(int from) {
        Region region = Region.builder(1).span(span(from, from + 1)).build();
        boolean balance = pd.cluster.labels().denied(region, "schedule");
        assertEquals(balance, pd.cluster.labels().denied(region, "merge_option"));
        return balance;
    }

    private void store(String json) {
        pd.store.with("region_label/x", Bytes.utf8(json.replace('\'', '"')));
        assertTrue(pd.cluster.failures().isInvalid("region_label/x"));
        assertFalse(pd.cluster.failures().blocksScheduling());
    }

    @Test
    void itStopsBalancingAndMergesOnlyInItsRanges() {
        store(
                "{'id':'x','labels':[{'key':'k','value':'v','ttl':'?'}],'data':[{"
                        + range(1, 3)
                        + "}]}");
        assertTrue(denied(1));
        assertFalse(denied(5));

        store("{");
        assertTrue(denied(5), "its ranges are unknown");
        pd.call("DELETE", "v1/config/region-label/rule/x", "");
        assertFalse(denied(1));
    }
}
