package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.ctl.EtcdServer.proto;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how pdctl reads and ends temporary settings on each kind of server. */
class TemporarySettingsTest {
    private static final String API = "/pd/api/v1/";
    private static final String LIMIT = "schedule.leader-schedule-limit";

    private static Cli run(String url, String line) {
        return Cli.run(("-u " + url + " " + line).split(" ", -1));
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    @Test
    void pdServerKeepsThemInLeasedKeys() throws IOException {
        try (EtcdServer pd = new EtcdServer()) {
            byte[] limit = proto(1, "/config/ttl/" + LIMIT, 5, "0.5", 6, 7);
            byte[] expired = proto(1, "/config/ttl/schedule.max-snapshot-count", 5, "1", 6, 8);
            byte[] store = proto(1, "/config/ttl/add-peer-4", 5, "0.5", 6, 7);
            pd.on("Range", call -> call.reply(proto(2, limit, 2, expired, 2, store)))
                    .on(
                            "LeaseTimeToLive",
                            call ->
                                    call.reply(
                                            proto(3, call.request().number(1) == 7 ? 9_030 : -1)))
                    .get("/pd/api/v1/config/schedule", 200, "{}");
            assertEquals(
                    """
                    KIND     NAME                   VALUE  EXPIRES
                    setting  leader-schedule-limit  0      in 2h30m
                    setting  add-peer-4             0.5    in 2h30m
                    """,
                    run(pd.url(), "config show temporary -o table").out());
            Cli shown = run(pd.url(), "config show schedule");
            assertEquals("{}\n", shown.out());
            assertTrue(shown.err().contains("leader-schedule-limit is temporarily 0"), shown.err());
        }
    }

    @Test
    void valuesThatCannotBeReadAreNotReportedAsNone() throws IOException {
        try (EtcdServer pd = new EtcdServer()) {
            pd.on("Range", call -> call.end(7, "permission denied")).get("v1/config", "{}");
            assertEquals("", run(pd.url(), "config show temporary").out());
            Cli shown = run(pd.url(), "config show");
            assertEquals(0, shown.exit());
            assertTrue(shown.err().contains("not checked: "), shown.err());
        }
    }

    @Test
    void deletesEveryKindAndKeepsPermanentLabels() {
        try (PdServer pd = PdServer.abbreviated()) {
            String deny = "{'key':'schedule','value':'deny','ttl':'1h'}";
            String rules =
                    "[{'id':'a','labels':[%s]},{'id':'b','labels':[%1$s,{'key':'k'}]},"
                            + "{'id':'c','labels':[{'key':'schedule','value':'deny'}]}]";
            pd.on(
                            "GET " + API + "config/temporary",
                            200,
                            json("[{'name':'" + LIMIT + "','value':'0'}]"))
                    .on(
                            "GET " + API + "schedulers?status=paused&timestamp=true",
                            200,
                            json(
                                    "[{'name':'s','paused_at':'2026-01-01T00:00:00Z',"
                                            + "'resume_at':'2099-01-01T00:00:00Z'}]"))
                    .on("GET " + API + "checker/merge?timestamp=true", 200, json("{'paused':true}"))
                    .on(
                            "GET " + API + "config/region-label/rules",
                            200,
                            json(rules.formatted(deny)));
            List<String> writes =
                    List.of(
                            "POST " + API + "config?ttlSecond=0 " + json("{'" + LIMIT + "':'0'}"),
                            "POST " + API + "schedulers/s " + json("{'delay':0}"),
                            "POST " + API + "checker/merge " + json("{'delay':0}"),
                            "DELETE " + API + "config/region-label/rule/a",
                            "POST "
                                    + API
                                    + "config/region-label/rule "
                                    + json(
                                            "{'id':'b','index':0,'labels':[{'key':'k','value':''}],"
                                                    + "'rule_type':'','data':[]}"));
            writes.forEach(write -> pd.on(write.replaceFirst(" \\{.*", ""), 200, ""));

            assertEquals(2, run(pd.url(), "config delete temporary").exit());
            assertEquals(3, run(pd.url(), "config delete temporary s c").exit());
            String dryRun = run(pd.url(), "config delete temporary --all --dry-run").out();
            assertTrue(writes.stream().allMatch(dryRun::contains), dryRun);
            assertEquals(0, run(pd.url(), "config delete temporary --all").exit());
            assertEquals(writes, pd.requests().stream().filter(r -> !r.startsWith("GET")).toList());

            pd.on(
                    "POST " + API + "config",
                    400,
                    json("'need to clean up TTL first for " + LIMIT + "'"));
            String refusal = run(pd.url(), "config set leader-schedule-limit 4").err();
            assertTrue(refusal.contains("temporarily 0, until 1970"), refusal);
            assertTrue(refusal.contains("config delete temporary leader-schedule-limit"), refusal);
        }
    }
}
