package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.Json;

/**
 * Injects faults into a healthy mock of an original PD, and checks that {@code doctor} reports
 * those faults and nothing else. The module pd-tests tries doctor and its advice on real processes.
 */
class DoctorTest extends DoctorFixture {

    @ParameterizedTest
    @CsvSource({
        "sync, Up, ok",
        "sync, Disconnected, failed",
        "async, Disconnected, warning",
        "sync_recover, Up, warning"
    })
    void judgesTheStateOfTwoSites(String state, String west, String verdict) {
        stores("Up", "Up", west);
        String label = "$0'labels':[{'key':'site','value':'%s'}],";
        responses.compute(
                "stores?state=0&state=1&state=2",
                (path, json) ->
                        json.replaceAll("'id':[12],", label.formatted("e"))
                                .replaceAll("'id':3,", label.formatted("w")));
        responses.put(
                "config/replication-mode",
                "{'replication-mode':'dr-auto-sync','dr-auto-sync':"
                        + "{'label-key':'site','primary':'e','dr':'w'}}");
        responses.put("replication_mode/status", "{'dr-auto-sync':{'state':'" + state + "'}}");
        responses.put("regions/key?key=&limit=10240", responses.get("regions/store/1?distinct"));

        List<?> findings =
                Trees.items(Json.parse(doctor().out())).stream()
                        .filter(finding -> Trees.text(finding, "check").equals("sites"))
                        .toList();

        assertEquals(1, findings.size(), findings::toString);
        assertEquals(verdict, Trees.text(findings.get(0), "verdict"), findings::toString);
        assertTrue(Trees.text(findings.get(0), "finding").contains("state " + state));
    }

    private void injectInMembers(String fault) {
        String second = member(2, "pd2", pd.url(), "");
        String dead = member(3, "pd3", PdServer.unusedUrl(), "");
        switch (fault) {
            case "slow disk" -> metrics(fsync(100, "0.256"));
            case "blocked disk" -> metrics(fsync(100, "+Inf"));
            case "two slow fsyncs" -> metrics(fsync(2, "4"));
            case "full quota" ->
                    metrics(
                            "etcd_mvcc_db_total_size_in_bytes"
                                    + " 9\netcd_server_quota_backend_bytes 10\n");
            case "plaintext" -> metrics("pd_client_plaintext_urls 1\n");
            case "small heap" ->
                    metrics("pd_region_cache_regions 1000000\npd_region_cache_capacity 1.2E6\n");
            case "swap" -> metrics("process_swap_bytes 4096\n");
            case "pauses" ->
                    metrics(
                            "jvm_gc_pause_seconds_bucket{le=\"0.25\"} 90\n"
                                    + "jvm_gc_pause_seconds_bucket{le=\"0.5\"} 100\n"
                                    + "jvm_gc_pause_seconds_count 100\n");
            case "alarm" ->
                    responses.put(
                            "/health?serializable=true",
                            "503 {'health':'false','reason':'ALARM NOSPACE'}");
            case "never started" -> members(second, member(3, "", "", ""));
            case "other version" -> members(second.replace("v8.5.0", "v8.1.0"));
            // 127.0.0.1 as a decimal number, which doctor does not recognize as loopback.
            case "local URL" -> members(second.replace("127.0.0.1", "2130706433"));
            case "other URL" ->
                    responses.put("config", "{'name':'pd1','advertise-client-urls':'http://h:1'}");
            case "other name" -> responses.put("config", "{'name':'pd9'}");
            case "wrong leader" -> members(member(2, "pd2", pd.url(), ",'leader_priority':5"));
            case "one down of 3" -> members(second, dead);
            case "blocked route" -> members(second, dead.replace("}", ",'health':true}"));
            case "stale leader" -> members(dead);
            case "no majority" -> {
                members(dead);
                responses.put("members", "500 'etcdserver: request timed out'");
                responses.put("config", "500 'etcdserver: request timed out'");
            }
            default -> injectInData(fault);
        }
    }

