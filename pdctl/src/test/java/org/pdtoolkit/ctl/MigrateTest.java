package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.ctl.EtcdServer.proto;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.Inspection;

/** Tests {@code migrate} against two mock members of pd-server. JSON has apostrophes here. */
class MigrateTest extends MigrateFixture {

    @Test
    void checkSaysWhatAnUpgradeWithTiupWouldInstall() throws IOException {
        TiupHome home = new TiupHome(directory);
        String archive = home.pack("toolkit.tar.gz", "0.5.0", "amd64");
        String[] check = {"-u", url(0), "migrate", "check", "--package", archive, "--tiup", "tidb"};
        home.expect(7, "has the members 10.0.1.11:2379, but not pd1", check);

        // TiUP lists the second member by another address than the advertised one.
        String[] first = url(0).replace("http://", "").split(":", 2);
        String listed =
                first[0]
                        + "\n          client_port: "
                        + first[1]
                        + "\n        - host: other\n          advertise_client_addr: "
                        + url(1);
        Files.writeString(home.file("meta.yaml"), TiupHome.META.replace("10.0.1.11", listed));
        home.expect(0, "pdctl tiup publish " + archive, check);
        home.expect(0, "v0.5.0", "tiup", "publish", archive);
        home.expect(0, "the move pins pd to v0.5.0", check);

        // The setting counts once TiUP has sent it to every member.
        for (String member : List.of(first[0] + "-" + first[1], "other-2379")) {
            home.expect(0, "--skip-restart", check);
            Files.writeString(
                    home.file("config-cache/pd-" + member + ".toml"),
                    "announced-version = \"v8.5.3\"\n");
        }
        home.expect(0, "announced-version is set, which", check);

        serve("v1/admin/identity", "{}");
        home.expect(0, "safe only after the way back", check);
        home.expect(0, "v0.5.0", "migrate", "pin", "tidb", archive, "pd-node");
        home.expect(0, "the way back removes the pin of pd v0.5.0", check);
        check[check.length - 1] = "typo";
        home.expect(7, "cluster typo not found", check);
        Cli elsewhere = Cli.run(check);
        assertEquals(7, elsewhere.exit());
        assertTrue(elsewhere.out().contains("tiup is not on the PATH"), elsewhere.out());
    }

