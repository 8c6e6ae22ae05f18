package org.pdtoolkit.ctl.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.client.Json;

/** Tests the sentences of change events. JSON is written with single quotes. */
class AuditEventsTest {
    private static AuditApi.Entry record(String request, String body, String more) {
        String[] words = request.split(" ", 2);
        String prefix =
                words[1].startsWith("maintenance/")
                        ? Route.V2
                        : words[1].equals("config/group") ? Route.RESOURCES : Route.V1;
        Map<Object, Object> record =
                new LinkedHashMap<>(
                        Map.of(
                                "number",
                                7L,
                                "address",
                                "10.0.0.5",
                                "status",
                                200L,
                                "intact",
                                true,
                                "method",
                                words[0],
                                "target",
                                prefix + words[1],
                                "body",
                                body.replace('\'', '"')));
        record.putAll((Map<?, ?>) Json.parse("{" + more.replace('\'', '"') + "}"));
        record.put("time", "1970-01-01T00:00:00Z");
        return AuditApi.Entry.of(record);
    }

    private static String text(AuditApi.Entry record) {
        return AuditEvents.event(record, Instant.EPOCH).text();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
POST schedulers/all          | {'delay':300}       | paused all schedulers for 5m
POST config?ttlSecond=60 | {'schedule.a':0} | set temporary values for 1m: a=0
            POST config?ttlSecond=0 | {'a':1} | ended the temporary values of a
            POST checker/merge           | {'delay':0}         | resumed the merge checker
PUT maintenance/upgrade/t1   | rolling             | began the maintenance task upgrade/t1
POST schedulers              | {'alias':'a.b.','en | added a job that distributes a.b
gRPC AddResourceGroup        | group { name: 'r' } | created resource group r
""")
    void aRequestReadsAsASentence(String request, String body, String sentence) {
        assertEquals(
                "10.0.0.5 " + sentence + " (" + request + ", audit 7)",
                text(record(request, body, "")));
        assertTrue(text(record(request, body, "'status':500")).startsWith("10.0.0.5 sent "));
    }

    @Test
    void maintenanceNamesItsStores() {
        String body = "{'store_ids':[4],'duration':'30m'}";
        String changes = "'changes':[{'field':'stores.4.store_id'}]";
        assertTrue(
                text(record("POST stores/maintenance", body, changes))
                        .contains(" began the maintenance of store 4 for 30m ("));
        assertTrue(text(record("POST stores/maintenance", body, "")).contains(" renewed the "));
        assertTrue(
                text(record("DELETE stores/maintenance?store_id=4&store_id=5", "", changes))
                        .contains(" ended the maintenance of store 4 ("));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    POST config/rule       | {'group_id':'g','id':'r'} | placement rule g/r
                    POST config/rule_group | {'id':'g'}                | rule group g
                    PUT config/group       | {'name':'rg'}             | resource group rg
                    """)
    void changedFieldsFollowTheNameOfTheirObject(String request, String body, String name) {
        String text = text(record(request, body, "'changes':[{'field':'n','before':1,'after':2}]"));
        assertTrue(text.contains(" changed " + name + ": n: 1 -> 2 ("), text);
    }

    @Test
    void aSummaryNamesTheTidbServerAndHasKeyRanges() {
        String more =
                "'tidb':'10.0.0.5:4000','summary':'did it','note':'too large to"
                        + " compare','ranges':[{'start_key':'61','end_key':'62'}]";
        TimelineEvent event =
                AuditEvents.event(record("POST config/rules", "", more), Instant.EPOCH);
        assertEquals("TiDB 10.0.0.5:4000 did it (POST config/rules, audit 7)", event.text());
        assertEquals(List.of(new TimelineEvent.KeyRange("", "61", "62")), event.ranges());
    }

    @Test
    void renewalsAndRequestsWithoutEffectAreIdle() {
        IdleRequests idle = new IdleRequests();
        AuditApi.Entry pause = record("POST config?ttlSecond=300", "{'a':1}", "");
        assertFalse(idle.isIdle(pause, Instant.EPOCH));
        assertTrue(idle.isIdle(pause, Instant.ofEpochSecond(100)));
        assertFalse(idle.isIdle(pause, Instant.ofEpochSecond(3_600)));
        assertFalse(
                idle.isIdle(
                        record("POST config?ttlSecond=300", "{'a':2}", ""),
                        Instant.ofEpochSecond(3_601)));
        assertTrue(idle.isIdle(record("POST config/rules/batch", "", ""), Instant.EPOCH));
        for (String more : List.of("'status':400", "'intact':false", "'note':'too large'")) {
            assertFalse(
                    idle.isIdle(record("POST config/rules/batch", "", more), Instant.EPOCH), more);
        }
        for (int i = 0; i < 2; i++) {
            assertFalse(idle.isIdle(record("POST leader/resign", "", ""), Instant.EPOCH));
        }
    }

    @Test
    void aRequestThatToolsSendTooIsNotAttributedToTidbAlone() {
        String tidb = "'tidb':'10.0.0.5:4000'";
        for (AuditApi.Entry record :
                List.of(
                        record("POST schedulers/all", "", tidb),
                        record("POST config", "", tidb),
                        record(
                                "POST config/region-label/rule",
                                "",
                                tidb + ",'summary':'paused scheduling of a'"))) {
            assertEquals("TiDB 10.0.0.5:4000 or a tool on its host", AuditEvents.actor(record));
        }
        assertEquals(
                "TiDB or a TiDB tool at 10.0.0.5",
                AuditEvents.actor(record("POST config", "", "'program':'pd-http-client'")));
    }

    @Test
    void aCancelledJobIsNamed() {
        String text =
                text(
                        record(
                                "DELETE scheduler-config/balance-range-scheduler/job?job-id=3",
                                "",
                                ""));
        assertTrue(text.contains(" cancelled the distribution job 3 ("), text);
    }
}
