package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.ctl.EtcdServer.proto;

import java.io.IOException;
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
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.ctl.client.Json;

/** Two mock members of pd-server for the tests of {@code migrate}. JSON has apostrophes here. */
abstract class MigrateFixture {
    static final String CONFIG =
            """
            {'name':'NAME','data-dir':'/data/NAME','client-urls':'http://0.0.0.0:2379','lease':5,
             'advertise-client-urls':'http://h:2379',
             'schedule':{'leader-schedule-limit':4,'low-space-ratio':0.8,'newer-setting':1},
             'replication':{'enable-placement-rules':'true'},'enable-local-tso':false,
             'security':{'cert-path':'','encryption':{'data-encryption-method':'plaintext'}}}\
            """;
    static final String KEYSPACES = "v2/keyspaces?limit=1000&page_token=";

    final List<EtcdServer> members = List.of(new EtcdServer(), new EtcdServer());
    final Map<String, String> pages = new HashMap<>();
    final List<String> keys = new CopyOnWriteArrayList<>();
    final AtomicLong timestamp = new AtomicLong(1_000);
    final AtomicLong id = new AtomicLong(50);
    final AtomicLong commitIndex = new AtomicLong(9);

    /** The start key, end key and leader's peer id of each region, separated by slashes. */
    volatile List<String> regions = List.of("/b/1", "b/d/2", "d//3");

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
                    .on("LeaseTimeToLive", call -> call.reply(proto(3, 60)))
                    .on("ScanRegions", call -> call.reply(scan(call.request().text(2))))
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

    byte[] range(String prefix) {
        return proto(
                keys.stream()
                        .filter(key -> key.startsWith(prefix))
                        .flatMap(key -> Stream.of(2, proto(1, key)))
                        .toArray());
    }

    /** Returns pages of two regions. */
    byte[] scan(String from) {
        return proto(
                regions.stream()
                        .map(region -> region.split("/", -1))
                        .filter(region -> region[1].isEmpty() || region[1].compareTo(from) > 0)
                        .limit(2)
                        .flatMap(region ->
                                Stream.of(
                                        2,
                                        proto(2, region[0], 3, region[1]),
                                        3,
                                        proto(1, Long.parseLong(region[2]))))
                        .toArray());
    }

    String url(int member) {
        return members.get(member).url();
    }

    void serve(String path, String json) {
        pages.put(path, json);
        for (int i = 0; i < members.size(); i++) {
            members.get(i).get(path, json.replace('\'', '"').replace("NAME", "pd" + (i + 1)));
        }
    }

    void change(String path, String from, String to) {
        assertTrue(pages.get(path).contains(from), from);
        serve(path, pages.get(path).replace(from, to));
    }

    Cli run(String... words) {
        List<String> all = new ArrayList<>(List.of("-u", url(0)));
        all.addAll(List.of(words));
        return Cli.run(all.toArray(String[]::new));
    }

    /** Asserts the exit code, and that exactly the named checks failed. */
    static void assertFailed(int exit, Cli cli, String... checks) {
        assertEquals(exit, cli.exit(), cli.out() + cli.err());
        assertEquals(
                List.of(checks),
                ((List<?>) Json.parse(cli.out()))
                        .stream()
                                .filter(finding -> Trees.text(finding, "verdict").equals("failed"))
                                .map(finding -> Trees.text(finding, "check"))
                                .toList(),
                cli.out());
    }
}