    @Test
    void checkPassesAndNamesTheLossesOfEachDirection() {
        serve("v1/schedulers?status=paused", "['evict-leader-scheduler']");
        keys.add("/tidb/cdc/default/owner");
        Cli forth = run("migrate", "check");
        assertFailed(0, forth);
        for (String text :
                List.of(
                        "pd-server to pd-node",
                        "announced-version",
                        "tiup cluster upgrade",
                        "Dashboard",
                        "pause of evict",
                        "TiCDC")) {
            assertTrue(forth.out().contains(text), text + " in " + forth.out());
        }
        change("v1/gc/safepoint", "ticdc", "cdc@keyspace-1");
        serve("v1/admin/identity", "{}");
        assertTrue(run("migrate", "check").out().matches("(?s).*@keyspace-1 is.*the audit log.*"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
jobs       | v1/gc/safepoint | 'expired_at':1} | 'expired_at':99999999999}
jobs       | v1/gc/safepoint | ticdc | lightning-7
jobs       | v1/config/region-label/rules | 'deny' | 'deny','ttl':'5m'
jobs       | v1/admin/cluster/markers/snapshot-recovering | false | true
jobs       | v1/admin/unsafe/remove-failed-stores/show | No on-going | Collecting for
stores     | v1/stores | Up | Offline
stores     | v1/stores | {'stores' | not JSON
features   | v1/config | plaintext | aes128-ctr
features   | v1/config | 'enable-local-tso':false | 'enable-local-tso':true
schedulers | v1/schedulers | evict-leader | user-plugin
settings   | v1/config | 'newer-setting':1 | 'newer-setting':2
""")
    void checkBlocks(String check, String path, String from, String to) {
        change(path, from, to);
        assertFailed(7, run("migrate", "check"), check.split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "jobs, /config/ttl/schedule.max-merge-region-size",
        "features, /ms/18446744073709551615/tso/registry/http://h1:3379"
    })
    void checkBlocksOnAKey(String check, String key) {
        keys.add(key);
        assertFailed(7, run("migrate", "check"), check);
    }

    @Test
    void checkBlocksOnAStoreInMaintenance() {
        serve("v1/admin/identity", "{}");
        serve("v1/stores/maintenance", "{'stores':[{'store_id':1,'since':1,'expires':2}]}");
        assertFailed(7, run("migrate", "check"), "stores");
    }

    @Test
    void checkBlocksOnATemporarySettingOfPdNode() {
        serve("v1/admin/identity", "{}");
        serve(
                "v1/config/temporary",
                "[{'name':'schedule.max-merge-region-size','value':'0','expires_ms':1}]");
        assertFailed(7, run("migrate", "check"), "jobs");
    }

    @Test
    void checkBlocksOnTheSizeAndOnMembers() throws IOException {
        assertFailed(7, run("migrate", "check", "--heap", "512MiB"), "size");
        assertEquals(2, run("migrate", "check", "--heap", "much").exit());
        members.get(1).close();
        assertFailed(7, run("migrate", "check"), "members");
        members.get(0)
                .on("MemberList", call -> call.reply(proto(2, proto(1, 1, 2, "pd1", 4, url(0)))));
        assertFailed(7, run("migrate", "check"), "members");
        serve("v1/regions/count", "{'count':4000000}");
        assertFailed(7, run("migrate", "check"), "members", "size");
    }

    private String record() {
        String file = directory.resolve("before.json").toString();
        Cli cli = run("migrate", "record", file);
        assertEquals(0, cli.exit(), cli.err());
        return file;
    }

    @Test
    void verifyAcceptsWhatChangesByItself() {
        String file = record();
        change(
                "v1/stores",
                "'leader_weight':1,'leader_count':5",
                "'leader_weight':1.0,'leader_count':0");
        change("v1/config/placement-rule", "'version':1", "'is_witness':false");
        change("v1/config", ",'newer-setting':1", "");
        change("v1/gc/safepoint", ":70", ":71");
        change("v1/gc/safepoint", "br-1", "br-2");
        assertFailed(0, run("migrate", "verify", file));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
"""
cluster id         | v1/members | 551615 | 551614
members            | v1/members | 'name':'pd2' | 'name':'pd2','leader_priority':1
stores             | v1/stores | s1 | s2
stores             | v1/stores | 'leader_weight':1 | 'leader_weight':2
stores             | v1/stores/limit | 15 | 16
rules              | v1/config/placement-rule | 'count':3 | 'count':1
rules              | v1/config/placement-rule | 'pd', | 'pd','group_index':1,
label rules        | v1/config/region-label/rules | deny | allow
settings           | v1/config | 'leader-schedule-limit':4 | 'leader-schedule-limit':0
schedulers         | v1/schedulers | ,'scatter-range-scheduler-a' | ``
scheduler settings | v1/scheduler-config/evict-leader-scheduler/list | '1' | '2'
keyspaces          | v2/keyspaces?limit=1000&page_token=1 | ENABLED | DISABLED
safe points        | v1/gc/safepoint | :70 | :69
safe points        | v1/gc/safepoint | :80 | :79
safe points        | v1/gc/safepoint | ticdc | other
""")
    void verifyFindsEachDifference(String section, String path, String from, String to) {
        String file = record();
        change(path, from, to);
        assertFailed(9, run("migrate", "verify", file), section);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
/b/1 b/d/2 d//3 | b/d/2                   | 9 | 2 key ranges: [, 62), [64, )
/b/1 b/d/2 d//3 | /b/1 b/d/0 d//3         | 9 | 1 key range: [62, 64)
/b/1 b/d/2 d//3 | /a/1 a/b/1 b/c/1 d//3   | 9 | 1 key range: [63, 64)
/b/1 b/d/2 d//3 | //0                     | 9 | 1 key range: [, )
/b/1 b/d/2 d//3 | /c/1 c//2               | 0 | every key has a region with a leader
/b/1 d//3       | /b/1 b/c/2 d//3         | 0 | as before the move
/b/1 c/d/2 e//3 | /a/1 f//3               | 9 | [61, 62), [63, 64), [65, 66)
""")
    void verifyNamesTheKeysThatHaveLostTheirRoute(
            String before, String after, int exit, String text) {
        regions = List.of(before.split(" "));
        String file = record();
        regions = List.of(after.split(" "));
        Cli cli = run("migrate", "verify", file);
        assertFailed(exit, cli, exit == 0 ? new String[0] : new String[] {"routes"});
        assertTrue(cli.out().replace("\\\"", "").contains(text), cli.out());
    }

    @Test
    void schedulersThatPdServerDoesNotListYetAreNeitherApprovedNorDifferences() {
        serve("v1/schedulers", "[]");
        Cli check = run("migrate", "check");
        assertFailed(0, check);
        assertTrue(check.out().contains("not checked: pd-server lists none"), check.out());
        String file = record();

        serve("v1/schedulers", "['evict-leader-scheduler']");
        Cli verify = run("migrate", "verify", file);

        assertFailed(0, verify);
        assertTrue(verify.out().contains("not compared"), verify.out());
    }

    @Test
    void theWayBackIsBlockedWhileTheGcSafePointOfAnyKeyspaceIsHeld() {
        serve("v1/admin/identity", "{}");
        serve("v1/gc/hold", "{'held':false}");
        assertFailed(0, run("migrate", "check"));
        serve("v1/gc/hold", "{'held':true,'keyspaces':[3]}");
        assertFailed(7, run("migrate", "check"), "gc-hold");
    }

    /** The saved regions have the ids 1 to 3, and meet at the keys b and d. */
    @ParameterizedTest
    @CsvSource({
        "//0, 1",
        "/b/7, 2",
        "/b/7 d//7, 2",
        "/c/7, 2",
        "/d/7, 3",
        "/b/7 b/d/7 d/e/7 f//7, 3",
        "a//7, 1"
    })
    void aSavedRegionIsNotSentIfItsKeysHaveARoute(String routed, long firstSent) {
        String region = "{'id':%d,'start_key':'%s','end_key':'%s','leader':{'id':9}}";
        serve(
                "v1/regions/key?limit=4096&key=",
                Stream.of(
                                region.formatted(1, "", "62"),
                                region.formatted(2, "62", "64"),
                                region.formatted(3, "64", ""))
                        .collect(Collectors.joining(",", "{'regions':[", "]}")));
        String file = directory.resolve("regions").toString();
        SchemaTest.assertFitsSchemaOf(
                "migrate save-regions", run("migrate", "save-regions", file, "-o", "json"));
        AtomicLong first = new AtomicLong();
        members.get(0)
                .on(
                        "RegionHeartbeat",
                        call -> {
                            first.compareAndSet(0, call.request().message(2).number(1));
                            regions = List.of("//7");
                            call.end(2, "EOF");
                        });
        regions = List.of(routed.split(" ", -1));
        assertEquals(0, run("migrate", "load-regions", file).exit());
        assertEquals(firstSent, first.get());
    }

    @Test
    void verifyOnlyWarnsAboutAMemberWhoseHostHasMissedTheStart() {
        change("v1/members", "'name':'pd2'", "'name':'pd2','peer_urls':['http://h2:2380']");
        String file = record();
        change("v1/members", "'client_urls':['" + url(1) + "'],", "");
        Cli cli = run("migrate", "verify", file);
        assertFailed(0, cli);
        assertTrue(cli.out().contains("has not joined yet"), cli.out());
        change("v1/members", "h2:2380", "h3:2380");
        assertFailed(9, run("migrate", "verify", file), "members");
    }

    @Test
    void savedRegionsAreSentToTheLeaderOnlyWhileRoutesAreMissing() throws IOException {
        serve(
                "v1/regions/key?limit=4096&key=",
                "{'regions':[{'id':4,'start_key':'','end_key':'62',"
                        + "'epoch':{'conf_ver':2,'version':3},"
                        + "'peers':[{'id':5,'store_id':1},{'id':6,'store_id':2,'role':1}],"
                        + "'leader':{'id':5,'store_id':1},'approximate_size':96}]}");
        serve(
                "v1/regions/key?limit=4096&key=%62",
                "{'regions':[{'id':7,'start_key':'62','end_key':'','leader':{}}]}");
        Path file = directory.resolve("regions");
        assertEquals(0, run("migrate", "save-regions", file.toString()).exit());
        List<ProtoMessage> sent = new CopyOnWriteArrayList<>();
        members.get(0)
                .on(
                        "RegionHeartbeat",
                        call -> {
                            sent.add(call.request());
                            call.end(2, "EOF");
                        });
        regions = List.of("/b/5");
        assertEquals(0, run("migrate", "load-regions", file.toString()).exit());
        assertEquals(List.of(), sent);

        regions = List.of();
        Cli cli = run("migrate", "load-regions", file.toString());
        assertEquals(9, cli.exit(), cli.err());
        assertTrue(cli.err().contains("[\"\", \"62\")"), cli.err());
        ProtoMessage heartbeat = sent.get(0);
        assertEquals("pdctl-migrate", heartbeat.message(1).text(4));
        assertEquals(1, heartbeat.message(2).messages(5).get(1).number(3), "a learner");
        assertEquals(5, heartbeat.message(3).number(1));
        assertEquals(96 << 20, heartbeat.number(10));
        assertEquals(1, heartbeat.number(14), "a term that no store's heartbeat is behind");

        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 30));
        assertEquals(2, run("migrate", "load-regions", file.toString()).exit());
    }

    /** Each member's data is the term of its last entry, "-" if missing, or "x" if damaged. */
    @ParameterizedTest
    @CsvSource({
        "1 1 1, 0",
        "1 1 -, 0",
        "1 x 1, 0",
        "1 - -, 7",
        "1 x -, 7",
        "1 1 2, 7",
        "1 1 - -, 7",
        "1 1 1 - -, 0"
    })
    void discardNeedsAQuorumThatNeverHadALeaderAndNoMemberThatHad(String data, int exit)
            throws IOException {
        for (String program : List.of("pd-node", "pd-server")) {
            Path evidence = Files.createDirectory(directory.resolve(program));
            List<String> words =
                    new ArrayList<>(List.of("migrate", "check-discard", evidence.toString()));
            for (String term : data.split(" ", -1)) {
                String name = "pd" + words.size();
                words.add(name);
                if (!term.equals("-") && program.equals("pd-node")) {
                    Files.writeString(
                            evidence.resolve(name + ".json"),
                            Abbreviated.complete(
                                    Inspection.class,
                                    "{\"applied\":{\"term\":1},"
                                            + "\"log\":{\"base_term\":1,\"last_term\":"
                                            + term
                                            + "}}"));
                } else if (!term.equals("-")) {
                    WalFiles.write(evidence.resolve(name), term);
                }
            }
            Cli cli = run(words.toArray(String[]::new));
            assertEquals(exit, cli.exit(), cli.out() + cli.err());
            assertEquals(data.contains("-"), cli.out().contains("could not be fetched"), cli.out());
        }
    }

    @Test
    void verifyDoesNotWaitForTheHotRegionSchedulerToStart() {
        String path = "v1/scheduler-config/balance-hot-region-scheduler/list";
        serve("v1/schedulers", "['balance-hot-region-scheduler']");
        serve(path, "{'read-priorities':['query','byte']}");
        String file = record();
        serve(path, "{'read-priorities':['byte','key']}");
        assertFailed(0, run("migrate", "verify", file));
        serve(path, "{'read-priorities':['byte','query']}");
        assertFailed(9, run("migrate", "verify", file), "scheduler settings");
    }

    @Test
    void verifyFindsARepeatedTimestampOrId() {
        String file = record();
        timestamp.decrementAndGet();
        id.decrementAndGet();
        assertFailed(9, run("migrate", "verify", file), "timestamp", "id");
    }

    @Test
    void verifyReadsTheSettingsFromTheLeader() {
        String file = record();
        members.get(1).get("v1/config", "{\"schedule\":{\"leader-schedule-limit\":1}}");
        assertFailed(0, run("-u", url(1), "migrate", "verify", file));
    }

    @Test
    void verifyRejectsAnotherFile() throws IOException {
        Path file = Files.writeString(directory.resolve("other.json"), "{}");
        assertEquals(2, run("migrate", "verify", file.toString()).exit());
    }

    @Test
    void planDescribesEachMemberInWordsThatBashReadsBack() throws Exception {
        change("v1/config", "/data/NAME", "/data/$(id) `NAME`;\\u0027");
        change("v1/config", "'cert-path':''", "'cert-path':'/a \\\\b.pem'");
        serve("v1/version", "{'version':'v8.5.3'}");
        SchemaTest.assertFitsSchemaOf(
                "migrate plan", run("migrate", "plan", "--unit", "pd", "-o", "json"));
        String systemd = run("migrate", "plan", "--unit", "pd@{name}").out();
        assertEquals(
                "pd@pd2\n/data/$(id) `pd2`;'\nname = \"pd2\"\nclient-urls ="
                        + " \"http://0.0.0.0:2379\"\nadvertise-client-urls = \"http://h:2379\"\n"
                        + "security.cert-path = \"/a \\\\b.pem\"\nannounced-version = \"v8.5.3\"\n",
                secondMember(systemd));

        Path archive = Files.createFile(directory.resolve("a b.tar.gz"));
        String tiup =
                run("migrate", "plan", "--tiup", "tidb", "--package", archive.toString()).out();
        assertEquals(
                "pd-"
                        + url(1).replaceFirst(".*:", "")
                        + ".service\n/data/$(id) `pd2`;'\n/deploy/pd/bin\n",
                secondMember(tiup));
    }

    private String secondMember(String script) throws Exception {
        Path file = Files.writeString(directory.resolve("migrate.sh"), script);
        String print =
                ". \"$1\"; printf '%s\\n' \"${units[1]}\" \"${data_dirs[1]}\" \"${details[1]}\"";
        Process bash =
                new ProcessBuilder("bash", "-c", print, "-", file.toString())
                        .redirectErrorStream(true)
                        .start();
        return new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    2 | plan
                    2 | plan --tiup tidb
                    2 | plan --unit pd --package a
                    2 | plan --unit a;b
                    2 | plan --tiup tidb --package /no/such/file
                    7 | plan --unit pd
                    """)
    void planPrintsNoScriptIfItCannotWork(int exit, String line) {
        serve("v1/admin/identity", "{}");
        Cli cli = run(("migrate " + line).split(" "));
        assertEquals(exit, cli.exit(), cli.err());
        assertEquals("", cli.out());
    }

    @Test
    void aFencedSnapshotNeedsTheSameTermAndNoFurtherCommit() {
        assertEquals(
                "pd-server 18446744073709551615 pd1 3 pd1=http://h1:2380 pd2=http://h2:2380\n",
                run("migrate", "leader").out());
        SchemaTest.assertFitsSchemaOf("migrate leader", run("migrate", "leader", "-o", "json"));
        Path file = directory.resolve("fenced");
        byte[] snapshot = SnapshotSaveTest.snapshot(512);
        members.get(0)
                .on(
                        "Snapshot",
                        call -> {
                            commitIndex.incrementAndGet();
                            SnapshotSaveTest.stream(call, snapshot);
                        });
        assertEquals(7, run("snapshot", "save", file.toString(), "--fenced-term", "3").exit());
        members.get(0).on("Snapshot", call -> SnapshotSaveTest.stream(call, snapshot));
        assertEquals(7, run("snapshot", "save", file.toString(), "--fenced-term", "2").exit());
        assertFalse(Files.exists(file));

        assertEquals(0, run("snapshot", "save", file.toString(), "--fenced-term", "3").exit());
        assertTrue(Files.exists(file));
    }

    @ParameterizedTest
    @CsvSource({"v6.1.7", "v7.4.0", "v9.1.0", "v10.1.0", "custom"})
    void anUnsupportedReleaseIsRefusedInBothDirections(String version) {
        serve("v1/version", "{'version':'" + version + "'}");
        assertFailed(7, run("migrate", "check"), "release");
        assertEquals(7, run("migrate", "plan", "--unit", "pd").exit());
        serve("v1/admin/identity", "{}");
        assertFailed(7, run("migrate", "check", "--pd-version", version), "release");
    }

    @ParameterizedTest
    @CsvSource({
        "evict-stopping-store-scheduler, v8.5.2, v8.5.5",
        "balance-range-scheduler, v8.5.3, v8.5.4",
        "evict-slow-trend-scheduler, v6.5.12, v7.1.6"
    })
    void aSchedulerThatPdServerLacksDoesNotBlockTheWayBack(String name, String lacks, String has) {
        serve("v1/admin/identity", "{}");
        serve("v1/version", "{'version':'" + lacks + "'}");
        serve("v1/schedulers", "['balance-leader-scheduler','" + name + "']");
        Cli announced = run("migrate", "check");
        assertFailed(0, announced);
        assertTrue(announced.out().contains(lacks + " has no " + name), announced.out());
        Cli newer = run("migrate", "check", "--pd-version", has);
        assertFailed(0, newer);
        assertFalse(newer.out().contains(name), newer.out());

        String file = record();
        serve("v1/schedulers", "['balance-leader-scheduler']");
        assertFailed(0, run("migrate", "verify", file));
        serve("v1/version", "{'version':'" + has + "'}");
        assertFailed(9, run("migrate", "verify", file), "schedulers");
    }

    @Test
    void verifyWaitsThroughALeaderChange() {
        String file = record();
        AtomicLong failures = new AtomicLong(2);
        members.get(0)
                .on(
                        "AllocID",
                        call -> {
                            if (failures.getAndDecrement() > 0) {
                                call.end(2, "the lease has expired");
                            } else {
                                call.reply(proto(2, 99));
                            }
                        });
        assertFailed(0, run("migrate", "verify", file, "--wait", "5m"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'applied':{'term':1},'log':{'base_term':1}}",
                "{'applied':{},'log':{'base_term':1,'last_term':1}}",
                "{'log':{'base_term':1,'last_term':1}}"
            })
    void discardDoesNotTakeAMissingTermForZero(String inspection) throws IOException {
        Files.writeString(directory.resolve("pd1.json"), inspection.replace('\'', '"'));
        Cli cli = run("migrate", "check-discard", directory.toString(), "pd1");
        assertEquals(7, cli.exit(), cli.err());
        assertTrue(cli.out().contains("is missing"), cli.out());
    }

    @ParameterizedTest
    @CsvSource({
        "v1/gc/safepoint, service_gc_safe_points, jobs",
        "v1/gc/safepoint, expired_at, jobs",
        "v1/admin/cluster/markers/snapshot-recovering, marked, jobs",
        "v1/admin/unsafe/remove-failed-stores/show, info, jobs",
        "v1/config/region-label/rules, labels, jobs",
        "v1/stores, state_name, stores"
    })
    void checkDoesNotTakeAMissingFieldForZero(String path, String field, String check) {
        String whole =
                Abbreviated.response("GET /pd/api/" + path, pages.get(path).replace('\'', '"'));
        members.forEach(
                member -> member.get("/pd/api/" + path, 200, whole.replace(field, "renamed")));
        Cli cli = run("migrate", "check");
        assertEquals(7, cli.exit(), cli.out());
        assertTrue(
                Trees.items(Json.parse(cli.out())).stream()
                        .anyMatch(one ->
                                Trees.text(one, "check").equals(check)
                                        && Json.compact(one)
                                                .contains("'" + field + "' is missing")),
                cli.out());
    }

    @ParameterizedTest
    @CsvSource({"safe points, 2", "safe_point, 2", "rules, 9"})
    void verifyDoesNotPassWhatTheRecordLacks(String field, int exit) throws IOException {
        Path file = Path.of(record());
        Files.writeString(file, Files.readString(file).replace('"' + field + '"', "\"renamed\""));
        Cli cli = run("migrate", "verify", file.toString());
        assertEquals(exit, cli.exit(), cli.out() + cli.err());
    }
}
