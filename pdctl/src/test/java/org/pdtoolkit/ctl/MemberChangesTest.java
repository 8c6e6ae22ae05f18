package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.ctl.EtcdServer.proto;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;

/**
 * Tests the commands that list, change and wait for members, and {@code log} and {@code tso now}.
 */
class MemberChangesTest {
    static final long FIRST_ID = 0x29fd00000000a001L;

    private final EtcdServer pd = new EtcdServer();

    @AfterEach
    void stop() throws IOException {
        pd.close();
    }

    /**
     * Scripts a cluster with one letter per member, led by pd1: v is a voter, d a dead voter, l a
     * learner, x a dead learner and u an unstarted learner. The server stands for all members.
     */
    static void cluster(EtcdServer pd, String kinds) {
        List<Object> raft = new ArrayList<>();
        List<Object> members = new ArrayList<>();
        for (int i = 0; i < kinds.length(); i++) {
            char kind = kinds.charAt(i);
            String name = kind == 'u' ? "" : "pd" + (i + 1);
            raft.addAll(
                    List.of(
                            2,
                            proto(
                                    1,
                                    FIRST_ID + i,
                                    2,
                                    name,
                                    3,
                                    "http://h" + (i + 1) + ":2380",
                                    4,
                                    pd.url(),
                                    5,
                                    "lxu".indexOf(kind) < 0 ? 0 : 1)));
            members.add(
                    Map.of(
                            "name",
                            name,
                            "member_id",
                            FIRST_ID + i,
                            "client_urls",
                            List.of(pd.url()),
                            "health",
                            "vl".indexOf(kind) >= 0));
        }
        Map<String, Object> list = new LinkedHashMap<>();
        list.put("header", Map.of("cluster_id", 9L));
        list.put("members", members);
        list.put("leader", members.get(0));
        list.put("etcd_leader", members.get(0));
        pd.get("v1/members", Json.compact(list))
                .get("v1/health", Json.compact(members))
                .get("v1/status", "{\"start_timestamp\":5}")
                .get("v1/config", "{\"log\":{\"level\":\"warn\"}}")
                .on("MemberList", call -> call.reply(proto(raft.toArray())))
                .on(
                        "MemberAdd",
                        call ->
                                call.reply(
                                        proto(
                                                2,
                                                proto(
                                                        1,
                                                        255,
                                                        3,
                                                        call.request().text(1),
                                                        5,
                                                        call.request().number(2)))))
                .on("MemberPromote", call -> call.reply(proto()))
                .on(
                        "Tso",
                        call ->
                                call.reply(
                                        proto(
                                                3,
                                                proto(
                                                        1,
                                                        1_663_188_316_467L,
                                                        2,
                                                        call.request().number(2)))));
    }

