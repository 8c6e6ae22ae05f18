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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;

/**
 * Tests {@code migrate} against two mock members of pd-server. JSON is written with apostrophes.
 */
class MigrateTest {
    private static final String CONFIG =
            """
            {'name':'NAME','data-dir':'/data/NAME','client-urls':'http://0.0.0.0:2379','lease':5,
             'schedule':{'leader-schedule-limit':4,'low-space-ratio':0.8,'newer-setting':1},
             'replication':{'enable-placement-rules':'true'},'enable-local-tso':false,
             'security':{'cert-path':'','encryption':{'data-encryption-method':'plaintext'}}}""";
    private static final String KEYSPACES = "v2/keyspaces?limit=1000&page_token=";

    private final List<EtcdServer> members = List.of(new EtcdServer(), new EtcdServer());
    private final Map<String, String> pages = new HashMap<>();
    private final List<String> keys = new CopyOnWriteArrayList<>();
    private final AtomicLong timestamp = new AtomicLong(1_000);
    private final AtomicLong id = new AtomicLong(50);
    private final AtomicLong commitIndex = new AtomicLong(9);
    @TempDir Path directory;

    @BeforeEach
    void describeCluster() {
        byte[] list =
                proto(
                        2,
                        proto(1, 1, 2, "pd1", 3, "http://h1:2380", 4, url(0)),
                        2,
                        proto(1, 2, 2, "pd2", 3, "http://h2:2380", 4, url(1)));
        for (EtcdServer member : members) {
            int self = members.indexOf(member) + 1;
            member.on("MemberList", call -> call.reply(list))
                    .on(
                            "Status",
                            call ->
                                    call.reply(
                                            proto(
                                                    1,
                                                    proto(2, self),
                                                    4,
                                                    1,
                                                    5,
                                                    commitIndex.get(),
                                                    6,
                                                    3,
                                                    7,
                                                    commitIndex.get(),
                                                    9,
                                                    100 << 20)))
                    .on("Range", call -> call.reply(range(call.request().text(1))))
                    .on("Tso", call -> call.reply(proto(3, proto(1, timestamp.incrementAndGet()))))
                    .on("AllocID", call -> call.reply(proto(2, id.incrementAndGet())));
        }
        String member = "{'name':'pd%d','client_urls':['%s'],'deploy_path':'/deploy/pd/bin'}";
        serve(
                "v1/members",
                "{'header':{'cluster_id':18446744073709551615},'leader':{'name':'pd1'},'members':["
                        + member.formatted(1, url(0))
                        + ","
                        + member.formatted(2, url(1))
                        + "]}");
        serve("v1/ping", "");
        serve("v1/scheduler-config/scatter-range-scheduler-a/list", "not implements");
        serve("v1/config", CONFIG);
        serve("v1/config/default", CONFIG);
        serve(
                "v1/stores",
                "{'stores':[{'store':{'id':1,'address':'s1','state_name':'Up'},"
                        + "'status':{'leader_weight':1,'leader_count':5}}]}");
        serve("v1/stores/limit", "{'1':{'add-peer':15}}");
        serve(
                "v1/config/placement-rule",
                "[{'group_id':'pd','rules':[{'id':'default','count':3,'version':1}]}]");
        serve(
                "v1/config/region-label/rules",
                "[{'id':'a','labels':[{'key':'schedule','value':'deny'}]}]");
        serve("v1/schedulers", "['evict-leader-scheduler','scatter-range-scheduler-a']");
        serve(
                "v1/scheduler-config/evict-leader-scheduler/list",
                "{'store-id-ranges':{'1':[{'start-key':''}]}}");
        serve(
                "v1/gc/safepoint",
                "{'gc_safe_point':70,'service_gc_safe_points':["
                        + "{'service_id':'ticdc','safe_point':80,'expired_at':9223372036854775807},"
                        + "{'service_id':'br-1','safe_point':75,'expired_at':1}]}");
        serve("v1/admin/unsafe/remove-failed-stores/show", "[{'info':'No on-going recovery.'}]");
        serve("v1/admin/cluster/markers/snapshot-recovering", "{'marked':false}");
        serve(KEYSPACES, "{'keyspaces':[{'id':0,'name':'DEFAULT'}],'next_page_token':'1'}");
        serve(KEYSPACES + "1", "{'keyspaces':[{'id':1,'name':'shop','state':'ENABLED'}]}");
    }