    private void injectInData(String fault) {
        switch (fault) {
            case "no stores" ->
                    responses.put(
                            "stores?state=0&state=1&state=2",
                            "500 '[PD:cluster:ErrNotBootstrapped]no'");
            case "store silent" -> stores("Down", "Up", "Up", "Up");
            case "zone silent" ->
                    stores(("Up,".repeat(3) + "Down,".repeat(5) + "Down").split(",", -1));
            case "last spare gone" -> stores("Down", "Up", "Up");
            case "quorum lost" -> stores("Down", "Disconnected", "Up", "Up", "Up");
            case "store low" -> stores("Up 9GiB", "Up", "Up");
            case "store full" -> stores("Up 5GiB", "Up", "Up");
            case "drain stalls" -> stores("Offline", "Up", "Up", "Up");
            case "peers missing" ->
                    responses.put("regions/check/miss-peer", "{'count':12,'regions':[{'id':5}]}");
            case "rule broken" ->
                    responses.put(
                            "regions/query?limit=5&sort=size&start_key=&end_key=&check=misplaced",
                            "{'matched':7,'unreported':0,'regions':[]}");
            case "peer being moved" -> {
                responses.put("regions/check/pending-peer", "{'count':1}");
                responses.put("operators", "['balance-region']");
            }
            case "ids repeat" ->
                    responses.put(
                            "regions/confver?limit=64",
                            "{'regions':[{'id':5,'peers':[{'id':5174}]}]}");
            case "none" -> {}
            default -> throw new IllegalArgumentException(fault);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
none             |                                 | 4 of 4 stores are up
no stores        |                                 | no store has joined yet
two slow fsyncs  |                                 | fsync p99 is 8 ms
peer being moved |                                 | no region has a missing
slow disk        | disk warning                    | fsync p99 is 256 ms
blocked disk     | disk failed                     | above the largest
plaintext        | certificates warning            | in plaintext
full quota       | quota warning                   | uses 90%
pauses           | pauses warning                  | over 250 ms
swap             | swap warning                    | pd1 (4.0 KiB)
small heap       | heap warning                    | PD_NODE_HEAP=1792MiB
zone silent      | stores failed, replicas warning | look for a common cause
alarm            | alarms failed                   | disarm NOSPACE
never started    | quorum warning, members warning | member delete id 3
other version    | versions warning                | v8.1.0 and v8.5.0
local URL        | urls warning                    | only loopback
other URL        | urls warning                    | pd1 advertises http://h:1, but
other name       | urls warning                    | pd9 responds at
wrong leader     | priorities warning              | member leader transfer pd2
one down of 3    | ports failed, quorum warning    | start pd-server pd3 with
blocked route    | ports failed                    | pd3 is running, but
no majority      | ports failed, quorum failed, stores warning | recover"
stale leader     | ports failed, quorum failed     | not a majority
store silent     | stores failed, replicas warning | store delete 1
last spare gone  | stores failed, replicas warning | add a new one first
quorum lost      | stores failed, regions failed, replicas warning | dead stores 1, 2
store full       | space failed                    | disk is full on store 1
store low        | space warning                   | low-space-ratio (0.8) on store 1
drain stalls     | scale-in warning                | store cancel-delete 1
peers missing    | replicas warning                | 12 with miss-peer
rule broken      | replicas warning                | 7 misplaced
ids repeat       | ids failed                      | id 5174 is in use
""")
    void findsTheFaultAndNothingElse(String fault, String found, String phrase) {
        injectInMembers(fault);

        Cli cli = doctor();

        assertEquals(found == null ? "" : found, problems(cli), cli.out());
        assertTrue(cli.out().contains(phrase), cli.out());
        assertEquals(fault.equals("store silent"), cli.out().contains("store delete"), cli.out());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
down-peer    | queued  | 0 | PD is repairing them
down-peer    | running | 0 | PD is repairing them
down-peer    | waiting | 0 | PD has no repair for 1 of them now
down-peer    | blocked | 0 | PD has no repair for 1 of them now
down-peer    | unknown | 0 | does not say whether it repairs them
pending-peer | none    | 0 | does not replace a peer that lags
learner-peer | none    | 3 | not checked: the PD leader has no heartbeat yet of 3
""")
    void promisesOnlyTheRepairsThatTheServerNames(
            String list, String state, int unreported, String phrase) {
        responses.put("regions/check/" + list, "{'count':1,'regions':[{'id':5}]}");
        String repairs =
                ("{'unreported':"
                                + unreported
                                + ",'holes':false,'complete':true,"
                                + "'blocked':[],'waiting':[],'queued':[],'running':[],"
                                + "'deferred':[]}")
                        .replace(state + "':[]", state + "':[5]");
        if (!state.equals("unknown")) {
            responses.put("regions/repairs?examine=none", repairs);
            responses.put("regions/repairs?examine=unhealthy", repairs);
        }

        Cli cli = doctor();

        assertEquals("replicas warning", problems(cli), cli.out());
        assertTrue(cli.out().contains(phrase), cli.out());
        assertEquals(phrase.contains("is repairing"), cli.out().contains("is repairing"));
    }

    @Test
    void theAdvisedHeapCountsTheKeys() {
        metrics(
                "pd_region_cache_regions 100000\npd_region_cache_capacity 73000\n"
                        + "pd_region_cache_key_bytes 2.048E8\n");

        String out = doctor("-o", "tsv").out();

        assertTrue(out.contains("100000 regions with 2048 bytes of keys each"), out);
        assertTrue(out.contains("holds about 73000 on"), out);
        assertTrue(out.contains("PD_NODE_HEAP=1024MiB"), out);
    }

    @ParameterizedTest
    @CsvSource({"0, ok", "1000, ok", "1001, failed", "1.7E19, failed"})
    void theHighestCachedIdSparesTheScansForIds(String highest, String status) {
        metrics("pd_region_cache_highest_id " + highest + "\n");
        responses.put("regions/version?limit=64", "500 'not needed'");
        responses.put("regions/confver?limit=64", "500 'not needed'");

        Cli cli = doctor("-o", "tsv");

        assertTrue(cli.out().contains("\nids\t" + status + "\t"), cli.out());
    }

    @ParameterizedTest
    @CsvSource({
        "/metrics, metrics",
        "/health?serializable=true, alarms",
        "config, urls",
        "stores?state=0&state=1&state=2, stores",
        "regions/check/down-peer, replicas",
        "regions/range-holes, holes",
        "stores/fault-tolerance, tolerance",
        "regions/version?limit=64, ids",
        "schedulers, evictions",
        "stores/limit, scheduling",
        "checker/rule?timestamp=true, scheduling",
        "config/temporary, scheduling",
        "config/region-label/rules, scheduling",
        "/pd/api/v2/maintenance, maintenance",
        "gc/safepoint, gc",
        "admin/failures, errors"
    })
    void aCheckThatCouldNotRunIsNotOk(String path, String check) {
        responses.put(path, "500 'broken'");

        Cli cli = doctor("-o", "json");

        assertTrue(problems(cli).contains(check + " warning"), cli.out());
        assertFalse(doctor("-o", "tsv").out().contains("\n" + check + "\tok"), cli.out());
    }

    @ParameterizedTest
    @CsvSource({
        "5, , errors warning",
        "120, , ''",
        "120, false, records warning",
        "120, true, records failed"
    })
    void showsRecentInternalErrorsAndInvalidRecords(int minutes, Boolean blocks, String found) {
        String error =
                "{'source':'checkers','count':3,'last_time':'%s','last_error':'x'}"
                        .formatted(Instant.now().minusSeconds(60L * minutes));
        String record =
                blocks == null ? "" : "{'path':'rules/a','blocks_scheduling':" + blocks + "}";
        responses.put(
                "admin/failures",
                "{'internal_errors':[" + error + "],'invalid_records':[" + record + "]}");

        assertEquals(found, problems(doctor()));
    }

    @ParameterizedTest
    @CsvSource({"20, 5, log warning", "20, 120, ''", "60000, 120, log warning"})
    void showsABlockedLogAndRecentlyDroppedLines(int blockedMillis, int minutes, String found) {
        responses.put(
                "admin/failures",
                "{'internal_errors':[],'invalid_records':[],"
                        + "'log':{'blocked_ms':%d,'dropped_lines':3,'last_drop_time':'%s'}}"
                                .formatted(
                                        blockedMillis, Instant.now().minusSeconds(60L * minutes)));

        assertEquals(found, problems(doctor()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
"""
config/schedule | {'max-merge-region-size':0}            | set max-merge-region-size 54
config/schedule | {'enable-location-replacement':'false'} | location-replacement true
config/schedule | {'enable-tikv-split-region':'false'}   | TiKV cannot split
config/schedule | {'scheduler-max-waiting-operator':0}   | waiting-operator 5
config/schedule | {'max-store-down-time':'8760h0m0s'}    | down-time 30m
schedulers      | []                                     | add balance-hot-region
checker/affinity?timestamp=true | {'paused':true}        | temporary affinity-checker
config/temporary | [{'name':'schedule.leader-schedule-limit','value':'0',\
'expires_ms':1000}] | temporarily 0, until 1970-01-01T00:00:01Z: PD neither balances
config/region-label/rules | [{'id':'a','labels':[{'key':'schedule','value':'deny',\
'ttl':'48h','start_at':'Mon Mar  2 10:00:00 UTC 2026'}]}] | until 2026-03-04T10:00:00Z
config/region-label/rules | [{'id':'a/b','labels':[{'key':'schedule',\
'value':'deny'}]}] | DELETE /pd/api/v1/config/region-label/rule/a%2Fb
""")
    void namesWhatBlocksScheduling(String path, String response, String phrase) {
        responses.put(path, response);
        Cli cli = doctor();
        assertTrue(problems(cli).matches("(scheduling warning(, )?)+"), cli.out());
        assertTrue(cli.out().contains(phrase), cli.out());
    }

    @Test
    void adviceIsForTheRunningProgramAndOmittedChecksAreNamed() {
        injectInMembers("one down of 3");
        String out = doctor("-o", "tsv").out();
        assertFalse(out.contains("pd-node"), out);
        for (String check : List.of("swap", "data-dir", "errors")) {
            assertTrue(out.contains(check + "\twarning\tnot checked: pd-server"), out);
        }
        responses.put("members/elections", "500 'etcdserver: corrupt cluster'");
        responses.put("admin/identity", "{}");
        assertTrue(doctor().out().contains("systemctl restart pd-node@pd3"));
    }

    @Test
    void aScaleOutHasItsProgressAndATimeUnlessItIsBlocked() {
        String path = "stores?state=0&state=1&state=2";
        String full = "'region_count':40,'region_size':4096,'region_score':4096";
        String list = responses.get(path).replace("'region_count':1", full);
        responses.put(path, list.replaceFirst(full, "'region_count':0"));
        responses.put("config/rules", "[{}]");
        responses.put("stats/region", "{'count':0}");
        responses.put("stores/limit", "{'1':{'add-peer':15}}");
        String progress = "store 1 has 0% of its share, with 3.0 GiB left to move";
        String out = doctor("-o", "tsv").out();
        assertTrue(out.contains("scale-out\tok\t" + progress + ", about 2m at"), out);

        responses.put(
                "config/region-label/rules", "[{'labels':[{'key':'schedule','value':'deny'}]}]");
        out = doctor("-o", "tsv").out();
        assertTrue(out.contains("key ranges; " + progress) && !out.contains("scale-out"), out);
    }

    @Test
    void namesUnregisteredStoresAndTheWayOutOfTheGcHold() {
        responses.put("stores?unregistered", "{'unregistered_stores':[{'id':7},{'id':8}]}");
        responses.put(
                "gc/hold",
                "{'held':true,'since':'2026-01-01T00:00:00Z',"
                        + "'stores_not_restarted':[1,7],'keyspaces':[4294967295]}");

        Cli cli = doctor();

        assertEquals("stores failed, gc warning, recovery warning", problems(cli), cli.out());
        for (String phrase :
                List.of(
                        "no record of stores 7, 8",
                        "restart stores 1, 7",
                        "ALTER RESOURCE GROUP",
                        "gc-state hold release")) {
            assertTrue(cli.out().contains(phrase), cli.out());
        }
    }

    @Test
    void whenAllStoresAreSilentDoctorAndRecoverSuspectTheirWayToPd() {
        stores("Disconnected", "Disconnected", "Down");
        responses.put("admin/unsafe/remove-failed-stores/show", "[]");
        for (Cli cli : List.of(doctor(), Cli.run("-u", pd.url(), "recover"))) {
            String text = cli.out().replaceAll("\\s+", " ");
            assertNotEquals(0, cli.exit(), text);
            assertTrue(text.contains("cannot reach PD"), text);
            for (String claim : List.of("writes fail", "unsafe", "store delete", "no quorum")) {
                assertFalse(text.contains(claim), text);
            }
        }
    }

    @Test
    void refusedStoresGetTheirReasonAndNoAdviceOfUnsafeRecovery() {
        stores("Disconnected", "Disconnected", "Up", "Up");
        String all = "stores?state=0&state=1&state=2";
        String refusal =
                "{'id':%d,'address':'a','cause':'address','reason':'duplicated store"
                        + " address','next_step':'give it another'}";
        responses.put(
                all,
                "{'refused_stores':"
                        + List.of(refusal.formatted(1), refusal.formatted(2))
                        + ","
                        + responses.get(all).substring(1));
        responses.put("admin/unsafe/remove-failed-stores/show", "[]");

        Cli cli = doctor();

        assertTrue(problems(cli).contains("stores failed"), cli.out());
        assertTrue(
                cli.out().contains("PD refused store 2 at a, 0s ago: duplicated store address"),
                cli.out());
        assertTrue(cli.out().contains("for store 1 at a, give it another"), cli.out());
        assertFalse(cli.out().contains("recover") || cli.out().contains("start stores"), cli.out());
    }

    @Test
    void rejectLeaderNeedsItsScheduler() {
        responses.put(
                "config", "{'label-property':{'reject-leader':[{'key':'zone','value':'z'}]}}");

        Cli cli = doctor();

        assertEquals("scheduling warning", problems(cli));
        assertTrue(cli.out().contains("scheduler add label-scheduler"), cli.out());
    }

    @Test
    void anInvalidResponseFailsOnlyItsCheck() {
        responses.put(
                "admin/failures",
                "{'internal_errors':[{'last_time':'never'}],'invalid_records':[]}");

        Cli cli = doctor();

        assertEquals(9, cli.exit());
        assertTrue(cli.out().contains("4 of 4 stores are up"), cli.out());
        assertTrue(cli.out().contains("the field 'last_time' is"), cli.out());
    }

    @Test
    void anInternalErrorKeepsTheOtherChecksAndIsThrownAfterThem() {
        CheckReport report = new CheckReport("doctor");
        IllegalStateException bug = new IllegalStateException("bug");

        report.attempt(
                "errors",
                () -> {
                    throw bug;
                });
        report.attempt("stores", () -> report.ok("stores", "all are up"));

        assertEquals(1, report.count(CheckReport.Verdict.OK));
        assertEquals(1, report.count(CheckReport.Verdict.WARNING));
        assertEquals(bug, assertThrows(IllegalStateException.class, report::rethrowInternalError));
    }

    @Test
    void commandsReachTheSameClusterAndQuoteItsText() {
        responses.put("/pd/api/v2/maintenance", "[{'type':'-a $(b)','id':'c\\u001b[31m\\u0027'}]");

        String out = doctor("-o", "table").out();

        assertTrue(
                out.contains(
                        "    pdctl -u "
                                + pd.url()
                                + " maintenance delete -- '-a $(b)' $'c\\u001b[31m\\''\n"),
                out);
        assertFalse(out.contains("\033"), out);
    }

    @Test
    void nextStepsFollowTheTableAndFit80Columns() {
        injectInData("quorum lost");
        serve();

        String out = Cli.onTerminal(Map.of("NO_COLOR", "1"), 80, "-u", pd.url(), "doctor").out();

        assertTrue(out.lines().allMatch(line -> line.length() <= 80), out);
        assertTrue(out.contains("\n\nNEXT STEPS\nstores: start stores 1, 2;"), out);
        assertTrue(out.contains("\n    pdctl -u " + pd.url() + " recover\nswap: "), out);
    }

    @Test
    void clocksThatDifferAreFound() throws IOException {
        try (ServerSocket late = lateServer()) {
            members(member(2, "pd2", "http://127.0.0.1:" + late.getLocalPort(), ""));

            Cli cli = doctor();

            assertEquals("clock failed", problems(cli));
            assertTrue(
                    cli.out()
                            .matches("(?s).*\"the clock of pd2 is \\d+ days behind the others\".*"),
                    cli.out());
        }
    }

    /** Starts a server whose Date header is in 1999. */
    private static ServerSocket lateServer() throws IOException {
        ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread thread =
                new Thread(() -> {
                    while (!server.isClosed()) {
                        try (Socket socket = server.accept()) {
                            answer(socket);
                        } catch (IOException e) {
                            // The test or the client closed the socket.
                        }
                    }
                });
        thread.setDaemon(true);
        thread.start();
        return server;
    }

    private static void answer(Socket socket) throws IOException {
        byte[] request = new byte[8192];
        assertTrue(socket.getInputStream().read(request) > 0);
        String date = "Date: Fri, 31 Dec 1999 23:59:59 GMT\r\n";
        String body =
                "{\"header\":{\"cluster_id\":9},\"members\":[],"
                        + "\"internal_errors\":[],\"invalid_records\":[]}";
        String[] line = new String(request, StandardCharsets.US_ASCII).split(" ", 3);
        body = Abbreviated.response(line[0] + " " + line[1], body);
        String answer =
                "HTTP/1.1 200 OK\r\n"
                        + date
                        + "Content-Length: "
                        + body.length()
                        + "\r\n\r\n"
                        + body;
        socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void aForgottenStoreIsTheCauseOfAHoleAndNoCommandDeniesIt() {
        String all = "stores?state=0&state=1&state=2";
        String list =
                "{'unregistered_stores':[{'id':7,'connected':true,'source_address':'10.0.1.7'}],"
                        + responses.get(all).substring(1);
        responses.put(all, list);
        responses.put("stores?unregistered", list);
        responses.put("store/7", "404 'store 7 not found'");
        responses.put("store/8", "404 'store 8 not found'");
        responses.put("regions/range-holes", "[['6D','']]");
        String name = "unregistered store 7 (heartbeats from 10.0.1.7)";

        Cli cli = doctor();
        assertEquals("stores failed, holes failed", problems(cli));
        assertTrue(cli.out().contains("restart the " + name), cli.out());
        Cli forgotten = Cli.run("-u", pd.url(), "store", "7");
        Cli unknown = Cli.run("-u", pd.url(), "store", "8");
        assertTrue(forgotten.err().contains(name), forgotten.err());
        assertTrue(unknown.err().contains("not found"), unknown.err());
        assertEquals(unknown.exit(), forgotten.exit());
        String holes = Cli.run("-u", pd.url(), "region", "range-holes", "-o", "table").out();
        assertEquals("START END m (end) ", holes.replaceAll("\\s+", " "));
    }

    @Test
    void saysWhyManyEmptyRegionsAreNotMerged() {
        responses.put("regions/check/empty-region", "{'count':900,'regions':[{'id':9}]}");
        responses.put("config/schedule", "{'enable-cross-table-merge':'false'}");
        Cli cli = doctor();
        assertEquals("merges warning", problems(cli));
        assertTrue(cli.out().contains("config set enable-cross-table-merge true"), cli.out());

        responses.put("explain/region/9", "[{'cause':'no-merge','reason':'a rule ends here'}]");
        cli = doctor();
        assertEquals("", problems(cli));
        assertTrue(cli.out().contains("900 regions are empty: a rule ends here"), cli.out());
    }
}
