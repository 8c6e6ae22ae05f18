package org.pdtoolkit.pdapi.http.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.access.ChangeSummary;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.TableKey;

/** Tests the summaries that rule endpoints give to the audit log, with the requests of TiDB. */
class ChangeSummaryTest {
    private static final String BUNDLES = "v1/config/placement-rule?partial=true";
    private static final String LABEL = "v1/config/region-label/rule";
    private static final String NO_POLICY = "[{'group_id':'TiDB_DDL_104','rules':null}]";
    private static final String JOB = "3f2b8c1e-9d4a-4b6f-8a7c-5e1d2c3b4a59";

    private final RuleFixture fixture = new RuleFixture();

    private static KeySpan span(long table) {
        return new TableKey(Bytes.EMPTY, table, null).tableSpan();
    }

    private static String keys(long table) {
        return "'start_key':'%s','end_key':'%s'"
                .formatted(span(table).start().toHex(), span(table).end().toHex());
    }

    private ChangeSummary summary(String method, String path, String body) {
        HttpReply reply = fixture.reply(method, path, body);
        assertEquals(200, reply.status(), new String(reply.body(), StandardCharsets.UTF_8));
        return ((ChangeSummary.Source) reply.attachment().orElseThrow()).summarize();
    }

    /** Sends a request twice. The second one must count as no change. */
    private void assertSays(String text, String method, String path, String body) {
        assertEquals(text, summary(method, path, body).text());
        assertEquals(ChangeSummary.NONE, summary(method, path, body));
    }

    private static String policy(long table) {
        return ("{'group_id':'TiDB_DDL_%d','group_index':40,'group_override':true,"
                        + "'rules':[{'id':'table_rule_%<d_0',%s,'role':'voter','count':5}]}")
                .formatted(table, keys(table));
    }

    @Test
    void theCleanUpOfATableWithoutRulesChangesNothing() {
        assertSays("", "POST", BUNDLES, NO_POLICY);
        assertSays(
                "",
                "POST",
                "v1/config/rules/batch",
                "[{'action':'del','group_id':'tiflash','id':'table-104-r'}]");
        assertSays("", "DELETE", "v1/config/rule/tiflash/table-104-r", "");
        assertSays("", "PATCH", RuleFixture.LABELS, "{'deletes':['schema/shop/orders']}");
    }

    @Test
    void aPolicyIsOneChangeForEachTable() {
        assertSays(
                "set the placement policy of table 104: 5 voters",
                "POST",
                BUNDLES,
                "[" + policy(104) + "]");
        assertSays("removed the placement policy of table 104", "POST", BUNDLES, NO_POLICY);

        ChangeSummary many =
                summary(
                        "POST",
                        BUNDLES,
                        "[" + RuleFixture.join(100, 200, i -> policy(2L * i)) + "]");
        assertTrue(many.text().endsWith("table 204: 5 voters; and 97 more"), many.text());
        assertTrue(many.ranges().size() <= 16);
        for (long table = 200; table < 400; table += 2) {
            KeySpan changed = span(table);
            assertTrue(many.ranges().stream().anyMatch(range -> range.covers(changed)));
        }
    }

    @Test
    void aRuleIsNamedWithItsDifferences() {
        String rule = "{'group_id':'%s','id':'%s'," + keys(104) + ",'role':'learner','count':%d}";
        assertSays(
                "added placement rule reports/copy for table 104: 1 learner",
                "POST",
                "v1/config/rule",
                rule.formatted("reports", "copy", 1));
        assertSays(
                "changed placement rule reports/copy: count 1 -> 2",
                "POST",
                "v1/config/rule",
                rule.formatted("reports", "copy", 2));
        assertSays(
                "changed rule group reports: index 0 -> 7",
                "POST",
                "v1/config/rule_group",
                "{'id':'reports','index':7}");
        assertSays(
                "deleted placement rule reports/copy", "DELETE", "v1/config/rule/reports/copy", "");
        assertSays(
                "added placement rule tiflash/table-104-r for the TiFlash replicas of table 104: 2"
                        + " learners",
                "POST",
                "v1/config/rule",
                rule.formatted("tiflash", "table-104-r", 2));
    }

    @Test
    void labelRulesReadAsPausesAndAttributes() {
        String rule =
                "{'id':'%s','labels':[%s],'rule_type':'key-range','data':[{" + keys(104) + "}]}";
        String pause = rule.formatted(JOB, "{'key':'schedule','value':'deny','ttl':'5m0s'}");
        fixture.cluster.unixMillis(RuleFixture.NOW);
        assertSays("paused scheduling of table 104 for an import or restore", "POST", LABEL, pause);
        assertSays(
                "resumed scheduling of table 104 after an import or restore",
                "PATCH",
                RuleFixture.LABELS,
                "{'deletes':['" + JOB + "']}");
        assertSays(
                "set the attributes of partition p0 of shop.orders: merge_option=deny",
                "POST",
                LABEL,
                rule.formatted(
                        "schema/shop/orders/p0",
                        "{'key':'merge_option','value':'deny'},{'key':'db','value':'shop'}"));
        assertSays(
                "added label rule mine for table 104: a=b",
                "POST",
                LABEL,
                rule.formatted("mine", "{'key':'a','value':'b'}"));
        assertSays(
                "added label rule other for table 104: password=***",
                "POST",
                LABEL,
                rule.formatted("other", "{'key':'password','value':'sesame'}"));
    }
}