    private Cli run(String line) {
        return Cli.run(("-u " + pd.url() + " " + line).split(" "));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
vvv  | member add pd4 http://h4:2380 --dry-run     | 0 | would add pd4 as a voter
v    | member add pd2 http://h2:2380 --dry-run     | 0 | no quorum from this change
vvd  | member add pd4 http://h4:2380 --dry-run     | 7 | not healthy: pd3
vvv  | member add pd2 http://h4:2380               | 7 | already a member named pd2
vvv  | member add pd4 http://h2:2380               | 7 | is the peer URL of pd2
vvu  | member add pd4 http://h4:2380               | 7 | has not started
vvu  | member add pd3 http://h3:2380               | 7 | the learner at http://h3:2380
vvu  | member add pd3 http://h3:2380 --learner     | 0 | pdctl member promote pd3
vvu  | member add pd3 http://h3:2380 --learner     | 0 | pd-server --config FILE
vvv  | member add a;b http://h4:2380               | 2 | not a valid member name
vvv  | member add pd4 h4:2380                      | 2 | not a valid peer URL
vvv  | member add pd4 http://h4                    | 2 | not a valid peer URL
vvv  | member add pd4 http://h4:65536              | 2 | not a valid peer URL
vvv  | member add pd4 http://0.0.0.0:2380          | 2 | not a valid peer URL
vvl  | member promote pd3 --dry-run                | 0 | would promote pd3
vvl  | member promote pd2                          | 0 | already a voter
vvl  | member promote pd33                         | 3 | did you mean pd3?
vvu  | member promote pd3 --wait 1ms                | 7 | has not started
vvx  | member promote pd3 --wait 1ms                | 7 | pd3 is not healthy
vvv  | member update pd3 --peer-urls http://n:1 --dry-run | 0 | would update pd3
vvd  | member update pd3 --peer-urls http://n:1 --dry-run | 0 | would update pd3
vl   | member update pd2 --peer-urls http://n:1 --dry-run | 0 | would update pd2
vvd  | member update pd2 --peer-urls http://n:1    | 7 | would cost the quorum
vv   | member update pd2 --peer-urls http://n:1    | 7 | would cost the quorum
vvv  | member update pd3 --peer-urls http://h2:2380 | 7 | in use by pd2
vvv  | member update pd3 --peer-urls http://h3:2380 | 0 | up to date
vvv  | member update pd9 --peer-urls http://n:1    | 3 | no member named pd9
vvv  | member update pd3 --peer-urls n:1           | 2 | not a valid peer URL
vvv  | member update pd3 --all                     | 2 | either NAME
vvv  | member update --all                         | 7 | needs pd-node
vvv  | member delete name nope --dry-run           | 3 | no member named 'nope'
vvv  | member delete id 5 --dry-run                | 3 | prefix 0x
vvv  | member delete id 29fd00000000a002 --dry-run | 0 | pd2 would be removed
vvd  | member delete name pd3 --dry-run            | 0 | 2 of 3 members
vvd  | member delete name pd2 --dry-run            | 7 | only 1 would be healthy
vvdl | member delete name pd2 --dry-run            | 7 | only 1 would be healthy
vvdl | member delete name pd4 --dry-run            | 0 | 3 of 4 members
vl   | member delete name pd1 --dry-run            | 7 | the only voting member
vvv  | member leader_priority nope 1 --dry-run     | 3 | no member named 'nope'
vvl  | member leader transfer pd3 --dry-run        | 7 | pd3 is a learner
vvd  | member leader transfer pd3 --dry-run        | 7 | pd3 is not healthy
vvd  | member -o table                             | 0 | pd3   UNHEALTHY
vvl  | member list -o table                        | 0 | pd3   learner
vvl  | member list --jq map(.is_learner)           | 0 | [false,false,true]
vvd  | member list --jq map(.start_timestamp)      | 0 | [5,5,null]
vvv  | wait ready --members 3 --caught-up          | 0 | Success
vv   | wait ready --members 3 --wait 1ms           | 5 | 2 of 3 members have joined
vvu  | wait ready --wait 1ms                       | 5 | has not started
vvv  | wait ready --members 0                      | 2 | expected 1 to 999
vv   | log --jq .pd2                               | 0 | warn
vv   | log debug pd22                              | 3 | did you mean pd2?
vv   | log loud --dry-run                          | 2 | not a valid log level
vv   | log debug pd2 --dry-run                     | 0 | would set the log level
vv   | tso now --dry-run                           | 0 | would get a timestamp
""")
    void checksAndDryRunsChangeNothing(String kinds, String line, int exit, String text) {
        cluster(pd, kinds);

        Cli cli = run(line);

        assertEquals(exit, cli.exit(), cli.err());
        assertTrue((cli.out() + cli.err()).contains(text), cli.out() + cli.err());
        assertTrue(
                pd.calls().stream().allMatch(call -> call.matches("GET .*|MemberList|Status")),
                pd.calls()::toString);
    }

    @ParameterizedTest
    @CsvSource({"true, 5", "false, 0"})
    void waitReadyWaitsUntilAJoiningLearnerVotes(boolean joining, int exit) {
        cluster(pd, "vvl");
        String learner = "{\"name\":\"pd3\",\"is_learner\":true,\"joining\":" + joining + "}";
        pd.get("v1/admin/peers", "{\"members\":[" + learner + "]}");

        Cli cli = run("wait ready --wait 1ms");

        assertEquals(exit, cli.exit(), cli.err());
        assertEquals(joining, cli.err().contains("pd3 is still joining"), cli.err());
    }

    @ParameterizedTest
    @CsvSource({
        "vvu, '', wait ready --wait 1ms, 5",
        "vvx, pd3, wait ready --wait 1ms, 5",
        "vvu, '', member add pd4 http://h4:2380, 0",
        "vvx, pd3, member add pd4 http://h4:2380 --learner, 0",
        "vvu, '', member add pd3 http://h3:2380 --learner, 7",
        "vvx, pd3, member add pd3 http://h4:2380, 7"
    })
    void theLearnerOfAFailedJoinIsNamedWithItsRemoval(
            String kinds, String name, String line, int exit) {
        cluster(pd, kinds);
        String id = Long.toString(FIRST_ID + 2);
        Map<String, Object> learner =
                Map.of(
                        "member_id",
                        id,
                        "name",
                        name,
                        "joining",
                        true,
                        "peer_urls",
                        List.of("http://h3:2380"));
        pd.get("v1/admin/peers", Json.compact(Map.of("members", List.of(learner))));

        Cli cli = run(line);

        assertEquals(exit, cli.exit(), cli.err());
        assertTrue(cli.err().contains("at http://h3:2380"), cli.err());
        assertTrue(cli.err().contains("pdctl member delete id " + id), cli.err());
    }

    @Test
    void anUpdateDoesNotTakeATimeoutForAnOldRelease() {
        try (PdServer slow = PdServer.abbreviated().stall("GET /pd/api/v1/admin/peers")) {
            Cli update =
                    Cli.run("-u", slow.url(), "--timeout", "300ms", "member", "update", "--all");
            assertTrue(update.err().contains("cannot get the peer connections"), update.err());
            assertTrue(update.err().contains("timed out"), update.err());
        }
    }

    @Test
    void anUpdateAsksForConfirmation() {
        cluster(pd, "vvv");
        String line = "-u " + pd.url() + " member update pd3 --peer-urls http://n:1";

        Cli refused = Cli.atTerminal("y\n", line.split(" "));

        assertEquals(7, refused.exit(), refused.err());
        assertTrue(refused.err().contains("Type pd3 to continue"), refused.err());
    }

    @Test
    void anAdditionSkipsALearnerEndpoint() throws IOException {
        cluster(pd, "vvv");
        try (EtcdServer learner = new EtcdServer()) {
            learner.on(
                    "MemberAdd", call -> call.end(9, "etcdserver: rpc not supported for learner"));

            Cli cli = run("member add pd4 http://h4:2380 -u " + learner.url() + "," + pd.url());

            assertEquals(0, cli.exit(), cli.err());
            assertTrue(cli.out().startsWith("Added pd4 as a voter with id ff."), cli.out());
            assertTrue(cli.out().endsWith("pdctl wait ready --members 4\n"), cli.out());
        }
    }

    @Test
    void anAdditionWithoutAResponseIsNotRepeated() {
        cluster(pd, "vvv");
        pd.on("MemberAdd", call -> {});

        Cli cli = run("member add pd4 http://h4:2380 -u " + pd.url() + "," + pd.url());

        assertEquals(5, cli.exit(), cli.err());
        assertEquals(1, Collections.frequency(pd.calls(), "MemberAdd"));
    }

    @ParameterizedTest
    @CsvSource({
        "MemberPromote, member promote pd3, 9, can only promote a learner member which"
                + " is in sync with leader",
        "MemberAdd, member add pd4 http://h4:2380, 14, unhealthy cluster"
    })
    void aTemporaryRefusalIsRetried(String method, String line, int status, String message) {
        cluster(pd, "vvl");
        AtomicInteger attempts = new AtomicInteger();
        pd.on(
                method,
                call -> {
                    if (attempts.incrementAndGet() == 1) {
                        call.end(status, "etcdserver: " + message);
                    } else {
                        call.reply(proto());
                    }
                });

        Cli cli = run(line);

        assertEquals(0, cli.exit(), cli.err());
        assertEquals(2, attempts.get());
    }

    @Test
    void aMemberThatFailsItsReadinessProbeHasNotCaughtUp() {
        try (PdServer member = PdServer.abbreviated()) {
            String one =
                    "{\"name\":\"pd1\",\"health\":true,\"client_urls\":[\"" + member.url() + "\"]}";
            member.on(
                            "GET /pd/api/v1/members",
                            200,
                            "{\"members\":[" + one + "],\"leader\":" + one + "}")
                    .on("GET /pd/api/v1/health", 200, "[" + one + "]")
                    .on("GET /pd/api/v2/ready", 500, "")
                    .on("GET /pd/api/v2/ready", 200, "");

            Cli cli = Cli.run("-u", member.url(), "wait", "ready", "--caught-up");

            assertEquals(0, cli.exit(), cli.err());
            assertEquals("note: pd1 has not caught up\n", cli.err());
        }
    }

    /** In a new cluster, a member is listed by name before it has published its client URLs. */
    @ParameterizedTest
    @CsvSource({"wait ready --caught-up, 0", "log, 9", "log debug pd2, 4"})
    void aMemberWithoutClientUrlsIsNoUsageError(String line, int exit) {
        try (PdServer member = PdServer.abbreviated()) {
            String urls = ",\"health\":true,\"client_urls\":[\"" + member.url() + "\"]}";
            String first = "{\"name\":\"pd1\"" + urls;
            String both = first + ",{\"name\":\"pd2\"" + urls;
            String start = "{\"leader\":" + first + ",\"members\":[";
            member.on("GET /pd/api/v1/members", 200, start + first + ",{\"name\":\"pd2\"}]}")
                    .on("GET /pd/api/v1/members", 200, start + both + "]}")
                    .on("GET /pd/api/v1/health", 200, "[" + both + "]")
                    .on("GET /pd/api/v1/config", 200, "{\"log\":{\"level\":\"warn\"}}")
                    .on("GET /pd/api/v2/ready", 200, "");

            Cli cli = Cli.run(("-u " + member.url() + " " + line).split(" "));

            assertEquals(exit, cli.exit(), cli.err());
            assertTrue(cli.err().contains("pd2 has not published its client URLs"), cli.err());
        }
    }

    @Test
    void theLogLevelIsSetByMemberName() {
        cluster(pd, "vv");

        assertEquals(0, run("log debug pd2").exit());
        assertTrue(pd.calls().contains("POST /pd/api/v1/admin/log"));
    }

    @Test
    void aNewTimestampIsAPlainNumberInAPipe() {
        cluster(pd, "v");

        assertEquals(((1_663_188_316_467L << 18) + 1) + "\n", run("tso now").out());
        assertEquals("1\n", run("tso now --jq .logical").out());
    }
}