    @AfterEach
    void stop() throws IOException {
        for (EtcdServer member : members) {
            member.close();
        }
    }

    private byte[] range(String prefix) {
        return proto(
                keys.stream()
                        .filter(key -> key.startsWith(prefix))
                        .flatMap(key -> Stream.of(2, proto(1, key)))
                        .toArray());
    }

    private String url(int member) {
        return members.get(member).url();
    }

    private void serve(String path, String json) {
        pages.put(path, json);
        for (int i = 0; i < members.size(); i++) {
            members.get(i).get(path, json.replace('\'', '"').replace("NAME", "pd" + (i + 1)));
        }
    }

    private void change(String path, String from, String to) {
        assertTrue(pages.get(path).contains(from), from);
        serve(path, pages.get(path).replace(from, to));
    }

    private Cli run(String... words) {
        List<String> all = new ArrayList<>(List.of("-u", url(0)));
        all.addAll(List.of(words));
        return Cli.run(all.toArray(String[]::new));
    }

    /** Asserts the exit code, and that exactly the named checks failed. */
    private static void assertFailed(int exit, Cli cli, String... checks) {
        assertEquals(exit, cli.exit(), cli.out() + cli.err());
        assertEquals(
                List.of(checks),
                ((List<?>) Json.parse(cli.out()))
                        .stream()
                                .filter(finding -> Json.text(finding, "verdict").equals("failed"))
                                .map(finding -> Json.text(finding, "check"))
                                .toList(),
                cli.out());
    }

    @Test
    void checkPassesAndNamesTheLossesOfEachDirection() {
        serve("v1/schedulers?status=paused", "['evict-leader-scheduler']");
        keys.add("/tidb/cdc/default/owner");
        Cli forth = run("migrate", "check");
        assertFailed(0, forth);
        for (String text :
                List.of("pd-server to pd-node", "Dashboard", "pause of evict", "TiCDC")) {
            assertTrue(forth.out().contains(text), text + " in " + forth.out());
        }

        serve("v1/members/elections", "[]");
        assertTrue(run("migrate", "check").out().contains("the audit log"));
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
            schedulers | v1/schedulers | evict-leader | split-bucket
            settings   | v1/config | 'newer-setting':1 | 'newer-setting':2
            """)
    void checkBlocks(String check, String path, String from, String to) {
        change(path, from, to);
        assertFailed(7, run("migrate", "check"), check);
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
    void checkBlocksOnTheSizeAndOnMembers() throws IOException {
        assertFailed(7, run("migrate", "check", "--heap", "512MiB"), "size");
        assertEquals(2, run("migrate", "check", "--heap", "much").exit());
        members.get(1).close();
        assertFailed(7, run("migrate", "check"), "members");
        members.get(0)
                .on("MemberList", call -> call.reply(proto(2, proto(1, 1, 2, "pd1", 4, url(0)))));
        assertFailed(7, run("migrate", "check"), "members");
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
        String systemd = run("migrate", "plan", "--unit", "pd@{name}").out();
        assertEquals(
                "pd@pd2\n/data/$(id) `pd2`;'\nname = \"pd2\"\nclient-urls ="
                        + " \"http://0.0.0.0:2379\"\n"
                        + "security.cert-path = \"/a \\\\b.pem\"\n",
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
        serve("v1/members/elections", "[]");
        Cli cli = run(("migrate " + line).split(" "));
        assertEquals(exit, cli.exit(), cli.err());
        assertEquals("", cli.out());
    }

    @Test
    void aFencedSnapshotNeedsTheSameTermAndNoFurtherCommit() {
        assertEquals(
                "pd-server 18446744073709551615 pd1 3 pd1=http://h1:2380 pd2=http://h2:2380\n",
                run("migrate", "leader").out());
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
}
